package consensus

import (
	"cmp"
	"time"
)

// The extensions wrap the rules of Figures 2 and 13, which call them before and after each step,
// each message (extra_receive.go) and each Take (extra_take.go). Most extensions only react, in
// afterStep, to what the rules have done to the term, the role and the log.

// extensions is the state of all extensions.
type extensions struct {
	committed int  // commitIndex as of the last step
	isTick    bool // the present step is a Tick

	members  membership
	transfer transfer
	backlog  backlog
	inbound  inbound
	lead     leadership
	spare    *Output // an empty one, for reuse; nil if there is none
}

// leadership is the state of the extensions that only a leader has. It is zero at other servers.
type leadership struct {
	term           int
	quorumDue      time.Duration // when to check that a quorum still answers
	commitDue      time.Duration // when to announce a new commit index; never if there is none
	reads          readQueue
	change         memberChange
	tail           log  // compacted entries that followers still need: see extra_tail.go
	sentTimeoutNow bool // in this term, which ends its leases
	retiredSeq     int  // the highest sequence number that a dropped link has used
}

const never = time.Duration(1<<63 - 1)

// StepDown makes a leader or candidate a follower of its term.
type StepDown struct{}

func (StepDown) event() {}

func (n *Node) startExtensions(restored Restored) {
	n.ext = extensions{committed: n.commitIndex, transfer: noTransfer}
	n.ext.inbound = newInbound(&n.cfg)
	n.restoreMembers(restored)
}

// beforeStep handles the events and timers of the extensions. It returns the event for the rules,
// which ignore one that they don't know.
func (n *Node) beforeStep(event Event) Event {
	_, n.ext.isTick = event.(Tick)
	switch ev := event.(type) {
	case Tick:
		n.tickExtensions()
	case Propose:
		if n.Transferring() {
			n.out.Proposed = append(n.out.Proposed, Proposed{Term: n.currentTerm})
			return nil
		}
	case Compact:
		n.keepTail(ev.Index, len(ev.Snapshot))
	case CompactSaved:
		n.keepTail(ev.Index, ev.Size)
		return Compact{Index: ev.Index}
	case ProposeBatch:
		n.proposeBatch(ev.Entries)
	case RequestFailed:
		n.requestFailed(ev)
	case Read:
		n.read(ev.ID)
	case Transfer:
		n.startTransfer(ev.To)
	case ChangeMembers:
		n.changeMembers(ev)
	case CancelChange:
		n.cancelChange(ev.ID)
	case StepDown:
		if n.role != Follower {
			n.becomeFollower(nobody)
		}
	case Saved:
		n.saved(ev)
	case Loaded:
		n.loaded(ev)
	case Unapplied:
		n.ext.backlog = backlog{unapplied: ev.Bytes, full: ev.Bytes >= n.cfg.MaxBacklogBytes}
	case Alive:
		n.alive(ev)
	}
	return event
}

// tickExtensions fires the timers of the extensions.
func (n *Node) tickExtensions() {
	if n.now >= n.ext.transfer.due {
		n.endTransfer(nobody)
	}
	if n.role == Leader && n.now >= n.ext.lead.quorumDue {
		n.checkQuorum()
	}
	if n.role != Leader {
		return
	}
	if n.now >= n.lead.heartbeatDue {
		for _, p := range n.lead.peers {
			p.link.sender.Resume()
		}
		n.dropRemoved()
		n.ext.transfer.asked = false
	}
	if n.now >= n.ext.lead.commitDue {
		n.announceCommit()
	}
}

// extensionsDue returns when the next timer of an extension is due.
func (n *Node) extensionsDue() time.Duration {
	due := n.ext.transfer.due
	if n.role == Leader {
		due = min(due, n.ext.lead.quorumDue, n.ext.lead.commitDue)
		for _, p := range n.lead.peers {
			due = min(due, p.link.sender.Deadline(n.now))
		}
	}
	return due
}

// afterStep lets the extensions follow what the step has changed.
func (n *Node) afterStep() {
	n.followRole()
	n.followTerm()
	n.followLog()
	if n.commitIndex > n.ext.committed {
		n.followCommit()
	}
	if n.role == Leader {
		n.sendTimeoutNow()
		n.advanceChange()
		n.followLog()
		n.leaveOnceReplaced()
		n.followRole()
	}
}

// followRole drops or creates the state of a leader, if this node has ceased or begun to be one.
func (n *Node) followRole() {
	l := &n.ext.lead
	if l.term != 0 && !n.leadsIn(l.term) {
		n.endChange(ErrNotLeader)
		n.out.Reads = l.reads.fail(n.out.Reads)
		*l = leadership{}
	}
	if l.term == 0 && n.role == Leader {
		l.term, l.quorumDue, l.commitDue = n.currentTerm, n.now+n.cfg.ElectionTimeout, never
		for _, p := range n.lead.peers {
			n.connect(p)
		}
		n.syncPeers()
	}
}

// followLog notes what was written to the log, and what was compacted.
func (n *Node) followLog() {
	out := n.out
	if first := n.log.changed; first > 0 {
		n.log.changed, out.Changed = 0, min(cmp.Or(out.Changed, first), first)
		if n.role != Leader { // a leader knows which of its entries are configurations
			n.readMembers(n.ext.members.configs, first)
		}
	}
	if s := out.Snapshot; s != nil {
		out.Changed = n.log.firstKept(out.Changed)
		m := &n.ext.members
		m.configs = m.configs.compact(s.Index)
		s.Members = m.configs.encodedAt(s.Index)
	}
}

// followCommit runs when entries were committed, or a snapshot was installed.
func (n *Node) followCommit() {
	if n.hasInstalled() {
		n.ext.backlog = backlog{}
	}
	first := max(n.ext.committed, n.log.snapshotIndex) + 1
	n.ext.backlog.unapplied += n.log.size(first, n.commitIndex)
	n.ext.committed = n.commitIndex
	n.ext.inbound.receiver.Committed(n.commitIndex)
	if n.role == Leader {
		n.scheduleAnnouncement()
		n.ext.lead.reads.assignIndex(n.commitIndex)
		n.finishReads()
	}
}

// hasInstalled reports whether this step has installed a leader's snapshot.
func (n *Node) hasInstalled() bool { return n.log.snapshotIndex > n.ext.committed }
