package shardkv

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// tuning is what a transfer learns about its link and its recipient. With it, the transfer chooses
// the size of its pieces, and copes with a recipient that is slow or at new addresses.
type tuning struct {
	size      int           // of the next piece, in bytes; 0 means minPiece
	sizeLimit int           // less than maxPiece if the recipient refuses that; 0 means maxPiece
	roundTrip time.Duration // the shortest time that a piece has taken; 0 before the first

	notReady      int // replies that the recipient has not adopted the configuration
	failures      int // failed attempts to reach the recipient
	failedLookups int // queries for the recipient's servers that the controller has not answered
}

func (t *tuning) pieceSize() int { return cmp.Or(t.size, minPiece) }

// ask is [clerk.Ask] for a piece. If that is worth another attempt, with another size or at other
// servers, the reply asks for the same piece again.
func (t *transfer) ask(method string, args *installArgs) (installReply, error) {
	if t.halted() {
		return installReply{}, errObsolete
	}
	args.To = service.Addressee{Cluster: t.view.ctrler, Group: t.gid}
	args.From = origin{t.kv.gid, t.view.stamp}
	q := clerk.Request{Method: method, Args: args, Size: t.pieceSize(), GiveUp: t.giveUp}
	ctx, began := clerk.WithRetryUntilRepaired(t.ctx), time.Now()
	reply, _, err := clerk.Ask[installReply](ctx, t.kv.groups.of(t.gid, t.names), q)
	switch {
	case err != nil:
		return installReply{Err: OK, Next: args.Piece.From}, t.prepareRetry(err)
	case reply.Err == OK:
		t.adaptSize(time.Since(began))
	case reply.Err == errNotThisCopy:
		next, err := t.kv.guard.copyRefused(t)
		return installReply{Err: OK, Next: next}, err
	default:
		t.noteNotReady()
	}
	return *reply, nil
}

func (t *transfer) halted() bool { return t.kv.guard.halted(t.kv.view.Load()) }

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
	t.roundTrip = max(min(cmp.Or(t.roundTrip, took), took), 1)
	size := t.pieceSize()
	switch {
	case took-t.roundTrip < fastTransfer:
		size *= 2
	case took-t.roundTrip > slowTransfer:
		size = max(size/2, minPiece)
	}
	t.size = min(size, cmp.Or(t.sizeLimit, maxPiece))
}

// prepareRetry takes the error of a piece. It returns nil if the piece is worth another attempt,
// with another size or at other servers.
func (t *transfer) prepareRetry(err error) error {
	tooLarge := errors.Is(err, rsm.ErrTooLarge) || errors.Is(err, labrpc.ErrNotSent)
	switch {
	case errors.Is(err, clerk.ErrNoAnswer): // see giveUp
	case tooLarge && t.pieceSize() > 1:
		t.sizeLimit = t.pieceSize() / 2
		t.size = t.sizeLimit
	case errors.Is(err, clerk.ErrRefused):
		t.kv.logOnce(fmt.Sprintf("shardkv: group %d refuses shard %d", t.gid, t.shard), err)
		t.kv.pause(pollInterval)
		t.noteFailure()
		t.size, t.sizeLimit = minPiece, maxPiece
	default:
		return err
	}
	return nil
}

// giveUp is called when a round of calls to all of the recipient's servers has failed. It reports
// whether to stop calling those servers.
func (t *transfer) giveUp() bool {
	if t.obsolete() || t.halted() {
		return true
	}
	before := t.names
	t.noteFailure()
	return !slices.Equal(t.names, before)
}

// noteNotReady counts a reply that the recipient has not adopted the configuration. Many of them
// count as a failure, since they may come from servers that were replaced.
func (t *transfer) noteNotReady() {
	t.notReady++
	if t.notReady%triesPerCheck == 0 {
		t.noteFailure()
	}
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
	names, err := t.kv.ctrler.Locate(ctx, t.gid)
	if err != nil {
		t.failedLookups++
	}
	if len(names) > 0 {
		t.names = names
	}
}
