package play

import (
	"fmt"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// This file implements the handoff between the engine and the simulated world, which never run
// concurrently. A paused world blocks in [run.pause]. The world's state may only be accessed from
// inside its synctest bubble, so the engine sends functions to the world with [run.callInWorld].
// [run.resume] ends the pause.

// nextTick returns the first multiple of [tick] that is later than t.
func nextTick(t time.Duration) time.Duration { return t.Truncate(tick) + tick }

// schedulePause makes the world pause at the given time. Any earlier pause cancels this request.
func (r *run) schedulePause(at time.Duration) {
	numPauses := r.numPauses
	r.world.simControl.Hold(at, func() {
		if r.numPauses == numPauses && !r.world.Failed() {
			r.pause()
		}
	})
}

// pauseIfNeeded is called for each event of the history. It schedules a pause right after the
// event if the user is single-stepping, if the event matches a cue (a breakpoint), or if the event
// may change the verdict. It also updates r.goalReached and r.cueSeq.
func (r *run) pauseIfNeeded(event *recordedEvent) {
	userHasControl := r.numPauses > 0 // the first pause ends the automatic start-up
	if userHasControl && r.setup.HasGoal && !r.goalReached {
		r.goalReached = r.world.lab.GoalReached()
	}
	if r.cueSeq == nil && event.matchesAny(r.cues) {
		r.cueSeq = new(event.Seq)
		r.pauseAtNextEvent = true
	}

	operationReturned := userHasControl && event.Kind == trace.KindReturn
	mayChangeVerdict := operationReturned || r.goalReached || event.Seq == maxEvents
	if r.pauseAtNextEvent || mayChangeVerdict {
		r.pauseAtNextEvent = false
		r.schedulePause(nextTick(event.At))
	}
}

// pauseBeforeExit pauses the world one last time when the simulation ends, for example after a
// failed check, so that the user can still inspect the final state.
func (r *run) pauseBeforeExit() {
	if !r.isFinalPause {
		r.isFinalPause = true
		r.pause()
	}
}

// pause serves the engine's requests until the engine resumes the world. It runs inside the
// synctest bubble.
func (r *run) pause() {
	r.numPauses++
	r.now = r.world.Now()
	r.pauseAtNextEvent = false
	for {
		r.paused <- struct{}{}
		request := <-r.requests
		if request == nil { // sent by resume
			return
		}
		r.serveRequest(request)
	}
}

// serveRequest calls request. It turns a panic in one of the lab's callbacks into a verdict,
// because the world must stay paused and keep serving the engine.
func (r *run) serveRequest(request func()) {
	defer func() {
		if cause := recover(); cause != nil {
			text := fmt.Sprint("the playground panicked: ", cause)
			r.setVerdict(Verdict{State: VerdictBroken, Check: sim.NoPanic, Text: text})
		}
	}()
	request()
}

// waitForPause blocks until the world is paused or has exited.
func (r *run) waitForPause() {
	select {
	case <-r.paused:
	case <-r.exited:
	}
}

// callInWorld makes the paused world call f, and waits for f to return. It does nothing if the
// world has exited.
func (r *run) callInWorld(f func()) {
	select {
	case r.requests <- f:
		r.waitForPause()
	case <-r.exited:
	}
}

// resume lets the world run, and waits until it pauses again or exits.
func (r *run) resume() { r.callInWorld(nil) }

// hasExited reports whether the simulation has ended or has hung.
func (r *run) hasExited() bool {
	select {
	case <-r.exited:
		return true
	default:
		return false
	}
}
