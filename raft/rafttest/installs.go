package rafttest

import (
	"math"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/rules"
	"6.824/raft/rafttest/names"
)

// installs returns the scenarios in which leaders send snapshots.
func installs() []scenario {
	const severalChunks = 30 << 10 // bytes, for an implementation that sends snapshots in chunks
	return []scenario{
		{
			Name: "TestCrashDuringInstall", Parts: aboutAll,
			Doc:   "a follower crashes at every step of installing a snapshot",
			Paper: "§7, Figure 13",
			Setup: setup{Snapshots: true, Pad: severalChunks, AlsoSpooled: true},
			Run:   func(c *Cluster) { crashDuringInstall(c, false) },
		}, {
			Name: "TestLeaderCrashDuringInstall", Parts: aboutAll,
			Doc:   "the leader crashes at every step of sending a snapshot",
			Paper: "§7, Figure 13",
			Setup: setup{Snapshots: true, Pad: severalChunks},
			Run:   func(c *Cluster) { crashDuringInstall(c, true) },
		}, {
			Name: "TestLateSnapshots", Doc: "snapshots arrive twice, and long after newer ones",
			Paper: "§7, Figure 13",
			Setup: setup{Snapshots: true, Staggered: true, AlsoSpooled: true}, Run: lateSnapshots,
		}, {
			Name:  "TestSnapshotOverConflicts",
			Doc:   "a snapshot goes to a server whose own entries conflict with it",
			Paper: "§7, Figure 13, 6–7",
			Setup: setup{Snapshots: true, AlsoSpooled: true}, Run: snapshotOverConflicts,
		}, {
			Name:  "TestSnapshotWhileApplying",
			Doc:   "a snapshot arrives while the service still works on the commands before it",
			Paper: "§7, Figure 13",
			Seeds: 5, Setup: setup{Snapshots: true}, Run: snapshotWhileApplying,
		}, {
			Name: "TestSnapshotAfterRestart", Parts: aboutAll,
			Doc:   "a server that needs a snapshot returns after all others have restarted",
			Paper: "§7, Figure 13",
			Seeds: 5, Setup: setup{Snapshots: true, AlsoSpooled: true}, Run: snapshotAfterRestart,
		}, {
			Name: "TestSnapshotBehindLog",
			Doc: "a snapshot arrives at a server that has more entries, " +
				"and has acknowledged them",
			Paper: "Figure 13, 6",
			Seeds: 5, Setup: setup{Snapshots: true}, Run: snapshotBehindLog,
		}, {
			Name:  "TestFollowerCompactedFurther",
			Doc:   "a leader repeats entries that a follower already has in a snapshot",
			Paper: "§5.3, §7",
			Seeds: 5, Setup: setup{Snapshots: true, Staggered: true},
			Run: followerCompactedFurther,
		},
	}
}

func crashDuringInstall(c *Cluster, leaderToo bool) {
	requireSeen := c.watchInstalls()
	c.AtLeast(countCrashedInInstall, 3)
	c.AtLeastInTen(countSnapshotsInstalled, 10)
	// Crash the target at the given step of the next install: the delivery or the reply of one of
	// its messages. Their number depends on the implementation, so the first install is only
	// counted.
	const untouched = math.MaxInt
	steps := -1
	target := -1
	messages := 0
	c.OnEvent(func(e sim.Event) {
		if steps < 0 || !isInstall(e.Method) ||
			(e.Kind != trace.KindDelivered && e.Kind != trace.KindReturned) {
			return
		}
		steps--
		if steps < 0 {
			c.Count(countCrashedInInstall)
			c.Inject(fault.Fault{Kind: fault.KindCrash, For: 300 * time.Millisecond,
				Nodes: c.Names(target), Mode: disk.Torn})
		}
	})
	c.One(c.command(), c.N, true)
	for round := range 13 {
		leader := c.Leader()
		away := (leader + 1) % c.N
		c.Disconnect(away)
		c.agreeOften(SnapshotInterval+2, c.N-1)
		target = away
		if leaderToo {
			target = leader
		} else if round%4 == 3 { // in the middle of writing it
			c.crashAtWrite(away, 1, c.anyCrash())
		}
		if round == 0 {
			steps = untouched
		} else {
			steps = (round - 1) % max(messages, 1)
		}
		c.Connect(away)
		c.Sleep(500 * time.Millisecond)
		if round == 0 {
			messages = untouched - steps
		}
		steps = -1
		c.crashAtWrite(away, 0, disk.Keep)
		c.Restart(away)
		c.Sleep(300 * time.Millisecond)
		c.One(c.command(), c.N, true)
	}
	c.Recover(c.electionBound())
	requireSeen()
}

func snapshotAfterRestart(c *Cluster) {
	c.AtLeast(countSnapshotsInstalled, 2)
	c.One(c.command(), c.N, true)
	for range 3 {
		away := (c.Leader() + 1) % c.N
		c.Disconnect(away)
		c.agreeOften(SnapshotInterval+2, c.N-1)
		for c.One(c.command(), c.N-1, true)%SnapshotInterval != 1 {
			// so that the next snapshot is far away
		}
		c.Reboot(c.Others(away)...)
		c.Connect(away)
		c.One(c.command(), c.N, true)
	}
}

func lateSnapshots(c *Cluster) {
	requireSeen := c.watchInstalls()
	c.AtLeastInTen(countLateSnapshots, 30)
	c.AtLeastInTen(countSnapshotsInstalled, 20)
	r := c.Rand("late")
	c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
		if !isInstall(m.Method) || m.Reply {
			return v
		}
		v.Duplicates = r.IntN(2)
		if r.IntN(2) == 0 {
			v.Delay = time.Duration(r.IntN(2500)) * time.Millisecond
			c.Count(countLateSnapshots)
		}
		return v
	})
	l := c.Load(Load{Gap: 30 * time.Millisecond})
	for range c.Rounds(10) {
		away := c.rand.IntN(c.N)
		c.Inject(fault.Fault{Kind: fault.KindIsolate, For: 500 * time.Millisecond,
			Nodes: c.Names(away)})
		c.Sleep(time.Duration(600+c.rand.IntN(400)) * time.Millisecond)
	}
	l.Stop()
	c.Sleep(2500 * time.Millisecond)
	c.Recover(c.electionBound())
	requireSeen()
}

func snapshotOverConflicts(c *Cluster) {
	c.AtLeast(countSnapshotsInstalled, 2)
	c.One(c.command(), c.N, true)
	for range 4 {
		// The old leader's uncommitted entries may be more or fewer than what the others commit.
		leader := c.Leader()
		c.Disconnect(leader)
		c.flood(leader, 5+c.rand.IntN(40))
		c.agreeOften(15+c.rand.IntN(30), c.N-1)
		c.Connect(leader)
		c.One(c.command(), c.N, true)
	}
	c.Recover(c.electionBound())
}

func snapshotWhileApplying(c *Cluster) {
	c.AtLeastInTen(countSnapshotsInstalled, 10)
	for round := range c.Rounds(4) {
		c.One(c.command(), c.N, true)
		leader := c.Leader()
		slow := (leader + 1 + c.rand.IntN(c.N-1)) % c.N
		busy := c.service(slow)
		before := c.service(slow).upTo()
		busy.setStall(time.Duration(50+c.rand.IntN(50)) * time.Millisecond)
		c.flood(leader, SnapshotInterval)
		c.until(time.Second, func() bool { return busy.upTo() >= before+SnapshotInterval/2 })
		c.Disconnect(slow)
		if round >= 4 { // the leader keeps entries for this follower: outgrow what it keeps
			for range 4 {
				c.flood(leader, SnapshotInterval)
				c.Sleep(40 * time.Millisecond)
			}
		}
		c.flood(leader, SnapshotInterval+2)
		c.until(time.Second, func() bool { return c.LastApplied() >= before+2*SnapshotInterval+2 })
		c.Connect(slow)
		c.Sleep(200 * time.Millisecond)
		busy.setStall(0)
	}
	c.Recover(c.electionBound())
}

// snapshotBehindLog sends a follower a snapshot that is late: by then, the leader has committed
// later entries with the follower's help. Then the leader dies, and only the follower has them.
func snapshotBehindLog(c *Cluster) {
	requireSeen := c.watchInstalls()
	c.AtLeast(countCommitsConcealed, 4)
	if !c.suite.Has(FlowControl) { // with it, a leader may keep entries for such a follower
		c.AtLeastInTen(countDeliveredAgain, 20)
	}
	c.Leader()
	late := time.Duration(c.firstMessage.Load()) / 3 // less than an election timeout
	for range 4 {
		known := c.One(c.command(), c.N, true)
		leader := c.Leader()
		follower := (leader + 1 + c.rand.IntN(c.N-1)) % c.N
		third := 3 - leader - follower
		// The follower's acknowledgements are late, so that it seems to need a snapshot. It does
		// not hear of commits, after which it could ignore the snapshot.
		var snapshots tape
		sent := func() bool { return len(snapshots.requests) > 0 }
		remove := c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
			if m.From != c.Servers[leader] || m.To != c.Servers[follower] {
				return v
			}
			switch {
			case isInstall(m.Method):
				snapshots.requests = append(snapshots.requests, *m)
				v.Drop = true
			case m.Reply:
				if !sent() {
					v.Delay = late
				}
			default:
				commit := rules.FieldOf(m.Body, names.Commit)
				if commit.IsValid() && commit.Number() > known {
					commit.SetNumber(known)
					c.Count(countCommitsConcealed)
				}
			}
			return v
		})
		c.flood(leader, SnapshotInterval+1+c.rand.IntN(SnapshotInterval/2))
		c.Sleep(10 * time.Millisecond) // for the leader's own snapshot
		c.flood(leader, 1)
		c.until(late, sent)
		c.Disconnect(third)
		c.Sleep(late)
		c.flood(leader, 5)
		last, _, ok := c.Start(leader, c.command())
		ok = ok && c.until(c.retryAfter(), func() bool { return c.LastApplied() >= last })
		c.Crash(leader)
		remove()
		snapshots.replay(c, 5)
		c.Sleep(20 * time.Millisecond)
		c.Connect(third)
		if ok {
			c.expectAfter(last, leader, follower)
		}
		c.Restart(leader)
	}
	c.Recover(c.electionBound())
	requireSeen()
}

func followerCompactedFurther(c *Cluster) {
	c.AtLeast(countRepliesLost, 20)
	for range 6 {
		c.One(c.command(), c.N, true)
		leader := c.Leader()
		unheard := (leader + 1 + c.rand.IntN(c.N-1)) % c.N
		remove := c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
			v.Drop = m.Reply && m.From == c.Servers[leader] && m.To == c.Servers[unheard]
			if v.Drop {
				c.Count(countRepliesLost)
			}
			return v
		})
		c.agreeOften(3+c.rand.IntN(SnapshotInterval), c.N-1)
		c.Sleep(200 * time.Millisecond) // for heartbeats that repeat what was not answered
		remove()
	}
	c.Recover(c.electionBound())
}
