package shardkv

import (
	"context"
	"errors"
	"fmt"

	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
	"6.824/shardctrler"
)

// A server that starts may be on a backup, so it is halted until it knows its group's standing.
// A group must work while the controller is down, so the server may also learn the standing from
// another server of its group, whose memory no backup has replaced. Only a group whose servers
// have all restarted has to wait for the controller.

// errUnchecked is the trouble of such a group.
var errUnchecked = errors.New("it waits for its controller, which alone can tell whether the " +
	"disks that it has started on are the latest")

// isMissingFor reports whether r is nil, or from another controller than the one that v names.
func (r *recorded) isMissingFor(v *view) bool {
	return r == nil || v.ctrler != 0 && v.ctrler != r.ctrler
}

// seekStanding asks the controller for the group's standing, or else the group's other servers.
func (g *guard) seekStanding() {
	ctx, cancel := context.WithTimeout(g.ctx, g.reviews.timeout())
	defer cancel()
	_, err := g.lookUpStandings(ctx, g.ctrler)
	if err == nil || g.askPeers() {
		g.reviews.failures = 0
		g.trouble.Store(nil)
		return
	}
	g.reviews.failures++
	err = fmt.Errorf("%w: %w", errUnchecked, err)
	if first := g.trouble.Swap(&err) == nil; first && g.ctx.Err() == nil {
		g.logger.Warn("shardkv: the server serves nothing yet", "gid", g.gid, "err", err)
	}
}

// askPeers takes the standing from another server of the group, and reports whether one had it.
func (g *guard) askPeers() bool {
	peers := g.followers()
	if len(peers) == 0 {
		return false
	}
	ctx, cancel := context.WithTimeout(g.ctx, g.reviews.timeout())
	defer cancel()
	reply, _, err := clerk.Ask[standingReply](ctx, clerk.New(peers), clerk.Request{
		Method: "ShardKV.Standing", GiveUp: func() bool { return true },
		Args: &service.Addressee{Cluster: g.view.Load().ctrler, Group: g.gid}})
	if err == nil {
		g.recorded.Store(&recorded{reply.Standing, reply.Ctrler})
	}
	return err == nil
}

// standingReply is the reply of Standing.
type standingReply struct {
	Standing shardctrler.Standing
	Ctrler   uint64
	service.Answer
}

// Standing is the RPC handler with which a server tells another of its group what that one must
// not fall short of. A follower may have last asked the controller long ago, so unless it is
// halted, it answers with its own progress.
func (kv *ShardKV) Standing(to *service.Addressee, reply *standingReply) {
	var err error
	g := kv.guard
	switch v, r := kv.view.Load(), g.recorded.Load(); {
	case g.misaddressed(*to, v):
		err = service.ErrWrongCluster
	case r.isMissingFor(v):
		err = rsm.ErrWrongLeader
	case g.halted(v):
		reply.Standing, reply.Ctrler = r.Standing, r.ctrler
	case v.ctrler == 0: // this server has applied nothing, so it can't tell a backup from the rest
		err = rsm.ErrWrongLeader
	default:
		reply.Standing, reply.Ctrler = g.ownStanding(r.Done), v.ctrler
	}
	reply.Answer = service.AnswerOf(err, kv.me, kv.rf)
}
