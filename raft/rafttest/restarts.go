package rafttest

import (
	"runtime"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/internal/property"
)

// restarts returns the scenarios that crash a server just when the cluster depends on its promise.
// They steer by the messages that they see, not by time.
func restarts() []scenario {
	return []scenario{
		{
			Name: "TestVoteSurvivesCrash", Parts: aboutCrashes,
			Doc: "a server votes, crashes, " +
				"and another candidate of the same term asks for its vote",
			Paper: "§5.2, Figure 2",
			Seeds: 5, Run: func(c *Cluster) { votesSurvive(c, 0, 3) },
		}, {
			Name: "TestVoteSurvivesCrash2D", Parts: aboutAll,
			Doc: "a server with a snapshot, and an empty log behind it or not, votes, crashes, " +
				"and another candidate of the same term asks for its vote",
			Paper: "§5.2, §7, Figure 2",
			Seeds: 5, Setup: setup{Snapshots: true},
			Run: func(c *Cluster) { votesSurvive(c, SnapshotInterval, SnapshotInterval+1) },
		}, {
			Name: "TestTermSurvivesCrash", Parts: aboutCrashes,
			Doc:   "a server learns of a new term, or begins one, and crashes",
			Paper: "§5.1, Figure 2",
			Seeds: 5, Run: func(c *Cluster) { termsSurvive(c, 0) },
		}, {
			Name: "TestTermSurvivesCrash2D", Parts: aboutAll,
			Doc:   "a leader learns of a new term by sending a snapshot, and crashes",
			Paper: "§5.1, §7, Figure 13",
			Seeds: 5, Setup: setup{Snapshots: true},
			Run: func(c *Cluster) { termsSurvive(c, SnapshotInterval+2) },
		}, {
			Name: "TestLastCopy", Parts: aboutCrashes,
			Doc: "one of the two servers with a committed entry dies, the other restarts or " +
				"gets old messages: it must still have the entry",
			Paper: "§5.3, §5.4.1, Figure 2",
			Seeds: 5, Run: func(c *Cluster) { lastCopy(c, 5) },
		}, {
			Name: "TestLastCopy2D", Parts: aboutAll,
			Doc: "one of the two servers with a committed entry dies; the other, which needed a " +
				"snapshot first, restarts or gets old messages: it must still have the entry",
			Paper: "§7, Figure 13",
			Seeds: 5, Setup: setup{Snapshots: true},
			Run: func(c *Cluster) { lastCopy(c, SnapshotInterval+2) },
		}, {
			Name: "TestLeaderReturns",
			Doc: "a leader is elected again, after a follower has lost what it once " +
				"acknowledged to that leader",
			Paper: "§5.3, Figure 2",
			Setup: setup{Servers: 5}, Seeds: 5, Run: leaderReturns,
		},
	}
}

// votesSurvive lets the log grow to each of the lengths, and there makes each server vote, crash,
// and vote again.
func votesSurvive(c *Cluster, lengths ...int) {
	c.AtLeast(countVotedAndCrashed, int64(c.N*len(lengths)))
	b := c.learnBallot()
	if b == nil {
		return // the run is then reported as vacuous
	}
	length := 0
	for _, next := range lengths {
		for length < next {
			length = c.One(c.command(), c.N, true)
		}
		c.Disconnect(c.All()...)
		for voter := range c.N {
			c.voteTwice(b, voter)
		}
		c.Connect(c.All()...)
		length = c.One(c.command(), c.N, true)
	}
	c.Recover(c.electionBound())
}

// voteTwice makes a server vote, crashes it, and asks for its vote in the role of another
// candidate of the same term.
func (c *Cluster) voteTwice(b *ballot, voter int) {
	// A server that hears of a leader may ignore candidates (Ongaro's dissertation, §4.2.3). After
	// a restart it has heard of none.
	c.Reboot(voter)
	one := (voter + 1) % c.N
	other := (voter + 2) % c.N
	term := c.termOf(voter) + 1 + c.rand.IntN(3)
	if !b.ask(c, voter, request{candidate: one, term: term}) {
		return
	}
	c.nodes[voter].Crash(c.anyCrash())
	c.Restart(voter)
	c.Count(countVotedAndCrashed)
	second := request{candidate: other, term: term}
	expectNoVote := func() {
		if b.ask(c, voter, second) {
			const restarted = true
			c.votedTwice(b, voter, property.VotedTwice(c.Servers[voter], c.Servers[one],
				c.Servers[other], term, restarted))
		}
	}
	expectNoVote()
	b.ask(c, voter, request{candidate: one, term: term + 1, emptyLog: true}) // a new term begins
	expectNoVote()
}

// expectOwnVote crashes an isolated server when it stands for election in a term, and checks that
// it then refuses a rival in that term.
func (c *Cluster) expectOwnVote(b *ballot, server, term int) {
	rival := (server + 1) % c.N
	grants := func(t int) bool { return b.ask(c, server, request{candidate: rival, term: t}) }
	if !c.crashInTerm(server, term) || !grants(term) {
		return
	}
	// The check has failed. The next terms show whether that needs the crash, and end the run
	// with the step that the report is to quote.
	if c.awaitTerm(server, term+1) && grants(term+1) {
		c.votedTwice(b, server, contract.Say("%s stood for election in term %d, and then voted "+
			"for %s in that term. A candidate's one vote goes to itself.",
			c.Servers[server], term+1, c.Servers[rival]))
	}
	if c.crashInTerm(server, term+2) && grants(term+2) {
		term += 2
	}
	c.votedTwice(b, server, contract.Say("%s stood for election in term %d, restarted, and then "+
		"voted for %s in that term. A candidate's one vote goes to itself, and must survive a "+
		"restart.", c.Servers[server], term, c.Servers[rival]))
}

// votedTwice ends the run, since a server has just granted its second vote in a term.
func (c *Cluster) votedTwice(b *ballot, voter int, what contract.Message) {
	c.FailWith(property.OneVotePerTerm,
		sim.Breach{What: what, Course: true, Server: c.Servers[voter], Method: b.method})
	runtime.Goexit()
}

// termOf returns a server's term by its GetState, 0 if it does not answer.
func (c *Cluster) termOf(server int) int {
	for _, s := range c.States() {
		if s.server == server {
			return s.term
		}
	}
	return 0
}

// termsSurvive crashes servers that have just entered a term. Each GetState checks that terms
// never fall: see promisedState. Each server in turn is away while the others commit as many
// commands as it is to miss.
func termsSurvive(c *Cluster, missed int) {
	c.AtLeast(countEnteredTermAndCrashed, 6)
	b := c.learnBallot()
	if b == nil {
		return // the run is then reported as vacuous
	}
	for i := range c.N {
		c.One(c.command(), c.N, true)
		c.Disconnect(i)
		c.Reboot(i)
		c.agreeOften(missed, c.N-1)

		// The server learns a new term from a candidate that it must not vote for.
		term := c.termOf(i) + farAhead
		refused := request{candidate: (i + 1) % c.N, term: term, emptyLog: true}
		b.ask(c, i, refused)
		if !c.crashInTerm(i, term) && c.rules != nil {
			b.ask(c, i, refused) // it has promised nothing in that term, and so may have lost it
		}

		// The server enters a new term by itself: it stands for election, and so votes for itself.
		if !c.suite.Has(PreVotes) {
			c.expectOwnVote(b, i, term+1)
		}

		c.learnFromReplies(i)
		c.Connect(c.All()...)
	}
	c.Recover(c.electionBound())
}

// farAhead is more terms than servers begin by themselves in the time that it takes to see whether
// they enter a term that they hear of.
const farAhead = 1000

// learnFromReplies reconnects a server of a later term, and drops its requests. So the leader or a
// candidate, of three servers, learns of the term from replies to its own requests only. It is
// crashed as soon as it has entered the term, unless it would forget everything.
func (c *Cluster) learnFromReplies(ahead int) {
	asks := c.Leader()
	if ahead%2 == 1 {
		c.Disconnect(asks)
		asks = 3 - ahead - asks
	}
	term := c.termOf(ahead)
	defer c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
		v.Drop = !m.Reply && m.From == c.Servers[ahead]
		return v
	})()
	c.Connect(ahead)
	if !c.until(c.electionBound(), func() bool { return c.termOf(asks) >= term }) {
		c.FailAndExit(serversAgreeOnTerm,
			"%s was in term %d when it was reconnected. Its replies have got through for %v, but "+
				"%s is only in term %d. A server that sees a later term in a reply enters it "+
				"and becomes a follower.", c.Servers[ahead], term,
			c.electionBound().Truncate(time.Millisecond), c.Servers[asks], c.termOf(asks))
	}
	if !c.Lacks(contract.Persistence) {
		c.crashInTerm(asks, term)
	}
}

// awaitTerm reports whether a server enters a term, or a later one, within two election pauses.
func (c *Cluster) awaitTerm(server, term int) bool {
	return c.until(2*c.electionPause(), func() bool { return c.termOf(server) >= term })
}

// crashInTerm crashes a server when it has entered a term, and reports whether it is still in that
// term after the restart.
func (c *Cluster) crashInTerm(server, term int) bool {
	if !c.awaitTerm(server, term) {
		return false
	}
	c.nodes[server].Crash(c.anyCrash())
	c.Restart(server)
	c.Count(countEnteredTermAndCrashed)
	return c.termOf(server) == term
}

// lastCopy commits an entry with a majority of two. One of them dies, and the other, the survivor,
// restarts or gets old messages again. The third server does not have the entry.
func lastCopy(c *Cluster, missed int) {
	const rounds = 4
	c.AtLeast(countBroughtBack, rounds)
	c.AtLeast(countDeliveredAgain, 10)
	for round := range rounds {
		c.One(c.command(), c.N, true)
		// The survivor misses some commands. Every other time it has more of its own, which nobody
		// else will ever have.
		survivor := c.Leader()
		if round%2 == 0 {
			survivor = (survivor + 1) % c.N
		}
		old, stop := c.record(survivor)
		c.agreeOften(3, c.N)
		c.Disconnect(survivor)
		c.flood(survivor, 2*missed)
		c.agreeOften(missed, c.N-1)

		leader := c.Leader()
		third := 3 - survivor - leader
		c.Disconnect(third)
		c.Connect(survivor)
		restarts := round < rounds/2
		if !restarts {
			// Pass an index at which services take snapshots, so that old messages overlap with
			// one.
			for c.One(c.command(), c.N-1, true)%SnapshotInterval != 0 {
			}
		}
		last := c.One(c.command(), c.N-1, true)
		stop()
		c.Crash(leader)
		if restarts {
			c.nodes[survivor].Crash(c.anyCrash())
			c.Restart(survivor)
		} else {
			old.replay(c, 60)
		}
		c.Connect(third)
		c.expectAfter(last, leader, survivor)
		c.Count(countBroughtBack)
		c.Restart(leader)
	}
	c.Recover(c.electionBound())
}

// expectAfter commits a command and checks that its index is after last, the last one that the
// survivor and a leader that has died had committed.
func (c *Cluster) expectAfter(last, leader, survivor int) {
	if next := c.One(c.command(), c.N-1, true); next <= last {
		c.FailAndExit(property.AcknowledgedEntriesSurvive,
			"%s and %s had committed index %d. Then %s died, and a new command got index %d. "+
				"What a server has acknowledged it must keep, after a restart and whatever old "+
				"messages it gets.",
			c.Servers[leader], c.Servers[survivor], last, c.Servers[leader], next)
	}
}

// answerToVote is how long the suite waits for the answer to its own request for a vote.
const answerToVote = 100 * time.Millisecond

// leaderReturns makes a follower drop entries that it has acknowledged to a leader, and then
// elects that leader again. Half of the acknowledgements arrive only then.
func leaderReturns(c *Cluster) {
	c.AtLeast(countReturned, 1) // a correct Raft may elect another server in one of the rounds
	for range 2 {
		c.One(c.command(), c.N, true)
		first := c.Leader()
		follower := (first + 1) % c.N
		rest := c.Others(first, follower)
		r := c.Rand("late")
		remove := c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
			if m.Reply && m.From == c.Servers[first] && m.To == c.Servers[follower] &&
				r.IntN(2) == 0 {
				v.Delay = time.Duration(1000+r.IntN(2500)) * time.Millisecond
			}
			return v
		})
		c.only(first, follower)
		c.flood(first, 30)
		c.Sleep(100 * time.Millisecond)
		remove()

		c.only(rest...)
		c.agreeOften(2, len(rest))
		c.Connect(follower)
		c.One(c.command(), len(rest)+1, true)
		c.Connect(first)
		last := c.One(c.command(), c.N, true)
		if !c.elect(first, c.electionBound()) {
			continue
		}
		c.Count(countReturned)
		c.only(first, follower, rest[0])
		remove = c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
			v.Drop = !m.Reply && (m.From == c.Servers[follower] || m.To == c.Servers[follower])
			return v
		})
		c.flood(first, 3)
		c.Sleep(2 * time.Second)
		remove()
		c.expectNobody(last+1,
			"its leader has sent it to one of four followers. What others acknowledged in an "+
				"earlier term does not count")
		c.Connect(c.All()...)
		c.One(c.command(), c.N, true)
	}
	c.Recover(c.electionBound())
}

// elect makes a server win the next election, if its log allows that, by dropping the requests of
// other candidates. It reports whether that worked in time.
func (c *Cluster) elect(server int, within time.Duration) bool {
	remove := c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
		v.Drop = !m.Reply && m.From != c.Servers[server] && isElectionRPC(likelyKind(m))
		return v
	})
	defer remove()
	leads := func() bool {
		leader, _, ok := c.LeaderNow()
		return ok && leader == server
	}
	if old, _, ok := c.LeaderNow(); ok && old != server {
		c.Disconnect(old)
		defer c.Connect(old)
	}
	return c.until(within, leads)
}
