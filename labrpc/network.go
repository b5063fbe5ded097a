package labrpc

import (
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc/internal/direct"
	"6.824/labrpc/internal/once"
	"6.824/labrpc/internal/stale"
)

// Options configure a network.
type Options struct {
	// Seed determines what happens to each message.
	Seed int64

	// Settle makes the network a deterministic simulation. It must return when all other
	// goroutines are blocked: use testing/synctest.Wait, and create, use and clean up the network
	// inside the bubble. The engine calls Settle before each event. Since a bubble allows only one
	// Wait at a time, do not call it yourself. If Settle is nil, the network runs in real time.
	Settle func()

	// Unordered is for finding data races in a testing/synctest bubble, without Settle. Between
	// the sending of a message and its handler, the network then synchronizes with as few other
	// goroutines as it can. Messages arrive at whole milliseconds, side by side and in any order,
	// and GetTotalBytes leaves out the replies.
	Unordered bool

	// Idle, if not nil, is called by the engine of a simulation when it has sent the messages of
	// an instant, before time passes. It must not block.
	Idle func()

	// Panicked is called when user code panics: a handler of a server that still exists or, in a
	// simulation, a callback of At, Hook, Observe or Go. If Panicked is nil, the network logs the
	// panic of a handler, and that of a callback ends the process. For a handler, where is
	// "METHOD at SERVER".
	// A call of t.Fatal or t.Skip in these places counts as a panic.
	Panicked func(where string, value any, stack []byte)

	// Undeliverable is called with the error of a one-way message that can't be encoded or has no
	// handler, since nobody waits for it. If Undeliverable is nil, the error goes to Mistaken.
	Undeliverable func(error)

	// Mistaken is called with the error of a call that can never succeed, such as one of an
	// unknown method. Equal errors come once. If Mistaken is nil, the network logs them.
	Mistaken func(error)

	// Serving, if not nil, is called on the goroutine that is about to run a handler of a server.
	Serving func(server string)

	// Callback, if not nil, is called in place of the callback of [ClientEnd.Go], and must run it.
	Callback func(done func(error), err error)
}

// A Network connects client ends to servers. It is safe for concurrent use.
type Network struct {
	options Options // Undeliverable and Callback are never nil
	driver  driver
	base    time.Time // the instant 0

	staleReply func(error)    // see stale.Watch; may be nil
	watcher    direct.Watcher // see direct.Watch; may be nil

	policy atomic.Pointer[policy]
	closed atomic.Bool
	calls  atomic.Int64
	sends  atomic.Int64 // one-way messages
	bytes  atomic.Int64
	spare  spareCalls

	// mu guards the fields below. It is never held while the holder blocks or runs user code.
	mu      sync.Mutex
	links   map[linkName]*link
	hosts   map[string]*host
	ends    map[*ClientEnd]struct{}
	named   map[string]*ClientEnd // ends of MakeEnd, by name
	made    int                   // calls of MakeEnd
	dialled int                   // calls of Dial
	logged  once.Set              // errors, see logOnce
}

// MakeNetwork returns a network that runs in real time, with a random seed.
func MakeNetwork() *Network { return NewNetwork(Options{Seed: rand.Int64()}) }

// NewNetwork returns a network without ends and servers, in which every message arrives at once.
func NewNetwork(o Options) *Network {
	n := &Network{
		options: o, base: time.Now(), links: map[linkName]*link{}, hosts: map[string]*host{},
		ends: map[*ClientEnd]struct{}{}, named: map[string]*ClientEnd{},
	}
	if o.Undeliverable == nil {
		n.options.Undeliverable = func(err error) { n.logOnce(err) }
	}
	if o.Callback == nil {
		n.options.Callback = func(done func(error), err error) { done(err) }
	}
	n.policy.Store(&policy{defaults: &Conditions{}, ideal: true})
	n.startDriver()
	return n
}

func init() {
	stale.Watch = func(network any, report func(error)) { network.(*Network).staleReply = report }
	direct.Watch = func(network any, w direct.Watcher) { network.(*Network).watcher = w }
}

// Seed returns the network's seed.
func (n *Network) Seed() int64 { return n.options.Seed }

// Cleanup shuts the network down. All pending and later calls fail with [ErrClosed]. (In a
// simulation, later calls take a second to fail, so that virtual time passes for a client that
// never gives up.) Pending callbacks of At never run. The network's goroutines exit, except for
// handlers that are still running; Cleanup does not wait for them. It may be called from any
// goroutine and more than once.
func (n *Network) Cleanup() {
	if !n.closed.Swap(true) {
		n.driver.stop()
	}
}

// MakeEnd returns a new client end, which [Network.Connect] and [Network.Enable] refer to by name.
// It deletes an earlier end of the same name.
func (n *Network) MakeEnd(endname any) *ClientEnd {
	e := &ClientEnd{net: n, name: fmt.Sprint(endname)}
	n.mu.Lock()
	e.from = fmt.Sprintf("end#%d", n.made)
	e.ordinal = n.made
	n.made++
	old := n.named[e.name]
	n.named[e.name] = e
	n.ends[e] = struct{}{}
	n.mu.Unlock()
	if old != nil {
		slog.Warn("labrpc: MakeEnd deletes an earlier end of the same name", "end", e.name)
		n.Hangup(old)
	}
	// The end is not connected yet, so its link need not be in n.links.
	e.route.Store(&route{link: n.newLink(e.from, "")})
	return e
}

// DeleteEnd deletes an end, as [Network.Hangup] does.
func (n *Network) DeleteEnd(endname any) {
	if e := n.end(endname); e != nil {
		n.Hangup(e)
	}
}

// Connect connects an end to the server of the given name, which need not exist yet. To be used,
// an end must also be enabled.
func (n *Network) Connect(endname, servername any) {
	if e := n.end(endname); e != nil {
		e.connect(fmt.Sprint(servername))
	}
}

// Enable enables or disables an end. A new end is disabled. Calls through a disabled end get no
// reply, and neither do calls whose handlers are running when the end is disabled.
func (n *Network) Enable(endname any, enabled bool) {
	e := n.end(endname)
	if e == nil {
		return
	}
	wasEnabled := e.enabled.Swap(enabled)
	if n.watcher != nil && enabled != wasEnabled {
		n.watcher.EndSwitched(e.from, e.route.Load().link.to, enabled)
	}
	if !enabled {
		n.driver.failCanceled(e.cancel(func(c *call) bool { return c.handlers > 0 }))
	}
}

// end returns the end that MakeEnd created under the name, or nil.
func (n *Network) end(name any) *ClientEnd {
	key := fmt.Sprint(name)
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.named[key]
}

// AddServer adds a server under the given name and deletes any earlier one.
func (n *Network) AddServer(servername any, s *Server) { n.replace(fmt.Sprint(servername), s) }

// DeleteServer removes a server. Calls to it get no reply, and neither do calls whose handlers are
// running.
func (n *Network) DeleteServer(servername any) { n.replace(fmt.Sprint(servername), nil) }

func (n *Network) replace(name string, s *Server) {
	h := n.host(name)
	old := h.server.Swap(s)
	if old == nil || old == s {
		return
	}
	var canceled []*call
	for _, e := range n.endsOf(h) {
		canceled = append(canceled,
			e.cancel(func(c *call) bool { return c.handlers > 0 && c.at == old })...)
	}
	n.driver.failCanceled(canceled)
}

// A host is a name under which servers come and go.
type host struct {
	name   string
	server atomic.Pointer[Server]
	ends   map[*ClientEnd]struct{} // ever connected to it; guarded by Network.mu
}

func (n *Network) host(name string) *host {
	n.mu.Lock()
	defer n.mu.Unlock()
	h := n.hosts[name]
	if h == nil {
		h = &host{name: name, ends: map[*ClientEnd]struct{}{}}
		n.hosts[name] = h
	}
	return h
}

func (n *Network) allEnds() []*ClientEnd {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Collect(maps.Keys(n.ends))
}

// endsOf returns the ends whose calls may have reached h. Looking through all ends instead would
// make the deletion of a server slow in a network of thousands of nodes.
func (n *Network) endsOf(h *host) []*ClientEnd {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Collect(maps.Keys(h.ends))
}

// GetCount returns the number of requests that the server of the given name has received, with
// duplicates. It is 0 if there is no such server.
func (n *Network) GetCount(servername any) int {
	if s := n.host(fmt.Sprint(servername)).server.Load(); s != nil {
		return s.GetCount()
	}
	return 0
}

// GetTotalCount returns the number of calls made, including lost ones.
func (n *Network) GetTotalCount() int { return int(n.calls.Load()) }

// GetSendCount returns the number of one-way messages sent, including lost ones.
// [Network.GetCount] and [Network.GetTotalCount] count calls only.
func (n *Network) GetSendCount() int { return int(n.sends.Load()) }

// GetTotalBytes returns the number of bytes in all arguments sent and all replies delivered.
func (n *Network) GetTotalBytes() int64 { return n.bytes.Load() }

// countReply adds the reply that has ended c, if any, to the total of bytes.
func (n *Network) countReply(c *call) {
	if c.acceptedReply != nil {
		n.bytes.Add(int64(len(c.acceptedReply.payload)))
	}
}
