package consensus

import (
	"time"

	"6.824/raft/consensus/internal/flow"
)

// A link is what the extensions know of a peer. Above all, it follows the peer's nextIndex and
// matchIndex with a sender of package flow.
//
// The paper's leader repeats unacknowledged entries with every heartbeat. Here the sender records
// each request and each reply. It takes a request for lost if its call fails or its reply is
// overdue, and only then are its entries sent again.
type link struct {
	state    linkState
	sender   flow.Sender
	snapshot *Snapshot // being sent; nil in other states

	nextIndex, matchIndex int // of the progress, as of the last reply

	// Messages to the peer have sequence numbers, which replies echo.
	staleSeq int // messages up to here were sent by an earlier link: ignore their replies
	matchSeq int // messages after this one were sent when matchIndex had its present value

	commitSent   int           // the latest commit index that was sent
	roundSent    int           // the latest round of reads that was sent
	round        int           // the latest one that the peer has acknowledged
	active       bool          // the peer has answered since the last quorum check
	answeredSend time.Duration // the send time of the latest message that it has answered
	full         bool          // it takes no entries for now: see extra_backlog.go
	lostIndex    int           // an index that it has acknowledged, but then did not have, or 0
	leaving      leaving       // zero unless the peer is being removed
}

type linkState uint8

const (
	probing         linkState = iota // nextIndex is a guess: one append at a time
	replicating                      // appends are pipelined (dissertation §10.2)
	sendingSnapshot                  // the peer needs compacted entries
)

func (c *Config) flow() flow.Config {
	return flow.Config{
		Heartbeat: c.Heartbeat, ElectionTimeout: c.ElectionTimeout,
		MaxInflight: c.MaxInflight, MaxInflightBytes: c.MaxInflightBytes,
		MaxTransferBytes: c.MaxTransferBytes, SnapshotRate: c.SnapshotRate,
		MaxSnapshotBytes: c.MaxSnapshotBytes,
	}
}

// connect gives a new progress its link.
func (n *Node) connect(p *progress) {
	staleSeq := n.ext.lead.retiredSeq
	p.link = link{nextIndex: p.nextIndex, staleSeq: staleSeq, active: true}
	p.link.sender = flow.NewSender(n.cfg.flow(), n.now, staleSeq)
	p.link.sender.StartLog(p.nextIndex)
}

// disconnect makes sure that late replies on p's link don't count for a later one.
func (n *Node) disconnect(p *progress) {
	n.ext.lead.retiredSeq = max(n.ext.lead.retiredSeq, p.link.sender.LastSeq())
}

// answered records a reply, and returns the request that it answers.
func (l *link) answered(now time.Duration, seq int) flow.Request {
	request := l.sender.Answered(now, seq)
	l.active = l.active || request.Known()
	l.answeredSend = max(l.answeredSend, request.SentAt())
	return request
}

// followProgress brings a link up to date, after the rules have handled a reply.
func (n *Node) followProgress(p *progress, success bool) {
	l := &p.link
	hasAdvanced := p.matchIndex > l.matchIndex
	if hasAdvanced {
		l.matchSeq = l.sender.LastSeq()
		if n.lacksCommit(p) {
			n.scheduleAnnouncement()
		}
	}
	switch {
	case l.state == sendingSnapshot:
		if p.matchIndex >= l.snapshot.Index {
			l.state, l.snapshot = replicating, nil
			l.sender.StartLog(p.nextIndex)
		}
	case p.nextIndex < l.nextIndex: // a new guess
		l.sender.StartLog(p.nextIndex)
	case l.state == replicating || p.nextIndex == p.matchIndex+1 && (success || hasAdvanced):
		l.state = replicating
		l.sender.Confirm(p.matchIndex)
	}
	l.nextIndex, l.matchIndex = p.nextIndex, p.matchIndex
}

// appendDelivered tells the sender what has become of the entries of a request.
func (l *link) appendDelivered(request flow.Request, m *AppendEntriesReply) {
	if l.state == replicating {
		l.sender.Delivered(request, m.Held, flow.Position{Index: m.Match + 1, Offset: m.Offset})
	}
}

// chunkDelivered tells the sender what has become of the chunk of a request.
func (l *link) chunkDelivered(request flow.Request, m *InstallSnapshotReply) {
	if l.state == sendingSnapshot && m.LastIncludedIndex == l.snapshot.Index {
		l.sender.Delivered(request, m.Held, flow.Position{Offset: m.Offset})
	}
}

// detectLosses schedules retransmissions.
func (l *link) detectLosses(now time.Duration) {
	l.sender.DetectLosses(now)
	if l.state != probing {
		l.sender.ResendDiscarded()
	}
}

// RequestFailed reports that a request of this node will get no reply. The peer may have received
// it all the same.
type RequestFailed struct {
	To  int
	Msg Message
}

func (RequestFailed) event() {}

func (n *Node) requestFailed(ev RequestFailed) {
	p := n.lead.peer(ev.To)
	if p == nil {
		return
	}
	switch m := ev.Msg.(type) {
	case *AppendEntriesArgs:
		if m.Term == n.currentTerm {
			p.link.sender.Failed(m.Seq)
		}
	case *InstallSnapshotArgs:
		if m.Term == n.currentTerm {
			p.link.sender.Failed(m.Seq)
		}
	}
}
