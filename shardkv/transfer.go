package shardkv

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// A transfer delivers the pieces of one shard to its new owner, on behalf of send. It chooses
// their size, and copes with a recipient that is slow, not ready, or at new addresses.
type transfer struct {
	kv    *ShardKV
	ctx   context.Context
	num   int // the configuration that moves the shard
	shard int
	from  origin
	to    service.Addressee
	names []string // of the recipient's servers: at first, those in configuration num

	pieceSize int           // for the next piece, in bytes
	sizeLimit int           // maxPiece, or less if the recipient's log refuses such entries
	roundTrip time.Duration // the shortest time that a piece has taken

	notReady      int // replies that the recipient has not adopted the configuration
	failures      int // failed attempts to reach the recipient
	failedLookups int // queries for the recipient's servers that the controller has not answered
}

func (kv *ShardKV) newTransfer(v *view, shard int) *transfer {
	gid := v.config.Shards[shard]
	return &transfer{kv: kv, ctx: clerk.WaitForDisks(kv.ctx), num: v.config.Num, shard: shard,
		to: service.Addressee{Cluster: v.ctrler, Group: gid}, names: v.config.Groups[gid],
		from:      origin{kv.gid, v.stamp},
		pieceSize: minPiece, sizeLimit: maxPiece, roundTrip: math.MaxInt64}
}

var errObsolete = errors.New("another leader hands over the shard, or has done so")

// obsolete reports whether this server no longer leads, or its group has another configuration
// or is halted.
func (t *transfer) obsolete() bool {
	v := t.kv.view.Load()
	return !t.kv.leads() || v.config.Num != t.num || t.kv.halted(v)
}

// deliver calls the recipient's Install with a piece, and returns where the next piece starts. If
// the recipient has not taken the piece, that is p.From, so the caller cuts and sends it again.
func (t *transfer) deliver(p piece) (next cursor, err error) {
	args, began := &installArgs{t.num, t.shard, p, t.to, t.from}, time.Now()
	q := clerk.Request{Method: "ShardKV.Install", Args: args, Size: t.pieceSize, GiveUp: t.giveUp}
	reply, _, err := clerk.Ask[installReply](t.ctx, t.kv.groups.of(t.to.Group, t.names), q)
	switch {
	case err == nil && reply.Err == OK:
		t.adaptSize(time.Since(began))
		return reply.Next, nil
	case err == nil && reply.Err == errNotThisCopy:
		return t.refused()
	case err == nil: // the recipient has not adopted the configuration yet
		t.kv.pause(retryInterval)
		t.notReady++
		if t.notReady%triesPerCheck == 0 {
			t.noteFailure()
		}
	case errors.Is(err, clerk.ErrNoAnswer): // see giveUp
	case (errors.Is(err, rsm.ErrTooLarge) || errors.Is(err, labrpc.ErrNotSent)) && t.pieceSize > 1:
		t.sizeLimit = t.pieceSize / 2
		t.pieceSize = t.sizeLimit
	case errors.Is(err, clerk.ErrRefused):
		t.kv.logOnce(fmt.Sprintf("shardkv: group %d refuses shard %d", t.to.Group, t.shard), err)
		t.kv.pause(pollInterval)
		t.noteFailure()
		t.pieceSize, t.sizeLimit = minPiece, maxPiece
	default:
		return p.From, err
	}
	return p.From, nil
}

// refused ends a transfer whose recipient has another copy of the shard. This group keeps its own,
// which may be the better one, unless the operator has accepted its loss.
func (t *transfer) refused() (next cursor, err error) {
	if t.num <= t.kv.view.Load().excused {
		return cursor{End: true}, nil
	}
	// A deposed leader is refused, too, if its successor has sent the shard again since.
	if t.kv.rsm.Read(t.ctx, func() {}) == nil && !t.obsolete() {
		t.kv.refusedAt.Store(int64(t.num))
		t.kv.logOnce("shardkv: the group can't hand over a shard", errOtherCopy)
		t.kv.pause(reviewInterval)
	}
	return cursor{}, errOtherCopy
}

// The size of a piece, in bytes, adapts to the link: it doubles if the last piece took less than
// fastTransfer beyond the round trip, and halves if it took more than slowTransfer.
const (
	minPiece     = 16 << 10
	maxPiece     = 256 << 10
	fastTransfer = 50 * time.Millisecond
	slowTransfer = 200 * time.Millisecond
)

// adaptSize sets the size of the next piece from the time that the last piece took.
func (t *transfer) adaptSize(took time.Duration) {
	t.roundTrip = min(t.roundTrip, took)
	size := t.pieceSize
	switch {
	case took-t.roundTrip < fastTransfer:
		size *= 2
	case took-t.roundTrip > slowTransfer:
		size = max(size/2, minPiece)
	}
	t.pieceSize = min(size, t.sizeLimit)
}

// giveUp is called when a round of calls to all of the recipient's servers has failed. It reports
// whether to stop calling those servers.
func (t *transfer) giveUp() bool {
	if t.obsolete() {
		return true
	}
	before := t.names
	t.noteFailure()
	return !slices.Equal(t.names, before)
}

// noteFailure counts a failed attempt to reach the recipient. Repeated failures may mean that its
// servers were replaced.
func (t *transfer) noteFailure() {
	t.failures++
	if t.failures%roundsPerGroup == 0 {
		t.lookUpServers()
	}
}

// lookupTimeout bounds the query in lookUpServers, since a hand-over must go on while the
// controller is down. The controller may also be just far away, so the bound doubles with every
// fourth query that fails, up to 16 times this value.
const lookupTimeout = 200 * time.Millisecond

// lookUpServers asks the controller for the recipient's current servers, and updates t.names.
func (t *transfer) lookUpServers() {
	ctx, cancel := context.WithTimeout(t.kv.ctx, lookupTimeout<<min(t.failedLookups/4, 4))
	defer cancel()
	names, err := t.kv.ctrler.Locate(ctx, t.to.Group)
	if err != nil {
		t.failedLookups++
	}
	if len(names) > 0 {
		t.names = names
	}
}
