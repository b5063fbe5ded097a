package rafttest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rafttest/names"
)

var votesCountInTerm = checks.Add(sim.Check{
	Name:     "votes count in their term",
	Kind:     contract.Safety,
	Paper:    "Raft extended, §5.2",
	Scripted: true,
})

// oldVotes returns the scenarios in which a candidate gets votes when their term is over.
func oldVotes() []scenario {
	return []scenario{
		{
			Name: "TestVotesOfEarlierTerm", Parts: aboutElections,
			Doc:   "a candidate gets the votes of an election when it has begun the next one",
			Paper: "§5.2", Seeds: 5, Run: votesOfEarlierTerm,
		}, {
			Name: "TestVotesAfterHeartbeat", Parts: aboutElections,
			Doc: "a candidate hears from the leader of a later term, and then gets the votes " +
				"that it had asked for",
			Paper: "§5.2", Seeds: 5, Run: votesAfterHeartbeat,
		},
	}
}

func votesOfEarlierTerm(c *Cluster) {
	c.AtLeast(countLateVotes, 2)
	for range 3 {
		c.One(c.command(), c.N, true)
		candidate := (c.Leader() + 1) % c.N
		c.oneElection(candidate, c.electionPause(), func(int) {})
	}
	c.Recover(c.electionBound())
}

func votesAfterHeartbeat(c *Cluster) {
	c.AtLeast(countLateVotes, 2)
	for range 3 {
		c.One(c.command(), c.N, true)
		candidate := (c.Leader() + 1) % c.N
		heard, stop := c.record(candidate)
		c.Sleep(c.electionPause() / 4) // for heartbeats
		stop()
		// The votes follow at once, before any other answer wakes the candidate.
		c.oneElection(candidate, electionPoll+agreementPoll,
			func(term int) { heard.replayAsLeader(c, term+1) })
	}
	c.Recover(c.electionBound())
}

// oneElection removes the leader and delivers no requests for votes but those of a candidate's
// first election. It calls asked with the term of that, and delays the votes. The candidate may
// win that term, but no later one.
func (c *Cluster) oneElection(candidate int, delay time.Duration, asked func(term int)) {
	old := c.Leader()
	first, called, unreadable := 0, false, false
	remove := c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
		term, asks := asksForVote(m)
		unreadable = unreadable || (!asks && !m.Reply && likelyKind(m) == names.VoteRPC)
		switch {
		case m.From != c.Servers[candidate]:
			v.Drop = asks || (!m.Reply && likelyKind(m) == names.PreVoteRPC)
		case asks && first == 0:
			first = term
		case asks:
			v.Drop = term > first
		case m.Reply && likelyKind(m) == names.VoteRPC:
			v.Delay = delay
			c.Count(countLateVotes)
		}
		return v
	})
	back := c.takeDown(old)
	for end := c.Now() + 3*c.electionPause(); c.Now() < end; c.Sleep(electionPoll) {
		if first == 0 {
			continue
		}
		if !called {
			called = true
			asked(first)
		}
		if leader, term, ok := c.LeaderNow(); ok && term > first {
			c.FailCheck(votesCountInTerm,
				"%s leads in term %d, but no server got its requests for votes in that term: it "+
					"has counted votes of term %d.", c.Servers[leader], term, first)
		}
	}
	remove()
	back()
	if first == 0 && unreadable {
		c.failToReadBallot()
	}
}
