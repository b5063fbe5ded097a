package raft

import (
	"context"
	"errors"
	"maps"
	"slices"

	"6.824/raft/consensus"
)

// Errors of ReadIndex and TransferLeadership. If the peer has failed, they return that of
// [Raft.Err] instead.
var (
	ErrNotLeader       = errors.New("raft: not the leader")
	ErrKilled          = errors.New("raft: killed")
	ErrTransferring    = errors.New("raft: a leadership transfer is already in progress")
	ErrTransferTimeout = errors.New("raft: the leadership transfer timed out")
	ErrNoPeer          = errors.New("raft: no voter has that ID")
)

// ReadIndex returns an index for a linearizable read (dissertation §6.4): once the service has
// applied it, its state may answer any read that was issued before ReadIndex was called. ReadIndex
// writes nothing to the log, except for one no-op if this leader has not committed an entry of its
// term yet; the service receives that as a nil command.
//
// ReadIndex waits for a round of heartbeats. The error is [ErrNotLeader] if this peer is not the
// leader, or loses leadership, which takes a partitioned leader an election timeout; [ErrKilled];
// or that of ctx. With [Config].ForwardReads, a follower asks the leader, and returns ErrNotLeader
// if it gets no confirmation before its term changes, or has been removed. If it loses its
// leader later, but before it has learned that the index is committed, call ReadIndex again: an
// idle new leader commits nothing, and a server that is no member gets no entries.
func (rf *Raft) ReadIndex(ctx context.Context) (int, error) {
	w, err := rf.submit(ctx, consensus.Read{})
	if err != nil {
		return 0, err
	}
	defer w.recycle()
	return w.index, w.err
}

// startRead gives a read an ID, and steps the node with it.
func (d *driver) startRead(w *waiter) {
	d.lastReadID++
	d.reads[d.lastReadID] = w
	d.node.Step(d.now, consensus.Read{ID: d.lastReadID})
}

// answerReads answers the reads that the node has finished. A read that has failed because this
// peer does not lead is forwarded to the leader, if possible.
func (d *driver) answerReads(done []consensus.ReadDone) {
	d.refuseReadsOfEndedTerm()
	for _, r := range done {
		w := d.reads[r.ID]
		if w == nil {
			continue
		}
		delete(d.reads, r.ID)
		if r.OK {
			w.index = r.Index
			w.answer()
		} else {
			d.forwardOrRefuse(r.ID, w)
		}
	}
}

func refuseRead(w *waiter) {
	w.err = ErrNotLeader
	w.answer()
}

// A follower can answer linearizable reads, too: it asks the leader for the index, and the leader
// confirms that it still leads after it was asked (dissertation §6.4).

type readArgs struct {
	From   int
	Header string `json:"-"`
}

// readReply answers a follower. The zero value means that the peer does not lead.
type readReply struct {
	OK    bool
	Index int
}

// forwardedRead is the event, at the leader, of a follower's request for a read index.
type forwardedRead struct{ args *readArgs }

// confirmedRead is the event, at the follower, of the leader's reply.
type confirmedRead struct {
	id    uint64 // of the follower's read
	reply readReply
}

// unconfirmedReads are the reads that a follower has forwarded, and whose reply is outstanding.
type unconfirmedReads struct {
	term    int                // in which they were forwarded
	waiters map[uint64]*waiter // of ReadIndex, by ID
}

// forwardOrRefuse asks the leader for a read index. It refuses the read if forwarding is off, if
// the read has been forwarded once already, or if this peer knows no other leader.
func (d *driver) forwardOrRefuse(id uint64, w *waiter) {
	leader := d.node.Status().Leader
	if !d.rf.config.ForwardReads || w.forwarded || leader < 0 || leader == d.rf.me {
		refuseRead(w)
		return
	}
	end := d.rf.clientEnd(leader)
	if end == nil {
		refuseRead(w)
		return
	}
	d.unconfirmed.waiters[id] = w
	args, reply := &readArgs{d.rf.me, d.identity.Header(leader)}, new(readReply)
	end.Go("Raft.ForwardedRead", args, reply, func(err error) {
		if err != nil {
			*reply = readReply{}
		}
		d.rf.mailbox.post(confirmedRead{id, *reply})
	})
}

// refuseReadsOfEndedTerm refuses the unconfirmed reads if the term has changed. A call to a leader
// that is cut off may never return. A service that limits its calls in progress would then stay
// busy for ever, even as the next leader.
func (d *driver) refuseReadsOfEndedTerm() {
	reads := &d.unconfirmed
	if reads.term == d.published.Term {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(reads.waiters)) {
		refuseRead(reads.waiters[id])
	}
	clear(reads.waiters)
	reads.term = d.published.Term
}

// ForwardedRead handles a follower's request for a read index.
func (rf *Raft) ForwardedRead(args *readArgs, reply *readReply) {
	w, err := rf.submit(context.Background(), forwardedRead{args})
	if err != nil {
		return
	}
	*reply = readReply{OK: w.err == nil, Index: w.index}
	w.recycle()
}

// startForwardedRead starts a read on behalf of a follower.
func (d *driver) startForwardedRead(r forwardedRead, w *waiter) {
	if admitted := d.identity.AdmitRead(r.args.From, r.args.Header); !admitted {
		refuseRead(w)
		return
	}
	w.forwarded = true
	d.startRead(w)
}

// finishForwardedRead answers a follower's ReadIndex. A removed server refuses the read, since it
// may never receive the entries up to the index.
func (d *driver) finishForwardedRead(r confirmedRead) {
	w := d.unconfirmed.waiters[r.id]
	if w == nil { // refused, since its term has ended
		return
	}
	delete(d.unconfirmed.waiters, r.id)
	w.index = r.reply.Index
	if !r.reply.OK || d.node.Status().Removed {
		w.err = ErrNotLeader
	}
	w.answer()
}
