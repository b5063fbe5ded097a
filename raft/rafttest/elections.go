package rafttest

import (
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

var termsCountFrom1 = checks.Add(sim.Check{
	Name:  "terms count from 1",
	Kind:  contract.Safety,
	Paper: "Raft extended, §5.1 and Figure 2",
})

// elections returns the scenarios of the course's part 2A.
func elections() []scenario {
	return []scenario{
		{
			Name: "TestInitialElection2A", Parts: aboutElections,
			Doc:    "a leader is elected and keeps its leadership while nothing fails",
			Paper:  "§5.2",
			Course: true, Run: initialElection,
		}, {
			Name: "TestReElection2A", Parts: aboutElections,
			Doc:    "the leader is isolated and returns; a majority is isolated and returns",
			Paper:  "§5.2",
			Course: true, Run: reElection,
		}, {
			Name: "TestManyElections2A", Parts: aboutElections,
			Doc: "three of seven servers are isolated, again and again", Paper: "§5.2",
			Course: true, Setup: setup{Servers: 7}, Run: manyElections,
		},
	}
}

func initialElection(c *Cluster) {
	c.AtLeast(countTerms, 1)
	if c.Lacks(contract.Log) { // the course counts calls only in its next part
		c.countElection(c.FailBeyond)
	}
	c.Leader()
	c.Sleep(300 * time.Millisecond) // for elections that were just about to begin
	if c.Lacks(contract.Log) {
		c.countIdle(c.FailBeyond)
	}
	leader := c.Leader()
	term := c.Term()
	if term < c.firstTerm() {
		c.FailCheck(termsCountFrom1, "A leader was elected in term %d.", term)
	}
	c.Sleep(2 * c.electionPause())
	if c.Term() != term || c.Leader() != leader {
		c.violate(noElectionWithoutNeed,
			"The test caused no fault, but the leader has changed or the term went from %d to %d. "+
				"Heartbeats must prevent elections, and a candidate must "+
				"follow a leader of its term.", term, c.Term())
	}
}

func reElection(c *Cluster) {
	c.AtLeast(countTerms, 2)
	first := c.Leader()
	c.Disconnect(first)
	c.Leader()
	c.Connect(first) // the old leader's return must not disrupt the new leader
	c.Sleep(c.electionPause() / 2)
	second := c.Leader()
	if second == first {
		c.Logf("%s leads again", c.Servers[first])
	}

	friend := (second + 1) % c.N
	c.Disconnect(second, friend)
	c.Sleep(2 * c.electionPause())
	c.NoLeader()
	c.Connect(friend)
	c.Leader()
	c.Connect(second)
	c.Leader()
}

func manyElections(c *Cluster) {
	c.AtLeastInTen(countTerms, 20)
	c.Leader()
	for range 10 {
		away := c.rand.Perm(c.N)[:3]
		c.Disconnect(away...)
		c.Leader() // one of the other four servers must lead
		c.Connect(away...)
	}
	c.Leader()
}
