package sim

import (
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/loop"
)

// Live controls a run interactively, as the browser playground does. It can suspend the run,
// inspect it, and inject faults.
type Live struct{ w *World }

// Steer enables interactive control of w, and returns the controller. Call it before the run's
// first event.
//
// From then on, checks see each message at the instant it is sent, instead of at the next event.
// Otherwise the time of a failure would depend on the calls of [Live.Hold].
func Steer(w *World) Live {
	w.observers.isLive = true
	return Live{w}
}

// Hold schedules a call of f at the given time since the start of the run, before the other events
// of that instant. The simulation is suspended until f returns, which may take any amount of real
// time. f may block on a channel created outside of the run's synctest bubble, but on nothing
// inside it. Hold records no event.
func (l Live) Hold(at time.Duration, f func()) {
	w := l.w
	w.scheduleAt(at, "", func() { w.bubble.Hold(f) })
}

// Stop ends the run without waiting for the scenario to finish.
func (l Live) Stop() { l.w.cutShort() }

// Digest returns the hash of the events so far. Call it only while [Live.Hold] suspends the run.
func (l Live) Digest() string { return l.w.rec.digest() }

// Violation returns the failure that ended the run, or nil.
func (l Live) Violation() *Violation {
	w := l.w
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.checker.failure
}

// Linearize checks that the clients' operations so far are linearizable, spending at most timeout
// of real time on each [History]. It returns a description of the first failure, or "", and the
// linearizations that it found. Call Linearize only while [Live.Hold] suspends the run. The
// calling goroutine must be outside of the run's synctest bubble.
func (l Live) Linearize(timeout time.Duration) (failure string, orders []trace.Order) {
	w := l.w
	for _, h := range w.checker.histories {
		h.mu.Lock()
		if failure == "" {
			failure = linear.Check(h.model, h.ops, timeout)
		}
		orders = append(orders, linear.Orders(h.model, h.ops)...)
		h.mu.Unlock()
	}
	return failure, orders
}

// Overlook lets the run continue when one of the named checks fails, so that the user can watch
// the consequences. The first failure of each check is recorded as an [Overlooked] event. Call
// Overlook before the run's first event.
func (l Live) Overlook(checks ...string) {
	w := l.w
	w.checker.overlooked = map[string]bool{}
	for _, check := range checks {
		w.checker.overlooked[check] = false // The check has not failed yet.
	}
}

// tryOverlook reports whether a failed check was passed to [Live.Overlook]. On the first failure
// of such a check, it also records an event with the given text.
func (w *World) tryOverlook(check, text string) bool {
	w.mu.Lock()
	failedBefore, isOverlooked := w.checker.overlooked[check]
	if isOverlooked {
		w.checker.overlooked[check] = true
	}
	w.mu.Unlock()
	if isOverlooked && !failedBefore {
		w.Record(Event{Kind: Overlooked, Text: check, State: text})
	}
	return isOverlooked
}

// Overlooked is the kind of the event for a failed check that does not end the run. Its Text is
// the check, and its State says what was observed.
const Overlooked = "overlooked"

// Begin starts the fault f now. It lasts until end is called. Neither Begin nor end blocks.
func (l Live) Begin(f fault.Fault) (end func()) {
	w := l.w
	f.At = w.Now()
	// The time 0 is never in the future, so these events are scheduled for the current instant.
	w.scheduleAt(0, "fault begun", func() { w.faults.active.Begin(&f) })
	// Both events have the same key, so they keep their order within one instant.
	return func() { w.scheduleAt(0, "fault begun", func() { w.faults.active.End(&f) }) }
}

// Cut reports whether an active fault drops all messages on the link from one node to another.
func (l Live) Cut(from, to string) bool {
	w := l.w
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.ContainsFunc(w.cluster.links.layers,
		func(layer *labrpc.Layer) bool { return layer.Cut && layer.Selects(from, to, "") })
}

// Names returns the sorted names of all machines and clients that have dialed or been dialed.
func (l Live) Names() (names []string) {
	w := l.w
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.cluster.links.senders()
}

// Time converts t to the time since the start of the run.
func (l Live) Time(t time.Time) time.Duration { return t.Sub(l.w.start) }

// WatchAlarm registers a timer of the process's event loop, for [Live.Alarms]. It implements
// [loop.Watcher].
func (p *Process) WatchAlarm(a loop.Alarm) {
	p.machine.mu.Lock()
	defer p.machine.mu.Unlock()
	p.alarms = append(p.alarms, a)
}

// Alarms returns the timers of the event loops of p, in order of creation.
func (Live) Alarms(p *Process) []loop.Alarm {
	p.machine.mu.Lock()
	defer p.machine.mu.Unlock()
	return slices.Clone(p.alarms)
}
