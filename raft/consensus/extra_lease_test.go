package consensus

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestLeaseInLaterTerm: a follower that learns of a later term, here from a late reply to a
// pre-vote of its own, still keeps its promise to the leader whose lease rests on it.
func TestLeaseInLaterTerm(t *testing.T) {
	c := newCluster(3, Config{LeaseDrift: 0.1})
	c.boot()
	c.timeout(0)
	c.settle()
	c.step(0, Propose{[]byte("a")})
	c.settle()

	c.step(1, Receive{From: 2, Msg: &RequestVoteReply{Term: 5, PreVote: true}})
	granted := false
	c.seen = func(id int, _ Status, out *Output) {
		for _, r := range out.Replies {
			reply, ok := r.Msg.(*RequestVoteReply)
			granted = granted || id == 1 && ok && reply.VoteGranted
		}
	}
	ask := Receive{From: 2, Msg: &RequestVoteArgs{Term: 5, CandidateID: 2, LastLogIndex: 1,
		LastLogTerm: 1}}
	require.True(t, c.hosts[0].node.leased())
	c.step(1, ask)
	require.False(t, granted, "two leaders, of which the old one answers reads")

	c.now += DefaultElectionTimeout
	c.step(1, ask)
	require.True(t, granted)
}

// TestLeaseAfterRestart: a server that has restarted may have supported a lease just before.
func TestLeaseAfterRestart(t *testing.T) {
	n, err := New(Config{ID: 1, Members: Servers(3), LeaseDrift: 0.1,
		Rand: rand.New(rand.NewPCG(1, 1))}, Restored{HardState: HardState{VotedFor: nobody}})
	require.NoError(t, err)
	ask := Receive{From: 2, Msg: &RequestVoteArgs{Term: 5, CandidateID: 2}}
	for _, late := range []bool{false, true} {
		n.Step(map[bool]time.Duration{true: DefaultElectionTimeout}[late], ask)
		require.Equal(t, late, n.Take(false).Replies[0].Msg.(*RequestVoteReply).VoteGranted)
	}
}

// The spec decides each case; these are the instants at which its answers change.
func TestPromisesAndLeasesEndOnTime(t *testing.T) {
	for _, drift := range []float64{0, 0.25} {
		for _, early := range []time.Duration{0, 1} {
			c := running(3, 3, Config{LeaseDrift: drift})
			c.timeout(0)
			c.settle()
			leader, answered := c.hosts[0].node, c.now
			c.now = answered + DefaultElectionTimeout/2 - early
			c.step(0, Read{})
			require.Equal(t, drift > 0 && early > 0, len(leader.ext.lead.reads.pending) == 0)
			c.now = answered + DefaultElectionTimeout - early
			c.step(1, Receive{From: 2, Msg: &RequestVoteArgs{Term: 2, LastLogTerm: 2}})
			require.Equal(t, early == 0, c.hosts[1].node.votedFor == 2)
		}
	}
}
