package shardkv

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"6.824/raft"
	"6.824/shardctrler"
)

// Change replaces the servers of the group while it runs: see [raft.Raft.Change]. Then it tells
// the controller their names, so that clients and other groups find them in the next
// configuration. If it returns an error, call it again, at the leader: what was done is not done
// twice.
func (kv *ShardKV) Change(ctx context.Context, to raft.Members, names []string) error {
	if len(names) == 0 && kv.view.Load().config.Groups[kv.gid] != nil {
		return fmt.Errorf("%w: the new servers of %d have no names", shardctrler.ErrBadGroup,
			kv.gid)
	}
	if err := kv.rf.Change(ctx, to); err != nil || len(names) == 0 {
		return err
	}
	err := kv.ctrler.Relocate(ctx, kv.gid, names)
	if errors.Is(err, shardctrler.ErrNoGroup) { // it has not joined, so nobody looks for it
		return nil
	}
	return err
}

// findTimeout bounds the question whether a silent group has new servers. A hand-over must not
// depend on the controller. The bound grows up to 16 times, in case that is just far away.
const findTimeout = 200 * time.Millisecond

// A recipient is the group that one hand-over sends a shard to.
type recipient struct {
	gid        int
	names      []string // of its servers: at first, those in the move's configuration
	failures   int      // attempts to reach it
	unanswered int      // questions to the controller
}

// replaced counts a failed attempt to reach a group. Now and then it asks the controller for the
// group's servers, and reports whether they have changed.
func (kv *ShardKV) replaced(r *recipient) bool {
	if r.failures++; r.failures%roundsPerGroup != 0 {
		return false
	}
	ctx, cancel := context.WithTimeout(kv.ctx, findTimeout<<min(r.unanswered/4, 4))
	defer cancel()
	now, err := kv.ctrler.Locate(ctx, r.gid)
	if err != nil {
		r.unanswered++
	}
	if len(now) == 0 || slices.Equal(now, r.names) {
		return false
	}
	r.names = now
	return true
}
