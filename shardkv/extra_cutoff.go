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

// Only a leader talks to the controller and to other groups. If the leader is cut off from them
// but not from its followers, Raft keeps that leader, and the group is stuck. So a leader that
// makes no progress probes the controller or the groups that it waits for. If its own probe fails
// and a follower's probe succeeds, it transfers leadership to that follower. If the followers'
// probes fail, too, it stays the leader.
//
// The probe tests only the leader's own calls. If the sending group can't call the leader, the
// shard does not arrive, and the leader keeps its role.

const (
	// stuckInterval is how often a leader checks its progress. It is not a multiple of the other
	// intervals: of two timers that fire at the same instant, the scheduler would pick the first.
	stuckInterval = time.Second + 7*time.Microsecond
	// The bounds of a probe's timeout. It doubles with each transfer of leadership until there is
	// progress, since the leader's link may just be slow, and full of pieces.
	minProbe, maxProbe = 1500 * time.Millisecond, time.Minute
	// ctrlerGID stands for the controller where a gid is expected. No group has this gid.
	ctrlerGID = 0
)

// watchForCutOff checks the group's progress at intervals, until Kill. A transition is progress,
// and so is the controller's answer that there is no new configuration.
func (kv *ShardKV) watchForCutOff() {
	for timeout := minProbe; ; {
		before, polls, led := kv.view.Load(), kv.emptyPolls.Load(), kv.leads()
		if clerk.Sleep(kv.ctx, stuckInterval) != nil {
			return
		}
		switch now := kv.view.Load(); {
		case now.transitions != before.transitions || kv.emptyPolls.Load() != polls:
			timeout = minProbe
		case led && now == before: // not even a piece has arrived
			if yielded := kv.yieldIfCutOff(before, timeout); yielded {
				timeout = min(2*timeout, maxProbe)
			}
		}
	}
}

// yieldIfCutOff transfers leadership to a follower that reaches a party which the group waits for,
// if this server does not reach that party. It reports whether it has transferred leadership.
func (kv *ShardKV) yieldIfCutOff(v *view, timeout time.Duration) bool {
	followers := kv.followers()
	if len(followers) == 0 {
		return false
	}
	for _, gid := range kv.waitsFor(v, timeout) {
		if !kv.leads() || kv.reaches(gid, timeout) {
			continue
		}
		ctx, cancel := context.WithTimeout(kv.ctx, timeout*time.Duration(len(followers)+1))
		args := &probeArgs{service.Addressee{Cluster: v.ctrler, Group: kv.gid}, gid, timeout}
		reply, _, err := clerk.Ask[service.Answer](ctx, clerk.New(followers),
			clerk.Request{Method: "ShardKV.Probe", Args: args})
		cancel()
		// Probe again: an outage of all servers may have ended just before the follower's probe.
		if err == nil && !kv.reaches(gid, timeout) {
			return kv.rf.TransferLeadership(kv.ctx, reply.Server) == nil
		}
	}
	return false
}

// waitsFor returns the parties that the group needs in order to move on from v: the senders and
// recipients of its moving shards or, if no shard is moving, ctrlerGID.
func (kv *ShardKV) waitsFor(v *view, timeout time.Duration) (gids []int) {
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
			gids = append(gids, kv.previousOwner(ctx, i, v.config.Num))
		}
	}
	slices.Sort(gids)
	return slices.Compact(gids)
}

// previousOwner returns the last owner of a shard before configuration num, or ctrlerGID if the
// controller does not answer, or has another history.
func (kv *ShardKV) previousOwner(ctx context.Context, shard, num int) int {
	for num--; num > 0; num-- {
		config, err := kv.pinnedCtrler().Query(ctx, num)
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
	_, _, err = clerk.Ask[service.Answer](ctx, kv.groups.of(gid, names),
		clerk.Request{Method: "ShardKV.Probe", Args: args})
	return err == nil
}

// probeArgs are the arguments of Probe.
type probeArgs struct {
	To      service.Addressee
	GID     int
	Timeout time.Duration
}

// Probe is the RPC handler for two questions. If GID is this server's group, Probe succeeds if
// this server leads. Otherwise it succeeds if this server reaches that group, or the controller.
func (kv *ShardKV) Probe(args *probeArgs, reply *service.Answer) {
	var err error
	switch own := args.GID == kv.gid; {
	case kv.guard.misaddressed(args.To, kv.view.Load()):
		err = service.ErrWrongCluster
	case own && !kv.leads(), !own && !kv.reaches(args.GID, min(args.Timeout, maxProbe)):
		err = rsm.ErrWrongLeader
	}
	*reply = service.AnswerOf(err, kv.me, kv.rf)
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

// peersOf returns a function that returns the end to a server of this group. Raft and the probes
// both use that function, so it serializes their calls of c.Raft.Dial, and dials each server only
// until it has an end.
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
