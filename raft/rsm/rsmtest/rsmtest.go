// Package rsmtest runs replicated services in a simulated world. [TestMachine] tests a state
// machine of yours in one call. The suites of the services on raft share the rest.
package rsmtest

import (
	"cmp"
	"log/slog"
	"math/rand/v2"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/internal/limits"
	"6.824/raft/rsm"
)

// Server is a server of a service. It registers its RPC handlers, and those of its Raft, with
// [Peer.Serve].
type Server interface {
	// Kill stops the server, its Raft, and all their goroutines.
	Kill()
}

// Peer holds what a server is made from.
type Peer struct {
	// for calls to each founder of the service; the server's own is unused. Nil if Join is set
	Ends      []*labrpc.ClientEnd
	Me        int             // this server's index in Ends
	Persister *raft.Persister // has the previous incarnation's state
	Process   *sim.Process    // the simulated process that the server runs in
	Join      bool            // the server is no member yet: see raft.Config

	// limit on the number of sessions, for services that have them; 0 means the service's own
	// default
	MaxSessions int

	replicas *Replicas
	host     *host
}

// Serve registers the receivers' methods as RPC handlers. One of the receivers should be the
// server's Raft: its GetState tells the suite who leads.
func (p Peer) Serve(receivers ...any) {
	for _, r := range receivers {
		p.Process.Serve(r)
		if rf, ok := r.(Raft); ok {
			p.replicas.mu.Lock()
			p.host.raft = rf
			p.replicas.mu.Unlock()
		}
	}
}

// Raft has the method that every Raft for the course has.
type Raft interface {
	GetState() (term int, isLeader bool)
}

// Rand returns the server's own source of random numbers. Runs are repeatable only if the server
// uses no other.
func (p Peer) Rand() *rand.Rand { return p.Process.Rand("raft") }

// Dial returns an end for calls to a server, as the course's make_end does.
func (p Peer) Dial(server string) *labrpc.ClientEnd { return p.Process.Dial(server) }

// Gate blocks while the machine is paused, and makes the handling of a message from applyCh an
// event of its own. A service that wants one seed to have one history calls it for each message,
// before it does anything else. Otherwise it would run at the same time as its Raft, which goes on
// once it has sent the message.
func (p Peer) Gate() { p.Process.GateOf("service") }

// Simulated configures a service on raft/rsm for a simulated world: it draws its random numbers
// from the process, follows the machine's clock and pauses, and reports changes of leadership.
func (p Peer) Simulated(c *rsm.Config) {
	c.Rand = p.Process.Rand("rsm")
	c.MaxSessions = p.MaxSessions
	c.Logger = slog.New(slog.DiscardHandler)
	c.Raft.Rand = p.Rand()
	c.Host, c.Raft.Host = p.Process, p.Process
	if p.Process.DetectsRaces() && p.Me%2 == 1 { // the loop takes other paths on a real machine
		c.Host, c.Raft.Host = nil, nil
	}
	c.Raft.Join = p.Join
	c.Raft.Dial = func(id int) *labrpc.ClientEnd { return p.Dial(p.replicas.Servers[id]) }
	last := Role{Leader: -1}
	c.Raft.Observe = func(t raft.Transition) {
		if p.Process.Traced() {
			p.Process.Show(t.Event, t)
		}
		if now := (Role{t.Term, t.Leader}); now != last {
			last = now
			p.Process.Report("role", now)
		}
	}
}

// DrawLimits returns a change of the configuration that must follow [Peer.Simulated]. It lets the
// seed draw the limits of the service and its Raft, such as the operations in flight, and most of
// them tiny. A limit that is set already stays. Seed 1 keeps the defaults, and so do the scenarios
// that keep names.
func (p Peer) DrawLimits(keep ...string) func(*rsm.Config) {
	return func(c *rsm.Config) {
		drawn := limits.Draw(p.replicas.World, keep)
		drawn.Apply(&c.Raft, p.replicas.World, p.Process)
		c.MaxInFlight = cmp.Or(c.MaxInFlight, drawn.MaxOperations)
		c.MaxInFlightBytes = cmp.Or(c.MaxInFlightBytes, drawn.MaxOperationBytes)
	}
}

// Role is the part of its Raft's state that a server reports.
type Role struct{ Term, Leader int }

// Dialer holds what a client is made from.
type Dialer struct {
	// for calls to each founder of the service, in an order that depends on the client
	Ends []*labrpc.ClientEnd
	Rand *rand.Rand // the client's own source of random numbers: see Peer.Rand

	client   string
	replicas *Replicas
}

// Dialer returns a Dialer for a client, whose name begins with "client".
func (rs *Replicas) Dialer(client string) Dialer {
	d := Dialer{Rand: rs.World.Rand("random numbers of " + client), client: client, replicas: rs}
	order := rs.World.Rand("ends of " + client + " to " + rs.Name)
	for _, i := range order.Perm(len(rs.founders())) {
		d.Ends = append(d.Ends, d.DialID(i))
	}
	return d
}

// Dial returns an end for calls to a server of any service, as the course's make_end does.
func (d Dialer) Dial(server string) *labrpc.ClientEnd {
	return d.replicas.World.Dial(d.client, server)
}

// DialID returns an end for calls to a server by its number. It may have joined later.
func (d Dialer) DialID(id int) *labrpc.ClientEnd { return d.Dial(d.replicas.Servers[id]) }
