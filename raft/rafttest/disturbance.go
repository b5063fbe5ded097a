package rafttest

import (
	"regexp"
	"runtime"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/property"
)

var (
	candidateFollowsLeader = checks.Add(sim.Check{
		Name:  "a candidate follows the leader that it hears",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §5.2",
	})
	isolatedLeaderStepsDown = checks.Add(sim.Check{
		Name:  "a leader without a majority steps down",
		Kind:  contract.Liveness,
		Paper: "Ongaro's dissertation, §6.2",
	})
	clientsFindNewLeader = checks.Add(sim.Check{
		Name:  "clients find the new leader",
		Kind:  contract.Liveness,
		Paper: "Ongaro's dissertation, §3.10",
	})
)

// disturbances returns the scenarios in which one server could keep the healthy others from having
// a stable leader.
func disturbances() []scenario {
	return []scenario{
		{
			Name:  "TestFlappingLink",
			Doc:   "a server that hears the others only now and then does not depose the leader",
			Paper: "Ongaro's dissertation, §9.6",
			Setup: setup{Servers: 5}, Needs: []labtest.Ability{PreVotes}, Run: flappingLink,
		}, {
			Name:  "TestBridge",
			Doc:   "two halves that are connected by only one server keep their leader",
			Paper: "Ongaro's dissertation, §9.6",
			Setup: setup{Servers: 5}, Needs: []labtest.Ability{PreVotes}, Run: bridge,
		}, {
			Name:  "TestStar",
			Doc:   "servers that hear only the leader follow it again after failed elections",
			Paper: "§5.2",
			Setup: setup{Servers: 5}, Run: star,
		}, {
			Name:  "TestDeafLeader",
			Doc:   "a leader that reaches all servers but hears none steps down",
			Paper: "Ongaro's dissertation, §6.2",
			Setup: setup{Servers: 5}, Needs: []labtest.Ability{PreVotes}, Run: deafLeader,
		}, {
			Name: "TestLeaderWithoutMajority", Doc: "a leader without a majority notices",
			Paper: "Ongaro's dissertation, §6.2",
			Setup: setup{Servers: 5}, Needs: []labtest.Ability{PreVotes},
			Run: leaderWithoutMajority,
		}, {
			Name: "TestHopelessCandidate",
			Doc: "a candidate that can't win does not prevent the election of others, " +
				"though its clock is fast",
			Paper: "§5.2, §5.4.1",
			Needs: []labtest.Ability{labtest.Machines}, Run: hopelessCandidate,
		}, {
			Name: "TestRefusedVotes", Parts: aboutElections,
			Doc: "servers refuse votes in a term that has a leader, and don't restart their " +
				"election timers for it",
			Paper: "§5.2", Seeds: 5, Run: refusedVotes,
		}, {
			Name: "TestDeposedLeadersAppends", Parts: aboutElections,
			Doc: "late messages of a deposed leader don't count as heartbeats " +
				"of the current one",
			Paper: "§5.1, §5.2",
			Setup: setup{Servers: 5}, Run: deposedLeadersAppends,
		}, {
			Name:  "TestLeaderWithoutClients",
			Doc:   "a leader that clients can't reach keeps leading, and nothing is lost",
			Paper: "§8",
			Run:   leaderWithoutClients,
		},
	}
}

// onEvents counts the events that match.
func (c *Cluster) onEvents(counter string, match func(sim.Event) bool) {
	c.OnEvent(func(e sim.Event) {
		if match(e) {
			c.Count(counter)
		}
	})
}

// describeLeader puts the results of LeaderNow into a sentence.
func (c *Cluster) describeLeader(leader, term int, found bool) contract.Message {
	if !found {
		return contract.Say("Now nobody leads.")
	}
	return contract.Say("Now %s leads, in term %d.", c.Servers[leader], term)
}

// expectTerm checks that a server still leads in the same term.
func (c *Cluster) expectTerm(leader, term int, why string) {
	now, t, ok := c.LeaderNow()
	if !ok || now != leader || t != term {
		paper := "Raft extended, §5.2"
		successor := c.describeLeader(now, t, ok)
		if c.suite.Has(PreVotes) {
			paper = "Ongaro's dissertation, §9.6"
		}
		c.violate(noElectionWithoutNeed.Citing(paper),
			"%s led in term %d and should still lead: %s. %s",
			c.Servers[leader], term, contract.Term(why), successor)
	}
}

func flappingLink(c *Cluster) {
	c.AtLeast(fault.HitCounter(fault.KindCut), 20)
	c.AtLeast(countAskedForVotes, 5)
	c.One(c.command(), c.N, true)
	leader, term, _ := c.LeaderNow()
	deaf := (leader + 1 + c.rand.IntN(c.N-1)) % c.N
	c.countVoteRequests(countAskedForVotes,
		func(server string) bool { return server == c.Servers[deaf] })
	for range 6 {
		long := time.Duration(700+c.rand.IntN(800)) * time.Millisecond
		from := c.Others(deaf)
		if c.rand.IntN(2) == 0 {
			from = []int{leader}
		}
		c.Inject(fault.Fault{Kind: fault.KindCut, For: long, From: c.Names(from...),
			To: c.Names(deaf)})
		c.Sleep(long + time.Duration(c.rand.IntN(400))*time.Millisecond)
		c.One(c.command(), c.N-1, true)
		c.expectTerm(leader, term,
			"only one follower had a bad link")
	}
	c.Recover(c.electionBound())
}

func bridge(c *Cluster) {
	c.AtLeast(fault.HitCounter(fault.KindPartition), 50)
	c.One(c.command(), c.N, true)
	leader, term, _ := c.LeaderNow()
	for range 3 {
		rest := c.rand.Perm(c.N)
		for i, s := range rest { // move the leader to the front
			if s == leader {
				rest[0], rest[i] = rest[i], rest[0]
			}
		}
		c.Inject(fault.Fault{Kind: fault.KindPartition, For: 2 * time.Second,
			Groups: [][]string{c.Names(rest[:2]...), c.Names(rest[2:4]...)}})
		for range 4 {
			c.Sleep(550 * time.Millisecond)
			c.One(c.command(), 3, true)
		}
		c.expectTerm(leader, term,
			"it always reached a majority, so no other server should have won a pre-vote")
	}
	c.Recover(c.electionBound())
}

// star cuts all links but the leader's. Only the leader can refuse votes, and only its appends can
// end a candidacy.
func star(c *Cluster) {
	c.AtLeast(countAgreedInStar, 1)
	c.AtLeast(fault.HitCounter(fault.KindIsolate), 6)
	c.Leader()
	// Only one of the servers can be elected, and others may stand before it several times.
	bound := 2 * c.electionBound()
	long := bound + c.electionBound()
	for range 3 {
		leader := c.Leader()
		others := c.Others(leader)
		var s fault.Schedule
		for i, a := range others {
			for _, b := range others[i+1:] {
				s = append(s, fault.Fault{Kind: fault.KindCut, For: long, From: c.Names(a),
					To: c.Names(b)}, fault.Fault{Kind: fault.KindCut, For: long, From: c.Names(b),
					To: c.Names(a)})
			}
		}
		lost := others[c.rand.IntN(len(others))]
		began := c.Now()
		c.Inject(append(s, fault.Fault{Kind: fault.KindIsolate, For: c.electionPause(),
			Nodes: c.Names(lost)})...)
		c.Sleep(c.electionPause() + 100*time.Millisecond)
		terms := c.monitor.Terms()
		_, ok := c.try(c.command(), c.N, true, bound)
		excused := false
		if !ok && !c.suite.Has(PreVotes) {
			// The center may have been deposed. Each vote that it gives restarts its timer, so a
			// correct Raft can take any time to elect it again.
			_, late, _ := c.LeaderNow()
			_, ok = c.try(c.command(), c.N, true, c.electionPause())
			_, term, leads := c.LeaderNow()
			excused = c.monitor.Terms() <= terms+1 && (!leads || term > late)
		}
		if ok {
			c.Count(countAgreedInStar)
		} else if !excused {
			c.FailCheck(candidateFollowsLeader,
				"%s was isolated for %v. Since then all servers can reach the leader, %s, but "+
					"not each other, and after %v not all of them have applied a new command.",
				c.Servers[lost], c.electionPause(), c.Servers[leader], bound)
		}
		c.Sleep(max(0, long-(c.Now()-began)))
	}
	c.Recover(c.electionBound())
}

func deafLeader(c *Cluster) {
	c.AtLeast(fault.HitCounter(fault.KindCut), 20)
	c.AtLeast(countTerms, 3)
	for range 3 {
		leader := c.Leader()
		c.One(c.command(), c.N, true)
		long := c.electionBound() + time.Second
		c.Inject(fault.Fault{Kind: fault.KindCut, For: long,
			From: c.Names(c.Others(leader)...), To: c.Names(leader)})
		began := c.Now()
		if _, ok := c.try(c.command(), c.N-1, true, c.electionBound()); !ok {
			c.FailCheck(isolatedLeaderStepsDown,
				"%s gets no messages, so it can't commit anything, but its heartbeats keep the "+
					"others from an election. After %v there is still no progress.",
				c.Servers[leader], c.electionBound())
		}
		c.Sleep(long - (c.Now() - began))
	}
	c.Recover(c.electionBound())
}

func leaderWithoutMajority(c *Cluster) {
	c.AtLeast(fault.HitCounter(fault.KindPartition), 10)
	for range 3 {
		c.One(c.command(), c.N, true)
		leader := c.Leader()
		friend := (leader + 1 + c.rand.IntN(c.N-1)) % c.N
		c.Inject(fault.Fault{Kind: fault.KindPartition, For: 3 * c.electionPause(),
			Groups: [][]string{c.Names(leader, friend), c.Names(c.Others(leader, friend)...)}})
		c.Sleep(2 * c.electionPause())
		for _, s := range c.States() {
			if s.server == leader && s.leads {
				c.FailCheck(isolatedLeaderStepsDown,
					"%s has reached only one other server for %v and still believes that it "+
						"leads.", c.Servers[leader], 2*c.electionPause())
			}
		}
		c.One(c.command(), c.N-2, true)
		c.Sleep(c.electionPause())
	}
	c.Recover(c.electionBound())
}

func hopelessCandidate(c *Cluster) {
	c.AtLeast(countAskedForVotes, 4)
	c.One(c.command(), c.N, true)
	stale := -1
	c.countVoteRequests(countAskedForVotes,
		func(server string) bool { return stale >= 0 && server == c.Servers[stale] })
	for range 3 {
		leader := c.Leader()
		successor := (leader + 2) % c.N
		stale = (leader + 1) % c.N
		c.Disconnect(stale)
		c.One(c.command(), c.N-1, true)
		c.Inject(fault.Fault{Kind: fault.KindSkew, For: c.electionBound(), Nodes: c.Names(stale),
			Pace: 3})
		c.Crash(leader)
		c.Connect(stale)
		began := c.Now()
		if _, ok := c.try(c.command(), 2, true, c.electionBound()); !ok {
			c.FailCheck(property.LeaderIsElected,
				"Only %s has a log that can win an election. %s keeps asking for votes and is "+
					"refused. %s must not restart its election timer for that: only a granted "+
					"vote restarts it.",
				c.Servers[successor], c.Servers[stale], c.Servers[successor])
		}
		c.Restart(leader)
		c.Sleep(max(0, c.electionBound()-(c.Now()-began)))
		c.One(c.command(), c.N, true)
	}
	c.Recover(c.electionBound())
}

// refusedVotes isolates a server and keeps asking it for votes that it must refuse.
func refusedVotes(c *Cluster) {
	c.AtLeast(countVotesRefused, 10)
	b := c.learnBallot()
	if b == nil {
		return // the run is then reported as vacuous
	}
	c.Sleep(200 * time.Millisecond) // so that heartbeats are sent
	c.expectLeadersVotes(b)
	for i := range c.N {
		c.One(c.command(), c.N, true)
		if leader, _, _ := c.LeaderNow(); leader == i && c.SkipIfMissing(contract.Persistence) {
			continue // only a restart would end its leadership
		}
		c.Disconnect(i)
		c.rebootIfSaved(i)
		stood := "elections of " + c.Servers[i]
		c.countVoteRequests(stood, func(server string) bool { return server == c.Servers[i] })
		before := c.Counter(stood)
		bound := 3 * c.electionPause()
		candidate := (i + 1) % c.N
		for began := c.Now(); c.Counter(stood) == before; c.Sleep(50 * time.Millisecond) {
			other := request{candidate: candidate, term: c.termOf(i), emptyLog: true}
			if !b.ask(c, i, other) {
				c.Count(countVotesRefused)
			} else { // a server may repeat its vote without comparing logs again
				candidate = (i + 2) % c.N
			}
			if c.Now() > began+bound {
				c.FailWith(property.LeaderIsElected, sim.Breach{
					What: contract.Say("%s has heard of no leader for %v and has not stood for "+
						"election. It was asked for its vote and refused, which must not "+
						"restart its election timer.", c.Servers[i], bound),
					Course: true,
					Server: c.Servers[i],
					Method: b.method,
					Fields: []*regexp.Regexp{property.TimerField},
				})
				runtime.Goexit()
			}
		}
		if c.Lacks(contract.Persistence) { // otherwise TestTermSurvivesCrash does this
			b.ask(c, i,
				request{candidate: candidate, term: c.termOf(i) + farAhead, emptyLog: true})
			c.learnFromReplies(i)
			c.Connect(c.All()...)
		} else {
			c.Connect(i)
		}
	}
	c.Recover(c.electionBound())
}

// expectLeadersVotes asks the followers of a leader for their votes in its term. A majority has
// voted for the leader, so only a minority may agree.
func (c *Cluster) expectLeadersVotes(b *ballot) {
	leader, term, _ := c.LeaderNow()
	granted := 0
	for _, i := range c.Others(leader) {
		other := c.Others(leader, i)[0]
		if b.ask(c, i, request{candidate: other, term: term}) {
			granted++
		}
	}
	if granted > (c.N-1)/2 {
		c.FailAndExit(property.OneVotePerTerm,
			"%s leads in term %d, and then %d of %d servers voted for another candidate in that "+
				"term. One of them has voted twice: a vote is only forgotten when a new term "+
				"begins.", c.Servers[leader], term, granted, c.N)
	}
}

func deposedLeadersAppends(c *Cluster) {
	c.AtLeast(countLateMessages, 10)
	c.AtLeastInTen(countLateMessages, 200)
	c.One(c.command(), c.N, true)
	old := c.Leader()

	// Every other request of the leader arrives long after, when it has been deposed. They come
	// evenly, so that no election timeout ends between two.
	pause := c.electionPause()
	leads := 5 * time.Second / 2
	late := 4 * pause
	if c.SkipIfMissing(contract.Log) { // heartbeats alone take longer to make enough requests
		leads = 3 * late
	}
	stretch := float64(late) / float64(leads)
	sent := map[string]int{}
	began := c.Now()
	ends := began + leads
	remove := c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
		if m.From != c.Servers[old] || m.Reply {
			return v
		}
		sent[m.To]++
		if sent[m.To]%2 == 0 {
			since := c.Now() - began
			v.Delay = leads - since + time.Duration(stretch*float64(since))
		}
		return v
	})
	for c.Now() < ends-20*time.Millisecond {
		c.Start(old, c.command())
		c.Sleep(20 * time.Millisecond)
	}
	remove()
	var crashed time.Duration
	c.onEvents(countLateMessages, func(e sim.Event) bool {
		return crashed > 0 && e.Kind == trace.KindDelivered && e.Node == c.Servers[old]
	})

	// Another leader is elected for a moment.
	c.Disconnect(old)
	second := c.Leader()
	c.One(c.command(), c.N-1, true)
	c.Crash(old)
	c.Crash(second)
	crashed = c.Now()
	c.Connect(old)
	if _, ok := c.try(c.command(), c.N-2, true, 5*pause/2); !ok {
		c.FailCheck(property.LeaderIsElected,
			"The leader is dead, and three of five servers have elected no other within %v. A "+
				"server must refuse what arrives from the leader of an earlier term, and must "+
				"not restart its election timer for it.", 5*pause/2)
	}
	c.Sleep(max(0, 3*pause-(c.Now()-crashed)))
	c.Recover(c.electionBound())
}

func leaderWithoutClients(c *Cluster) {
	c.AtLeast(sim.CountOperations, 30)
	c.AtLeast(countRefusedClients, 10)
	c.One(c.command(), c.N, true)
	leader, term, _ := c.LeaderNow()
	reachable := true
	l := c.Load(Load{Reads: 0.5, Reach: func(server int) bool {
		if server == leader && !reachable {
			c.Count(countRefusedClients)
			return false
		}
		return true
	}})
	c.Sleep(time.Second)
	cutOff := fault.Fault{Kind: fault.KindClients, Nodes: c.Names(leader)}
	reachable = false
	c.NoteFault(true, cutOff)
	c.Sleep(2 * c.electionPause())
	c.expectTerm(leader, term, "the other servers can reach it, though clients can't")
	if c.suite.Has(Transfers) { // what an operator would do
		c.transfer(leader, (leader+1)%c.N)
		before := c.Counter(sim.CountOperations)
		c.Sleep(c.electionPause())
		if c.Counter(sim.CountOperations) == before {
			c.FailCheck(clientsFindNewLeader,
				"Leadership was transferred to a server that clients can reach, and for %v none "+
					"had an answer.", c.electionPause())
		}
	}
	reachable = true
	c.NoteFault(false, cutOff)
	c.Sleep(time.Second)
	l.Stop()
	c.Recover(c.electionBound())
}
