package consensus

import "slices"

// pendingRead is a read that waits for a quorum to acknowledge its round.
type pendingRead struct {
	id    uint64
	index int // 0 until this leader has committed an entry of its term
	round int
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
	if n.role != Leader || n.transfer.to != nobody && n.log.lastIndex() < n.lead.termStart {
		n.out.Reads = append(n.out.Reads, ReadDone{ID: id})
		return
	}
	l := &n.lead
	r := pendingRead{id: id}
	if n.log.term(n.commitIndex) == n.currentTerm {
		if n.leased() {
			n.out.Reads = append(n.out.Reads, ReadDone{ID: id, Index: n.commitIndex, OK: true})
			return
		}
		r.index = n.commitIndex
	} else if n.log.lastIndex() < l.termStart {
		n.appendOwn(Entry{Term: n.currentTerm, NoOp: true})
	}
	r.round = l.nextRound()
	l.reads = append(l.reads, r)
	n.finishReads()
}

// nextRound returns a round of appends that has not been sent yet. The next Take sends it.
func (l *leaderState) nextRound() int {
	if l.round == l.roundSent { // replies to appends that were sent already prove nothing
		l.round++
	}
	return l.round
}

// acknowledgeRound records that a peer has answered an append of a round, and so did not follow
// another leader at that time.
func (n *Node) acknowledgeRound(p *progress, round int) {
	if round > p.round && round <= n.lead.round {
		p.round = round
		n.finishReads()
	}
}

// assignReadIndex gives the commit index to the reads that waited for the first commit of the
// term.
func (n *Node) assignReadIndex() {
	for i := range n.lead.reads {
		if n.lead.reads[i].index == 0 {
			n.lead.reads[i].index = n.commitIndex
		}
	}
	n.finishReads()
}

// finishReads answers the reads whose round a quorum has acknowledged.
func (n *Node) finishReads() {
	l := &n.lead
	if len(l.reads) == 0 {
		return
	}
	l.peer(n.cfg.ID).round = l.round
	round := n.quorumReached(func(id int) int { return l.peer(id).round })
	done := 0
	for _, r := range l.reads {
		if r.round > round || r.index == 0 {
			break
		}
		n.out.Reads = append(n.out.Reads, ReadDone{ID: r.id, Index: r.index, OK: true})
		done++
	}
	l.reads = slices.Delete(l.reads, 0, done)
}
