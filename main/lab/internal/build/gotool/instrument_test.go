package gotool

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/instrument"
)

func TestOnlyPlainBuildsOfUsersCodeGetMarks(t *testing.T) {
	opt := BuildOptions{OnBlocks: func([]instrument.Block) {}}
	require.True(t, opt.wantsCoverage("your.code/raft"))
	require.False(t, opt.wantsCoverage("6.824/raft"))
	require.False(t, opt.wantsCoverage("6.824/raft/rafttest/tinyraft"))

	opt.Race = true
	require.False(t, opt.wantsCoverage("your.code/raft"), "marks would hide data races")
}
