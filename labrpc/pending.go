package labrpc

import (
	"fmt"
	"slices"
	"time"
)

// Replies, timeouts, Cleanup and the deletion of a server or an end may all try to end a call, in
// real time concurrently. This file has the bookkeeping that makes each call end exactly once.

// progress is the part of a call that the mutex of its end guards.
type progress struct {
	state    state
	canceled bool    // its end or server was deleted or disabled, so replies are ignored
	index    int     // in end.calls, unless the call is over
	live     int     // copies in flight and handlers that may still produce a reply
	handlers int     // how many handlers are running for the call
	at       *Server // the server that runs the latest handler
}

type state uint8

const (
	over    state = iota // nobody waits: the call has ended, was refused, or is one-way
	waiting              // for a reply
	failing              // its timeout is running
)

// enlist makes a call pending, unless it is one-way. It reports false if the network is closed.
func (c *call) enlist() bool {
	e, n := c.end, c.end.net
	if c.oneWay() {
		return !n.closed.Load()
	}
	e.mu.Lock()
	if e.deleted.Load() { // the network may have forgotten it; otherwise Hangup will see the call
		e.mu.Unlock()
		n.mu.Lock()
		defer n.mu.Unlock()
		n.ends[e] = struct{}{}
		e.mu.Lock()
	}
	defer e.mu.Unlock()
	if n.closed.Load() { // if it is closed later, Cleanup will find the call
		return false
	}
	c.state, c.live, c.index = waiting, 1, len(e.calls)
	e.calls = append(e.calls, c)
	return true
}

// refuse fails a call that could not be enlisted, after a pause. Observers don't see it.
func (c *call) refuse(pause time.Duration) {
	c.err, c.concluded = ErrClosed, true
	switch {
	case c.done != nil:
		go func() {
			defer c.end.net.rescue()
			time.Sleep(pause)
			c.done(c.failure(c.err))
		}()
	case c.ready != nil:
		time.Sleep(pause)
		c.ready <- struct{}{}
	}
}

// addLive registers k more copies of a message of c.
func (c *call) addLive(k int) {
	c.end.mu.Lock()
	defer c.end.mu.Unlock()
	c.live += k
}

// loseOne registers that a message of c is lost. It returns how many copies and handlers are left.
func (c *call) loseOne() int {
	c.end.mu.Lock()
	defer c.end.mu.Unlock()
	c.live--
	return c.live
}

// beginHandler registers that s starts to handle the call. It reports false if s has just been
// deleted or the end disabled.
func (c *call) beginHandler(s *Server) bool {
	e := c.end
	e.mu.Lock()
	c.handlers++
	c.at = s
	e.mu.Unlock()
	// A goroutine that deletes s or disables the end makes that change first, and then looks for
	// running handlers. So either that goroutine finds this handler, or the condition below is
	// false.
	if c.route.host.server.Load() == s && e.enabled.Load() {
		return true
	}
	c.endHandler()
	return false
}

// endHandler registers that a handler has returned. It reports whether its reply can still count.
func (c *call) endHandler() bool {
	c.end.mu.Lock()
	defer c.end.mu.Unlock()
	c.handlers--
	return !c.canceled
}

// startFailing reports whether the call was still waiting. If so, the caller must schedule its
// failure.
func (c *call) startFailing() bool {
	if c.oneWay() {
		return false
	}
	c.end.mu.Lock()
	defer c.end.mu.Unlock()
	if c.state != waiting {
		return false
	}
	c.state = failing
	return true
}

// claim records the outcome of a pending call. Only one caller succeeds; it must finish the call.
func (c *call) claim(reply *message, err error) bool {
	e := c.end
	e.mu.Lock()
	if c.state == over || (reply != nil && c.canceled) {
		e.mu.Unlock()
		return false
	}
	c.delist()
	e.mu.Unlock()
	if e.deleted.Load() {
		e.net.forget(e)
	}
	c.acceptedReply, c.err = reply, err
	return true
}

// delist removes a call from its end's list, whose last call takes its place. The caller holds
// end.mu.
func (c *call) delist() {
	e, last := c.end, len(c.end.calls)-1
	e.calls[c.index], e.calls[last].index = e.calls[last], c.index
	e.calls[last] = nil
	e.calls, c.state = e.calls[:last], over
}

// pending returns the pending calls.
func (e *ClientEnd) pending() []*call {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.calls)
}

// pending returns the pending calls of all ends, in no particular order.
func (n *Network) pending() (all []*call) {
	for _, e := range n.allEnds() {
		all = append(all, e.pending()...)
	}
	return all
}

// cancel cancels the pending calls that match, so that replies to them are ignored. It returns
// them, to be passed to the driver's failCanceled.
func (e *ClientEnd) cancel(match func(*call) bool) (cs []*call) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, c := range e.calls {
		if match(c) {
			c.canceled = true
			cs = append(cs, c)
		}
	}
	return cs
}

var errCanceled = fmt.Errorf("%w: the server or the end was deleted or disabled", ErrLost)

// timeOut makes a canceled call fail.
func (n *Network) timeOut(c *call) { n.giveUp(c, c.timeout(shortTimeout), errCanceled) }
