package shardkv

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"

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

// clerkRouter is the router of a [Clerk], with the one exception that [MakeClerk] describes. No
// write reaches another store, and no clerk looks for its own writes there.
type clerkRouter struct {
	*router
	wrote atomic.Bool
}

// Write implements store.Service.
func (r *clerkRouter) Write(ctx context.Context, o store.Op) (store.Result, error) {
	r.wrote.Store(true)
	return r.router.Write(ctx, o)
}

// Read implements store.Service.
func (r *clerkRouter) Read(ctx context.Context, o store.Op) (store.Result, error) {
	if r.wrote.Load() || ctx.Done() != nil { // with a deadline, the caller is not Clerk.Get
		return r.router.Read(ctx, o)
	}
	// With ctx, this would wait for an operator instead of returning these two errors.
	res, err := r.router.Read(context.Background(), o)
	if !errors.Is(err, ErrWrongCluster) && !errors.Is(err, clerk.ErrUnreadable) {
		return res, err
	}
	clerk.Complain(err, "read refused; trying again", "key", o.Key)
	return r.read(ctx, o, errors.Is(err, ErrWrongCluster))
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
