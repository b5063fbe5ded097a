package shardkv

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/shardctrler"
)

// recall answers a write that is too large for this leader's log. An earlier leader or owner with
// a higher limit may have executed the write: then recall returns the result from the session.
// Otherwise it returns refusal.
func (kv *ShardKV) recall(i int, q rsm.Request, refusal error) (r result, err error) {
	failed := kv.rsm.Read(context.Background(), func() {
		var s *shard
		s, r = kv.machine.serving(i)
		if s != nil {
			r.Result, err = s.sessions.Recall(q, refusal)
		}
	})
	return r, cmp.Or(failed, err)
}

// Change replaces the servers of the group while it runs: see [raft.Raft.Change]. Then it tells
// the controller their names, so that clients and other groups find them in the next
// configuration. If it returns an error, call it again, at the leader: the steps that have
// succeeded are not repeated.
func (kv *ShardKV) Change(ctx context.Context, to raft.Members, names []string) error {
	if len(names) == 0 && kv.view.Load().config.Groups[kv.gid] != nil {
		return fmt.Errorf("%w: the new servers of %d have no names", shardctrler.ErrBadGroup,
			kv.gid)
	}
	if err := kv.rf.Change(ctx, to); err != nil || len(names) == 0 {
		return err
	}
	err := kv.ctrler.Relocate(ctx, kv.gid, names)
	if errors.Is(err, shardctrler.ErrNoGroup) { // the group has not joined, so nobody calls it
		return nil
	}
	return err
}

// logOnce logs a problem that only an operator can solve, once per configuration.
func (kv *ShardKV) logOnce(problem string, err error) {
	num := kv.view.Load().config.Num
	if last, _ := kv.logged.Swap(problem, num); last != num {
		kv.logger.Error(problem, "gid", kv.gid, "config", num, "err", err)
	}
}
