package consensus

import "time"

const never = time.Duration(1<<63 - 1)

// transferState is a leadership transfer in progress (dissertation §3.10). It outlives this node's
// leadership: the transfer succeeds when this node hears from the target as the new leader.
type transferState struct {
	to    int           // the target; nobody if there is no transfer
	due   time.Duration // when the transfer fails
	asked bool          // TimeoutNow was sent since the last heartbeat
}

// startTransfer starts a leadership transfer: the leader refuses new commands, brings the target's
// log up to date, and asks the target to start an election at once. The transfer fails after an
// election timeout.
func (n *Node) startTransfer(to int) {
	switch {
	case n.role != Leader || !n.members().votes(to) || n.transfer.to != nobody:
		n.out.Transferred = &TransferDone{To: to}
	case to == n.cfg.ID:
		n.out.Transferred = &TransferDone{To: to, OK: true}
	default:
		n.transfer = transferState{to: to, due: n.now + n.cfg.ElectionTimeout}
		n.sendTimeoutNow()
	}
}

// Transferring reports whether this node leads, but refuses commands because of a transfer.
func (n *Node) Transferring() bool { return n.role == Leader && n.transfer.to != nobody }

// sendTimeoutNow asks the transfer's target to start an election, once it has the whole log. The
// request may get lost, so it is repeated with each heartbeat; a candidate ignores it.
func (n *Node) sendTimeoutNow() {
	t := &n.transfer
	if t.to == nobody || t.asked {
		return
	}
	if p := n.lead.peer(t.to); p == nil || p.matchIndex < n.log.lastIndex() {
		return
	}
	t.asked, n.lead.sentTimeoutNow = true, true
	m := &TimeoutNowArgs{Term: n.currentTerm, LeaderID: n.cfg.ID}
	n.out.Messages = append(n.out.Messages, Send{t.to, m})
}

// endTransfer ends the transfer in progress, if there is one. The transfer has succeeded if
// newLeader, which may be nobody, is its target.
func (n *Node) endTransfer(newLeader int) {
	if n.transfer.to != nobody {
		n.out.Transferred = &TransferDone{To: n.transfer.to, OK: newLeader == n.transfer.to}
		n.transfer = transferState{to: nobody, due: never}
	}
}

// handleTimeoutNow starts an election at the leader's request.
func (n *Node) handleTimeoutNow(m *TimeoutNowArgs) *TimeoutNowReply {
	if m.Term == n.currentTerm && n.role == Follower && n.leader == m.LeaderID {
		n.campaign(campaignTransfer)
	}
	return &TimeoutNowReply{Term: n.currentTerm}
}
