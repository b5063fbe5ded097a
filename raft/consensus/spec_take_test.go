package consensus

import (
	"bytes"
)

// checkedTake is Take, and returns an error if the node breaks a rule.
func checkedTake(n *Node, writing bool) (Output, error) {
	s := beginStep(n)
	out := n.Take(writing)
	s.out = added(s.was.out, out)
	s.writes(out, writing)
	s.must(len(out.Apply) == 0 || n.Status().Applied == out.Apply[len(out.Apply)-1].LastIndex,
		"Applied is the last index that was taken")
	s.must(n.role == Leader || len(s.out.Messages) == 0, "only a leader replicates")
	s.must(n.ext.lead.reads.roundSent == n.ext.lead.reads.round, "a new round is sent at once")
	due := n.ext.transfer.due
	switch n.role {
	case Leader:
		due = min(due, n.lead.heartbeatDue, n.ext.lead.quorumDue, n.ext.lead.commitDue)
	case Follower:
		due = min(due, n.electionDue)
	default:
		due = min(due, n.electionDue, n.candidate.retryDue)
	}
	for _, p := range n.lead.peers {
		due = min(due, p.link.sender.Deadline(n.now))
		s.replicates(s.was.lead.peer(p.id), p)
	}
	s.must(n.Deadline() == due, "the deadline is that of the first timer")
	return *out, s.err("Take")
}

func (s *step) writes(out *Output, writing bool) {
	was, is := s.was, s.is
	s.must((out.HardState != nil) == was.hardChanged && !is.hardChanged, "a vote is written once")
	s.must(out.Changed == was.out.Changed && is.out.Changed == 0, "a change is reported once")
	first := was.log.unwritten
	s.must(out.Parallel == (is.role == Leader && out.HardState == nil && out.Snapshot == nil &&
		(first == 0 || is.Term(first) == is.currentTerm) &&
		was.unwrittenBytes() <= is.cfg.MaxInflightBytes),
		"exactly a leader's own entries are written in parallel, unless they are too many")
	if first == 0 || out.Parallel && writing {
		s.must(out.First == 0 && out.Entries.Count == 0 && is.log.unwritten == first,
			"entries wait for a busy disk")
	} else {
		s.must(out.First == first && first+out.Entries.Count == is.log.lastIndex()+1 &&
			is.log.unwritten == 0, "all unwritten entries are written, once")
	}
	if out.HardState != nil || out.Snapshot != nil || out.First > 0 {
		s.must(out.Written == Written{is.currentTerm, is.log.lastIndex()},
			"a write covers the whole log")
	} else {
		s.must(out.Written == Written{},
			"there is no write")
	}
}

// replicates has the rules for the messages to one peer.
func (s *step) replicates(was, p *progress) {
	n, appends, chunks := s.is, 0, 0
	newRound := was.link.roundSent < n.ext.lead.reads.round
	for _, sent := range s.out.Messages {
		if sent.To != p.id {
			continue
		}
		switch m := sent.Msg.(type) {
		case *AppendEntriesArgs:
			s.must(m.Entries.Count > 0 || appends == 0 && (newRound || was.mustSend && chunks == 0),
				"an empty append is sent only if a message is due, and there is no other")
			appends++
			s.describesLog(p, m)
		case *InstallSnapshotArgs:
			chunks++
			data := p.link.snapshot.Data[m.Offset:]
			s.must(m.LastIncludedIndex == p.link.snapshot.Index && bytes.HasPrefix(data, m.Data) &&
				m.Done == (len(m.Data) == len(data)) && len(m.Data) <= n.cfg.SnapshotChunk,
				"a chunk is a part of the snapshot")
		}
	}
	if p.link.leaving.index > n.commitIndex {
		s.must(appends+chunks == 0, "nothing is sent before a removal is committed")
		return
	}
	s.must(!p.mustSend && (appends > 0 || !newRound && (chunks > 0 || !was.mustSend)),
		"a message that is due is sent")
	s.must(p.link.state != probing || appends <= 1, "there is one probe at a time")
	if p.link.snapshot != was.link.snapshot {
		s.must(p.nextIndex == p.matchIndex+1 && p.link.snapshot.Index == n.log.snapshotIndex &&
			(was.link.snapshot == nil && was.nextIndex <= n.tailStart() ||
				was.link.snapshot != nil && was.link.snapshot.Index < n.tailStart()),
			"only a peer that needs compacted entries is sent the latest snapshot")
	}
}

func (s *step) describesLog(p *progress, m *AppendEntriesArgs) {
	n := s.is
	s.must(m.Term == n.currentTerm && m.PrevLogTerm == sentTerm(n, m.PrevLogIndex) &&
		m.LeaderCommit == n.commitIndex && p.link.commitSent == n.commitIndex &&
		m.Round == n.ext.lead.reads.round,
		"an append describes the leader")
	s.must(m.Acked == (p.link.state == probing && p.link.lostIndex > 0 &&
		m.PrevLogIndex <= p.link.lostIndex &&
		n.members().votes(p.id)), "only a voter that has lost an entry is told to stop")
	if m.Entries.Count == 0 {
		s.must(m.PrevLogIndex == max(p.nextIndex-1, n.log.snapshotIndex),
			"a heartbeat precedes nextIndex")
		return
	}
	s.must(m.PrevLogIndex >= p.nextIndex-1 && p.link.state != sendingSnapshot,
		"entries are sent from nextIndex on")
	s.must(len(m.Entries.List()[0].Data) <= n.cfg.MaxBatchBytes &&
		(m.Entries.Count == 1 || m.Entries.Size() <= n.cfg.MaxBatchBytes), "an append is bounded")
	for i, e := range m.Entries.List() {
		own := n.logAfter(m.PrevLogIndex).entry(m.PrevLogIndex + 1 + i)
		s.must(e.Term == own.Term && bytes.HasPrefix(own.Data[m.Offset:], e.Data) &&
			m.More == (m.Offset+len(e.Data) < len(own.Data)), "an append has the log's entries")
	}
}
