package consensus

import "slices"

// Read requests a read index: a state that includes it may answer any read that was issued before
// this event (dissertation §6.4).
type Read struct{ ID uint64 }

func (Read) event() {}

// ReadDone answers a Read.
type ReadDone struct {
	ID    uint64
	Index int
	OK    bool // false if this node does not lead
}

// read starts a linearizable read (dissertation §6.4): it records the commit index, and confirms
// with a round of appends that this node still leads. A state that includes that index may then
// answer.
//
// A leader that has not committed an entry of its term does not know the commit index yet. It then
// appends a no-op, but only when there is a read: the log of a service that never reads this way
// has nothing but its commands.
func (n *Node) read(id uint64) {
	// A read that needs a no-op is refused during a transfer. The target may have started its
	// election, and would lose that election if it lacked the no-op.
	if n.role != Leader || n.Transferring() && n.log.lastIndex() < n.lead.termStart {
		n.out.Reads = append(n.out.Reads, ReadDone{ID: id})
		return
	}
	index := 0
	if n.log.term(n.commitIndex) == n.currentTerm {
		if n.leased() {
			n.out.Reads = append(n.out.Reads, ReadDone{ID: id, Index: n.commitIndex, OK: true})
			return
		}
		index = n.commitIndex
	} else if n.log.lastIndex() < n.lead.termStart {
		n.appendOwn(Entry{Term: n.currentTerm, NoOp: true})
	}
	n.ext.lead.reads.add(id, index)
	n.finishReads()
}

// acknowledgeRound records that a peer has answered an append of a round, and so did not follow
// another leader at that time.
func (n *Node) acknowledgeRound(p *progress, round int) {
	if round > p.link.round && round <= n.ext.lead.reads.round {
		p.link.round = round
		n.finishReads()
	}
}

// finishReads answers the reads whose round a quorum has acknowledged.
func (n *Node) finishReads() {
	q := &n.ext.lead.reads
	if len(q.pending) == 0 {
		return
	}
	round := n.voters.quorumReached(func(id int) int {
		if id == n.cfg.ID {
			return q.round
		}
		return n.lead.peer(id).link.round
	})
	n.out.Reads = q.confirm(round, n.out.Reads)
}

// A readQueue has the reads that wait at a leader. Appends are numbered in rounds, and replies echo
// the number. A reply to a round that began after a read shows that the peer still followed this
// leader after the read. These rounds have nothing to do with those of an election.
type readQueue struct {
	round     int           // the latest round; every append carries it
	roundSent int           // the latest round that was sent; at most round
	pending   []pendingRead // by round
}

type pendingRead struct {
	id    uint64
	index int // 0 until this leader has committed an entry of its term
	round int
}

func (q *readQueue) add(id uint64, index int) {
	q.pending = append(q.pending, pendingRead{id, index, q.nextRound()})
}

// nextRound returns a round of appends that has not been sent yet. The next Take sends it.
func (q *readQueue) nextRound() int {
	if q.round == q.roundSent { // replies to appends that were sent already prove nothing
		q.round++
	}
	return q.round
}

// sendRound returns the round that is about to be sent.
func (q *readQueue) sendRound() int {
	q.roundSent = q.round
	return q.round
}

// assignIndex gives the commit index to the reads that waited for the first commit of the term.
func (q *readQueue) assignIndex(commitIndex int) {
	for i := range q.pending {
		if q.pending[i].index == 0 {
			q.pending[i].index = commitIndex
		}
	}
}

// confirm moves the reads up to a round to done, if they have their index.
func (q *readQueue) confirm(round int, done []ReadDone) []ReadDone {
	count := 0
	for _, r := range q.pending {
		if r.round > round || r.index == 0 {
			break
		}
		done = append(done, ReadDone{ID: r.id, Index: r.index, OK: true})
		count++
	}
	q.pending = slices.Delete(q.pending, 0, count)
	return done
}

// fail moves all reads to done, as failed.
func (q *readQueue) fail(done []ReadDone) []ReadDone {
	for _, r := range q.pending {
		done = append(done, ReadDone{ID: r.id})
	}
	q.pending = nil
	return done
}
