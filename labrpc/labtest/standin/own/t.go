package own

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"6.824/labrpc/labtest/sim"
)

// T replaces [testing.T] for a test that runs in the simulator. Unlike with testing.T, any failure
// ends the simulated run, even a failure that is reported with Error or Fail.
type T struct {
	name  string
	world *sim.World

	mu       sync.Mutex
	skipped  bool
	cleanups []func()
}

// fail fails the test with the given message.
func (t *T) fail(message string) { failRun(t.world, message) }

// Fail fails the test.
func (t *T) Fail() { t.fail("Fail was called") }

// FailNow fails the test and ends the calling goroutine.
func (t *T) FailNow() {
	t.fail("FailNow was called")
	runtime.Goexit()
}

// Error fails the test with a message that is formatted as by [fmt.Sprintln].
func (t *T) Error(args ...any) { t.fail(fmt.Sprintln(args...)) }

// Errorf fails the test with a message that is formatted as by [fmt.Sprintf].
func (t *T) Errorf(format string, args ...any) { t.fail(fmt.Sprintf(format, args...)) }

// Fatal is like Error, and also ends the calling goroutine.
func (t *T) Fatal(args ...any) {
	t.fail(fmt.Sprintln(args...))
	runtime.Goexit()
}

// Fatalf is like Errorf, and also ends the calling goroutine.
func (t *T) Fatalf(format string, args ...any) {
	t.fail(fmt.Sprintf(format, args...))
	runtime.Goexit()
}

// Failed reports whether the run has failed.
func (t *T) Failed() bool { return t.world.Failed() }

// Log adds a line to the run's trace, formatted as by [fmt.Sprintln].
func (t *T) Log(args ...any) { t.world.Logf("%s", strings.TrimSpace(fmt.Sprintln(args...))) }

// Logf adds a line to the run's trace, formatted as by [fmt.Sprintf].
func (t *T) Logf(format string, args ...any) { t.world.Logf(format, args...) }

// Helper does nothing, because a failure message lists all callers in test files anyway.
func (t *T) Helper() {}

// Name returns the test's name.
func (t *T) Name() string { return t.name }

// Parallel does nothing, because each test runs in a separate simulation.
func (t *T) Parallel() {}

// Run runs f as a subtest in the same simulation, waits for it, and reports whether it passed.
func (t *T) Run(name string, f func(*T)) bool {
	subtest := &T{name: t.name + "/" + name, world: t.world}
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer subtest.runCleanups()
		f(subtest)
	}()
	<-done
	return !t.Failed()
}

// Cleanup registers f to be called when the test ends. The functions are called in reverse order
// of registration.
func (t *T) Cleanup(f func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.cleanups = append(t.cleanups, f)
}

// runCleanups calls the functions that were registered with Cleanup.
func (t *T) runCleanups() {
	for _, f := range slices.Backward(t.cleanups) {
		f()
	}
}

// Skip is equivalent to Log followed by SkipNow.
func (t *T) Skip(args ...any) {
	t.Log(args...)
	t.SkipNow()
}

// Skipf is equivalent to Logf followed by SkipNow.
func (t *T) Skipf(format string, args ...any) {
	t.Logf(format, args...)
	t.SkipNow()
}

// SkipNow marks the test as skipped and ends the calling goroutine.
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

// Deadline always reports that the test has no deadline.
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

// Setenv sets an environment variable, and restores its previous value when the test ends.
func (t *T) Setenv(key, value string) {
	previous, wasSet := os.LookupEnv(key)
	os.Setenv(key, value)
	t.Cleanup(func() {
		os.Unsetenv(key)
		if wasSet {
			os.Setenv(key, previous)
		}
	})
}
