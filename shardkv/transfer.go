package shardkv

import (
	"context"
	"errors"
)

// A transfer delivers the pieces of one shard to its new owner, on behalf of send.
type transfer struct {
	kv    *ShardKV
	ctx   context.Context
	view  *view // has the shard, and the configuration that moves it
	shard int
	gid   int      // of the recipient
	names []string // of the recipient's servers: at first, those in that configuration

	tuning // the size of the next piece, and counts of failures
}

func (kv *ShardKV) newTransfer(v *view, shard int) *transfer {
	gid := v.config.Shards[shard]
	return &transfer{kv: kv, ctx: kv.ctx, view: v, shard: shard,
		gid: gid, names: v.config.Groups[gid]}
}

var errObsolete = errors.New("another leader hands over the shard, or has done so")

// obsolete reports whether this server must stop sending: it no longer leads, or its group has
// another configuration.
func (t *transfer) obsolete() bool {
	return !t.kv.leads() || t.kv.view.Load().config.Num != t.view.config.Num
}

// deliver calls the recipient's Install with the piece that starts at from, and returns where the
// next piece starts. If the recipient has not taken the piece, that is from.
func (t *transfer) deliver(from cursor) (next cursor, err error) {
	piece := t.view.leaving[t.shard].cut(from, t.pieceSize())
	args := &installArgs{Num: t.view.config.Num, Shard: t.shard, Piece: piece}
	// ask finds the recipient's leader, and repeats the call if the request or the reply is lost.
	reply, err := t.ask("ShardKV.Install", args)
	switch {
	case err != nil:
		return from, err
	case reply.Err == OK:
		return reply.Next, nil
	default: // errNotYet: the recipient has not adopted the configuration
		t.kv.pause(retryInterval)
		return from, nil
	}
}
