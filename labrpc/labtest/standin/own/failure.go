package own

import (
	"fmt"
	"log"
	"os"
	"runtime"
	"strings"

	"6.824/labrpc/labtest/sim"
)

// failRun ends the simulated run in w as failed. The failure message consists of text, followed by
// the source positions of the callers that are in test files.
func failRun(w *sim.World, text string) {
	text = strings.TrimSpace(text)
	for _, position := range callersInTests() {
		// Do not repeat a position. Messages from the course's tester package already list them.
		if !strings.Contains(text, position) {
			text += "\nat " + position
		}
	}
	w.FailCheck(sim.CheckTestPasses, "%s", text)
}

// callersInTests returns the "file:line" of each caller that is in a test file, innermost first.
// The course's test files have names such as test.go and raft_test.go.
func callersInTests() []string {
	const (
		maxFrames     = 100
		skippedFrames = 3 // runtime.Callers, callersInTests and failRun
	)
	pcs := make([]uintptr, maxFrames)
	n := runtime.Callers(skippedFrames, pcs)
	frames := runtime.CallersFrames(pcs[:n])

	var positions []string
	for {
		frame, more := frames.Next()
		if strings.HasSuffix(frame.File, "test.go") {
			positions = append(positions, fmt.Sprintf("%s:%d", frame.File, frame.Line))
		}
		if !more {
			return positions
		}
	}
}

// Fatal replaces [log.Fatal]. It fails the current simulated run and ends the calling goroutine.
// The process keeps running. Outside of a run, as in TestMain, it calls log.Fatal.
func Fatal(args ...any) {
	if currentWorld.Load() == nil {
		log.Fatal(args...)
	}
	failRun(currentWorld.Load(), fmt.Sprint(args...))
	runtime.Goexit()
}

// Fatalf replaces [log.Fatalf]. It formats its arguments and calls [Fatal].
func Fatalf(format string, args ...any) { Fatal(fmt.Sprintf(format, args...)) }

// Fatalln replaces [log.Fatalln]. It formats its arguments and calls [Fatal].
func Fatalln(args ...any) { Fatal(fmt.Sprintln(args...)) }

// Exit replaces [os.Exit]. During a run it acts like [Fatal], regardless of the exit code. Outside
// of a run, as in TestMain, it calls os.Exit.
func Exit(code int) {
	if currentWorld.Load() == nil {
		os.Exit(code)
	}
	Fatalf("os.Exit(%d) was called", code)
}
