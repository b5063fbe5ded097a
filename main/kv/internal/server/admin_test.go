package server

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/raft"
)

func TestServerWhoseAdditionWasLostIsNotRemoved(t *testing.T) {
	r := raft.Status{Removed: true, CommitIndex: 5}
	require.False(t, isRemoved(r, 6, true), "a voter has told a server that has joined")
	require.True(t, isRemoved(r, 5, true), "its own log has the removal")
	require.True(t, isRemoved(r, 6, false), "a founder was never added")
}
