package kvtest

import (
	"context"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/rsm/rsmtest"
)

// members returns the scenarios in which the servers of the store change while it runs.
func members() []scenario {
	return []scenario{{
		Name: "TestReplacedServers", Paper: "§6",
		Doc: "all servers are replaced one after the other, under load and faults; nothing is " +
			"lost, and clients find the new ones",
		Needs: []labtest.Ability{Members, Clients},
		Setup: setup{Servers: 6, Founders: 3, MaxRaftState: 800}, Run: replacedServers,
		NoAddedFaults: "the clerks of the load know only the servers that it removes",
	}}
}

func replacedServers(c *Cluster) {
	c.AtLeast(sim.CountOperations, 50)
	l := c.Load(Load{Rich: 1})
	c.Sleep(time.Second)
	for i := range 3 {
		c.Unreliable(c.rand.IntN(2) == 0)
		c.replace(raft.Members{Voters: []int{i + 1, i + 2, i + 3}})
		c.Crash(i)
		c.Sleep(500 * time.Millisecond)
	}
	c.Unreliable(false)
	l.Stop()
	c.await(l.workload)
}

// replace changes the servers.
func (c *Cluster) replace(to raft.Members) {
	if !c.Change(func(ctx context.Context, leader Server) error {
		return leader.(Changer).Change(ctx, to)
	}) {
		c.FailCheck(rsmtest.CheckServersCanBeReplaced,
			"The servers could not be changed to %v within a minute.", c.Names(to.Voters...))
	}
}
