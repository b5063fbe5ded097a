package rules

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/raft/consensus"
)

// Faults that are aimed at a commit, and the calls that a report lists, depend on this.
func TestEntriesOfTheReferenceAreRead(t *testing.T) {
	args := &consensus.AppendEntriesArgs{Term: 3, PrevLogIndex: 5, PrevLogTerm: 2}
	require.False(t, readRequest("Raft.AppendEntries", args).hasEntries())
	args.Entries = consensus.EntriesOf(consensus.Entry{Term: 2}, consensus.Entry{Term: 3})
	r := readRequest("Raft.AppendEntries", args)
	require.Empty(t, r.unreadable)
	require.Equal(t, entry{index: 7, term: 3}, r.lastEntry())
	require.False(t, endsWithNoOp(args))
	args.Entries.Add(consensus.Entry{Term: 3, NoOp: true})
	require.True(t, endsWithNoOp(args))
}
