package shardkv

import (
	"context"
	"slices"
	"sync"
	"time"

	"6.824/labrpc"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// Only a leader talks to the controller and to other groups, and Raft does not notice if it can't.
// So a leader that makes no progress probes whom it waits for. If that fails, and a follower's
// probe succeeds, it transfers leadership to that follower. If all fail, it stays.

const (
	// stuckInterval is how often a leader checks its progress. It is no multiple of the other
	// intervals, so that the order of timers does not depend on the scheduler.
	stuckInterval = time.Second + 7*time.Microsecond
	// The bounds of a probe's timeout. It doubles with each transfer until there is progress: the
	// leader's link may just be slow, and full of pieces.
	minProbe, maxProbe = 1500 * time.Millisecond, time.Minute
	// ctrlerGID stands for the controller.
	ctrlerGID = 0
)

// stepAsideIfCutOff runs until Kill.
func (kv *ShardKV) stepAsideIfCutOff() {
	for timeout := minProbe; ; {
		before, polls, led := kv.view.Load(), kv.polls.Load(), kv.leads()
		if clerk.Sleep(kv.ctx, stuckInterval) != nil {
			return
		}
		if kv.view.Load().moves != before.moves || kv.polls.Load() != polls {
			timeout = minProbe
		} else if led && kv.view.Load() == before && kv.stepAside(before, timeout) {
			timeout = min(2*timeout, maxProbe)
		}
	}
}

// stepAside reports whether it has made a follower the leader.
func (kv *ShardKV) stepAside(v *view, timeout time.Duration) bool {
	followers := kv.followers()
	if len(followers) == 0 {
		return false
	}
	for _, gid := range kv.awaited(v, timeout) {
		if !kv.leads() || kv.reaches(gid, timeout) {
			continue
		}
		ctx, cancel := context.WithTimeout(kv.ctx, timeout*time.Duration(len(followers)+1))
		args := &probeArgs{service.Addressee{Cluster: v.ctrler, Group: kv.gid}, gid, timeout}
		reply, _, err := clerk.Ask[clerk.Answer](ctx, clerk.New(followers),
			clerk.Request{Method: "ShardKV.Probe", Args: args})
		cancel()
		// An outage for all may have ended in the meantime.
		if err == nil && !kv.reaches(gid, timeout) {
			return kv.rf.TransferLeadership(kv.ctx, reply.Server) == nil
		}
	}
	return false
}

// awaited returns whom the group needs in order to move on from v.
func (kv *ShardKV) awaited(v *view, timeout time.Duration) (gids []int) {
	if settled(v.states) {
		return []int{ctrlerGID}
	}
	ctx, cancel := context.WithTimeout(kv.ctx, timeout)
	defer cancel()
	for i, state := range v.states {
		switch state {
		case Leaving:
			gids = append(gids, v.config.Shards[i])
		case Awaiting:
			gids = append(gids, kv.sender(ctx, i, v.config.Num))
		}
	}
	slices.Sort(gids)
	return slices.Compact(gids)
}

// sender returns the owner of a shard before configuration num, or ctrlerGID if the controller
// does not say.
func (kv *ShardKV) sender(ctx context.Context, shard, num int) int {
	for num--; num > 0; num-- {
		config, err := kv.ctrler.Query(ctx, num)
		if err != nil {
			break
		}
		if gid := config.Shards[shard]; gid != 0 {
			return gid
		}
	}
	return ctrlerGID
}

// reaches reports whether the controller, or the leader of a group, answers this server.
func (kv *ShardKV) reaches(gid int, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(kv.ctx, timeout)
	defer cancel()
	names, err := kv.ctrler.Locate(ctx, gid)
	if gid == ctrlerGID {
		return err == nil
	}
	v := kv.view.Load()
	if err != nil {
		names = v.config.Groups[gid]
	}
	ctx, cancel = context.WithTimeout(kv.ctx, timeout)
	defer cancel()
	args := &probeArgs{To: service.Addressee{Cluster: v.ctrler, Group: gid}, GID: gid}
	_, _, err = clerk.Ask[clerk.Answer](ctx, kv.groups.of(gid, names),
		clerk.Request{Method: "ShardKV.Probe", Args: args})
	return err == nil
}

type probeArgs struct {
	To      service.Addressee
	GID     int
	Timeout time.Duration
}

// Probe is the RPC handler that succeeds if this server leads the group GID, or reaches it.
func (kv *ShardKV) Probe(args *probeArgs, reply *clerk.Answer) {
	var err error
	switch own := args.GID == kv.gid; {
	case kv.foreign(args.To, kv.view.Load()):
		err = service.ErrWrongCluster
	case own && !kv.leads(), !own && !kv.reaches(args.GID, min(args.Timeout, maxProbe)):
		err = rsm.ErrWrongLeader
	}
	*reply = clerk.AnswerOf(err, kv.me, kv.rf)
}

// followers returns the ends to the other voters.
func (kv *ShardKV) followers() (ends []*labrpc.ClientEnd) {
	members, _ := kv.rf.Members()
	for _, id := range members.Voters {
		if id != kv.me && kv.peer(id) != nil {
			ends = append(ends, kv.peer(id))
		}
	}
	return ends
}

// peersOf returns a function for the ends to the group's servers, which Raft can share: the
// configured Dial is called by one goroutine at a time, and only until it has returned an end.
func peersOf(c rsm.Config) func(id int) *labrpc.ClientEnd {
	var mu sync.Mutex
	dialed := map[int]*labrpc.ClientEnd{}
	return func(id int) *labrpc.ClientEnd {
		if id < len(c.Servers) {
			return c.Servers[id]
		}
		mu.Lock()
		defer mu.Unlock()
		if dialed[id] == nil && c.Raft.Dial != nil {
			dialed[id] = c.Raft.Dial(id)
		}
		return dialed[id]
	}
}
