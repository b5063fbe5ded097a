package raft

import (
	"context"
	"maps"
	"slices"

	"6.824/raft/consensus"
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
	return w.index, w.err
}

// reads has the callers of ReadIndex.
type reads struct {
	d       *driver
	lastID  uint64
	waiting map[uint64]read // for the node, by ID

	// The reads that this peer has forwarded, and whose reply is outstanding.
	unconfirmed map[uint64]*waiter // by ID
	term        int                // in which they were forwarded
}

type read struct {
	waiter    *waiter
	forwarded bool // by a follower to this peer
}

// start gives a read an ID, and steps the node with it.
func (rs *reads) start(r read) {
	rs.lastID++
	rs.waiting[rs.lastID] = r
	rs.d.node.Step(rs.d.now, consensus.Read{ID: rs.lastID})
}

// answer answers the reads that the node has finished. A read that has failed because this
// peer does not lead is forwarded to the leader, if possible.
func (rs *reads) answer(done []consensus.ReadDone) {
	rs.refuseReadsOfEndedTerm()
	for _, result := range done {
		r, ok := rs.waiting[result.ID]
		if !ok {
			continue
		}
		delete(rs.waiting, result.ID)
		if result.OK {
			r.waiter.index = result.Index
			r.waiter.answer()
		} else {
			rs.forwardOrRefuse(result.ID, r)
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

// forwardOrRefuse asks the leader for a read index. It refuses the read if forwarding is off, if
// the read has been forwarded once already, or if this peer knows no other leader.
func (rs *reads) forwardOrRefuse(id uint64, r read) {
	d, w := rs.d, r.waiter
	leader := d.node.Status().Leader
	if !d.rf.config.ForwardReads || r.forwarded || leader < 0 || leader == d.rf.me {
		refuseRead(w)
		return
	}
	end := d.rf.clientEnd(leader)
	if end == nil {
		refuseRead(w)
		return
	}
	rs.unconfirmed[id] = w
	args, reply := &readArgs{d.rf.me, d.extra.headers.Header(leader)}, new(readReply)
	end.Go("Raft.ForwardedRead", args, reply, func(err error) {
		if err != nil {
			*reply = readReply{}
		}
		d.rf.notify(confirmedRead{id, *reply})
	})
}

// refuseReadsOfEndedTerm refuses the unconfirmed reads if the term has changed. A call to a leader
// that is cut off may never return. A service that limits its calls in progress would then stay
// busy for ever, even as the next leader.
func (rs *reads) refuseReadsOfEndedTerm() {
	if rs.term == rs.d.published.Term {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(rs.unconfirmed)) {
		refuseRead(rs.unconfirmed[id])
	}
	clear(rs.unconfirmed)
	rs.term = rs.d.published.Term
}

// ForwardedRead handles a follower's request for a read index.
func (rf *Raft) ForwardedRead(args *readArgs, reply *readReply) {
	w, err := rf.submit(context.Background(), forwardedRead{args})
	if err != nil {
		return
	}
	*reply = readReply{OK: w.err == nil, Index: w.index}
}

// startForwarded starts a read on behalf of a follower.
func (rs *reads) startForwarded(r forwardedRead, w *waiter) {
	if admitted := rs.d.extra.headers.AdmitRead(r.args.From, r.args.Header); !admitted {
		refuseRead(w)
		return
	}
	rs.start(read{waiter: w, forwarded: true})
}

// finishForwarded answers a follower's ReadIndex. A removed server refuses the read, since it
// may never receive the entries up to the index.
func (rs *reads) finishForwarded(r confirmedRead) {
	w := rs.unconfirmed[r.id]
	if w == nil { // refused, since its term has ended
		return
	}
	delete(rs.unconfirmed, r.id)
	w.index = r.reply.Index
	if !r.reply.OK || rs.d.node.Status().Removed {
		w.err = ErrNotLeader
	}
	w.answer()
}
