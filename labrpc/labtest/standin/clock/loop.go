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
	iterationsPerCheck = 8    // how often a Loop reads the clock
	busyIterations     = 4096 // iterations at one virtual instant that count as busy waiting

	busySleep          = time.Millisecond // sleep per check of a busy loop
	sleepsBeforeReport = int(time.Second / busySleep)
)

// A Loop inserts sleeps into a loop that busy-waits. Without them, virtual time would stand still
// until the loop ends, and the loop would run until time advances. Each call of an instrumented
// function has its own Loop. The zero value is ready to use.
type Loop struct {
	lastCheck int64 // virtual time of the previous check, in Unix nanoseconds

	// These counters are reset whenever the loop blocks in its own code, so that time advances.
	iterations int
	sleeps     int
}

// Turn must be called in each iteration of the loop. It may sleep.
func (l *Loop) Turn() {
	l.iterations++
	if l.iterations%iterationsPerCheck == 0 {
		l.sleepIfBusy()
	}
}

// sleepIfBusy sleeps briefly if the loop has run for many iterations without blocking.
func (l *Loop) sleepIfBusy() {
	stalls.BlockIfStopped() // This blocks forever if the simulated process has crashed.
	now := time.Now().UnixNano()
	if stalls.HasJustSpun() {
		// Time has advanced only because a mutex detected the busy waiting first, and slept. Skip
		// the remaining iterations up to the threshold, since each of them costs real time.
		l.iterations = max(l.iterations, busyIterations)
	} else if now != l.lastCheck {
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

// reportBusyLoop records the loop's position in the trace. The loop may be endless by mistake, and
// a failure report can then point to it.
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
