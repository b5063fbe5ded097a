package shardkv

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
	"6.824/shardctrler"
)

// wrapMachine makes the guard and the machine, and returns the machine for package rsm. Entries
// reach machine.Apply unchanged, but for old formats and operators' mistakes.
func (kv *ShardKV) wrapMachine(config *Config) *upgrader {
	kv.guard = &guard{ShardKV: kv}
	kv.machine = newGuardedMachine(kv.gid, func(v view) {
		kv.ctrler.Expect(v.ctrler) // no other controller may answer this group
		kv.publish(v, config.Observe)
	})
	kv.peer = peersOf(config.Config)
	config.Raft.Dial = kv.peer
	return &upgrader{guardedMachine: kv.machine, maxSessions: config.MaxSessions}
}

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

// GroupStatus is the state of a group, as its leader tells it.
type GroupStatus struct {
	Cluster uint64         // the ID of the group's Raft cluster
	Num     int            // the configuration that the group has adopted
	States  [nShards]State // of the shards under that configuration
	Halted  bool           // the group serves no shard, whatever its state
	Trouble string         // why the group can't go on by itself; "" if it can
	// Lost says that the trouble is a loss of data, which [shardctrler.Client.AcceptLoss] ends.
	Lost bool
}

// Status asks the leader among some servers for the state of their group gid, until ctx ends.
func (c *Client) Status(ctx context.Context, gid int, servers []string) (GroupStatus, error) {
	r := c.router
	reply, _, err := clerk.Ask[service.ResultReply[GroupStatus]](ctx, r.groups.of(gid, servers),
		clerk.Request{Method: "ShardKV.Status",
			Args: &service.Addressee{Cluster: r.ctrler.Cluster(), Group: gid}})
	if err != nil {
		return GroupStatus{}, err
	}
	return reply.Result, nil
}

// Status is the RPC handler for [Client.Status].
func (kv *ShardKV) Status(to *service.Addressee, reply *service.ResultReply[GroupStatus]) {
	err := kv.rsm.Read(context.Background(), func() {})
	v := kv.view.Load()
	if kv.guard.misaddressed(*to, v) {
		err = service.ErrWrongCluster
	} else if !kv.leads() { // with ForwardReads, a follower can read, but knows of no trouble
		err = rsm.ErrWrongLeader
	}
	reply.Answer = service.AnswerOf(err, kv.me, kv.rf)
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

// A client learns of the controller's new servers from the replies of the old ones, and only a
// group's leader has requests for the controller. But any server may come to lead when the old
// ones are gone. So every server keeps track of the controller's servers.

// trackInterval is how often it does so. Like stuckInterval, it is no multiple of the others.
const trackInterval = 500*time.Millisecond + 13*time.Microsecond

// trackCtrler starts to keep track of the controller's servers, if this server can dial new ones.
func (kv *ShardKV) trackCtrler(c Config) {
	if c.DialCtrler == nil {
		return
	}
	// Any reply names the servers, and that for configuration 0 is the smallest.
	refresh := func() { kv.ctrler.Query(kv.ctx, 0) }
	if c.ListCtrler != nil {
		refresh = func() { kv.ctrler.Learn(c.ListCtrler()) }
		refresh() // the list may be all that this server knows of the controller
	}
	go func() {
		for clerk.Sleep(kv.ctx, trackInterval) == nil {
			refresh()
		}
	}()
}
