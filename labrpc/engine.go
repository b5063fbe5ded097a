package labrpc

import (
	"runtime/debug"
	"time"
)

// An engine executes the events of a simulation, one at a time. Its fields belong to the goroutine
// that runs [Network.simulate]; others pass messages and callbacks to it through the outbox.
type engine struct {
	heap  heap
	clock instant // the time, which stands still while the engine works
}

// At calls f at the given time, or now if that has passed. F must not block, and so must not wait
// for a call through this network.
//
// In a simulation, f runs as an event of its own: everything it causes happens before the next
// event. Callbacks of one instant run before the messages of that instant, in the order of their
// keys. Those with equal keys run in the order in which they were added.
func (n *Network) At(when time.Time, key string, f func()) {
	due, x := n.instantOf(when), &other{key: key, callback: f}
	if n.simulated() {
		o := &n.outbox
		o.mu.Lock()
		o.step.callbacks = append(o.step.callbacks, callback{due, x})
		o.unlock(due)
	} else {
		n.scheduler.schedule(n, max(due, n.now()), nil, x)
	}
}

// arriveAt schedules the arrival of m.
func (n *Network) arriveAt(due instant, m *message) { n.schedule(due, m, nil) }

// failAt schedules the failure of c.
func (n *Network) failAt(due instant, c *call, err error) {
	n.schedule(due, nil, &other{call: c, err: err})
}

// schedule adds an event to the heap. In a simulation, only the engine may call it.
func (n *Network) schedule(due instant, m *message, o *other) {
	switch {
	case n.simulated():
		n.engine.heap.push(due, m, o)
	case n.unordered:
		go n.travel(entry{due: due, message: m, other: o})
	default:
		n.scheduler.schedule(n, due, m, o)
	}
}

// now returns the time. In a simulation, only the engine may call it.
func (n *Network) now() instant {
	if n.simulated() {
		return n.engine.clock
	}
	return instant(time.Since(n.base))
}

// instantOf converts t. A bubble has no monotonic clock, so a simulation can subtract wall clocks,
// which is cheaper than [time.Time.Sub].
func (n *Network) instantOf(t time.Time) instant {
	if s := t.Unix(); n.simulated() && s >= 0 && s < 1<<33 {
		return instant(t.UnixNano() - n.base.UnixNano())
	}
	return instant(t.Sub(n.base))
}

// simulate is the engine's goroutine.
func (n *Network) simulate() {
	ended := false
	defer func() {
		if !ended { // user code has panicked or called runtime.Goexit, as a failing test does
			go n.simulate()
		}
	}()
	defer n.rescue()
	g := &n.engine
	var timer *time.Timer
	for {
		n.settle()
		select {
		case <-n.outbox.bell: // clear the bell: whatever rang it is already in the outbox
		default:
		}
		g.clock = n.instantOf(time.Now())
		step := n.outbox.take(g.sleepsUntil())
		if step != nil && n.drain(step) {
			continue
		}
		if n.closed.Load() {
			n.windUp()
			ended = true
			return
		}
		until := g.sleepsUntil()
		if until != 0 && step != nil && n.idle != nil {
			n.idle()
		}
		switch {
		case until == 0:
			n.executeNext()
		case step != nil && !n.outbox.rest(until):
		case until == never:
			<-n.outbox.bell
		default:
			if timer == nil {
				timer = time.NewTimer(time.Duration(until - g.clock))
				defer timer.Stop()
			} else {
				timer.Reset(time.Duration(until - g.clock))
			}
			select {
			case <-timer.C:
			case <-n.outbox.bell:
			}
		}
	}
}

// sleepsUntil returns the time of the next event, or 0 if it is due.
func (g *engine) sleepsUntil() instant {
	if first := g.heap.first(); first > g.clock {
		return first
	}
	return 0
}

// executeNext executes the first event. If that event ends a call of a cohort (see
// [message.sameAs]), executeNext also executes the events that end the cohort's other calls at the
// same instant, so that no goroutine can tell which of them came first.
func (n *Network) executeNext() {
	h := &n.engine.heap
	x := h.pop()
	n.execute(x)
	cohort := x.cohort()
	for cohort != nil && h.first() == x.due && h.entries[0].cohort() == cohort {
		n.execute(h.pop())
	}
}

// cohort returns the cohort of the call that x ends, or nil.
func (x *entry) cohort() *call {
	switch {
	case x.message != nil && x.message.reply:
		return x.message.call.cohort
	case x.other != nil && x.other.call != nil:
		return x.other.call.cohort
	}
	return nil
}

func (n *Network) execute(x entry) {
	switch {
	case x.message != nil:
		n.arrive(x.message)
	case x.other.callback != nil:
		x.other.callback()
	default:
		x.other.call.finish(nil, x.other.err)
	}
}

// rescue must be deferred. It reports a panic in a callback.
func (n *Network) rescue() {
	if n.panicked == nil {
		return
	}
	if p := recover(); p != nil {
		n.panicked("a callback of the network", p, debug.Stack())
	}
}
