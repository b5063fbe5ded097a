package rafttest

import (
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

var killEndsServer = checks.Add(sim.Check{
	Name: "Kill ends a server",
	Kind: contract.Safety,
})

// assignment says that the code follows the assignment of lab new, whose contract has rules that
// the course leaves open. The test of such a module states it.
const assignment labtest.Ability = "assignment"

// expectSilenceAfterKill kills all servers, and checks that their calls come to an end.
func (c *Cluster) expectSilenceAfterKill() {
	const grace = 20 * time.Second // for the calls and sleeps that have begun
	if !c.suite.Has(assignment) {
		return
	}
	c.ObserveKilled()
	for i := range c.N {
		c.Crash(i)
	}
	c.Sleep(grace)
	before := c.Net().GetTotalCount()
	c.Sleep(2 * c.electionPause())
	if c.Net().GetTotalCount() > before {
		c.FailCheck(killEndsServer, "%v after Kill, the servers still make calls.", grace)
	}
}
