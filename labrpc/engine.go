package labrpc

import (
	"slices"
	"time"
)

// An engine is the [driver] of a simulation. Its goroutine executes one event at a time, and only
// when all other goroutines are blocked. These reach it through the outbox.
type engine struct {
	net     *Network
	*outbox       // has the driver's resume and failCanceled
	workers       // has its startHandler
	base    int64 // Network.base in Unix nanoseconds

	// These belong to the engine's goroutine.
	heap  heap
	clock instant     // the time, which stands still while the engine works
	timer *time.Timer // nil until the engine first sleeps
}

// run is the engine's goroutine.
func (g *engine) run() {
	n, ended := g.net, false
	defer func() {
		if !ended { // user code has panicked or called runtime.Goexit, as a failing test does
			go g.run()
		}
	}()
	defer n.rescue()
	settle, out := n.options.Settle, g.outbox
	for {
		settle()
		select {
		case <-out.bell: // clear the bell: whatever rang it is already in the outbox
		default:
		}
		g.clock = instant(time.Now().UnixNano() - g.base)
		until := g.wakeUpTime()
		step := out.take(until)
		if step != nil {
			if again := g.drain(step); again {
				continue
			}
			until = g.wakeUpTime()
		}
		if n.closed.Load() {
			g.windUp()
			ended = true
			return
		}
		if until == noSleep {
			g.executeNext()
			continue
		}
		// If the outbox was empty, take has already told it how long the engine sleeps.
		if step != nil {
			if n.options.Idle != nil {
				n.options.Idle()
			}
			if stillEmpty := out.rest(until); !stillEmpty {
				continue
			}
		}
		g.sleepUntil(until)
	}
}

// noSleep is the result of wakeUpTime if the next event is due.
const noSleep instant = 0

// wakeUpTime returns the time of the next event, or noSleep.
func (g *engine) wakeUpTime() instant {
	if first := g.heap.first(); first > g.clock {
		return first
	}
	return noSleep
}

// sleepUntil lets virtual time pass until the given instant, or until the outbox rings its bell.
func (g *engine) sleepUntil(until instant) {
	if until == never {
		<-g.outbox.bell
		return
	}
	if wait := time.Duration(until - g.clock); g.timer == nil {
		g.timer = time.NewTimer(wait)
	} else {
		g.timer.Reset(wait)
	}
	select {
	case <-g.timer.C:
	case <-g.outbox.bell:
	}
}

// drain acts on all that was posted since the last event, in an order that does not depend on the
// Go scheduler. It reports whether hooks have run, which are user code and may have woken some
// goroutines.
func (g *engine) drain(s *step) (again bool) {
	for _, x := range s.callbacks {
		g.heap.push(max(x.due, g.clock), nil, x.timer)
	}
	if len(s.resumed) > 0 {
		g.arriveNow(s.resumed)
	}
	if len(s.sent) > 0 {
		p := g.net.policy.Load() // one for all messages, even if a hook changes a setting
		g.send(s.sent, p)
		again = len(p.hooks) > 0
	}
	if len(s.canceled) > 0 {
		g.timeOut(s.canceled)
	}
	return again
}

// arriveNow schedules the messages that links have released, in the order of the links.
func (g *engine) arriveNow(resumed [][]*message) {
	slices.SortStableFunc(resumed,
		func(a, b []*message) int { return a[0].link().compare(b[0].link().linkName) })
	for _, m := range slices.Concat(resumed...) {
		g.arriveAt(g.clock, m)
	}
}

// timeOut makes canceled calls fail, in the order of their links and numbers.
func (g *engine) timeOut(canceled []*call) {
	sortCalls(canceled)
	for _, c := range canceled {
		g.net.timeOut(c)
	}
}

// send sorts simultaneous messages, and only then numbers and sends them, since the number of a
// call determines its fate.
func (g *engine) send(sent []*message, p *policy) {
	for _, m := range sent {
		if !m.isReply {
			m.call.setRoute()
		}
	}
	slices.SortStableFunc(sent, compareSent)
	for i, m := range sent {
		if m.isReply {
			g.net.sendReply(m, p)
			continue
		}
		if m.call.setNumber() && i > 0 && m.sameAs(sent[i-1]) {
			m.call.join(sent[i-1].call)
		}
		g.net.sendRequest(m.call, p)
	}
}

// executeNext executes the first event. If that event ends a call of a cohort (see
// [message.sameAs]), executeNext also executes the events that end the cohort's other calls at the
// same instant, so that no goroutine can tell which of them came first.
func (g *engine) executeNext() {
	h := &g.heap
	x := h.pop()
	g.net.execute(x)
	cohort := x.cohort()
	for cohort != nil && h.first() == x.due && h.entries[0].cohort() == cohort {
		g.net.execute(h.pop())
	}
}

// windUp ends a simulation by failing all calls.
func (g *engine) windUp() {
	g.net.options.Settle()
	if step := g.outbox.take(0); step != nil {
		g.drain(step)
	}
	g.heap = heap{}
	if g.timer != nil {
		g.timer.Stop()
	}
	pending := g.net.pending()
	sortCalls(pending)
	for _, c := range pending {
		c.finish(nil, ErrClosed)
	}
}

// instantOf converts t. A bubble has no monotonic clock, so a simulation can subtract wall clocks,
// which is cheaper than [time.Time.Sub].
func (g *engine) instantOf(t time.Time) instant {
	if s := t.Unix(); s >= 0 && s < 1<<33 {
		return instant(t.UnixNano() - g.base)
	}
	return instant(t.Sub(g.net.base))
}

// closedPause is how long a closed network in a bubble takes to refuse a call, so that virtual
// time passes for a client that never gives up.
const closedPause = time.Second

func (g *engine) postRequest(c *call) {
	if c.enlist() {
		g.outbox.post(&c.request)
	} else {
		c.refuse(closedPause)
	}
}

func (g *engine) postReply(m *message) { g.outbox.post(m) }

func (g *engine) arriveAt(due instant, m *message) { g.heap.push(due, m, nil) }

func (g *engine) failAt(due instant, c *call, err error) {
	g.heap.push(due, nil, &timerEvent{call: c, err: err})
}

// ended concludes the call, since only the engine may notify observers.
func (g *engine) ended(c *call) {
	g.net.countReply(c)
	c.conclude()
}

func (g *engine) now() instant { return g.clock }

func (g *engine) at(when time.Time, f *timerEvent) { g.outbox.postCallback(g.instantOf(when), f) }

func (g *engine) oneAtATime(f func(Event)) func(Event) { return f }

func (g *engine) stop() {
	g.workers.stop()
	ring(g.outbox.bell) // the engine's goroutine winds up
}
