package identity

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/raft/consensus"
)

func TestOnlyAnEmptyServerNeedsAllPreVotes(t *testing.T) {
	empty := func(r Record, change ...func(*Config)) *server {
		s := newServer(3, r, change...)
		var err error
		s.node, err = consensus.New(consensus.Config{ID: me, Members: consensus.Servers(3),
			Rand: rand.New(rand.NewPCG(1, 1))}, consensus.Restored{VotedFor: -1})
		require.NoError(t, err)
		return s
	}
	counts := func(s *server, from, round int) bool {
		return s.AdmitReply(from, &consensus.RequestVoteReply{Term: 1, PreVote: true,
			VoteGranted: true, Round: round, Header: s.from(from).encode()})
	}
	require.True(t, counts(newServer(3, Record{}), 0, 1), "entries of an early release")
	require.True(t, counts(empty(Record{cluster: tentative}), 0, 1), "it has had a leader")
	require.True(t, counts(empty(Record{}, func(c *Config) { c.MajorityFounds = true }), 0, 1))

	s := empty(Record{})
	require.False(t, counts(s, 0, 1))
	require.False(t, counts(s, 1, 2), "server 0 has answered another round")
	require.True(t, counts(s, 0, 2))
}
