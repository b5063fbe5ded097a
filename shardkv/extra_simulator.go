package shardkv

import (
	"time"

	"6.824/raft/rsm/clerk"
)

// isAliveAfterPause reports whether the server has not been killed. Its pause gives the state
// machine time to apply a batch of entries before anyone acts on its state. Otherwise a new leader,
// while it catches up, would send shards that earlier leaders handed over long ago, and the
// scheduler would decide how many.
func (kv *ShardKV) isAliveAfterPause() bool {
	const applyDelay = 100 * time.Microsecond
	return clerk.Sleep(kv.ctx, applyDelay) == nil
}
