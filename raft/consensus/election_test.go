package consensus

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Only an election that the leader has asked for may depose it, and only in a later term.
func TestLeaderDeniesVotes(t *testing.T) {
	for _, m := range []RequestVoteArgs{
		{Term: 1}, {Term: 2}, {Term: 2, PreVote: true}, {Term: 1, Transfer: true},
	} {
		c := running(3, 3, Config{})
		n := c.hosts[0].node
		m.CandidateID, m.LastLogIndex, m.LastLogTerm = 1, 9, 1
		c.step(0, Receive{From: 1, Msg: &m, Ref: 1})
		require.False(t, c.inflight[0].msg.(*RequestVoteReply).VoteGranted, "%+v", m)
		require.True(t, n.leadsIn(1), "%+v", m)
	}
}

// Otherwise a candidate that can't win keeps the others from trying (§5.2).
func TestOnlyAGrantedVoteResetsTheElectionTimer(t *testing.T) {
	for _, preVote := range []bool{false, true} {
		for _, upToDate := range []bool{false, true} {
			c := running(3, 3, Config{})
			n := c.hosts[1].node
			due := n.Deadline()
			c.now = due - 1
			m := &RequestVoteArgs{Term: 2, CandidateID: 2, PreVote: preVote}
			if upToDate {
				m.LastLogIndex, m.LastLogTerm = 9, 1
			}
			c.step(1, Receive{From: 2, Msg: m, Ref: 1})
			require.Equal(t, upToDate, c.inflight[0].msg.(*RequestVoteReply).VoteGranted)
			require.Equal(t, upToDate && !preVote, n.Deadline() != due, "%+v", m)
		}
	}
}

// A driver need not transmit the round, so the term must be checked, too.
func TestVoteOfEarlierTermWithoutARound(t *testing.T) {
	c := running(3, 3, Config{})
	c.step(0, Transfer{1})
	n := c.hosts[1].node
	c.settleUntil(func() bool { return n.role == Candidate })
	for term, want := range []Role{Candidate, Candidate, Leader} {
		c.step(1, Receive{From: 2, Msg: &RequestVoteReply{Term: term, VoteGranted: true}})
		require.Equal(t, want, n.role, "after a vote of term %d", term)
	}
}

// The voters may have lost their leader since.
func TestDeniedPreVotesOfEarlierRound(t *testing.T) {
	c := newCluster(3, Config{})
	c.boot()
	c.timeout(0)
	n := c.hosts[0].node
	earlier := n.candidate.request.Round
	c.now += 2 * DefaultElectionTimeout
	c.step(0, Tick{})
	deny := func(round int) Role {
		for from := 1; from <= 2; from++ {
			c.step(0, Receive{From: from, Msg: &RequestVoteReply{PreVote: true, Round: round}})
		}
		return n.role
	}
	for _, round := range []int{earlier, n.candidate.request.Round - 1,
		n.candidate.request.Round + 1} {
		require.Equal(t, PreCandidate, deny(round))
	}
	require.Equal(t, Follower, deny(n.candidate.request.Round))
}
