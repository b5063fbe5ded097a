package own

import (
	"context"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// A T replaces a [testing.T]. A failure ends the run.
type T struct {
	name  string
	world *sim.World

	mu       sync.Mutex
	skipped  bool
	cleanups []func()
}

// failed is the check that a failed test violates.
var failed = sim.NewCheckSet().Add(sim.Check{Name: "the test passes", Kind: contract.Safety})

// fail ends the run with a text and the lines of the tests that led here.
func (t *T) fail(text string) { fail(t.world, text) }

func fail(w *sim.World, text string) {
	text = strings.TrimSpace(text)
	for _, line := range trail() {
		if !strings.Contains(text, line) { // our tester names them, too
			text += "\nat " + line
		}
	}
	w.Fail(failed, "%s", text)
}

// Fatalf replaces that of package log, and ends the run instead of the process.
func Fatalf(format string, args ...any) { Fatal(fmt.Sprintf(format, args...)) }

// Fatalln replaces that of package log.
func Fatalln(args ...any) { Fatal(fmt.Sprintln(args...)) }

// Fatal replaces that of package log.
func Fatal(args ...any) {
	if current.Load() == nil { // in TestMain
		log.Fatal(args...)
	}
	fail(current.Load(), fmt.Sprint(args...))
	runtime.Goexit()
}

// Exit replaces that of package os.
func Exit(code int) {
	if current.Load() == nil { // in TestMain
		os.Exit(code)
	}
	Fatalf("os.Exit(%d) was called", code)
}

// trail returns the calls in files of tests, which the course calls test.go or raft_test.go, the
// innermost first.
func trail() (lines []string) {
	pc := make([]uintptr, 100)
	for frames := runtime.CallersFrames(pc[:runtime.Callers(3, pc)]); ; {
		frame, more := frames.Next()
		if strings.HasSuffix(frame.File, "test.go") {
			lines = append(lines, fmt.Sprintf("%s:%d", frame.File, frame.Line))
		}
		if !more {
			return lines
		}
	}
}

// Fail fails the test.
func (t *T) Fail() { t.fail("Fail was called") }

// FailNow fails the test and ends the calling goroutine.
func (t *T) FailNow() {
	t.fail("FailNow was called")
	runtime.Goexit()
}

// Error fails the test.
func (t *T) Error(args ...any) { t.fail(fmt.Sprintln(args...)) }

// Errorf fails the test.
func (t *T) Errorf(format string, args ...any) { t.fail(fmt.Sprintf(format, args...)) }

// Fatal fails the test and ends the calling goroutine.
func (t *T) Fatal(args ...any) {
	t.fail(fmt.Sprintln(args...))
	runtime.Goexit()
}

// Fatalf fails the test and ends the calling goroutine.
func (t *T) Fatalf(format string, args ...any) {
	t.fail(fmt.Sprintf(format, args...))
	runtime.Goexit()
}

// Failed reports whether the run has failed.
func (t *T) Failed() bool { return t.world.Failed() }

// Log adds a line to the record of the run.
func (t *T) Log(args ...any) { t.world.Logf("%s", strings.TrimSpace(fmt.Sprintln(args...))) }

// Logf adds a line to the record of the run.
func (t *T) Logf(format string, args ...any) { t.world.Logf(format, args...) }

// Helper does nothing: a failure names all lines that led to it.
func (t *T) Helper() {}

// Name returns the test's name.
func (t *T) Name() string { return t.name }

// Parallel does nothing: other tests have worlds of their own.
func (t *T) Parallel() {}

// Run runs f as a part of this test, and reports whether it passed.
func (t *T) Run(name string, f func(*T)) bool {
	part := &T{name: t.name + "/" + name, world: t.world}
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer part.cleanup()
		f(part)
	}()
	<-done
	return !t.Failed()
}

// Cleanup calls f when the test is over, after those that were added later.
func (t *T) Cleanup(f func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.cleanups = append(t.cleanups, f)
}

func (t *T) cleanup() {
	for _, f := range slices.Backward(t.cleanups) {
		f()
	}
}

// Skip ends the test.
func (t *T) Skip(args ...any) {
	t.Log(args...)
	t.SkipNow()
}

// Skipf ends the test.
func (t *T) Skipf(format string, args ...any) {
	t.Logf(format, args...)
	t.SkipNow()
}

// SkipNow ends the test.
func (t *T) SkipNow() {
	t.mu.Lock()
	t.skipped = true
	t.mu.Unlock()
	runtime.Goexit()
}

// Skipped reports whether the test was skipped.
func (t *T) Skipped() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.skipped
}

// Context returns a context that is canceled when the test is over.
func (t *T) Context() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	return ctx
}

// Deadline reports that there is none.
func (t *T) Deadline() (deadline time.Time, ok bool) { return time.Time{}, false }

// TempDir returns a new directory, which is removed when the test is over.
func (t *T) TempDir() string {
	dir, err := os.MkdirTemp("", strings.ReplaceAll(filepath.Clean(t.name), "/", "-"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// Setenv sets a variable of the environment until the test is over.
func (t *T) Setenv(key, value string) {
	before, had := os.LookupEnv(key)
	os.Setenv(key, value)
	t.Cleanup(func() {
		os.Unsetenv(key)
		if had {
			os.Setenv(key, before)
		}
	})
}
