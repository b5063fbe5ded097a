package shardkv

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
	"6.824/shardctrler"
)

const (
	// pollInterval is the interval at which a leader queries the controller for the next
	// configuration, unless a hint that there is one arrives earlier.
	pollInterval = 100 * time.Millisecond
	// retryInterval is the pause between two attempts to hand over a shard.
	retryInterval = 15 * time.Millisecond
	// applyDelay is the time given to the state machine to apply a batch of entries before anyone
	// acts on its state. Otherwise a new leader, while it catches up, would send shards that
	// earlier leaders handed over long ago, and the scheduler would decide how many.
	applyDelay = 100 * time.Microsecond
)

// followConfigs adopts the configurations in order while this server leads.
func (kv *ShardKV) followConfigs() {
	for clerk.Sleep(kv.ctx, applyDelay) == nil {
		switch v := kv.view.Load(); {
		case !kv.leads():
		case !settled(v.states):
			// An earlier leader may have logged what is missing. Raft commits such entries only
			// along with one of the current term (Raft extended, §5.4.2), and a read ensures that
			// there is one.
			kv.rsm.Read(kv.ctx, func() {})
		case kv.adopt(v):
			continue
		}
		kv.await(kv.configHint, pollInterval)
	}
}

// adopt proposes the configuration after that of v if it exists, and reports whether it was
// applied.
func (kv *ShardKV) adopt(v *view) bool {
	kv.ctrler.Expect(v.ctrler) // a group without a configuration belongs to no controller yet
	num := v.config.Num + 1
	if v.ctrler == 0 && v.config.Num > 0 {
		num-- // the log is from an earlier release: add only the controller's ID
	}
	next, err := kv.ctrler.Query(kv.ctx, num)
	if err == nil && next.Num < num && next.Num == v.config.Num {
		kv.polls.Add(1)
		return false
	}
	ctrler := kv.ctrler.Cluster()
	if err == nil {
		err = kv.checkHistory(v.config)
	}
	if err == nil && v.ctrler == 0 {
		err = kv.checkFounder(next)
	}
	if err == nil {
		_, err = kv.rsm.Propose(kv.ctx, op{Kind: configure, Config: next, Ctrler: ctrler})
	}
	if errors.Is(err, ErrWrongCluster) || errors.Is(err, rsm.ErrTooLarge) {
		kv.complain("shardkv: can't follow the controller", err)
	}
	return err == nil
}

// checkHistory returns an error unless the controller has the group's configuration. One that was
// restored from a backup has the right ID, but may have used that number again.
func (kv *ShardKV) checkHistory(own shardctrler.Config) error {
	if own.Num == 0 {
		return nil
	}
	its, err := kv.ctrler.Query(kv.ctx, own.Num)
	if err == nil && !same(its, own) {
		err = fmt.Errorf("%w: the controller has %v instead of %v", ErrWrongCluster, its, own)
	}
	return err
}

// handOver sends shard i to its new owner whenever it is Leaving and this server leads, and then
// forgets it.
func (kv *ShardKV) handOver(i int) {
	for clerk.Sleep(kv.ctx, applyDelay) == nil {
		switch v := kv.view.Load(); {
		case v.states[i] != Leaving:
			kv.await(kv.leavingHint[i], 0)
		case kv.leads() && kv.send(v, i):
			kv.rsm.Propose(kv.ctx, op{Kind: forget, Shard: i, Num: v.config.Num})
		default:
			kv.await(nil, retryInterval)
		}
	}
}

// The size of a piece, in bytes, adapts to the link: it doubles if the last piece took less than
// fastTransfer beyond the round trip, and halves if it took more than slowTransfer.
const (
	minPiece     = 16 << 10
	maxPiece     = 256 << 10
	fastTransfer = 50 * time.Millisecond
	slowTransfer = 200 * time.Millisecond
)

// send sends a Leaving shard to its new owner, piece by piece. Each reply has the position to
// continue from, which skips whatever an earlier leader has already sent. send reports whether the
// new owner has the whole shard in its log.
func (kv *ShardKV) send(v *view, i int) bool {
	gid := v.config.Shards[i]
	to := &recipient{gid: gid, names: v.config.Groups[gid]}
	ctx := clerk.WaitForDisks(kv.ctx)
	over := func() bool { return !kv.leads() || kv.view.Load().config.Num != v.config.Num }
	var next cursor
	stalled := 0      // replies that the new owner is not ready
	limit := maxPiece // less if the new owner's log refuses such entries
	for size, trip := minPiece, time.Duration(math.MaxInt64); !next.End && !over(); {
		size = min(size, limit)
		args, began := &installArgs{v.config.Num, i, v.leaving[i].cut(next, size),
			service.Addressee{Cluster: v.ctrler, Group: gid}}, time.Now()
		q := clerk.Request{Method: "ShardKV.Install", Args: args, Size: size}
		q.GiveUp = func() bool { return over() || kv.replaced(to) }
		reply, _, err := clerk.Ask[installReply](ctx, kv.groups.of(gid, to.names), q)
		switch {
		case errors.Is(err, clerk.ErrNoAnswer):
			continue
		case errors.Is(err, rsm.ErrTooLarge) && size > 1:
			limit = size / 2
			continue
		case errors.Is(err, clerk.ErrRefused):
			kv.complain(fmt.Sprintf("shardkv: group %d refuses shard %d", gid, i), err)
			kv.await(nil, pollInterval)
			kv.replaced(to)
			size, limit = minPiece, maxPiece
			continue
		case err != nil:
			return false
		case reply.Err != OK:
			kv.await(nil, retryInterval)
			if stalled++; stalled%triesPerCheck == 0 {
				kv.replaced(to)
			}
			continue
		}
		took := time.Since(began)
		trip = min(trip, took)
		switch {
		case took-trip < fastTransfer:
			size = min(2*size, maxPiece)
		case took-trip > slowTransfer:
			size = max(size/2, minPiece)
		}
		next = reply.Next
	}
	return next.End
}

// await waits for a hint, for timeout unless it is 0, or for Kill.
func (kv *ShardKV) await(hint <-chan struct{}, timeout time.Duration) {
	ctx := kv.ctx
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	select {
	case <-hint:
	case <-ctx.Done():
	}
}
