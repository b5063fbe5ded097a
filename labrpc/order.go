package labrpc

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"sync"
)

// An outbox collects what the goroutines of a simulation send between two events. All of it counts
// as simultaneous. It arrives in the order in which goroutines happen to run; [engine.drain]
// replaces that by an order that does not depend on the Go scheduler.
type outbox struct {
	bell chan struct{} // has room for one; wakes the engine

	mu     sync.Mutex
	until  instant // when the engine will wake up; 0 if it is awake
	filled bool    // step is not empty
	step   *step
	last   *step // the previous step, whose memory is reused
}

// A step is everything that was sent between two events.
type step struct {
	sent      []*message
	callbacks []callback
	resumed   [][]*message // released from a link, each in order
	canceled  []*call
}

type callback struct {
	due   instant
	timer *timerEvent
}

func newOutbox() *outbox {
	return &outbox{bell: make(chan struct{}, 1), step: new(step), last: new(step)}
}

// unlock unlocks the outbox after something was added that is due at the given time. It wakes the
// engine if the engine would otherwise sleep past that time.
func (o *outbox) unlock(due instant) {
	o.filled = true
	wake := due < o.until
	if wake {
		o.until = 0
	}
	o.mu.Unlock()
	if wake {
		ring(o.bell)
	}
}

// take empties the outbox. If it is empty already, take returns nil and registers that the engine
// is going to sleep until the given time. All other goroutines must be at rest.
func (o *outbox) take(until instant) *step {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.filled {
		o.until = until
		return nil
	}
	s, next := o.step, o.last
	next.reset()
	o.step, o.last = next, s
	o.filled, o.until = false, 0
	return s
}

// reset empties a step for reuse. It does not keep the memory of a large one.
func (s *step) reset() {
	sent, callbacks := s.sent, s.callbacks
	if len(sent)+len(callbacks) > 1000 {
		sent, callbacks = nil, nil
	}
	clear(sent)
	clear(callbacks)
	*s = step{sent: sent[:0], callbacks: callbacks[:0]}
}

// rest registers that the engine is going to sleep. It reports false if there is something to do.
func (o *outbox) rest(until instant) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.filled {
		o.until = until
	}
	return !o.filled
}

// post queues a message that is being sent.
func (o *outbox) post(m *message) {
	o.mu.Lock()
	o.step.sent = append(o.step.sent, m)
	o.unlock(0)
}

func (o *outbox) postCallback(due instant, f *timerEvent) {
	o.mu.Lock()
	o.step.callbacks = append(o.step.callbacks, callback{due, f})
	o.unlock(due)
}

func (o *outbox) resume(held []*message) {
	o.mu.Lock()
	o.step.resumed = append(o.step.resumed, held)
	o.unlock(0)
}

func (o *outbox) failCanceled(calls []*call) {
	if len(calls) > 0 {
		o.mu.Lock()
		o.step.canceled = append(o.step.canceled, calls...)
		o.unlock(0)
	}
}

// A rank is the part of a call that orders it among simultaneous ones.
type rank struct {
	turn   uint64 // of Go and Send: position among those of its end, from 1
	cohort *call  // the first of several indistinguishable calls; nil if there is only one
}

// compareSent defines the order of the messages of one step.
func compareSent(a, b *message) int {
	if x := a.link().compare(b.link().linkName); x != 0 {
		return x
	}
	if a.isReply != b.isReply {
		if b.isReply {
			return -1
		}
		return 1
	}
	c, d := a.call, b.call
	if a.isReply { // numbers are unique on a link
		return cmp.Or(cmp.Compare(c.number, d.number), cmp.Compare(a.copy, b.copy))
	}
	if c.turn > 0 && d.turn > 0 { // Go and Send keep their order
		return cmp.Or(cmp.Compare(c.end.ordinal, d.end.ordinal), cmp.Compare(c.turn, d.turn))
	}
	if (c.turn > 0) != (d.turn > 0) {
		return cmp.Compare(d.turn, c.turn)
	}
	if x := cmp.Or(strings.Compare(c.method, d.method),
		bytes.Compare(a.payload, b.payload)); x != 0 {
		return x
	}
	if a.err != nil && b.err != nil {
		if x := strings.Compare(a.err.Error(), b.err.Error()); x != 0 {
			return x
		}
	}
	// Identical calls through one end compare equal; see sameAs.
	return cmp.Compare(c.end.ordinal, d.end.ordinal)
}

// sameAs reports whether two requests of one step are indistinguishable, because several
// goroutines make the same call through one end. Which of them comes first is up to the Go
// scheduler, so it must not matter: the calls form a cohort, which shares one fate and ends in one
// step. If the server replies differently to each, however, it remains open who gets which reply.
func (m *message) sameAs(o *message) bool {
	c, d := m.call, o.call
	return !o.isReply && c.end == d.end && c.turn == 0 && d.turn == 0 &&
		c.method == d.method && bytes.Equal(m.payload, o.payload)
}

// join adds c to the cohort of d.
func (c *call) join(d *call) {
	if d.cohort == nil {
		d.cohort = d
	}
	c.cohort, c.fate = d.cohort, d.fate
}

// cohort returns the cohort of the call that x ends, or nil.
func (x entry) cohort() *call {
	switch {
	case x.message != nil && x.message.isReply:
		return x.message.call.cohort
	case x.timer != nil && x.timer.call != nil:
		return x.timer.call.cohort
	}
	return nil
}

// sortCalls sorts by link and number.
func sortCalls(cs []*call) {
	slices.SortFunc(cs, func(a, b *call) int {
		return cmp.Or(a.route.link.compare(b.route.link.linkName), cmp.Compare(a.number, b.number))
	})
}
