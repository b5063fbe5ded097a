package shardctrler

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/format"
	"6.824/raft/rsm"
)

func TestStoredLayout(t *testing.T) {
	require.NoError(t, format.CheckLayout(1, op{}, result{}, []Config{}))
	require.NoError(t, format.CheckLayout(rsm.VersionOf(newMachine()), op{}, result{}, stored{}))
}
