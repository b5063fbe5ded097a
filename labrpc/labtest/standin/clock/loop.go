package clock

import (
	"path"
	"runtime"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

const (
	// iterationsPerCheck is the number of iterations between two readings of the virtual clock.
	iterationsPerCheck = 8
	// busyIterations is the number of iterations without blocking after which a loop counts as
	// busy-waiting.
	busyIterations = 4096

	// busySleep is the length of each sleep that is inserted into a busy-waiting loop.
	busySleep = time.Millisecond
	// sleepsBeforeReport is the number of inserted sleeps after which the loop is reported in the
	// trace. These sleeps add up to one second.
	sleepsBeforeReport = int(time.Second / busySleep)
)

// A Loop detects that a loop in the code under test is busy-waiting, and inserts sleeps into that
// loop. Virtual time advances only while all goroutines are blocked. Without the sleeps, a loop
// that waits for a later event would therefore never end. The lab command adds the calls of Turn
// to the code under test. Each call of an instrumented function has its own Loop. The zero value
// is ready to use.
type Loop struct {
	lastCheck int64 // virtual time of the previous clock reading, in Unix nanoseconds

	// The two counters cover the period since the loop last blocked by itself. The sleeps that
	// Turn inserts do not reset them.
	iterations int // number of calls of Turn
	sleeps     int // number of inserted sleeps
}

// Turn must be called in each iteration of the loop. It sleeps briefly if the loop is
// busy-waiting.
func (l *Loop) Turn() {
	l.iterations++
	if l.iterations%iterationsPerCheck == 0 {
		l.sleepIfBusy()
	}
}

// sleepIfBusy sleeps briefly if the loop has run for many iterations without blocking. After a
// second of such sleeps, it also reports the loop.
func (l *Loop) sleepIfBusy() {
	stalls.BlockIfStopped() // This blocks forever if the simulated process has crashed.
	now := time.Now().UnixNano()
	if stalls.HasJustSpun() {
		// The simulator's mutexes detect busy waiting too, and one of them just put this goroutine
		// to sleep. Treat the loop as busy immediately, because counting up to the threshold would
		// waste real time.
		l.iterations = max(l.iterations, busyIterations)
	} else if now != l.lastCheck {
		// Virtual time advanced, so the loop must have blocked by itself. Restart the counts.
		*l = Loop{lastCheck: now}
		return
	}
	if l.iterations < busyIterations {
		return
	}

	l.sleeps++
	if l.sleeps == sleepsBeforeReport {
		reportBusyLoop()
	}
	time.Sleep(busySleep)
	l.lastCheck = time.Now().UnixNano()
}

// reportBusyLoop records the loop's source position as an annotation in the run's trace. If a bug
// makes the loop endless, the failure report can then show where the loop is.
func reportBusyLoop() {
	world := sim.Current()
	if world == nil || !world.Traced() {
		return
	}
	const skippedFrames = 3 // reportBusyLoop, sleepIfBusy and Turn
	_, file, line, _ := runtime.Caller(skippedFrames)
	description := contract.Say("the loop at %s:%d has run for a second without blocking",
		path.Base(file), line)
	world.Record(sim.Event{Kind: trace.Shown, Finding: trace.BusyLoop}.Described(description))
}
