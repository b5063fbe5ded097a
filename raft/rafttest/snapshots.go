package rafttest

import (
	"regexp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/property"
)

var logIsCompacted = checks.Add(sim.Check{
	Name:  "the log is compacted",
	Kind:  contract.Space,
	Paper: "Raft extended, §7",
	Act:   &sim.Act{Fields: []*regexp.Regexp{property.SnapshotIndexField}},
})

// snapshots returns the scenarios of the course's part 2D. Those that read the disk are about all
// parts of the lab, persistence included.
func snapshots() []scenario {
	return []scenario{
		{
			Name: "TestSnapshotBasic2D", Parts: aboutAll,
			Doc:   "the log stays short",
			Paper: "§7", Course: true, Setup: setup{Snapshots: true},
			Run: func(c *Cluster) { compactAndFail(c, nothingFails) },
		}, {
			Name: "TestSnapshotInstall2D", Parts: aboutSnapshots,
			Doc:   "servers that were isolated need a snapshot",
			Paper: "§7", Course: true, Setup: setup{Snapshots: true},
			Run: func(c *Cluster) { compactAndFail(c, isCutOff) },
		}, {
			Name: "TestSnapshotInstallUnreliable2D", Parts: aboutSnapshots,
			Doc:   "servers that were isolated need a snapshot, and messages are lost",
			Paper: "§7", Course: true, Setup: setup{Snapshots: true, Unreliable: true},
			Run: func(c *Cluster) { compactAndFail(c, isCutOff) },
		}, {
			Name: "TestSnapshotInstallCrash2D", Parts: aboutAll,
			Doc:   "servers that crashed need a snapshot",
			Paper: "§7", Course: true, Setup: setup{Snapshots: true},
			Run: func(c *Cluster) { compactAndFail(c, crashes) },
		}, {
			Name: "TestSnapshotInstallUnCrash2D", Parts: aboutAll,
			Doc:   "servers that crashed need a snapshot, and messages are lost",
			Paper: "§7", Course: true, Setup: setup{Snapshots: true, Unreliable: true},
			Run: func(c *Cluster) { compactAndFail(c, crashes) },
		}, {
			Name: "TestSnapshotAllCrash2D", Parts: aboutAll,
			Doc:   "all servers crash and restart, with snapshots",
			Paper: "§7", Course: true, Setup: setup{Snapshots: true, UnreliableSince2025: true},
			Run: allCrash,
		}, {
			Name: "TestSnapshotInit2D", Parts: aboutAll,
			Doc:   "a server that restarts with a snapshot keeps it when it saves",
			Paper: "§7", Course: true, Setup: setup{Snapshots: true, UnreliableSince2025: true},
			Run: restartTwice,
		}, {
			Name: "TestConflictAfterSnapshot2D", Parts: aboutSnapshots,
			Doc:   "a follower's entries conflict with the leader's right behind their snapshots",
			Paper: "§5.3, §7", Setup: setup{Snapshots: true}, Run: conflictAfterSnapshot,
		},
	}
}

// failure is the fault of one server while the others continue.
type failure int

const (
	nothingFails failure = iota
	isCutOff
	crashes
)

func compactAndFail(c *Cluster, what failure) {
	const rounds = 30
	c.AtLeast(countSnapshotsTaken, rounds)
	if what != nothingFails {
		c.AtLeastInTen(countSnapshotsInstalled, 10)
	}
	c.One(c.command(), c.N, true)
	var leader int
	for round := range rounds {
		if round == 0 || what != nothingFails || !c.asCourse {
			leader = c.Leader()
		}
		sender := leader
		target := (leader + 1) % c.N
		if round%3 == 1 { // the leader itself
			sender, target = target, sender
		}
		expected := c.N - 1
		switch what {
		case nothingFails:
			expected = c.N
		case isCutOff:
			c.Disconnect(target)
			c.One(c.command(), expected, true)
		case crashes:
			c.Crash(target)
			c.One(c.command(), expected, true)
		}
		burst := SnapshotInterval/2 + c.rand.IntN(SnapshotInterval) // may be enough for a snapshot
		if c.suite.Before(2022) {
			burst = SnapshotInterval + 1
		}
		c.flood(sender, burst)
		c.One(c.command(), expected, true)

		c.checkLogSize()
		switch what {
		case isCutOff:
			c.Connect(target) // which may need a snapshot
			c.One(c.command(), c.N, true)
		case crashes:
			c.Restart(target)
			c.One(c.command(), c.N, true)
		}
	}
	// The state of a Raft that saves no log is short without any compaction.
	if c.suite.Has(courseCode) && !c.usesSnapshots() {
		c.FailCheck(sim.CheckNotVacuous, "no server has saved or installed a snapshot")
	}
}

// usesSnapshots reports whether a server has installed a snapshot, or has one on its disk.
func (c *Cluster) usesSnapshots() bool {
	for i := range c.N {
		if s := c.service(i); s != nil && s.disk.SnapshotSize() > 0 {
			return true
		}
	}
	return c.Counter(countSnapshotsInstalled) > 0
}

// checkLogSize checks that snapshots keep the logs short.
func (c *Cluster) checkLogSize() {
	if size := c.LogSize(); !c.SkipIfMissing(contract.Persistence) && size >= MaxLogSize {
		c.FailCheck(logIsCompacted,
			"A server's persistent state has %d bytes. With a snapshot every %d commands it "+
				"should stay below %d.", size, SnapshotInterval, MaxLogSize)
	}
}

func allCrash(c *Cluster) {
	const rounds = 5
	c.AtLeast(trace.KindCrash, rounds*int64(c.N))
	c.AtLeast(countSnapshotsTaken, rounds)
	c.One(c.command(), c.N, true)
	for range rounds {
		c.agreeOften(SnapshotInterval/2+c.rand.IntN(SnapshotInterval), c.N)
		before := c.One(c.command(), c.N, true)
		c.Reboot(c.All()...)
		if after := c.One(c.command(), c.N, true); after <= before {
			c.FailCheck(property.AcknowledgedEntriesSurvive,
				"The last command before all servers crashed was at index %d, the first after "+
					"it at index %d: servers have lost entries.", before, after)
		}
	}
}

// restartTwice makes the servers save their state between two restarts, without a new snapshot.
func restartTwice(c *Cluster) {
	c.AtLeast(trace.KindCrash, 2*int64(c.N))
	c.AtLeast(countSnapshotsTaken, 1)
	c.agreeOften(SnapshotInterval+2, c.N)
	for range 2 {
		c.Reboot(c.All()...)
		c.One(c.command(), c.N, true)
	}
}

// conflictAfterSnapshot makes both sides search for a conflicting term up to the start of their
// logs. The follower's search ends there if its stray entries have the term of its snapshot, and
// the leader's if they have a term that the leader has never seen.
func conflictAfterSnapshot(c *Cluster) {
	const rounds, strayEntries, newEntries = 4, 6, 2
	c.AtLeast(countSnapshotsTaken, rounds)
	for round := range rounds {
		for c.One(c.command(), c.N, true)%SnapshotInterval != round/2 {
			// so that the snapshots end at most one entry before the conflict
		}
		if round%2 == 1 {
			old := c.Leader()
			c.Disconnect(old)
			c.Leader()
			c.Connect(old)
		}
		stray := c.Leader()
		c.Disconnect(stray)
		c.flood(stray, strayEntries)
		c.agreeOften(newEntries, c.N-1)

		// Only a new leader begins at the end of its log, where the follower has another term.
		second := c.Leader()
		c.Disconnect(second)
		c.Connect(stray)
		c.One(c.command(), c.N-1, true)
		c.Connect(second)
	}
	c.One(c.command(), c.N, true)
}
