// Package links connects a pow.Node to other processes.
//
// The node's protocol needs two nodes to add each other, while users expect one addnode to be
// enough. So the node that dials says Hello with its own address, and the other dials back. Both
// repeat their Hello, and they stay peers while it is answered. Each verifies that the link back
// reaches this process, and not another node with the same name.
package links

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/tcp"
	"6.824/pow"
)

// Config describes a node's place in the network.
type Config struct {
	Node      *pow.Node
	Network   string // the name of the chain
	Name      string
	Advertise string // the address at which others can dial back
	Security  tcp.Security
	Logger    *slog.Logger
}

// Links are the links of a node. The methods are safe for concurrent use.
type Links struct {
	cfg      Config
	tcp      *tcp.Node
	instance string // tells this process from others of its name

	mu     sync.Mutex
	links  []*link
	cut    []Target // nodes that the user has disconnected
	opened int      // links so far
	closed bool
}

// The bounds on links.
const maxInbound, maxOutbound = 64, 64

// ErrNotConnected means that no link leads to a node.
var ErrNotConnected = errors.New("no such node is connected")

// New returns the links of a node, of which there are none yet.
func New(cfg Config) (*Links, error) {
	t, err := tcp.New(tcp.Config{Cluster: cfg.Network, Name: cfg.Name, Security: cfg.Security,
		Logger: cfg.Logger})
	if err != nil {
		return nil, err
	}
	return &Links{cfg: cfg, tcp: t, instance: rand.Text()}, nil
}

// Serve answers other nodes until Close.
func (ls *Links) Serve(l net.Listener) error {
	server := labrpc.MakeServer()
	server.AddService(labrpc.MakeService(ls.cfg.Node))
	server.AddService(labrpc.MakeService(Greeter{ls}))
	return ls.tcp.Serve(l, tcp.Services{Peers: server, Allow: ls.allow})
}

func (ls *Links) allow(caller tcp.Caller, _ string, args any) error {
	sender := caller.Name
	switch args := args.(type) {
	case *HelloArgs:
		sender = args.From
	case *VerifyArgs:
		sender = args.From
	}
	if sender != caller.Name {
		return errors.New("the sender is not the caller")
	}
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if ls.isCut(caller.Name) {
		return errors.New("its user has disconnected this node")
	}
	return nil
}

// Close ends all links.
func (ls *Links) Close() {
	ls.mu.Lock()
	ls.closed = true
	for len(ls.links) > 0 {
		ls.drop(ls.links[0])
	}
	ls.mu.Unlock()
	ls.tcp.Close()
}

// Complete fills in the name or the address of a node that has a link, or was disconnected.
func (ls *Links) Complete(t Target) Target {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	known := slices.Clone(ls.cut)
	for _, l := range ls.links {
		known = append(known, l.Target)
	}
	if i := slices.IndexFunc(known, t.Same); i >= 0 {
		return Target{cmp.Or(t.Name, known[i].Name), cmp.Or(t.Addr, known[i].Addr)}
	}
	return t
}

// Connect keeps a link to a node from now on, in place of any other to it, and undoes
// [Links.Disconnect].
func (ls *Links) Connect(t Target) error {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if t.Addr == "" {
		return fmt.Errorf("the address of %s is unknown: use %[1]s=HOST:PORT", t.Name)
	}
	if err := ls.cfg.Security.Check(t.Addr); err != nil {
		return err
	}
	if err := checkNotOwn(t, ls.cfg.Name); err != nil {
		return err
	}
	if ls.find(t) == nil && ls.outboundCount() >= maxOutbound {
		return fmt.Errorf("the node has %d links already", maxOutbound)
	}
	if old := ls.find(Target{Name: t.Name}); old != nil && old.answered && old.Addr != t.Addr {
		ls.cfg.Logger.Warn("a link replaces another to a node of the same name", "old",
			old.Target.String(), "new", t.String())
	}
	ls.replace(t)
	return nil
}

// Remove ends the link to a node that this one has dialed. The other may still dial this one.
func (ls *Links) Remove(t Target) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if l := ls.find(t); l != nil && !l.Inbound {
		ls.drop(l)
	}
}

// Disconnect ends the link to a node, and refuses all its calls until Connect.
func (ls *Links) Disconnect(t Target) error {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	l := ls.find(t)
	if l == nil {
		return ErrNotConnected
	}
	if l.Name != "" {
		ls.cut = append(ls.cut, l.Target)
	}
	ls.drop(l)
	return nil
}

// Status is the state of a link.
type Status struct {
	Target
	ID      int
	Inbound bool
	Since   time.Time     // when it was connected; zero: it is not
	Ping    time.Duration // of the last Hello
}

// All returns the links, connected or not, the oldest first.
func (ls *Links) All() (all []Status) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	for _, l := range ls.links {
		all = append(all, l.Status)
	}
	return all
}

// The caller of the following methods holds ls.mu.

func (ls *Links) find(t Target) *link {
	if i := slices.IndexFunc(ls.links, func(l *link) bool { return l.Same(t) }); i >= 0 {
		return ls.links[i]
	}
	return nil
}

func (ls *Links) inboundCount() (n int) {
	for _, l := range ls.links {
		if l.Inbound {
			n++
		}
	}
	return n
}

func (ls *Links) outboundCount() int { return len(ls.links) - ls.inboundCount() }

func (ls *Links) open(t Target, inbound bool) *link {
	if ls.closed {
		return nil
	}
	ctx, cancel := context.WithCancel(context.Background())
	l := &link{Status: Status{Target: t, ID: ls.opened, Inbound: inbound},
		end: ls.tcp.Dial(t.Name, t.Addr), cancel: cancel}
	ls.opened++
	ls.links = append(ls.links, l)
	go ls.keep(ctx, l)
	return l
}

func (ls *Links) drop(l *link) {
	l.cancel()
	ls.down(l, nil)
	ls.tcp.Hangup(l.end)
	ls.links = slices.DeleteFunc(ls.links, func(other *link) bool { return other == l })
}

func (ls *Links) isCut(name string) bool {
	return slices.ContainsFunc(ls.cut, Target{Name: name}.Same)
}

// replace dials a node, and forgets all else about it. It returns nil after Close.
func (ls *Links) replace(t Target) *link {
	ls.cut = slices.DeleteFunc(ls.cut, t.Same)
	for l := ls.find(t); l != nil; l = ls.find(t) {
		ls.drop(l)
	}
	return ls.open(t, false)
}
