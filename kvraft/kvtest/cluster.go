package kvtest

import (
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// Cluster is a store and its clients as one actor sees them. Through its Actor it also controls
// the world. Servers are numbered from 0; their machines are called "kv/0" and so on, clients
// "client/0" and so on.
type Cluster struct {
	*sim.Actor
	*cluster
}

// cluster is the part of a Cluster that all actors share.
type cluster struct {
	*rsmtest.Replicas
	N     int
	suite *labtest.Suite // knows the implementation's abilities
	im    Implementation
	setup setup
	rand  *rand.Rand    // the scenario's own random numbers
	first time.Duration // when the first leader was found, at least one election timeout
	pause time.Duration // longer than an election takes; see measure

	operator  *rsmtest.Operator // nil unless setup.HasOperator
	history   *sim.History
	sequences rsmtest.Sequences
	writes    rsmtest.Writes
	calls     *rsmtest.Calls
	clients   int // how many clients the scenario has created

	mu     sync.Mutex // guards what actors and the scenario share
	clerks []*clerk   // all that have been created
}

// as returns another actor's handle on the cluster.
func (c *Cluster) as(a *sim.Actor) *Cluster { return &Cluster{a, c.cluster} }

// Go starts an actor: see [sim.World.Go].
func (c *Cluster) Go(name string, f func(*Cluster)) (ended func() bool) {
	return c.World.Go(name, func(a *sim.Actor) { f(c.as(a)) })
}

func newCluster(w *sim.World, suite *labtest.Suite, im Implementation, s setup) *Cluster {
	s.FollowerReads = s.FollowerReads || w.Seed()%2 == 0
	if s.RandomizeSize && w.Varies() {
		_, s.MaxRaftState = rsmtest.Vary(w, s.MaxRaftState)
	}
	if s.HasOperator && suite.Has(Leases) && w.Rand("setup").IntN(2) == 0 {
		s.LeaseDrift = 0.01
	}
	start := func(p rsmtest.Peer) Server {
		p.MaxSessions = s.MaxSessions
		limit := rsmtest.MaxRaftState(w, s.MaxRaftState)
		return im.Server(Peer{p, limit, s.FollowerReads, s.LeaseDrift})
	}
	c := &Cluster{w.Self(), &cluster{
		N: s.Servers, suite: suite, im: im, setup: s, rand: w.Rand("scenario"),
		pause: coursePause, history: sim.NewHistory(w, s.model()),
		Replicas: rsmtest.NewReplicas(w, "kv", s.Servers, start),
	}}
	c.Spools = s.Spools
	c.calls = rsmtest.NewCalls(w, c.Replicas)
	if s.LeaseDrift > 0 { // leases assume better clocks
		w.SpareFrom(fault.KindSkew, c.Servers...)
	}
	if s.Founders > 0 {
		c.Founders = s.Founders
	}
	c.Unreliable(s.Unreliable)
	c.Start()
	if s.HasOperator {
		c.operate(start)
	}
	return c
}

// crashAtWrite makes a server crash in the middle of its k-th write from now. A k of 0 cancels
// that.
func (c *Cluster) crashAtWrite(i, k int, mode disk.CrashMode) {
	c.NoteFault(k > 0,
		fault.Fault{Kind: fault.KindCrashAtWrite, Nodes: c.Names(i), N: k, Mode: mode})
	c.Machine(c.Servers[i]).Disk().CrashAtWrite(k, mode)
}

// Partition cuts the links between servers of different groups. Clients still reach all servers.
func (c *Cluster) Partition(groups ...[]int) {
	c.Logf("partition: %v", groups)
	names := make([][]any, len(groups))
	for k, g := range groups {
		for _, i := range g {
			names[k] = append(names[k], c.Servers[i])
		}
	}
	c.Net().Partition(names...)
}

// Inject is [sim.Actor.Inject] for one or more faults.
func (c *Cluster) Inject(faults ...fault.Fault) { c.Actor.Inject(faults) }

// Leader waits until a server leads, and returns it.
func (c *Cluster) Leader() int { return c.Replicas.Leader(c.patience()) }

// HealAll ends all faults.
func (c *Cluster) HealAll() {
	c.Net().Heal()
	c.Unreliable(false)
	c.Net().LongReordering(false)
	c.Heal()
	for _, m := range c.Machines() {
		m.Disk().CrashAtWrite(0, disk.Keep)
	}
	c.replaceFailed()
}

// replaceFailed restarts servers whose disks have failed, as an operator would.
func (c *Cluster) replaceFailed() {
	for i := range c.N {
		if f, ok := c.Raft(i).(interface{ Err() error }); ok && f.Err() != nil {
			c.Crash(i)
			c.Start(i)
		}
	}
}

// Recover ends all faults. Then all operations of the load, which may be nil, must be answered,
// and so must those of a new client.
func (c *Cluster) Recover(l *Load) {
	c.HealAll()
	if l != nil {
		l.Stop()
		c.await(l.workload)
	}
	k := c.Clerk()
	k.expect("all faults have ended", func() {
		k.Put("recovered", "yes")
		k.Get("recovered")
	})
	c.Count(countRecovered)
}

// snapshotSize returns the size in bytes of the largest snapshot.
func (c *Cluster) snapshotSize() int { return slices.Max(c.SnapshotSizes()) }

// checkSizes checks that snapshots keep the Raft state small, or that there are none if there
// should be none.
func (c *Cluster) checkSizes() { c.CheckSizesOfYear(c.suite, c.setup.MaxRaftState) }
