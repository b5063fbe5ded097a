package rafttest

import (
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/hunt"
	"6.824/labrpc/labtest/sim"
)

// mixes returns the scenarios whose cluster and episodes are drawn from the seed. They are written
// for no particular bug, and rely on the rules that are checked at every step.
func mixes() []scenario {
	return []scenario{{
		Name: "TestMix", Parts: aboutElections,
		Doc: "rival candidates, stragglers, old requests and crashes at rare messages, " +
			"in a random order",
		Paper: "§5, §7", Seeds: 40, Setup: setup{RandomizeSize: true}, Run: mix,
	}, {
		Name: "TestStallsInTurn", Parts: aboutElections,
		Doc:   "goroutines stand still at each site in turn, while the cluster goes through much",
		Paper: "§5, §7", Seeds: 90, Stalls: sim.LongStalls, Setup: setup{RandomizeSize: true},
		Run: stallInTurn,
	}}
}

// vary completes a setup with RandomizeSize: three or five servers, with or without snapshots.
// Runs without them matter, since a snapshot can repair what a bug has done to a log. Any six
// seeds in a row have each combination. No setup has snapshots if the Raft has none.
func (s setup) vary(w *sim.World, suite *labtest.Suite) setup {
	if s.RandomizeSize && w.Varies() {
		n := uint64(w.Seed()) % 6
		s.Servers = []int{3, 3, 3, 3, 5, 5}[n]
		s.Snapshots = n%2 == 1
		s.Staggered = n == 3
	}
	s.Snapshots = s.Snapshots && !w.SkipIfMissing(contract.Snapshots) && suite.Has(Snapshots)
	return s
}

func mix(c *Cluster) {
	c.AtLeastInTen(countTerms, 30)
	c.AtLeastInTen(countRivals, 10)
	c.AtLeastInTen(countStragglers, 10)
	c.AtLeastInTen(hunt.CountRareStrikes, 10)
	c.Leader()
	for round := range 3 {
		span := 3 * c.electionPause()
		end := c.Now() + span
		if round > 0 && c.rand.IntN(3) > 0 {
			c.Go("hunter", func(c *Cluster) { hunt.Rare{}.Hunt(c.Actor, span) })
		}
		for server := c.rand.IntN(c.N); c.Now() < end; {
			c.episode(server, end)
			if c.rand.IntN(3) == 0 {
				server = c.rand.IntN(c.N)
			}
		}
		c.Recover(c.agreementBound())
	}
	c.checkEndState()
}

// checkCatchUp checks that a follower gets what it has missed although no command follows, which
// would make up for a lost wakeup. With snapshots, it misses commands until one is taken.
func (c *Cluster) checkCatchUp() {
	behind := c.anyFollower()
	taken := c.Counter(countSnapshotsTaken)
	c.Disconnect(behind)
	index := c.One(c.command(), c.N-1, true)
	for n := 0; c.setup.Snapshots && c.Counter(countSnapshotsTaken) == taken &&
		n < SnapshotInterval; n++ {
		index = c.One(c.command(), c.N-1, true)
	}
	_, term, _ := c.LeaderNow()
	c.Connect(behind)
	c.WaitApplied(index, c.N, term)
}

// checkEndState checks what faults may have left behind in a cluster that is healthy again: logs
// that are no longer compacted, and disks from which the servers can't start.
func (c *Cluster) checkEndState() {
	c.checkCatchUp()
	if c.setup.Snapshots {
		c.One(c.command(), c.N, true)
		c.until(c.electionPause(), func() bool { return c.LogSize() < MaxLogSize })
		c.checkLogSize()
	}
	c.rebootIfSaved(c.All()...)
	c.Recover(c.agreementBound())
}

// stallInTurn holds goroutines at one site per round, and has the network deliver into the gap:
// once a goroutine is held, the episodes are about its server. Successive rounds and seeds take
// the sites in turn.
func stallInTurn(c *Cluster) {
	const rounds = 6
	c.AtLeastInTen(countTerms, 30)
	c.AtLeastInTen(fault.HitCounter(fault.Stall), 30)
	var held atomic.Int32 // the number of the first server with a stall in this round, plus 1
	c.OnEvent(func(e sim.Event) {
		for i, name := range c.Servers {
			if e.Kind == fault.Stall && e.Node == name {
				held.CompareAndSwap(0, int32(i+1))
			}
		}
	})
	c.visitSites()
	for range rounds {
		pause := c.electionPause()
		delay := c.upTo(pause / 4)
		span := []time.Duration{pause / 8, pause / 2, pause, pause, 5 * pause / 2}[c.rand.IntN(5)]
		end := c.Now() + delay + span
		server := c.rand.IntN(c.N)
		held.Store(0)
		stalled := c.Names()
		if c.rand.IntN(2) == 0 { // or a site of candidates would prevent all elections
			stalled = c.Names(c.Others(c.anyFollower())...)
		}
		c.Go("staller", func(c *Cluster) { // in the middle of an episode
			c.Sleep(delay)
			c.StallAtOneSite(span, stalled...)
		})
		for c.Now() < end {
			if n := held.Load(); n > 0 {
				server = int(n - 1)
			}
			c.episode(server, end)
		}
		c.Sleep(time.Millisecond)
		if c.rand.IntN(4) == 0 {
			c.rebootIfSaved(c.All()...) // before a heartbeat repairs what the goroutines did
		}
		// A restart would hide a deadlock, or a lost wakeup.
		c.Recover(c.agreementBound())
	}
}

// visitSites takes the servers through an election, a command and perhaps a snapshot from the
// leader, so that the sites in that code are known.
func (c *Cluster) visitSites() {
	c.One(c.command(), c.N, true)
	if c.setup.Snapshots {
		behind := c.anyFollower()
		c.Disconnect(behind)
		c.flood(c.Leader(), SnapshotInterval)
		c.One(c.command(), c.N-1, true)
		c.Connect(behind)
		c.One(c.command(), c.N, true)
	}
}
