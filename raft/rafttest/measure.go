package rafttest

import (
	"time"

	"6.824/labrpc/labtest/figure"
)

// measure measures a cluster of three on a healthy network. It restarts no server and takes no
// snapshot.
func measure(c *Cluster) {
	figure.Elect.Time(c.World, func() { c.awaitLeader() })
	c.One(c.command(), c.N, true)
	figure.Commands(c.World, func(value string) { c.commitOnce(value) })
	c.measureRepair()

	c.Connect(c.All()...)
	c.One(c.command(), c.N, true)
	c.Sleep(c.electionPause() + time.Duration(c.rand.Int64N(int64(time.Second))))
	c.Crash(c.Leader())
	figure.Recover.Time(c.World, func() { c.commitOnce(c.command()) })
}

// measureRepair gives a leader entries that the others replace, and then makes it the only
// follower of a new leader, which knows nothing of its log.
func (c *Cluster) measureRepair() {
	const conflicting = 50
	first := c.Leader()
	c.Disconnect(first)
	for range conflicting {
		c.Start(first, c.command())
	}
	second := c.Leader()
	for range conflicting {
		c.Start(second, c.command())
	}
	c.One(c.command(), c.N-1, true)
	second = c.Leader()
	c.Disconnect(second)
	c.Connect(first)
	third := c.Others(first, second)[0]
	figure.Await(c.World, c.electionBound(), func() bool {
		leader, _, ok := c.LeaderNow()
		return ok && leader == third
	})
	figure.Repair.Time(c.World, func() { c.commitOnce(c.command()) })
}

// awaitLeader is [Cluster.Leader] for a wait that is timed.
func (c *Cluster) awaitLeader() (leader int) {
	if figure.Await(c.World, c.electionBound(), func() (ok bool) {
		leader, _, ok = c.LeaderNow()
		return ok
	}) {
		return leader
	}
	return c.Leader()
}

// commitOnce returns as soon as a server has applied a command. It proposes the command again if
// the leader changes.
func (c *Cluster) commitOnce(command any) {
	for end := c.Now() + c.agreementBound(); c.Now() < end; c.Sleep(agreementPoll) {
		index, term, accepted := c.Start(c.awaitLeader(), command)
		decided := func() bool {
			n, _ := c.Applied(index)
			return n > 0
		}
		for accepted && !figure.Await(c.World, 5*electionPoll, decided) {
			_, now, _ := c.LeaderNow()
			accepted = now <= term && c.Now() < end
		}
		if accepted && c.monitor.Command(index) == command {
			return
		}
	}
	c.One(command, 1, false) // which says what is wrong, unless it succeeds
}
