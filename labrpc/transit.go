package labrpc

import (
	"fmt"
	"time"
)

// send sends the request of a call.
func (n *Network) send(c *call) {
	m := &c.request
	n.calls.Add(1)
	n.bytes.Add(int64(len(m.payload)))
	if n.simulated() {
		if c.end.enlist(c) {
			n.post(m)
		} else {
			n.refuse(c)
		}
		return
	}
	c.setRoute()
	dead := c.end.deleted.Load()
	if !dead {
		c.setNumber()
	}
	if !c.end.enlist(c) {
		n.refuse(c)
		return
	}
	if dead {
		n.abandon(c)
		return
	}
	p := n.policy.Load()
	if p.plain && m.err == nil {
		if s := c.destination(); s != nil && c.begin(s) {
			c.plain = true
			n.workers.run(n, m, s)
			return
		}
	}
	n.judge(m, p)
}

// refuse fails a call that was made after the network had been closed.
func (n *Network) refuse(c *call) {
	c.err, c.concluded = ErrClosed, true
	fail := func() {
		if n.simulated() || n.unordered {
			time.Sleep(time.Second)
		}
		if c.done != nil {
			c.done(c.failure(c.err))
		} else {
			c.ready <- struct{}{}
		}
	}
	if c.done != nil {
		go func() {
			defer n.rescue()
			fail()
		}()
	} else {
		fail()
	}
}

// abandon fails a call through a deleted end after a timeout. The call sends nothing and takes no
// number, so that other users of the link keep their fates.
func (n *Network) abandon(c *call) {
	c.end.mu.Lock()
	c.timedOut = true
	c.end.mu.Unlock()
	n.failAt(n.now().add(shortTimeout), c, errDeleted)
}

var errDeleted = fmt.Errorf("%w: the end is deleted", ErrClosed)

// destination returns the server that the call reaches at the moment, or nil.
func (c *call) destination() *Server {
	if e := c.end; !e.enabled.Load() || e.deleted.Load() || c.route.host == nil {
		return nil
	}
	return c.route.host.server.Load()
}

// respond sends a reply.
func (n *Network) respond(r *message) {
	if n.simulated() {
		n.post(r)
		return
	}
	n.judge(r, n.policy.Load())
}

// judge decides what happens to a message that is being sent: how many copies there are, and
// whether each is lost or when it arrives. In a simulation, only the engine calls judge, in the
// deterministic order of [compareSent].
func (n *Network) judge(m *message, p *policy) {
	c := m.call
	if m.reply {
		if !c.returned() {
			// Nobody will see this reply, and its content may depend on how the server's
			// goroutines raced to shut down. So it must not be part of the history.
			m.payload, m.sum, m.err = nil, 0, nil
			n.drop(m, c.timeout(shortTimeout),
				"the server or the end was deleted or disabled while the handler ran")
			return
		}
		if p.plain {
			won := n.arriveReply(m)
			// The call can be reused only if nothing else refers to it. This reply must have
			// ended the call, or another goroutine may be ending it. And the policy must have been
			// plain throughout, or a duplicate or an observer may still hold a message.
			if won && c.done != nil && c.plain && !c.listed && n.policy.Load() == p {
				n.recycle(c)
			}
			return
		}
	} else if m.err != nil {
		n.failAt(n.now(), c, m.err)
		return
	}
	cond := m.link().conditions(p)
	if why := m.unreachable(p, cond); why != "" {
		n.noteSent(p, m, 0, "")
		n.drop(m, c.timeout(p.maxTimeout()), why)
		return
	}
	v, original := n.inspect(m, p)
	copies := 1 + max(v.Duplicates, 0)
	if c.fate.chance(m.ask(askDuplicateRequest, askDuplicateReply), m.copy, cond.Duplicate) {
		copies++
	}
	now := n.now()
	// Copies of requests are numbered consecutively. Each copy of a request may cause a reply,
	// whose copies are numbered in steps, so that no two replies of a call have the same number.
	stride := 1
	if m.reply {
		stride = c.copies
	} else {
		c.copies = copies
	}
	var few [2]trip
	trips := few[:min(copies, len(few))]
	if copies > len(few) {
		trips = make([]trip, copies)
	}
	for i := range trips {
		trips[i] = m.plan(m.copy+i*stride, cond, p, v, now)
	}
	if copies > 1 {
		c.end.mu.Lock()
		c.live += copies - 1
		c.end.mu.Unlock()
	}
	n.noteSent(p, original, trips[0].due, trips[0].note)
	if m != original {
		n.note(p, Tampered, m, trips[0].due, "")
	}
	for i, t := range trips {
		x := m
		if i > 0 {
			dup := *m
			dup.copy = m.copy + i*stride
			x = &dup
			n.note(p, Duplicated, x, t.due, t.note)
		}
		if t.lost != "" {
			n.drop(x, t.timeout, t.lost)
		} else {
			n.deliver(x, t.due)
		}
	}
}

// unreachable returns the reason why m cannot be sent at all, or "".
func (m *message) unreachable(p *policy, cond *Conditions) string {
	e := m.call.end
	switch {
	case m.link().cut(p, cond):
		return "cut"
	case m.reply:
		return ""
	case e.deleted.Load():
		return "the end is deleted"
	case m.call.route.host == nil:
		return "the end is not connected"
	case !e.enabled.Load():
		return "the end is disabled"
	}
	return ""
}

func (m *message) ask(ofRequest, ofReply question) question {
	if m.reply {
		return ofReply
	}
	return ofRequest
}

// deliver makes m arrive at the given time.
func (n *Network) deliver(m *message, due instant) {
	if n.simulated() || n.unordered || due > n.now() {
		n.arriveAt(due, m)
		return
	}
	n.arrive(m)
}

// arrive handles m at the far end of its link, unless the link is cut or on hold.
func (n *Network) arrive(m *message) {
	p := n.policy.Load()
	l := m.link()
	cond := l.conditions(p)
	if l.cut(p, cond) {
		n.drop(m, m.call.timeout(p.maxTimeout()), "cut")
		return
	}
	if cond.Hold && l.hold(n, m) {
		n.note(p, Held, m, 0, "")
		return
	}
	if m.reply {
		n.arriveReply(m)
		return
	}
	c := m.call
	if !c.end.enabled.Load() {
		n.drop(m, c.timeout(p.maxTimeout()), "the end is disabled")
		return
	}
	s := c.route.host.server.Load()
	if s == nil || !c.begin(s) {
		n.drop(m, c.timeout(p.maxTimeout()), "no server")
		return
	}
	n.note(p, Delivered, m, 0, "")
	if n.unordered { // m has a goroutine already
		n.serve(m, s)
		return
	}
	n.workers.run(n, m, s)
}

// arriveReply delivers a reply, and reports whether it has ended the call.
func (n *Network) arriveReply(m *message) bool {
	won := m.call.finish(m, nil)
	if !won {
		n.note(n.policy.Load(), Ignored, m, 0, "the call is over")
	}
	return won
}

// drop loses m. If its call can no longer get a reply, the call fails after the timeout.
func (n *Network) drop(m *message, timeout time.Duration, why string) {
	kind := Dropped
	if m.reply {
		kind = ReplyDropped
	}
	n.note(n.policy.Load(), kind, m, 0, why)
	c := m.call
	c.end.mu.Lock()
	c.live--
	fail := c.live == 0 && c.open && !c.timedOut
	c.timedOut = c.timedOut || fail
	c.end.mu.Unlock()
	if fail {
		n.failAt(n.now().add(timeout), c, &lostError{m.reply, why})
	}
}

// failCanceled fails canceled calls after a timeout.
func (n *Network) failCanceled(cs []*call) {
	if len(cs) == 0 {
		return
	}
	if n.simulated() {
		o := &n.outbox
		o.mu.Lock()
		o.step.canceled = append(o.step.canceled, cs...)
		o.unlock(0)
		return
	}
	for _, c := range cs {
		n.timeOut(c)
	}
}

func (n *Network) timeOut(c *call) {
	c.end.mu.Lock()
	fail := c.open && !c.timedOut
	c.timedOut = c.timedOut || fail
	c.end.mu.Unlock()
	if fail {
		n.failAt(n.now().add(c.timeout(shortTimeout)), c,
			fmt.Errorf("%w: the server or the end was deleted or disabled", ErrLost))
	}
}
