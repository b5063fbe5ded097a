package labrpc

import (
	"fmt"
	"sync"
	"sync/atomic"
)

// A ClientEnd is the client's side of a connection to one server. It is safe for concurrent use.
type ClientEnd struct {
	net     *Network // nil if remote is not
	remote  *remote
	name    string
	from    string // where its link starts
	ordinal int    // orders the ends of one link
	route   atomic.Pointer[route]
	enabled atomic.Bool
	deleted atomic.Bool
	async   atomic.Uint64 // calls of Go and Send

	hosts []*host // ever connected to; guarded by Network.mu

	// mu guards calls, and the progress of each call. No other lock is taken while it is held.
	mu    sync.Mutex
	calls []*call // pending, in no particular order
}

// A route is where an end leads to.
type route struct {
	link *link
	host *host // nil if not connected
}

// Dial returns a new end on the link from→to, connected and enabled. The server need not exist
// yet. Here and elsewhere, a name can be any value; it stands for its text as formatted by
// fmt.Sprint.
func (n *Network) Dial(from, to any) *ClientEnd {
	e := &ClientEnd{net: n, from: fmt.Sprint(from)}
	e.name = e.from
	e.connect(fmt.Sprint(to))
	e.enabled.Store(true)
	n.mu.Lock()
	e.ordinal = n.dialled
	n.dialled++
	n.ends[e] = struct{}{}
	n.mu.Unlock()
	return e
}

// Hangup deletes an end. Pending calls fail with [ErrLost]; their requests still arrive, but the
// replies are ignored. Later calls fail with [ErrClosed] after a timeout; they send nothing, and
// observers do not see them.
func (n *Network) Hangup(e *ClientEnd) {
	e.deleted.Store(true)
	n.mu.Lock()
	if n.named[e.name] == e {
		delete(n.named, e.name)
	}
	for _, h := range e.hosts {
		delete(h.ends, e)
	}
	n.mu.Unlock()
	canceled := e.cancel(func(*call) bool { return true })
	n.forget(e)
	n.driver.failCanceled(canceled)
}

// Redirect makes an end's later calls go to another server, as if that had taken over the address.
// Messages in flight keep their way.
func (n *Network) Redirect(e *ClientEnd, to any) {
	if !e.deleted.Load() {
		e.connect(fmt.Sprint(to))
	}
}

// forget removes a deleted end from the network's list, unless it has pending calls, which Cleanup
// must be able to find.
func (n *Network) forget(e *ClientEnd) {
	n.mu.Lock()
	defer n.mu.Unlock()
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.calls) == 0 {
		delete(n.ends, e)
	}
}

func (e *ClientEnd) connect(to string) {
	n := e.net
	h := n.host(to)
	n.mu.Lock()
	if _, ok := h.ends[e]; !ok {
		h.ends[e] = struct{}{}
		e.hosts = append(e.hosts, h)
	}
	n.mu.Unlock()
	e.route.Store(&route{link: n.link(e.from, to), host: h})
}

// setRoute determines the call's link and its server.
func (c *call) setRoute() { c.route = c.end.route.Load() }

// setNumber gives the call the next number on its link, and with that its fate. It reports false,
// and takes no number, if the end is deleted, so that other users of the link keep their fates.
func (c *call) setNumber() bool {
	if c.end.deleted.Load() {
		return false
	}
	l := c.route.link
	c.number = l.calls.Add(1)
	c.fate = fateOf(l.key, c.number)
	return true
}
