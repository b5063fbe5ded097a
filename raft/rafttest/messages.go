package rafttest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

var deadServersDelayNobody = checks.Add(sim.Check{
	Name:  "dead servers delay nobody",
	Kind:  contract.Cost,
	Paper: "Raft extended, §5.5",
})

// messages returns the scenarios in which the network delays, reorders, duplicates and drops
// messages.
func messages() []scenario {
	return []scenario{
		{
			Name: "TestDuplicatesAndReordering", Parts: aboutElections,
			Doc:   "messages of every kind are duplicated and reordered",
			Paper: "§5.5",
			Setup: setup{Servers: 5, Snapshots: true}, Run: duplicatesAndReordering,
		}, {
			Name: "TestLateMessages", Parts: aboutElections,
			Doc:   "a third of all messages take longer than an election",
			Paper: "§5.1, §5.6",
			Setup: setup{Servers: 5}, Run: lateMessages,
		}, {
			Name: "TestLateVotes", Parts: aboutElections,
			Doc: "votes and requests for votes are so late that they arrive " +
				"during other elections",
			Paper: "§5.2, §5.4.1",
			Setup: setup{Servers: 5}, Run: lateVotes,
		}, {
			Name: "TestLostReplies", Parts: aboutElections,
			Doc:   "requests arrive, but most replies are lost",
			Paper: "§5.5",
			Setup: setup{Servers: 5, Snapshots: true}, Run: lostReplies,
		}, {
			Name: "TestOneWayCuts", Parts: aboutElections,
			Doc: "links fail in one direction only", Paper: "§5.6",
			Setup: setup{Servers: 5}, Run: oneWayCuts,
		}, {
			Name: "TestDeadPeers", Parts: aboutElections,
			Doc:   "calls to dead servers hang for seconds, which delays nobody",
			Paper: "§5.5",
			Setup: setup{Servers: 5}, Run: deadPeers,
		},
	}
}

// countKinds counts duplicated and overtaken messages by method, and requires over all seeds that
// each method was hit.
func (c *Cluster) countKinds() {
	type way struct{ from, to, method string }
	last := map[way]uint64{}
	sent := map[string]int{}
	c.OnEvent(func(e sim.Event) {
		switch e.Kind {
		case trace.KindSent:
			c.AtLeastOverall(countDoubledPrefix+e.Method, 1)
			sent[e.Method]++
			if sent[e.Method] == 300 {
				// rare messages may never overtake each other; TestLateVotes covers votes
				c.AtLeastOverall(countOvertakenPrefix+e.Method, 1)
			}
		case trace.KindDuplicated:
			c.Count(countDoubledPrefix + e.Method)
		case trace.KindDelivered:
			w := way{e.Node, e.To, e.Method}
			if e.N < last[w] {
				c.Count(countOvertakenPrefix + e.Method)
			}
			last[w] = max(last[w], e.N)
		}
	})
}

func duplicatesAndReordering(c *Cluster) {
	c.AtLeast(trace.KindDuplicated, 200)
	c.AtLeastInTen(sim.CountOperations, 500)
	c.AtLeastInTen(countSnapshotsInstalled, 5)
	c.countKinds()
	c.Inject(fault.Fault{Kind: fault.KindLink, From: c.Names(), To: c.Names(),
		Link: &labrpc.Conditions{
			Duplicate: 0.3, Reorder: 0.3,
			// One in ten is later than an election, so that even votes, which are rare, meet
			// others.
			ReorderBy: labrpc.Bimodal(labrpc.Uniform(0, 200*time.Millisecond),
				labrpc.Uniform(300*time.Millisecond, 1500*time.Millisecond), 0.1),
		}})
	l := c.Load(Load{Gap: 80 * time.Millisecond, Reads: 0.3})
	for range 6 {
		c.Sleep(500 * time.Millisecond)
		away := c.rand.IntN(c.N)
		c.Inject(fault.Fault{Kind: fault.KindIsolate, For: 900 * time.Millisecond,
			Nodes: c.Names(away)})
		if leader, _, ok := c.LeaderNow(); ok && c.suite.Has(Transfers) {
			c.transfer(leader, (leader+1)%c.N)
		}
		c.Sleep(900 * time.Millisecond)
	}
	l.Stop()
	c.Recover(c.electionBound())
}

func lateMessages(c *Cluster) {
	c.AtLeast(fault.HitCounter(fault.KindLink), 200)
	c.AtLeastInTen(countTerms, 30)
	c.AtLeastInTen(sim.CountOperations, 300)
	c.Inject(fault.Fault{Kind: fault.KindLink, From: c.Names(), To: c.Names(),
		Link: &labrpc.Conditions{
			Delay: labrpc.Bimodal(labrpc.Uniform(0, 5*time.Millisecond),
				labrpc.Uniform(200*time.Millisecond, 1500*time.Millisecond), 0.33),
		}})
	l := c.Load(Load{Reads: 0.5, Anyone: true})
	for range 6 {
		c.Sleep(800 * time.Millisecond)
		if leader, _, ok := c.LeaderNow(); ok {
			c.Inject(fault.Fault{Kind: fault.KindIsolate, For: 800 * time.Millisecond,
				Nodes: c.Names(leader)})
		}
		c.Sleep(800 * time.Millisecond)
	}
	l.Stop()
	c.Recover(c.electionBound())
}

// lateVotes delays votes and requests for votes, so that candidates ask while another already
// leads their term, and get votes that they asked for in an earlier one.
func lateVotes(c *Cluster) {
	c.AtLeast(countLateVotes, 60)
	c.AtLeastInTen(countTerms, 60)
	r := c.Rand("late")
	remove := c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
		if !isElectionRPC(likelyKind(m)) {
			return v
		}
		c.Count(countLateVotes)
		v.Delay = time.Duration(r.IntN(400)) * time.Millisecond
		v.Duplicates = r.IntN(2)
		if r.IntN(3) == 0 {
			v.Delay *= 3
		}
		return v
	})
	for range 12 {
		c.forgetLeader()
		c.Sleep(time.Duration(1000+c.rand.IntN(2000)) * time.Millisecond)
	}
	remove()
	c.Recover(c.agreementBound())
	c.requireReadableVotes(false)
}

func lostReplies(c *Cluster) {
	c.AtLeast(trace.KindReplyDropped, 100)
	c.AtLeastInTen(sim.CountOperations, 250)
	c.Inject(fault.Fault{Kind: fault.KindLink, From: c.Names(), To: c.Names(),
		Link: &labrpc.Conditions{DropReply: 0.6}})
	l := c.Load(Load{Reads: 0.3})
	for range 5 {
		c.Sleep(time.Second)
		c.Inject(fault.Fault{Kind: fault.KindIsolate, For: 700 * time.Millisecond,
			Nodes: c.Names(c.rand.IntN(c.N))})
	}
	l.Stop()
	c.Recover(c.electionBound())
}

func oneWayCuts(c *Cluster) {
	c.AtLeastInTen(fault.HitCounter(fault.KindCut), 500)
	c.AtLeastInTen(sim.CountOperations, 200)
	l := c.Load(Load{Gap: 80 * time.Millisecond, Reads: 0.5, Anyone: true})
	c.World.Inject(fault.OneWayCuts(c.Rand("faults"), c.Names(), 8*time.Second))
	c.World.Inject(fault.OneWayCuts(c.Rand("faults"), c.Names(), 8*time.Second))
	c.Sleep(9 * time.Second)
	l.Stop()
	c.Recover(c.electionBound())
}

func deadPeers(c *Cluster) {
	c.AtLeast(trace.KindDropped, 80)
	c.One(c.command(), c.N, true)
	if c.SkipIfMissing(contract.Log) {
		c.Sleep(300 * time.Millisecond) // for elections that were just about to begin
		c.Leader()
		leader, term, _ := c.LeaderNow()
		c.Net().LongDelays(true)
		c.Disconnect((leader+1)%c.N, (leader+2)%c.N)
		c.Sleep(3 * c.electionPause())
		c.expectTerm(leader, term, "only two of its four followers are cut off")
		c.expectSilenceAfterKill()
		return
	}
	leader := c.Leader()
	dead := []int{(leader + 1) % c.N, (leader + 2) % c.N}
	c.Net().LongDelays(true)
	c.Disconnect(dead...)
	c.One(c.command(), c.N-2, true)
	before := c.Now()
	slowest := time.Duration(0)
	for range 40 {
		began := c.Now()
		c.One(c.command(), c.N-2, true)
		slowest = max(slowest, c.Now()-began)
		c.Sleep(50 * time.Millisecond)
	}
	if slowest > time.Second {
		c.FailCheck(deadServersDelayNobody,
			"Two of five servers are dead, calls to them hang for up to 7 s, and one of 40 "+
				"commands took %v. A leader must send to all servers in parallel.", slowest)
	}
	c.Logf("40 commands in %v", c.Now()-before)
	c.Net().LongDelays(false)
	c.Recover(c.electionBound())
}
