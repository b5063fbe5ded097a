package shardkv

import (
	"context"
	"errors"
	"time"

	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// A transfer delivers the pieces of one shard to its new owner, on behalf of send.
type transfer struct {
	kv    *ShardKV
	ctx   context.Context
	num   int // the configuration that moves the shard
	shard int
	from  origin // for the guard
	to    service.Addressee
	names []string // of the recipient's servers: at first, those in configuration num

	tuning // the size of the next piece, and counts of failures
}

func (kv *ShardKV) newTransfer(v *view, shard int) *transfer {
	gid := v.config.Shards[shard]
	return &transfer{
		kv: kv, ctx: clerk.WithRetryUntilRepaired(kv.ctx), num: v.config.Num, shard: shard,
		from: origin{kv.gid, v.stamp}, to: service.Addressee{Cluster: v.ctrler, Group: gid},
		names: v.config.Groups[gid], tuning: untuned,
	}
}

var errObsolete = errors.New("another leader hands over the shard, or has done so")

// obsolete reports whether this server must stop sending: it no longer leads, its group has
// another configuration, or the guard objects.
func (t *transfer) obsolete() bool {
	v := t.kv.view.Load()
	return !t.kv.leads() || v.config.Num != t.num || !t.kv.guard.mayAct(v)
}

// deliver calls the recipient's Install with a piece, and returns where the next piece starts. If
// the recipient has not taken the piece, that is p.From, so the caller cuts and sends it again.
func (t *transfer) deliver(p piece) (next cursor, err error) {
	args, began := &installArgs{t.num, t.shard, p, t.to, t.from}, time.Now()
	q := clerk.Request{Method: "ShardKV.Install", Args: args, Size: t.pieceSize, GiveUp: t.giveUp}
	// Ask finds the recipient's leader, and repeats the call if the request or the reply is lost.
	// It fails after a final refusal, or if the transfer is obsolete or the group has new servers.
	reply, _, err := clerk.Ask[installReply](t.ctx, t.kv.groups.of(t.to.Group, t.names), q)
	switch {
	case err != nil:
		return p.From, t.prepareRetry(err)
	case reply.Err == OK:
		t.adaptSize(time.Since(began))
		return reply.Next, nil
	case reply.Err == errNotThisCopy:
		return t.kv.guard.copyRefused(t)
	default: // errNotYet: the recipient has not adopted the configuration
		t.kv.pause(retryInterval)
		t.noteNotReady()
		return p.From, nil
	}
}
