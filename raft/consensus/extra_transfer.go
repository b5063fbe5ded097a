package consensus

import "time"

// Transfer asks the leader to transfer leadership to a peer (dissertation §3.10).
type Transfer struct{ To int }

func (Transfer) event() {}

// TransferDone answers a Transfer.
type TransferDone struct {
	To int
	OK bool
}

// TimeoutNowArgs asks the peer to start an election at once.
type TimeoutNowArgs struct {
	Term     int
	LeaderID int
	Header   string `json:"-"`
}

// TimeoutNowReply answers a TimeoutNowArgs.
type TimeoutNowReply struct {
	Term   int
	Header string `json:"-"`
}

func (*TimeoutNowArgs) message()  {}
func (*TimeoutNowReply) message() {}

// transfer is a leadership transfer in progress. It outlives this node's leadership: the transfer
// succeeds when this node hears from the target as the new leader.
type transfer struct {
	to    int           // the target; nobody if there is no transfer
	due   time.Duration // when the transfer fails
	asked bool          // TimeoutNow was sent since the last heartbeat
}

var noTransfer = transfer{to: nobody, due: never}

// startTransfer starts a leadership transfer: the leader refuses new commands, brings the target's
// log up to date, and asks the target to start an election at once. The transfer fails after an
// election timeout.
func (n *Node) startTransfer(to int) {
	switch {
	case n.role != Leader || !n.voters.has(to) || n.ext.transfer.to != nobody:
		n.out.Transferred = &TransferDone{To: to}
	case to == n.cfg.ID:
		n.out.Transferred = &TransferDone{To: to, OK: true}
	default:
		n.ext.transfer = transfer{to: to, due: n.now + n.cfg.ElectionTimeout}
	}
}

// Transferring reports whether this node leads, but refuses commands because of a transfer.
func (n *Node) Transferring() bool { return n.role == Leader && n.ext.transfer.to != nobody }

// sendTimeoutNow asks the transfer's target to start an election, once it has the whole log. The
// request may get lost, so it is repeated with each heartbeat; a candidate ignores it.
func (n *Node) sendTimeoutNow() {
	t := &n.ext.transfer
	if t.to == nobody || t.asked {
		return
	}
	if p := n.lead.peer(t.to); p == nil || p.matchIndex < n.log.lastIndex() {
		return
	}
	t.asked, n.ext.lead.sentTimeoutNow = true, true
	n.send(t.to, &TimeoutNowArgs{Term: n.currentTerm, LeaderID: n.cfg.ID})
}

// endTransfer ends the transfer in progress, if there is one. The transfer has succeeded if
// newLeader, which may be nobody, is its target.
func (n *Node) endTransfer(newLeader int) {
	if n.ext.transfer.to != nobody {
		n.out.Transferred = &TransferDone{To: n.ext.transfer.to, OK: newLeader == n.ext.transfer.to}
		n.ext.transfer = noTransfer
	}
}

// handleTimeoutNow starts an election at the leader's request.
func (n *Node) handleTimeoutNow(m *TimeoutNowArgs) *TimeoutNowReply {
	if m.Term == n.currentTerm && n.role == Follower && n.leader == m.LeaderID {
		n.campaign(Candidate)
		if n.role == Candidate {
			n.candidate.request.Transfer = true // it leaves with the next Take
		}
	}
	return &TimeoutNowReply{Term: n.currentTerm}
}
