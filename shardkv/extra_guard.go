package shardkv

import (
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"6.824/kvraft/store"
	"6.824/raft/rsm"
	"6.824/raft/rsm/service"
	"6.824/shardctrler"
)

// guard keeps an operator's mistakes from costing data: wrong addresses, a controller from a
// backup, and lost or old disks. This file has the questions that the lab's code asks it. The
// answers rest on the group's standing (extra_standing.go) and on receipts (extra_receipts.go).
// The guard's replicated state is in a guardedMachine.
type guard struct {
	*ShardKV
	recorded  atomic.Pointer[recorded] // nil at the start: see extra_restart.go
	trouble   atomic.Pointer[error]    // what the last review has found, if anything
	refusedAt atomic.Int64             // the last configuration in which errOtherCopy has occurred
	reviews   reviews                  // belongs to the goroutine of followConfigs
}

// start ends the halt with which a server starts, if all is well. If nobody can tell, reviewIfDue
// goes on asking.
func (g *guard) start() {
	g.seekStanding()
	g.reviews.sure = time.Now()
}

// mayAct reports whether this server may serve, send, receive and adopt anything under v.
func (g *guard) mayAct(v *view) bool { return !g.halted(v) }

// misaddressed reports whether a request is meant for another group, or for another store.
func (g *guard) misaddressed(to service.Addressee, v *view) bool {
	return to.Group != 0 && to.Group != g.gid ||
		to.Cluster != 0 && v.ctrler != 0 && to.Cluster != v.ctrler
}

// checkRead takes the result and the error of a read, and refuses the read if it must. It runs
// after the read, since until then a restarted server may not know its controller's ID.
func (g *guard) checkRead(to service.Addressee, r *result, err error) error {
	switch v := g.view.Load(); {
	case g.misaddressed(to, v):
		*r, err = result{}, service.ErrWrongCluster
	case err == nil && g.halted(v):
		*r = result{Result: store.Result{Err: errNotYet}}
	}
	return err
}

// query returns configuration num to a group that is not halted, from a controller that the group
// can trust.
func (g *guard) query(v *view, num int) (shardctrler.Config, error) {
	if g.halted(v) {
		g.commitEarlierEntries() // one of them may be the end of the halt
		return shardctrler.Config{}, errHalted
	}
	g.ctrler.Expect(v.ctrler) // a group without a configuration belongs to no controller yet
	if v.lacksController() {
		num = v.config.Num
	}
	config, err := g.pinnedCtrler().Query(g.ctx, num)
	if err == nil && config.Num < num { // num does not exist, so this is the latest
		g.emptyPolls.Add(1)
		err = errUpToDate
	}
	return config, err
}

var (
	errHalted   = errors.New("the group is halted")
	errUpToDate = errors.New("the controller has no new configuration")
)

// lacksController reports whether the group has its configuration from entries of an earlier
// version, which name no controller. The group then logs that configuration again, in order to add
// the controller's ID.
func (v *view) lacksController() bool { return v.ctrler == 0 && v.config.Num > 0 }

// approve returns an error if it is not safe for the group to go on. Otherwise it completes a
// configure entry with the controller's ID, and with a stamp for the shards that leave.
//
// The caller has fetched the entry's configuration before: if that gives the group a shard, no
// other cluster can take the group's place any more.
func (g *guard) approve(entry *op) error {
	entry.Ctrler = g.ctrler.Cluster()
	if _, err := g.checkStanding(g.ctx); err != nil {
		return err
	}
	entry.Origin.Stamp = g.rsm.Opening(0).Nonce // a random number other than 0
	return nil
}

// pinnedCtrler returns a client that only a controller with the group's configuration answers. One
// that was restored from a backup has the right ID, but may have another history. All that a
// leader adopts, reviews or reports goes through this client. Only the look-ups of a server that
// starts or follows don't, since its own configuration may be out of date.
func (kv *ShardKV) pinnedCtrler() *shardctrler.Client {
	return kv.ctrler.Pin(kv.view.Load().config)
}

func equalConfigs(a, b shardctrler.Config) bool {
	return a.Num == b.Num && a.Shards == b.Shards &&
		maps.EqualFunc(a.Groups, b.Groups, slices.Equal)
}

// notAdopted runs whenever a server has adopted no configuration. It logs the reason if that needs
// an operator, and reviews the group's standing from time to time.
func (g *guard) notAdopted(err error) {
	if errors.Is(err, ErrWrongCluster) || errors.Is(err, rsm.ErrTooLarge) {
		g.logOnce("shardkv: can't follow the controller", err)
	}
	g.reviewIfDue()
}

// maySend reports whether the Leaving shards of v may be sent. Those of a configuration that other
// disks have finished may not: they are empty or outdated.
func (g *guard) maySend(v *view) bool {
	return !g.halted(v) && v.config.Num > min(v.excused, g.recorded.Load().Done)
}

// admitsPiece reports whether a piece may be received under v, which it may change.
func (g *guard) admitsPiece(v *view, args *installArgs, reply *installReply) bool {
	if g.refusesPiece(v, args, reply) {
		return false
	}
	g.ignoreOtherCopy(v, args)
	return true
}

// refusesPiece reports whether this server must neither take nor confirm a piece. If so, it puts
// the reason into the reply.
func (g *guard) refusesPiece(v *view, args *installArgs, reply *installReply) bool {
	switch halted := g.halted(v); {
	case g.misaddressed(args.To, v),
		v.config.Num == args.Num && v.config.Shards[args.Shard] != g.gid:
		reply.Refusal = service.WrongCluster
	case halted && g.leads():
		reply.Err = errNotYet
	case halted:
		reply.Refusal = service.WrongLeader
	case v.hasReceived(args.Shard, args.Num) && !g.sameCopy(v, args):
		reply.Err = errNotThisCopy
	default:
		return false
	}
	return true
}

// sameCopy reports whether a piece is from the same copy of its shard as what has arrived so far.
func (g *guard) sameCopy(v *view, args *installArgs) bool {
	return v.receipts.match(args.Shard, args.Num, args.From)
}

// ignoreOtherCopy changes v if what has arrived is from another copy of the shard. That position
// means nothing to this sender. So its piece is logged, and the guardedMachine decides.
func (g *guard) ignoreOtherCopy(v *view, args *installArgs) {
	if !g.sameCopy(v, args) {
		v.arrived[args.Shard] = args.Piece.From
	}
}

// confirmCopy withdraws a reply that lets the sender delete its copy, if another group has sent
// the shard as well.
func (g *guard) confirmCopy(args *installArgs, reply *installReply) {
	if reply.Next.End && g.view.Load().receipts.contested(args.Shard, args.Num) {
		reply.Next, reply.Err = cursor{}, errNotThisCopy
	}
}

// copyRefused ends a transfer whose recipient has another copy of the shard. This group keeps its
// own, which may be the better one, unless the operator has accepted its loss.
func (g *guard) copyRefused(t *transfer) (next cursor, err error) {
	if t.view.config.Num <= g.view.Load().excused {
		return cursor{End: true}, nil
	}
	// A deposed leader is refused, too, if its successor has sent the shard again since.
	if g.rsm.Read(t.ctx, func() {}) == nil && !t.obsolete() && !t.halted() {
		g.refusedAt.Store(int64(t.view.config.Num))
		g.logOnce("shardkv: the group can't hand over a shard", errOtherCopy)
		g.pause(reviewInterval)
	}
	return cursor{}, errOtherCopy
}
