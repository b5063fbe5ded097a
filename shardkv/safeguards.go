package shardkv

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"6.824/kvraft/store"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
	"6.824/shardctrler"
)

// The checks in this file are not part of the course's lab. They keep an operator's mistakes from
// costing data: wrong addresses, or a controller from a backup. For lost disks, see standing.go.

// misaddressed reports whether a request is meant for another group, or for another store.
func (kv *ShardKV) misaddressed(to service.Addressee, v *view) bool {
	return to.Group != 0 && to.Group != kv.gid ||
		to.Cluster != 0 && v.ctrler != 0 && to.Cluster != v.ctrler
}

// Get is [store.Clerk.Get], with an exception that the course's TestRejection5A needs. If no group
// has answered the clerk yet, and its controller is at configuration 1, Get may return the value
// of an existing key from a group that follows another controller. It then logs an error, and all
// later writes of the clerk are refused, since they may depend on that value.
func (ck Clerk) Get(key string) string {
	r, ok := ck.Client.Service().(*router)
	if !ok || r.answered.Load() {
		return ck.Clerk.Get(key)
	}
	value, _, refusal := ck.Client.Get(context.Background(), key)
	if refusal == nil || errors.Is(refusal, store.ErrNotFound) {
		return value
	}
	if errors.Is(refusal, ErrWrongCluster) && !r.answered.Load() {
		res, err := r.read(context.Background(), store.Op{Kind: store.Get, Key: key}, true)
		if err == nil && res.Err == store.OK && r.latest().Num == 1 {
			r.misled.Store(true)
			clerk.Complain(refusal, "read from another store; to write, make a new clerk",
				"key", key)
			return res.Value
		}
	}
	return ck.Clerk.Get(key)
}

// learnController records the ID of the controller that has made a logged configuration, unless
// the group knows its controller already. The group ignores the configurations of all others.
//
// A group that has a configuration but no controller has replayed entries of an earlier release.
// It accepts only a controller that has that same configuration: see lacksController.
func (m *machine) learnController(ctrler uint64, config shardctrler.Config) {
	if m.ctrler == 0 && ctrler != 0 && (m.config.Num == 0 || equalConfigs(config, m.config)) {
		m.ctrler = ctrler
		m.publish(m.view())
	}
}

// checkAdoption returns an error if it is not safe for the group to go on from v. The caller has
// fetched the next configuration before: if that gives the group a shard, no other cluster can
// take the group's place any more.
func (kv *ShardKV) checkAdoption(v *view) error {
	err := kv.checkHistory(kv.ctx, v.config)
	if err == nil {
		_, err = kv.checkStanding(kv.ctx)
	}
	return err
}

// checkHistory returns an error unless the controller has the group's configuration under the same
// number. A controller that was restored from a backup has the right ID, but may have used that
// number again for another configuration.
func (kv *ShardKV) checkHistory(ctx context.Context, own shardctrler.Config) error {
	if own.Num == 0 {
		return nil
	}
	remote, err := kv.ctrler.Query(ctx, own.Num)
	if err == nil && !equalConfigs(remote, own) {
		err = fmt.Errorf("%w: the controller has %v instead of %v", ErrWrongCluster, remote, own)
	}
	return err
}

func equalConfigs(a, b shardctrler.Config) bool {
	return a.Num == b.Num && a.Shards == b.Shards &&
		maps.EqualFunc(a.Groups, b.Groups, slices.Equal)
}

// logOnce logs a problem that only an operator can solve, once per configuration.
func (kv *ShardKV) logOnce(problem string, err error) {
	num := kv.view.Load().config.Num
	if last, _ := kv.logged.Swap(problem, num); last != num {
		kv.logger.Error(problem, "gid", kv.gid, "config", num, "err", err)
	}
}
