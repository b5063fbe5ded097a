package labrpc

import (
	"sync"
	"time"
)

// realTime is the [driver] of a network that runs in real time. A message without a delay goes
// all the way to its handler, or to its caller, on the goroutine that sends it.
type realTime struct {
	net       *Network
	scheduler scheduler // for everything that has to wait
	observed  relay
	workers   // has the driver's startHandler
}

func newRealTime(n *Network) *realTime {
	return &realTime{net: n, workers: workers{net: n},
		scheduler: scheduler{bell: make(chan struct{}, 1)}}
}

func (r *realTime) postRequest(c *call) {
	if !r.admit(c) {
		c.refuse(0)
	} else if p := r.net.policy.Load(); !r.shortcut(c, p) {
		r.net.sendRequest(c, p)
	}
}

// admit numbers a call and enlists it, in that order, since any goroutine may end a call that is
// enlisted. It reports false if the network is closed.
func (r *realTime) admit(c *call) bool {
	c.setRoute()
	c.setNumber()
	return c.enlist()
}

func (r *realTime) postReply(m *message) {
	if p := r.net.policy.Load(); !r.shortcutBack(m, p) {
		r.net.sendReply(m, p)
	}
}

func (r *realTime) arriveAt(due instant, m *message) {
	if due <= r.now() {
		r.net.arrive(m)
	} else {
		r.scheduler.schedule(r.net, due, m, nil)
	}
}

func (r *realTime) failAt(due instant, c *call, err error) {
	r.scheduler.schedule(r.net, due, nil, &timerEvent{call: c, err: err})
}

// ended leaves the decoding of the reply to the goroutine that waits for it.
func (r *realTime) ended(c *call) { r.net.countReply(c) }

func (r *realTime) now() instant { return instant(time.Since(r.net.base)) }

func (r *realTime) at(when time.Time, callback *timerEvent) {
	r.scheduler.schedule(r.net, max(instant(when.Sub(r.net.base)), r.now()), nil, callback)
}

func (r *realTime) resume(held []*message) {
	now := r.now()
	for _, m := range held {
		r.scheduler.schedule(r.net, now, m, nil)
	}
}

func (r *realTime) failCanceled(canceled []*call) {
	for _, c := range canceled {
		r.net.timeOut(c)
	}
}

func (r *realTime) oneAtATime(f func(Event)) func(Event) {
	return func(e Event) { r.observed.pass(f, e) }
}

func (r *realTime) stop() {
	r.workers.stop()
	r.scheduler.stop()
	var async []*call
	for _, c := range r.net.pending() {
		if c.done != nil {
			async = append(async, c) // done may need a lock that the caller of Cleanup holds
		} else {
			c.finish(nil, ErrClosed)
		}
	}
	if len(async) > 0 {
		go func() {
			for _, c := range async {
				c.finish(nil, ErrClosed)
			}
		}()
	}
}

// The rest of this file only saves time, on a perfect network such as that of a benchmark.

// perfect reports whether all messages arrive at once, unharmed and unobserved.
func (p *policy) perfect() bool {
	return p.ideal && p.links == 0 && !p.unreliable && !p.longReordering && p.group == nil &&
		len(p.layers) == 0 && len(p.hooks) == 0 && p.observer == nil
}

// shortcut passes a request straight to its handler if nothing could happen to it on the way. It
// reports whether it did.
func (r *realTime) shortcut(c *call, p *policy) bool {
	e, host := c.end, c.route.host
	if !p.perfect() || c.request.err != nil || host == nil || !e.enabled.Load() ||
		e.deleted.Load() {
		return false
	}
	s := host.server.Load()
	if s == nil || !c.oneWay() && !c.beginHandler(s) {
		return false
	}
	c.direct, c.copies = true, 1
	r.startHandler(&c.request, s)
	return true
}

// shortcutBack is shortcut for the reply to a request that has taken it.
func (r *realTime) shortcutBack(m *message, p *policy) bool {
	n, c := r.net, m.call
	if !c.direct || !p.perfect() {
		return false
	}
	if !c.endHandler() {
		n.discardReply(m)
		return true
	}
	// The call can be reused only if nothing else refers to it: not another goroutine that has
	// ended it, a caller that Do has just woken, Cleanup, or an observer that has come since.
	if c.finish(m, nil) && c.done != nil && !n.closed.Load() && n.policy.Load() == p {
		n.spare.put(c)
	}
	return true
}

// spareCalls keeps the memory of ended calls for [ClientEnd.Go] and [ClientEnd.Begin].
type spareCalls struct{ pool sync.Pool }

// get returns a call that is zero, except that its request may have an empty buffer.
func (s *spareCalls) get() *call {
	if c, ok := s.pool.Get().(*call); ok {
		return c
	}
	return new(call)
}

func (s *spareCalls) put(c *call) {
	const most = 1 << 20 // bytes: a rare large request does not pin its memory
	buf := c.request.payload[:0]
	*c = call{}
	if cap(buf) <= most {
		c.request.payload = buf
	}
	s.pool.Put(c)
}
