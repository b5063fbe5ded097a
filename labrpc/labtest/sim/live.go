package sim

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/loop"
)

// Live controls a run while it goes on, as the playground does: it can hold the run, look at it,
// and inject faults.
type Live struct{ w *World }

// Steer returns the Live of a world. Call it before anything happens.
//
// From then on, a message is checked in the instant in which it is sent. Otherwise it would be
// checked in the next step, and the time of a failure would depend on the calls of [Live.Hold].
func Steer(w *World) Live {
	w.observers.steered = true
	return Live{w}
}

// Hold stops the world at a time since it began, before the events of that instant, and calls f.
// The world stands still until f returns, which may take any real time: f may wait for a channel
// that was made outside of the bubble, but for nothing in it. A hold is no part of the history.
func (l Live) Hold(at time.Duration, f func()) {
	w := l.w
	w.scheduleAt(at, "", func() { w.bubble.Hold(f) })
}

// Stop ends the run in the middle of everything.
func (l Live) Stop() { l.w.cutShort() }

// Digest returns the hash of the history so far. Call it only during a hold.
func (l Live) Digest() string { return l.w.rec.digest() }

// Violation returns the check that has ended the run, nil if none has.
func (l Live) Violation() *Violation {
	w := l.w
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.checker.failure
}

// Linearize checks the histories so far, as the end of the run would, but with the given patience.
// It returns the failure, "" if there is none, and the orders of the operations. Call it during a
// hold, from outside of the bubble.
func (l Live) Linearize(patience time.Duration) (failure string, orders []trace.Order) {
	w := l.w
	for _, h := range w.checker.histories {
		h.mu.Lock()
		if failure == "" {
			failure = linear.Check(h.model, h.ops, patience)
		}
		orders = append(orders, linear.Orders(h.model, h.ops)...)
		h.mu.Unlock()
	}
	return failure, orders
}

// Overlook lets the run go on when one of these checks fails, so that the consequences show. Its
// first failure is a note in the history. Call Overlook before anything happens.
func (l Live) Overlook(checks ...string) {
	w := l.w
	w.checker.overlooked = map[string]bool{}
	for _, check := range checks {
		w.checker.overlooked[check] = false
	}
}

// overlooks reports whether a check that has failed is overlooked.
func (w *World) overlooks(check, text string) bool {
	w.mu.Lock()
	noted, yes := w.checker.overlooked[check]
	if yes {
		w.checker.overlooked[check] = true
	}
	w.mu.Unlock()
	if yes && !noted {
		w.Record(Event{Kind: Overlooked, Text: check, State: text})
	}
	return yes
}

// Overlooked is the kind of the event for a failed check that does not end the run. Its Text is
// the check, and its State says what was observed.
const Overlooked = "overlooked"

// Begin begins a fault now, which lasts until end is called. Neither blocks.
func (l Live) Begin(f fault.Fault) (end func()) {
	w := l.w
	f.At = w.Now()
	w.scheduleAt(0, "fault begun", func() { w.faults.active.Begin(&f) })
	return func() { w.scheduleAt(0, "fault begun", func() { w.faults.active.End(&f) }) }
}

// Cut reports whether a fault cuts the link between two names, in this direction.
func (l Live) Cut(from, to string) bool {
	w := l.w
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.cluster.links.conditionsOf != nil && w.cluster.links.conditionsOf(from, to).Cut
}

// Names returns the sorted names at the ends of all links that were dialled.
func (l Live) Names() (names []string) {
	w := l.w
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, l := range w.cluster.links.known {
		names = append(names, l.from)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Time returns t as a time since the world began.
func (l Live) Time(t time.Time) time.Duration { return t.Sub(l.w.start) }

// WatchAlarm makes the process a [loop.Watcher].
func (p *Process) WatchAlarm(a loop.Alarm) {
	p.machine.mu.Lock()
	defer p.machine.mu.Unlock()
	p.alarms = append(p.alarms, a)
}

// Alarms returns the alarms of a process's loops, in the order in which they were made.
func (Live) Alarms(p *Process) []loop.Alarm {
	p.machine.mu.Lock()
	defer p.machine.mu.Unlock()
	return slices.Clone(p.alarms)
}
