package rafttest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// sizes returns the scenarios with other than three or five servers.
func sizes() []scenario {
	return []scenario{
		{Name: "TestOneServer", Parts: aboutCrashes,
			Doc: "a cluster of one, which the course never has, elects itself, commits, " +
				"and survives crashes",
			Paper: "§5.2", Run: oneServer,
			Setup: setup{
				Servers: 1,
				SkipForCourse: "the course never has a cluster of one, " +
					"which needs nobody's reply to commit",
			}},
		{Name: "TestFourServers", Parts: aboutElections,
			Doc:   "half of four servers are no majority",
			Paper: "§5.2", Setup: setup{Servers: 4}, Run: fourServers},
		{Name: "TestSevenServers", Parts: aboutElections,
			Doc:   "three of seven servers fail, again and again, under load",
			Paper: "§5", Setup: setup{Servers: 7}, Run: minorityFails},
		{Name: "TestNineServers", Parts: aboutElections,
			Doc:   "four of nine servers fail, again and again, under load",
			Paper: "§5", Setup: setup{Servers: 9}, Run: minorityFails},
		{Name: "TestManyCandidates", Parts: aboutElections,
			Doc: "nine servers that start at the same time settle on a leader", Paper: "§5.2",
			Setup: setup{Servers: 9}, Run: manyCandidates},
	}
}

func oneServer(c *Cluster) {
	c.AtLeast(countAgreed, 10)
	c.AtLeast(trace.KindCrash, 3)
	for round := range 3 {
		for i := range 3 {
			c.expectIndex(c.One(c.command(), 1, true), 3*round+i+1)
		}
		c.Reboot(0)
	}
	c.expectIndex(c.One(c.command(), 1, true), 10)
}

func fourServers(c *Cluster) {
	c.AtLeast(fault.HitCounter(fault.KindPartition), 100)
	c.One(c.command(), c.N, true)
	for range 3 {
		leader := c.Leader()
		friend := (leader + 1 + c.rand.IntN(3)) % c.N
		c.Inject(fault.Fault{Kind: fault.KindPartition, For: 2 * time.Second,
			Groups: [][]string{c.Names(leader, friend), c.Names(c.Others(leader, friend)...)}})
		c.Sleep(20 * time.Millisecond)
		last := c.LastApplied()
		c.flood(leader, 3)
		for range 18 {
			c.Sleep(100 * time.Millisecond)
			c.offerAll()
			c.expectNobody(last+1, "two of four servers are no majority")
		}
		c.Sleep(300 * time.Millisecond)
		c.One(c.command(), c.N, true)
	}

	// Both halves stand for election in the same terms.
	c.Inject(fault.Fault{Kind: fault.KindPartition, For: 2 * c.electionPause(),
		Groups: [][]string{c.Names(0, 1), c.Names(2, 3)}})
	old := -1 // without a restart, the leader of this term may go on
	c.rebootIfSaved(c.All()...)
	if c.Lacks(contract.Persistence) {
		for _, s := range c.States() {
			old = max(old, s.term)
		}
	}
	end := c.Now() + 2*c.electionPause() - 100*time.Millisecond
	for ; c.Now() < end; c.Sleep(electionPoll) {
		c.noLeaderAfter(old)
	}
	c.Recover(c.electionBound())
}

// LastApplied returns the highest index that a server has applied.
func (c *Cluster) LastApplied() (index int) {
	for i := range c.N {
		if s := c.service(i); s != nil {
			index = max(index, s.upTo())
		}
	}
	return index
}

func minorityFails(c *Cluster) {
	const rounds = 4
	c.AtLeast(sim.CountOperations, 15)
	c.AtLeast(trace.KindCrash, 2)
	c.AtLeastInTen(countTerms, 15)
	c.Leader()
	l := c.Load(Load{Clients: 2, Gap: 80 * time.Millisecond, Reads: 0.3})
	for range rounds {
		for k, i := range c.rand.Perm(c.N)[:c.N/2] {
			long := time.Duration(800+c.rand.IntN(400)) * time.Millisecond
			f := fault.Fault{For: long, Nodes: c.Names(i), Kind: fault.KindCrash, Mode: disk.Lose}
			if k%2 == 1 {
				f.Kind = fault.KindIsolate
			}
			c.Inject(f)
		}
		c.Sleep(1500 * time.Millisecond)
	}
	l.Stop()
	c.Recover(c.electionBound())
}

func manyCandidates(c *Cluster) {
	c.AtLeast(countTerms, 4)
	for range 4 {
		c.Leader()
		c.Sleep(300 * time.Millisecond) // for others who were just about to stand for election
		leader, term, _ := c.LeaderNow()
		c.Sleep(c.electionPause())
		if now, t, ok := c.LeaderNow(); !ok || now != leader || t != term {
			c.FailCheck(noElectionWithoutNeed,
				"%s led in term %d, and nothing has failed since. %s A candidate must follow a "+
					"leader of its term.", c.Servers[leader], term, c.describeLeader(now, t, ok))
		}
		c.One(c.command(), c.N, true)
		c.forgetLeader()
	}
	// With equal delays, only random timeouts break the tie (§5.2).
	c.Inject(fault.Fault{Kind: fault.KindLink, From: c.Names(), To: c.Names(),
		Link: &labrpc.Conditions{Delay: labrpc.Constant(2 * time.Millisecond)}})
	c.One(c.command(), c.N, true)
}
