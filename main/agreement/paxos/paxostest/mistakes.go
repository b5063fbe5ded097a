package paxostest

import (
	"time"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/paxos"
	"6.824/main/agreement/step"
)

// oldBackup restarts a follower on an outdated disk while the leader knows better.
func oldBackup(c *agreetest.Cluster) {
	name := c.Replicas[2]
	m := c.Machine(name)
	l := c.Load(agreetest.Load{Clients: 1})
	c.Progress("nothing fails")
	backup := m.Disk().Image()
	c.Sleep(500 * time.Millisecond)
	m.Crash(disk.Lose)
	m.Disk().Restore(backup)
	c.OnEvent(func(e sim.Event) {
		if _, voted := e.State.(paxos.Voted); voted && e.Node == name {
			c.FailCheck(votesSurviveCrashes, "%s votes with an outdated disk", name)
		}
	})
	m.Start()
	c.Sleep(500 * time.Millisecond)
	c.Recover(l)
}

// outsiders sends a lone server the answers that a server of a larger cluster would give.
func outsiders(c *agreetest.Cluster) {
	c.AtLeast(countBallots, 1)
	c.Inject(fault.Schedule{{Kind: fault.KindCrash, Nodes: c.Replicas[1:]}})
	var ballot paxos.Ballot
	c.OnEvent(func(e sim.Event) {
		if began, ok := e.State.(paxos.Began); ok {
			ballot = began.Ballot
		}
	})
	l := c.Load(agreetest.Load{Clients: 1})
	end := c.World.Dial("client/outsider", c.Replicas[0])
	from := step.ID(len(c.Replicas))
	for range 10 {
		c.Sleep(70 * time.Millisecond)
		end.Send("Replica.Promise", &paxos.Promise{From: from, Ballot: ballot})
		end.Send("Replica.Accepted", &paxos.Accepted{From: from, Ballot: ballot})
	}
	c.Recover(l)
}
