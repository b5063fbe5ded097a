package rafttest

import (
	"slices"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

var (
	changeLeavesQuorum = checks.Add(sim.Check{
		Name:     "a change leaves a quorum",
		Kind:     contract.Safety,
		Paper:    "Ongaro's dissertation, §4.2.1",
		Scripted: true,
	})
	removedServerLearnsOfIt = checks.Add(sim.Check{
		Name:  "a removed server learns of it",
		Kind:  contract.Liveness,
		Paper: "Ongaro's dissertation, §4.2.3",
	})
	lostEntriesAreRepaired = checks.Add(sim.Check{
		Name:  "a server that has lost entries is repaired or stops",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §5.3",
	})
)

// changes returns the scenarios in which an operator's change of members or disks goes wrong.
func changes() []scenario {
	with := func(name, doc string, run func(*Cluster)) scenario {
		return scenario{Name: name, Doc: doc, Paper: "§6", Run: run,
			Needs: []labtest.Ability{Members, Operators}, Setup: setup{Servers: 4, Founders: 3}}
	}
	return []scenario{
		with("TestChangeWithoutQuorum", "a change that needs a server which has just crashed "+
			"does not stop the cluster", changeWithoutQuorum),
		with("TestCanceledChange", "a change that waits for a slow server can be taken back",
			canceledChange),
		with("TestRemovedServerLearns", "voters and learners learn of their removal, "+
			"also if they were down", removedServerLearns),
		with("TestLostTail", "a follower that has lost acknowledged entries catches up or stops",
			lostTail),
	}
}

func changeWithoutQuorum(c *Cluster) {
	leader := c.Leader()
	dead := c.Others(leader, 3)[0]
	for _, before := range []raft.Members{
		{Voters: []int{0, 1, 2}},
		{Voters: []int{leader}, Learners: []int{dead}},
	} {
		c.setMembers(before)
		c.Sleep(time.Second)
		c.Crash(dead)
		c.change(raft.Members{Voters: []int{leader, dead}}, 10*time.Second)
		if _, ok := c.try(c.command(), 1, true, c.agreementBound()); !ok {
			c.FailCheck(changeLeavesQuorum,
				"Nothing is committed since a change that needs %s, which was down.",
				c.Servers[dead])
		}
		c.Restart(dead)
	}
}

func canceledChange(c *Cluster) {
	c.AtLeast(countChangesCanceled, 1)
	c.One(c.text(200_000), 3, true)
	c.throttle(2000, 0, c.Leader(), 3)
	if !c.change(raft.Members{Voters: c.All()}, time.Second) {
		c.Count(countChangesCanceled)
	}
	if !c.change(raft.Members{Voters: []int{0, 1, 2}}, answerBound) {
		c.FailCheck(changeEnds,
			"The context of a change has ended while %s was catching up, but the change can't be "+
				"taken back.", c.Servers[3])
	}
}

func removedServerLearns(c *Cluster) {
	for _, down := range []bool{false, true} {
		c.setMembers(raft.Members{Voters: []int{0, 1, 2}, Learners: []int{3}})
		c.One(c.command(), c.N, true)
		removed := []int{c.Others(c.Leader(), 3)[0], 3}
		if down {
			c.crashAll(removed...)
		}
		c.setMembers(raft.Members{Voters: c.Others(removed...)})
		if down {
			c.Reboot(c.All()...) // so the next leader has never contacted the removed servers
		}
		c.Sleep(c.electionBound())
		for _, i := range removed {
			m, _ := c.service(i).rf.(interface{ Members() (raft.Members, int) }).Members()
			if slices.Contains(m.Voters, i) || slices.Contains(m.Learners, i) {
				c.FailCheck(removedServerLearnsOfIt,
					"%s still lists itself as a member, %v after its removal.",
					c.Servers[i], c.electionBound())
			}
		}
	}
}

func lostTail(c *Cluster) {
	c.AtLeast(fault.HitCounter(fault.KindOldDisk), 2)
	c.setMembers(raft.Members{Voters: []int{0, 1, 2}, Learners: []int{3}})
	for _, i := range []int{3, c.Others(c.Leader(), 3)[0]} {
		c.Sleep(time.Second)
		c.Inject(fault.Fault{Kind: fault.KindBackup, Nodes: c.Names(i)})
		c.Sleep(time.Millisecond)
		c.One(c.command(), 4, true) // no Raft survives the loss unless all others have the entry
		c.Sleep(10 * time.Millisecond)
		c.Crash(i)
		c.monitor.DiskExchanged(c.Servers[i], false)
		c.Inject(fault.Fault{Kind: fault.KindOldDisk, Nodes: c.Names(i)})
		c.Sleep(time.Millisecond)
		c.Restart(i)
		index := c.One(c.command(), 2, true)
		before := c.Calls(i)
		_, repaired := c.service(i).wait(index, 0, answerBound)
		c.Sleep(time.Second)
		if calls := c.Calls(i) - before; (!repaired && !c.service(i).failed()) || calls > 200 {
			c.FailCheck(lostEntriesAreRepaired,
				"%s has lost the end of its log. It must catch up or stop within 200 RPCs, but "+
					"it has received %d (caught up: %t).", c.Servers[i], calls, repaired)
		}
	}
}
