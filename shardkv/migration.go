package shardkv

import (
	"context"
	"math"
	"time"

	"6.824/raft/rsm/clerk"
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
		case kv.adopt(v.config.Num + 1):
			continue
		}
		kv.await(kv.configHint, pollInterval)
	}
}

// adopt proposes configuration num if it exists, and reports whether it was applied.
func (kv *ShardKV) adopt(num int) bool {
	next, err := kv.ctrler.Query(kv.ctx, num)
	if err != nil || next.Num != num {
		return false
	}
	_, err = kv.rsm.Propose(kv.ctx, op{Kind: configure, Config: next})
	return err == nil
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
	names := v.config.Groups[gid]
	to, rounds := kv.groups.of(names), 0
	var next cursor
	for size, trip := minPiece, time.Duration(math.MaxInt64); !next.End && kv.leads(); {
		args, began := &installArgs{v.config.Num, i, v.leaving[i].cut(next, size)}, time.Now()
		q := clerk.Request{Method: "ShardKV.Install", Args: args, Size: size}
		q.GiveUp = func() bool {
			rounds++
			// The sender of another shard may have been the first to learn of new servers.
			return !kv.leads() || kv.groups.of(names) != to ||
				rounds%roundsPerGroup == 0 && kv.replaced(gid, names)
		}
		reply, _, err := clerk.Ask[installReply](clerk.WaitForDisks(kv.ctx), to, q)
		if err != nil || reply.Err != OK {
			return false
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
