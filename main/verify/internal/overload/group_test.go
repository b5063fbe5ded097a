package overload

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/rafttest"
	"6.824/raft/rsm"
)

const (
	valueSize  = 8 << 10
	maxLog     = 2 << 20
	maxBacklog = 8 * valueSize // as on a real server, the disk writes it in a fraction of a second
	capacity   = 40            // operations per second, without snapshots
	patience   = time.Second
	phase      = 8 * time.Second
)

// A group is three servers.
type group struct {
	*sim.World
	machines [3]*sim.Machine
	rafts    [3]*raft.Raft
	disks    [3]meter
	applying [3]atomic.Int64 // the time that a service needs for an entry
	leader   int
	done     atomic.Int64 // operations
}

func newGroup(w *sim.World, name string, start func(*sim.Process, rsm.Config) *raft.Raft) *group {
	g, quiet := &group{World: w}, slog.New(slog.DiscardHandler)
	for i := range g.machines {
		g.machines[i] = w.AddMachine(fmt.Sprint(name, "/", i), func(p *sim.Process) func() {
			g.disks[i].Storage = rafttest.NewSpooler(p.Open(), time.Millisecond, p.Rand("spool"))
			g.rafts[i] = start(p, rsm.Config{
				Servers: g.ends(p.Name()), Me: i, Persister: raft.NewPersister(&g.disks[i]),
				MaxRaftState: maxLog, Rand: p.Rand("rsm"), Logger: quiet,
				Host: slowHost{p, &g.applying[i]},
				Raft: raft.Config{Rand: p.Rand("raft"), Host: p, Logger: quiet,
					MaxBacklogBytes: maxBacklog},
			})
			return g.rafts[i].Kill
		})
	}
	for _, m := range g.machines {
		m.Start()
	}
	w.Sleep(2 * time.Second)
	g.leader = g.rafts[0].Status().Leader
	return g
}

// A slowHost makes a service take some time for each entry.
type slowHost struct {
	*sim.Process
	applying *atomic.Int64
}

func (h slowHost) GateOf(name string) {
	time.Sleep(time.Duration(h.applying.Load()))
	h.Process.GateOf(name)
}

func (g *group) ends(from string) (ends []*labrpc.ClientEnd) {
	for _, m := range g.machines {
		ends = append(ends, g.Dial(from, m.Name()))
	}
	return ends
}

// count counts an operation that its client has seen succeed.
func (g *group) count(_ any, err error) error {
	if err == nil {
		g.done.Add(1)
	}
	return err
}

// A meter counts the bytes that are written to a storage.
type meter struct {
	raft.Storage
	written, longestLog atomic.Int64
}

func (m *meter) wrote(bytes int, err error) error {
	m.written.Add(int64(bytes))
	m.longestLog.Store(max(m.longestLog.Load(), int64(m.StateSize())))
	return err
}

func (m *meter) Append(b []byte) error { return m.wrote(len(b), m.Storage.Append(b)) }

func (m *meter) Spool() (raft.Spool, error) {
	spool, err := m.Storage.(raft.Spooler).Spool()
	return meteredSpool{spool, m}, err
}

type meteredSpool struct {
	raft.Spool
	on *meter
}

func (s meteredSpool) Write(b []byte) (int, error) {
	n, err := s.Spool.Write(b)
	return n, s.on.wrote(n, err)
}

func (s meteredSpool) Promote(b []byte) error { return s.on.wrote(len(b), s.Spool.Promote(b)) }

func (m *meter) Replace(state, snapshot []byte) error {
	return m.wrote(len(state)+len(snapshot), m.Storage.Replace(state, snapshot))
}

// A client executes one operation.
type client func(context.Context) error

// slowDown sets the rate of the disks, and the services' time for an entry. One follower is four
// times as slow.
func (g *group) slowDown(rate int, applying time.Duration) {
	for i, m := range g.machines {
		factor := 1
		if i == (g.leader+1)%3 {
			factor = 4
		}
		m.Disk().SetRate(rate / factor)
		g.applying[i].Store(int64(applying) * int64(factor))
	}
}

// offer lets each client begin an operation every period, the first one at its own multiple of
// spacing. It returns the operations that are done per second.
func (g *group) offer(clients []client, spacing, period time.Duration) float64 {
	return g.offerFor(phase, clients, spacing, period)
}

// offerFor is offer for another duration.
func (g *group) offerFor(phase time.Duration, clients []client,
	spacing, period time.Duration) float64 {
	began, before := g.Now(), g.done.Load()
	for i, do := range clients {
		g.Go(fmt.Sprint("load at ", began, "/", i), func(a *sim.Actor) {
			for at := began + time.Duration(i)*spacing; at < began+phase; {
				a.Sleep(max(at-g.Now(), 0))
				ctx, cancel := context.WithTimeout(context.Background(), patience)
				err := do(ctx)
				cancel()
				a.Yield()
				if errors.Is(err, raft.ErrBusy) {
					g.Count("refused")
				} else if err != nil {
					assert.ErrorIs(g, err, context.DeadlineExceeded)
				}
				at = max(at+period, g.Now())
			}
		})
	}
	g.Sleep(phase)
	rate := float64(g.done.Load()-before) / phase.Seconds()
	g.Wait()
	g.Sleep(patience)
	return rate
}

// overloadWithDefaults offers ten times the capacity to a service that has set no bound. It
// accepts everything until its answers get slow, and needs some time to work those requests off.
func (g *group) overloadWithDefaults(newClient func(name string) client) {
	const recovery = 5 * patience
	g.AtLeast("refused", 1000)
	clients := g.newClients(newClient)
	term := g.rafts[g.leader].Status().Term
	g.slowDown(100*capacity*valueSize, time.Second/capacity)
	var doneAtRecovery int64
	g.Go("observer", func(a *sim.Actor) {
		a.Sleep(recovery)
		doneAtRecovery = g.done.Load()
	})
	g.offerFor(recovery+phase, clients, patience/time.Duration(len(clients)), patience)
	rate := float64(g.done.Load()-doneAtRecovery) / phase.Seconds()
	assert.Greater(g, rate, 0.8*capacity, "operations per second once it has recovered")
	for i, rf := range g.rafts {
		assert.Equal(g, term, rf.Status().Term, "the term")
		offered := int64(len(clients) * valueSize) // in one patience
		assert.Less(g, g.disks[i].longestLog.Load(), 4*offered, "bytes in the log")
	}
}

// newClients returns enough clients for ten times the capacity. Each has done one operation.
func (g *group) newClients(newClient func(name string) client) []client {
	clients := make([]client, 10*capacity*patience/time.Second)
	for i := range clients {
		clients[i] = newClient(fmt.Sprint("client/", i))
		require.NoError(g, clients[i](context.Background()))
		g.Yield()
	}
	return clients
}

// overload offers ten times the capacity, and compares the rate with that of a few clients. size
// is that of an operation's value.
func (g *group) overload(size int, newClient func(name string) client) {
	g.AtLeast("refused", 1000)
	clients := g.newClients(newClient)
	term := g.rafts[g.leader].Status().Term
	rate, applying := 10*capacity*valueSize, time.Second/capacity
	if disksAreSlower := size > 0 && g.Seed()%2 == 1; disksAreSlower {
		rate, applying = rate/10, applying/10
	}
	g.slowDown(rate, applying)
	for range capacity { // the leader learns its new pace
		require.NoError(g, clients[0](context.Background()))
		g.Yield()
	}
	spacing := patience / time.Duration(len(clients))
	g.offerFor(patience, clients, spacing, patience) // which it can't yet tell from a burst
	steady := g.offer(clients, spacing, patience)
	bursts := g.offer(clients, time.Microsecond, patience)
	best := max(g.offer(clients[:3], 0, 0), g.offer(clients[:8], 0, 0), steady, bursts)
	require.InDelta(g, 0.85*capacity, best, 0.2*capacity)
	assert.Greater(g, steady, 0.8*best, "operations per second under a steady load")
	assert.Greater(g, bursts, 0.8*best, "operations per second in bursts")
	for i, rf := range g.rafts {
		assert.Equal(g, term, rf.Status().Term, "the term")
		assert.Less(g, g.disks[i].longestLog.Load(), int64(2*maxLog), "bytes in the log")
		assert.Less(g, g.disks[i].written.Load(), 2*g.done.Load()*int64(size+100), "bytes written")
	}
}
