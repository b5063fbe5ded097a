package shardkv

import (
	"context"

	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// GroupStatus is the state of a group, as its leader tells it.
type GroupStatus struct {
	Cluster uint64         // the ID of the group's Raft cluster
	Num     int            // the configuration that the group has adopted
	States  [nShards]State // of the shards under that configuration
	Halted  bool           // the group serves no shard, whatever its state
	Trouble string         // why the group can't go on without an operator; "" if it can
	// Lost says that the trouble is a loss of data, which [shardctrler.Client.AcceptLoss] ends.
	Lost bool
}

// Status asks the leader among some servers for the state of their group gid, until ctx ends.
func (c *Client) Status(ctx context.Context, gid int, servers []string) (GroupStatus, error) {
	r := c.router
	reply, _, err := clerk.Ask[clerk.ResultReply[GroupStatus]](ctx, r.groups.of(gid, servers),
		clerk.Request{Method: "ShardKV.Status",
			Args: &service.Addressee{Cluster: r.ctrler.Cluster(), Group: gid}})
	if err != nil {
		return GroupStatus{}, err
	}
	return reply.Result, nil
}

// Status is the RPC handler for [Client.Status].
func (kv *ShardKV) Status(to *service.Addressee, reply *clerk.ResultReply[GroupStatus]) {
	err := kv.rsm.Read(context.Background(), func() {})
	v := kv.view.Load()
	if kv.guard.misaddressed(*to, v) {
		err = service.ErrWrongCluster
	} else if !kv.leads() { // with ForwardReads, a follower can read, but knows of no trouble
		err = rsm.ErrWrongLeader
	}
	reply.Answer = clerk.AnswerOf(err, kv.me, kv.rf)
	if err != nil {
		return
	}
	reply.Result = GroupStatus{Cluster: reply.Cluster, Num: v.config.Num, States: v.states,
		Halted: kv.guard.halted(v) || v.config.Num < v.excused}
	trouble := kv.guard.trouble.Load()
	if trouble == nil && !settled(v.states) && v.config.Num > v.excused &&
		kv.guard.refusedAt.Load() == int64(v.config.Num) {
		trouble = &errOtherCopy
	}
	if trouble != nil {
		reply.Result.Trouble, reply.Result.Lost = (*trouble).Error(), isLoss(*trouble)
	}
}
