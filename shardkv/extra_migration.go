package shardkv

import "6.824/raft/rsm/clerk"

// This file wraps the steps of migration.go in the guard's checks.

// fetchAndAdoptIfSafe calls fetchConfig and adopt for the configuration after that of v. It
// reports whether the group has adopted it.
func (g *guard) fetchAndAdoptIfSafe(v *view) bool {
	if g.halted(v) {
		g.commitEarlierEntries() // one of them may end the halt
		return false
	}
	err := g.adoptApproved(v)
	if err != nil {
		g.adoptionFailed(err)
	}
	return err == nil
}

// adoptApproved takes the next configuration only from the group's own controller, and adopts it
// only if that controller knows of no loss of the group's data.
func (g *guard) adoptApproved(v *view) error {
	num := g.configToFetch(v)
	entry, err := g.fetchConfig(g.pinnedCtrler(), num)
	if err != nil {
		return err
	}
	if err := g.approve(&entry); err != nil {
		return err
	}
	return g.adopt(entry)
}

// sendIfSafe calls send, unless this group's copy of the shard may be outdated.
func (g *guard) sendIfSafe(v *view, shard int) error {
	if !g.maySend(v) {
		return errObsolete
	}
	return g.send(v, shard)
}

// Install is the RPC handler with which the new owner receives a piece of a shard. Unless the
// guard refuses the piece, it leaves the work to receive in migration.go.
func (kv *ShardKV) Install(args *installArgs, reply *installReply) {
	reply.Answer, reply.Err = clerk.AnswerOf(nil, kv.me, kv.rf), OK
	if args.Shard < 0 || args.Shard >= nShards {
		reply.Refusal = clerk.BadOp
		return
	}
	v := *kv.view.Load()
	if kv.guard.refusesPiece(&v, args, reply) {
		return
	}
	if !kv.guard.sameCopy(&v, args) {
		// The group's position in another copy of the shard means nothing to this sender. Have the
		// piece logged, so that the guardedMachine decides between the copies.
		v.arrived[args.Shard] = args.Piece.From
	}
	kv.receive(&v, args, reply)
	kv.guard.confirmCopy(args, reply)
}
