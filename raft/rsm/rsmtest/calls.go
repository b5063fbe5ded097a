package rsmtest

import (
	"sync"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// Calls follow the calls that clients make for their operations. They tell which server has
// answered an operation, without reading a message, and so for any implementation.
type Calls struct {
	w *sim.World

	mu   sync.Mutex
	open map[string]*operation // by client
}

// An Answer is the reply with which an operation has ended.
type Answer struct {
	Server, Method string    // "" if the clerk did not return when a reply came
	Group          *Replicas // the server's; nil unless the clerk has asked that group alone
}

// operation is what the network has seen of an operation.
type operation struct {
	first         *Replicas // the first group that the clerk has asked
	severalGroups bool      // the clerk has asked more than one group
	last          labrpc.Event
	lastAt        time.Duration
}

// NewCalls follows the calls to these groups from now on.
func NewCalls(w *sim.World, groups ...*Replicas) *Calls {
	c := &Calls{w: w, open: map[string]*operation{}}
	w.OnMessage(func(e *labrpc.Event) {
		if (e.Kind != labrpc.Sent && e.Kind != labrpc.Returned) || !fault.IsClient(e.From) {
			return
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		op := c.open[e.From]
		g := groupOf(groups, e.To)
		if op == nil || g == nil {
			return
		}
		if op.first == nil {
			op.first = g
		}
		op.severalGroups = op.severalGroups || g != op.first
		if e.Reply {
			op.last, op.lastAt = *e, w.Now()
		}
	})
	return c
}

// Begin notes that a client begins an operation. Call answered as soon as its clerk has returned.
func (c *Calls) Begin(client string) (answered func() Answer) {
	op := &operation{}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.open[client] = op
	return func() (a Answer) {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.open, client)
		if !op.last.Reply || op.lastAt != c.w.Now() {
			return a
		}
		a.Server, a.Method = op.last.To, op.last.Method
		if !op.severalGroups {
			a.Group = op.first
		}
		return a
	}
}

// String returns the server and the method, or says that they are unknown.
func (a Answer) String() string { return a.Message().String() }

// Message is [Answer.String] in a form that can be translated.
func (a Answer) Message() contract.Message {
	if a.Server == "" {
		return contract.Say("some server")
	}
	return contract.Say("%s in %s", a.Server, a.Method)
}
