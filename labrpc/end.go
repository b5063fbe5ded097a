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

	// mu guards open, and the fields of call that say so. No other lock is taken while it is held.
	mu   sync.Mutex
	open *call // doubly linked list of pending calls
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
	n.failCanceled(canceled)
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
	if e.open == nil {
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

// Call calls the server's method "Service.Method", waits for the reply, and stores it in the value
// that reply points to. It reports whether there was a reply. If not, the call may or may not have
// been executed: a message was lost, the server is down or unreachable, or the call was invalid.
func (e *ClientEnd) Call(svcMeth string, args, reply any) bool {
	return e.Do(svcMeth, args, reply) == nil
}

// Do is like [ClientEnd.Call] but returns the reason for a failure, a *[CallError].
func (e *ClientEnd) Do(svcMeth string, args, reply any) error {
	if e.remote != nil {
		result := make(chan error, 1)
		e.carry(svcMeth, args, reply, func(err error) { result <- err })
		return <-result
	}
	c := newCall(e, svcMeth, args, reply)
	c.ready = make(chan struct{}, 1)
	e.net.send(c)
	<-c.ready
	if !c.concluded {
		c.conclude()
	}
	if c.err == ErrClosed && e.net.onClosed != nil {
		e.net.onClosed()
	}
	return c.failure(c.err)
}

// Go is like [ClientEnd.Do] but does not wait. When the call is over, it calls done once, with the
// result of Do. Args are encoded before Go returns; reply must not be used before done is called.
// Done runs on another goroutine and must not block.
//
// Go sends the requests of one end in the order of its calls. In a simulation, these must
// therefore not race with each other; if they do, use [ClientEnd.Begin].
func (e *ClientEnd) Go(svcMeth string, args, reply any, done func(error)) {
	if e.remote != nil {
		e.carry(svcMeth, args, reply, done)
		return
	}
	c := newCall(e, svcMeth, args, reply)
	c.done = done
	c.turn = e.async.Add(1)
	e.net.send(c)
}

// Begin is like [ClientEnd.Go] for goroutines that race with each other. In a simulation, it
// orders simultaneous calls by content, as Do does.
func (e *ClientEnd) Begin(svcMeth string, args, reply any, done func(error)) {
	if e.remote != nil {
		e.carry(svcMeth, args, reply, done)
		return
	}
	c := newCall(e, svcMeth, args, reply)
	c.done = done
	e.net.send(c)
}

// enlist adds a call to the list of pending calls. It reports false if the network is closed.
func (e *ClientEnd) enlist(c *call) bool {
	n := e.net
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
	c.open, c.live = true, 1
	if c.next = e.open; c.next != nil {
		c.next.prev = c
	}
	e.open = c
	return true
}

// delist removes a pending call from the list. The caller holds e.mu.
func (e *ClientEnd) delist(c *call) {
	if c.prev != nil {
		c.prev.next = c.next
	} else {
		e.open = c.next
	}
	if c.next != nil {
		c.next.prev = c.prev
	}
	c.prev, c.next, c.open = nil, nil, false
}

// pending returns the pending calls.
func (e *ClientEnd) pending() (cs []*call) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for c := e.open; c != nil; c = c.next {
		c.listed = true
		cs = append(cs, c)
	}
	return cs
}

// cancel cancels the pending calls that match, so that replies to them are ignored. It returns
// them.
func (e *ClientEnd) cancel(match func(*call) bool) (cs []*call) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for c := e.open; c != nil; c = c.next {
		if match(c) {
			c.canceled = true
			cs = append(cs, c)
		}
	}
	return cs
}
