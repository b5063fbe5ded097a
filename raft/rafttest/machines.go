package rafttest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

var (
	livenessWithBadClocks = checks.Add(sim.Check{
		Name:  "liveness with bad clocks",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §5.6",
	})
	slowServiceDelaysNobody = checks.Add(sim.Check{
		Name:  "a slow service delays no other server",
		Kind:  contract.Cost,
		Paper: "Raft extended, §5.3",
		Act:   &sim.Act{Channel: true},
	})
	slowFollowerDelaysNobody = checks.Add(sim.Check{
		Name:  "a slow follower delays nobody",
		Kind:  contract.Cost,
		Paper: "Raft extended, §5.3",
	})
	logGrowsDuringSnapshot = checks.Add(sim.Check{
		Name:  "the log grows while a snapshot is saved",
		Kind:  contract.Cost,
		Paper: "Raft extended, §7",
	})
)

// machines returns the scenarios with pauses, wrong clocks, slow disks and slow services.
func machines() []scenario {
	return []scenario{
		{
			Name: "TestClockSkew", Doc: "clocks run up to a quarter too fast or too slow",
			Paper: "§5.6",
			Setup: setup{Servers: 5}, Needs: []labtest.Ability{labtest.Machines}, Run: clockSkew,
		}, {
			Name:  "TestPauses",
			Doc:   "leaders pause for longer than an election takes and know nothing of it",
			Paper: "§5.1, §8",
			Setup: setup{Servers: 5}, Needs: []labtest.Ability{labtest.Machines}, Run: pauses,
		}, {
			Name:  "TestSlowService",
			Doc:   "a service that takes seconds to apply a command delays no other server",
			Paper: "§5.3",
			Run:   slowService,
		}, {
			Name: "TestSlowDisk",
			Doc: "disks are slow: a slow follower delays nobody, " +
				"and a slow leader still leads",
			Paper: "§5.3, Figure 2",
			Setup: setup{Servers: 5}, Needs: []labtest.Ability{labtest.Machines}, Run: slowDisk,
		}, {
			Name:  "TestLargeSnapshots",
			Doc:   "a disk needs a second for a snapshot, and its server goes on meanwhile",
			Paper: "§7; Ongaro's dissertation, §5.1.1",
			Seeds: 3, Needs: []labtest.Ability{labtest.Machines, Background},
			Setup: setup{Snapshots: true, Pad: largeSnapshot, Spool: time.Millisecond},
			Run:   largeSnapshots,
		},
	}
}

func clockSkew(c *Cluster) {
	c.AtLeast(fault.HitCounter(fault.KindSkew), 3)
	c.AtLeastInTen(sim.CountOperations, 500)
	l := c.Load(Load{Reads: 0.5, Anyone: true})
	for _, i := range c.rand.Perm(c.N)[:3] {
		c.Inject(fault.Fault{Kind: fault.KindSkew, Nodes: c.Names(i),
			Pace: 0.75 + 0.5*c.rand.Float64()})
	}
	for range 5 {
		c.Sleep(time.Second)
		if leader, _, ok := c.LeaderNow(); ok {
			c.Inject(fault.Fault{Kind: fault.KindIsolate, For: 700 * time.Millisecond,
				Nodes: c.Names(leader)})
		}
	}
	l.Stop()
	if _, ok := c.try(c.command(), c.N, true, c.electionBound()); !ok {
		c.FailCheck(livenessWithBadClocks,
			"With clocks that are up to 25 %% fast or slow, the cluster has not agreed on a "+
				"command for %v.", c.electionBound())
	}
	c.Recover(c.electionBound())
}

func pauses(c *Cluster) {
	c.AtLeast(fault.HitCounter(fault.KindPause), 5)
	c.AtLeastInTen(sim.CountOperations, 500)
	c.AtLeast(countTerms, 3)
	l := c.Load(Load{Reads: 0.5, Anyone: true})
	for range 5 {
		leader := c.Leader()
		long := time.Duration(1000+c.rand.IntN(2000)) * time.Millisecond
		c.Inject(fault.Fault{Kind: fault.KindPause, For: long, Nodes: c.Names(leader)})
		if c.rand.IntN(2) == 0 {
			c.Inject(fault.Fault{Kind: fault.KindPause, For: long / 2,
				Nodes: c.Names((leader + 1) % c.N)})
		}
		c.Sleep(long + 200*time.Millisecond)
	}
	l.Stop()
	c.Recover(c.electionBound())
}

func slowService(c *Cluster) {
	c.AtLeast(countSlowServiceWasBehind, 8)
	c.One(c.command(), c.N, true)
	leader := c.Leader()
	_, term, _ := c.LeaderNow()
	s := c.service(leader)
	s.setStall(time.Second)
	for range 10 {
		began := c.Now()
		index := c.One(c.command(), c.N-1, true)
		if s.behind(index) {
			c.Count(countSlowServiceWasBehind)
		}
		if took := c.Now() - began; took > time.Second/2 {
			c.FailCheck(slowServiceDelaysNobody,
				"The leader's service takes a second for each command, and now agreement takes "+
					"%v. Never send on applyCh while holding a lock.", took)
		}
	}
	c.expectTerm(leader, term, "a slow service must not delay heartbeats")
	s.setStall(0)
	c.Recover(c.electionBound())
}

func slowDisk(c *Cluster) {
	c.AtLeast(fault.HitCounter(fault.KindSlowDisk), 2)
	c.AtLeast(countAgreed, 20)
	c.One(c.command(), c.N, true)
	// Followers may learn only from the next heartbeat that an entry is committed.
	bound := 100 * time.Millisecond
	for range 5 {
		began := c.Now()
		c.One(c.command(), c.N, true)
		bound = max(bound, (c.Now()-began)*5/4)
	}
	leader := c.Leader()
	slow := (leader + 1) % c.N
	c.Inject(fault.Fault{Kind: fault.KindSlowDisk, For: 2 * time.Second, Nodes: c.Names(slow),
		Latency: labrpc.Constant(150 * time.Millisecond)})
	for range 10 {
		began := c.Now()
		c.One(c.command(), c.N-1, true)
		if took := c.Now() - began; took > bound {
			c.FailCheck(slowFollowerDelaysNobody,
				"Agreement took %v because one disk of five is slow.", took)
		}
	}
	c.Sleep(2 * time.Second)
	c.Inject(fault.Fault{Kind: fault.KindSlowDisk, For: 3 * time.Second,
		Nodes:   c.Names(c.Leader()),
		Latency: labrpc.Exponential(20 * time.Millisecond)})
	l := c.Load(Load{Reads: 0.3})
	c.agreeOften(10, c.N)
	c.Sleep(3 * time.Second)
	l.Stop()
	c.Recover(c.electionBound())
}

const largeSnapshot = 1 << 20 // bytes

func largeSnapshots(c *Cluster) {
	c.AtLeast(fault.HitCounter(fault.KindSlowDisk), 8)
	c.One(c.command(), c.N, true)
	leader, term, _ := c.LeaderNow()
	// First the leader's disk is slow, then that of a follower without which there is no majority.
	for round := range 4 {
		follower := (leader + 1) % c.N
		other := (leader + 2) % c.N
		slow := leader
		if round%2 == 1 {
			slow = follower
			c.Disconnect(other)
		}
		const long = 2 * time.Second
		c.Inject(fault.Fault{Kind: fault.KindSlowDisk, For: long, Nodes: c.Names(slow),
			Rate: largeSnapshot})
		for end := c.Now() + long; c.Now() < end; c.Sleep(50 * time.Millisecond) {
			began := c.Now()
			c.One(c.command(), 1, true) // the service of the slow server waits for its snapshot
			if took := c.Now() - began; took > 200*time.Millisecond {
				c.FailCheck(logGrowsDuringSnapshot,
					"The disk of %s needs a second for a snapshot, and agreement has taken %v.",
					c.Servers[slow], took)
			}
		}
		c.Connect(other)
		c.One(c.command(), c.N, true)
		c.expectTerm(leader, term, "a snapshot must not delay heartbeats")
	}
	c.Recover(c.electionBound())
}

func (s *service) behind(index int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.applied < index
}

// setStall makes the service take d for each message.
func (s *service) setStall(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stall = d
}
