package kvraft_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	kvraft "6.5840/kvraft1"
	"6.5840/kvsrv1/rpc"
	"6.5840/labrpc"
	tester "6.5840/tester1"
	"6.824/raft/rsm"
)

func TestOversizedRequestsAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		services := kvraft.StartKVServer([]*labrpc.ClientEnd{nil}, tester.GRP0, 0,
			tester.MakePersister(), -1, func(c *rsm.Config) { c.Raft.MaxTransferBytes = 1000 })
		defer services[1].Kill()
		time.Sleep(time.Second)
		kv, large := services[0].(*kvraft.KVServer), strings.Repeat("x", 2000)
		var put rpc.PutReply
		kv.Put(&rpc.PutArgs{Key: "k", Value: large}, &put)
		require.EqualValues(t, "ErrTooLarge", put.Err)
		var get rpc.GetReply
		kv.Get(&rpc.GetArgs{Key: large}, &get)
		require.EqualValues(t, "ErrTooLarge", get.Err)
	})
}
