package shardkv

import (
	"errors"
	"slices"
	"time"

	"6.824/shardctrler"
)

// The groups of the first configuration create their shards empty. One that has lost all its disks
// would do so again, so the controller remembers which Raft cluster was first. Any other group
// waits for its shards instead.

var errLostShards = errors.New("other servers have created this group's shards; bring back " +
	"their disks, or let the group leave to continue with empty shards")

// checkFounder returns an error if the group would serve, as empty, shards that it has lost.
func (kv *ShardKV) checkFounder(next shardctrler.Config) (err error) {
	first := next
	if next.Num != 1 { // after an upgrade
		first, err = kv.ctrler.Query(kv.ctx, 1)
	}
	if err != nil || !slices.Contains(first.Shards[:], kv.gid) {
		return err
	}
	if err := kv.rsm.Read(kv.ctx, func() {}); err != nil { // a commit fixes the cluster's ID
		return err
	}
	err = kv.ctrler.Claim(kv.ctx, kv.gid, kv.rf.Identity().Cluster)
	if errors.Is(err, shardctrler.ErrClaimed) {
		kv.complain("shardkv: the group has lost its shards", errLostShards)
		kv.await(nil, time.Second) // each attempt is an entry in the controller's log
	}
	return err
}
