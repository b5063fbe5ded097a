package kvraft

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.5840/kvraft1/rsm"
	"6.5840/kvsrv1/rpc"
	"6.824/labgob/format"
)

func TestStoredLayout(t *testing.T) {
	require.NoError(t, format.CheckLayout(1, rsm.Op{}, rpc.GetArgs{}, rpc.PutArgs{}))
}
