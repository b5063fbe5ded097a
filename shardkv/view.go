package shardkv

import (
	"context"
	"time"
)

// view is a read-only copy of the machine's fields, as of the last entry applied. The machine
// belongs to one goroutine of package rsm, so the server's other goroutines read a view instead.
type view struct {
	progress
	leaving [nShards]*shard // copies of the Leaving shards, from which pieces are cut

	guardState // filled in by guardedMachine
}

func (m *machine) view() view {
	v := view{progress: m.progress}
	for i, state := range m.states {
		if state == Leaving {
			v.leaving[i] = m.shards[i].copy()
		}
	}
	return v
}

// publish makes the machine's new view visible to the other goroutines, and wakes those that may
// have work. observe may be nil.
func (kv *ShardKV) publish(v view, observe func(Transition)) {
	previous := kv.view.Swap(&v)
	if observe != nil && v.transitions != previous.transitions {
		observe(Transition{kv.gid, v.transitions, v.config.Num, v.states})
	}
	signal(kv.configHint)
	for i := range v.states {
		if v.states[i] == Leaving {
			signal(kv.leavingHint[i])
		}
	}
}

// signal leaves a token in hint, unless hint has one already.
func signal(hint chan struct{}) {
	select {
	case hint <- struct{}{}:
	default:
	}
}

// noTimeout makes await wait for as long as it takes.
const noTimeout = 0

// await waits until hint has a token, the timeout has passed, or the server is killed.
func (kv *ShardKV) await(hint <-chan struct{}, timeout time.Duration) {
	ctx := kv.ctx
	if timeout != noTimeout {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	select {
	case <-hint:
	case <-ctx.Done():
	}
}

// pause sleeps for d, or until Kill.
func (kv *ShardKV) pause(d time.Duration) { kv.await(nil, d) }
