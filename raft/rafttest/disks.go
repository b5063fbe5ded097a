package rafttest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/property"
)

var twoOfThreeServersGoOn = checks.Add(sim.Check{
	Name:  "two of three servers go on",
	Kind:  contract.Liveness,
	Paper: "Raft extended, §5",
})

// disks returns the scenarios in which writes are lost, torn or fail.
func disks() []scenario {
	return []scenario{
		{
			Name: "TestCrashAtEveryWrite", Parts: aboutCrashes,
			Doc: "servers crash in the middle of their kth write, for each k; " +
				"unsynced writes are kept, lost or torn",
			Paper: "§5.1, Figure 2", Needs: []labtest.Ability{Disk},
			Setup: setup{Snapshots: true}, Run: crashAtEveryWrite,
		}, {
			Name: "TestCrashAtEveryChunk", Parts: aboutAll,
			Doc: "servers crash in the middle of their kth write, for each k, " +
				"with snapshots that are written in several pieces",
			Paper: "§7", Needs: []labtest.Ability{Disk}, Seeds: 3,
			Setup: setup{Snapshots: true, Pad: 200_000, Spool: time.Millisecond},
			Run:   crashAtEveryWrite,
		}, {
			Name: "TestPowerFailures", Parts: aboutCrashes,
			Doc:   "the power fails for all servers at once, again and again, under load",
			Paper: "§5.1, Figure 2",
			Setup: setup{Servers: 5, Snapshots: true}, Run: powerFailures,
		}, {
			Name: "TestPowerFailuresWhileSaving",
			Doc: "the power fails for all servers at once while slow disks write snapshots, " +
				"and entries between their pieces",
			Paper: "§5.1, §7", Seeds: 3, Needs: []labtest.Ability{labtest.Machines, Background},
			Setup: setup{Servers: 5, Snapshots: true, Pad: 200_000, Spool: time.Millisecond},
			Run: func(c *Cluster) {
				c.Inject(fault.Fault{Kind: fault.KindSlowDisk, Nodes: c.Names(), Rate: 2 << 20})
				powerFailures(c)
			},
		}, {
			Name: "TestVotesAreOnDisk", Parts: aboutCrashes,
			Doc:   "servers crash in the middle of elections and vote again",
			Paper: "§5.2, Figure 2",
			Setup: setup{Servers: 3}, Run: votesAreOnDisk,
		}, {
			Name: "TestCrashWhileVoting", Parts: aboutCrashes,
			Doc: "a server crashes while it saves a vote, and then a candidate with an old log " +
				"asks for it",
			Paper: "§5.2, §5.4.1, Figure 2", Needs: []labtest.Ability{Disk}, Seeds: 5,
			Run: crashWhileVoting,
		}, {
			Name: "TestLeaderCrashesWriting",
			Doc: "a leader crashes while it writes what one follower has already acknowledged, " +
				"and goes on without that follower",
			Paper: "§5.3, Figure 2; Ongaro's dissertation, §10.2.1",
			Needs: []labtest.Ability{labtest.Machines}, Run: leaderCrashesWriting,
		}, {
			Name:  "TestDeposedLeaderCrashes",
			Doc:   "a leader hears of its successor, and crashes while it writes the new term",
			Paper: "§5.1, Figure 2",
			Needs: []labtest.Ability{labtest.Machines}, Run: deposedLeaderCrashes,
		}, {
			Name:  "TestFailingDisk",
			Doc:   "a disk fails a write, its server falls silent, and nothing is lost",
			Paper: "§5.1, Figure 2",
			Needs: []labtest.Ability{FailingDisks}, Setup: setup{Snapshots: true},
			Run: failingDisk,
		},
	}
}

// anyCrash draws the fate of unsynced writes.
func (c *Cluster) anyCrash() disk.CrashMode {
	return []disk.CrashMode{disk.Keep, disk.Lose, disk.Torn}[c.rand.IntN(3)]
}

// crashAtWrite makes a server crash in the middle of its kth write from now. A k of 0 cancels the
// crash.
func (c *Cluster) crashAtWrite(i, k int, mode disk.CrashMode) {
	c.NoteFault(k > 0,
		fault.Fault{Kind: fault.KindCrashAtWrite, Nodes: c.Names(i), N: k, Mode: mode})
	c.nodes[i].Disk().CrashAtWrite(k, mode)
}

func crashAtEveryWrite(c *Cluster) {
	c.AtLeast(countCrashedInWrite, 15)
	c.AtLeast(sim.CountOperations, 30)
	l := c.Load(Load{Gap: 30 * time.Millisecond})
	// Over all seeds, this hits every kind of write in every state.
	for k := 1; k <= 8; k++ {
		for _, i := range c.rand.Perm(c.N) {
			node := c.nodes[i]
			c.crashAtWrite(i, k, c.anyCrash())
			if c.until(2*time.Second, func() bool { return !node.Up() }) {
				c.Count(countCrashedInWrite)
			}
			c.Sleep(time.Duration(c.rand.IntN(400)) * time.Millisecond)
			c.crashAtWrite(i, 0, disk.Keep)
			c.Restart(i)
			c.Sleep(time.Duration(c.rand.IntN(200)) * time.Millisecond)
		}
	}
	l.Stop()
	c.Recover(c.electionBound())
}

func powerFailures(c *Cluster) {
	const rounds, operations = 6, 30
	c.AtLeast(trace.KindCrash, 25)
	c.AtLeast(sim.CountOperations, operations)
	l := c.Load(Load{Gap: 40 * time.Millisecond, Reads: 0.2})
	// Tiny limits let few operations through, so our own Raft may need further rounds.
	needsMore := func() bool {
		return !c.suite.Foreign && c.Counter(sim.CountOperations) < operations
	}
	for round := 0; round < rounds || (round < 2*rounds && needsMore()); round++ {
		c.Leader()
		c.Sleep(time.Duration(200+c.rand.IntN(300)) * time.Millisecond)
		c.Inject(fault.Fault{Kind: fault.KindCrash,
			For: time.Duration(1+c.rand.IntN(200)) * time.Millisecond, Nodes: c.Names(),
			Mode: c.anyCrash()})
		c.Sleep(250 * time.Millisecond)
	}
	l.Stop()
	c.Recover(c.electionBound())
}

// votesAreOnDisk crashes servers in the middle of elections. A restart takes no time and messages
// take some, so the other candidates of the same election ask the server again.
func votesAreOnDisk(c *Cluster) {
	c.AtLeast(trace.KindCrash, 8)
	c.AtLeastInTen(countTerms, 40)
	for range 12 {
		c.Disconnect(c.All()...)
		c.Sleep(time.Duration(700+c.rand.IntN(600)) * time.Millisecond)
		c.Connect(c.All()...)
		for end := c.Now() + c.electionPause(); c.Now() < end; c.Sleep(2 * time.Millisecond) {
			if c.rand.IntN(100) == 0 {
				c.nodes[c.rand.IntN(c.N)].Crash(c.anyCrash())
			}
			for i := range c.N {
				c.Restart(i)
			}
			if _, _, ok := c.LeaderNow(); ok {
				c.Crash(c.rand.IntN(c.N))
				break
			}
		}
		for i := range c.N {
			c.Restart(i)
		}
	}
	c.Recover(c.electionBound())
	c.requireReadableVotes(c.suite.Has(courseCode))
}

// crashWhileVoting makes servers vote for the same candidate in one term, for another in the next,
// and crash in the middle of each write that this takes. If the new term is saved but not the new
// vote, the old vote must not count in the new term.
func crashWhileVoting(c *Cluster) {
	c.AtLeast(countCrashedWhileVoting, 3)
	b := c.learnBallot()
	if b == nil {
		return // the run is then reported as vacuous
	}
	c.One(c.command(), c.N, true)
	c.Disconnect(c.All()...)
	for voter := range c.N {
		one := (voter + 1) % c.N
		other := (voter + 2) % c.N
		for k := 1; ; k++ {
			c.Reboot(voter)
			term := c.termOf(voter) + 1
			if !b.ask(c, voter, request{candidate: one, term: term}) {
				break
			}
			c.crashAtWrite(voter, k, c.anyCrash())
			b.ask(c, voter, request{candidate: other, term: term + 1})
			if c.nodes[voter].Up() { // the vote took fewer than k writes
				c.crashAtWrite(voter, 0, disk.Keep)
				break
			}
			c.Count(countCrashedWhileVoting)
			c.Restart(voter)
			if b.ask(c, voter, request{candidate: one, term: term + 1, emptyLog: true}) {
				c.FailAndExit(property.OnlyCompleteLogIsElected,
					"%s crashed while it saved a vote for %s in term %d. Then it voted in that "+
						"term for %s, whose log is empty, though a command is committed.",
					c.Servers[voter], c.Servers[other], term+1, c.Servers[one])
			}
		}
	}
	c.Connect(c.All()...)
	c.Recover(c.electionBound())
}

func leaderCrashesWriting(c *Cluster) {
	c.AtLeast(countCrashedWhileItWrote, 5)
	for range 5 {
		c.One(c.command(), c.N, true)
		leader := c.Leader()
		followers := c.Others(leader)
		has := followers[c.rand.IntN(2)]
		lacks := -1
		for _, i := range followers {
			if i != has {
				lacks = i
			}
		}
		c.Disconnect(lacks)
		const long = 50 * time.Millisecond
		slow := fault.Fault{Kind: fault.KindSlowDisk, For: 10 * long, Nodes: c.Names(leader),
			Latency: labrpc.Constant(long)}
		c.Inject(slow)
		c.One(c.command(), 2, true)
		c.Sleep(2 * long) // until the leader has no write in progress
		// The second command arrives while the first is written.
		c.Start(leader, c.command())
		c.Sleep(long / 5)
		c.Start(leader, c.command())
		c.Sleep(long/2 + time.Duration(c.rand.Int64N(int64(long))))
		c.Crash(leader)
		c.Count(countCrashedWhileItWrote)
		c.Disconnect(has)
		c.Connect(lacks)
		c.Restart(leader)
		c.One(c.command(), 2, true)
		c.Connect(has)
	}
	c.Recover(c.electionBound())
}

func deposedLeaderCrashes(c *Cluster) {
	c.AtLeast(countCrashedAfterPause, 4)
	for range 4 {
		c.One(c.command(), c.N, true)
		leader := c.Leader()
		const slow = 50 * time.Millisecond
		long := 2 * c.electionPause() // long enough for the others to elect a new leader
		c.Inject(fault.Fault{Kind: fault.KindSlowDisk, For: long + 2*slow, Nodes: c.Names(leader),
			Latency: labrpc.Constant(slow)})
		c.Inject(fault.Fault{Kind: fault.KindPause, For: long, Nodes: c.Names(leader)})
		c.Sleep(long + time.Duration(c.rand.Int64N(int64(slow))))
		c.Crash(leader)
		c.Count(countCrashedAfterPause)
		c.Restart(leader)
	}
	c.Recover(c.electionBound())
}

func failingDisk(c *Cluster) {
	c.AtLeast(fault.BegunCounter(fault.KindFailWrites), 6)
	c.AtLeast(sim.CountOperations, 60)
	c.Leader()
	fails := c.electionPause() + 200*time.Millisecond
	l := c.Load(Load{Gap: 50 * time.Millisecond})
	for round := range 6 {
		target := c.rand.IntN(c.N)
		if round%2 == 0 {
			target = c.Leader()
		}
		before := c.Counter(sim.CountOperations)
		broken := fault.Fault{Kind: fault.KindFailWrites, For: fails, Nodes: c.Names(target),
			N: 1 + c.rand.IntN(3)}
		c.Inject(broken)
		c.Sleep(broken.For)
		if c.Counter(sim.CountOperations) == before { // the votes may have been split, even twice
			broken.For = c.electionBound()
			c.Inject(broken)
			c.Sleep(broken.For)
		}
		if c.Counter(sim.CountOperations) == before {
			c.FailCheck(twoOfThreeServersGoOn,
				"The disk of %s fails writes, and for %v no client had an answer. A server "+
					"that can't write must fall silent, so that the others replace it.",
				c.Servers[target], fails+broken.For)
		}
		c.nodes[target].Crash(disk.Lose)
		c.Restart(target)
		c.Sleep(300 * time.Millisecond)
	}
	l.Stop()
	c.Recover(c.electionBound())
}
