package shardgrp

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	kvraft "6.5840/kvraft1"
	"6.5840/kvsrv1/rpc"
	"6.5840/shardkv1/shardcfg"
	"6.824/raft/rsm/rsmtest"
)

// readable is a machine with reads. Its operations count configurations from their shard's latest,
// so that random ones take effect.
type readable struct{ *machine }

func (m readable) Apply(o op) rpc.GetReply {
	o.Num += m.shards[o.Shard].num
	return rpc.GetReply{Err: m.machine.Apply(o)}
}

func (m readable) Read(o op) rpc.GetReply { return m.get(rpc.GetArgs{Key: o.Put.Key}) }

func TestReplicasAgree(t *testing.T) {
	empty, err := new(kvraft.Pairs).Capture()()
	require.NoError(t, err)
	newGroup := func() readable {
		return readable{newMachine(true, func(int, *[shardcfg.NShards]shard) {})}
	}
	rsmtest.TestMachine(t, newGroup, func(r *rand.Rand) (o op, read bool) {
		key := fmt.Sprint(r.IntN(4))
		o = op{Kind: []kind{put, put, put, freeze, install, remove}[r.IntN(6)], State: empty,
			Shard: shardcfg.Key2Shard(key), Num: shardcfg.Tnum(r.IntN(2))}
		o.Put = rpc.PutArgs{Key: key, Value: fmt.Sprint(r.IntN(100)),
			Version: rpc.Tversion(r.IntN(2))}
		return o, r.IntN(3) == 0
	})
}
