package consensus

import "bytes"

// fromLeader reports whether a request of a term may be a leader's, and checks that the node then
// follows its sender.
func (s *step) fromLeader(from, term int, wellFormed bool) bool {
	was, is := s.was, s.is
	if term < max(was.currentTerm, 1) || was.role == Leader && term == was.currentTerm ||
		!wellFormed {
		s.must(s.unchanged(), "a request of no present leader changes nothing")
		return false
	}
	s.must(is.role == Follower && is.currentTerm == term && is.leader == from &&
		is.follower.heardAt == is.now && s.timerReset(), "a leader is followed")
	s.must(is.ext.transfer.to == nobody && is.ext.members.notice.index == 0,
		"a leader's request ends a transfer, and overrules a notice of removal")
	if term > was.currentTerm {
		was.follower.matched, was.follower.leaderCommit, s.held = 0, 0, false
	}
	return true
}

func (s *step) sameLog() bool {
	was, is := &s.was.log, &s.is.log
	return is.lastIndex() == was.lastIndex() && is.lastTerm() == was.lastTerm() &&
		is.snapshotIndex == was.snapshotIndex && s.is.out.Changed == s.was.out.Changed
}

// possible reports whether a leader of m's term can have its entries.
func (s *step) possible(m *AppendEntriesArgs) bool {
	was, term := s.was, max(m.PrevLogTerm, 1)
	for i, e := range m.Entries.List() {
		index := m.PrevLogIndex + 1 + i
		settled := index <= was.commitIndex ||
			m.Term == was.currentTerm && index <= was.follower.matched
		if e.Term < term || e.Term > m.Term ||
			settled && index >= was.log.snapshotIndex && was.Term(index) != e.Term {
			return false
		}
		term = e.Term
	}
	return len(m.Entries.List()) == m.Entries.Count
}

func (s *step) appendRequest(from int, m *AppendEntriesArgs, reply AppendEntriesReply) {
	was, is, prev := s.was, s.is, m.PrevLogIndex
	part := m.Offset != 0 || m.More
	wellFormed := prev >= 0 && m.PrevLogTerm >= 0 && (!part || m.Entries.Count == 1) &&
		prev <= maxIndex && s.possible(m)
	if !s.fromLeader(from, m.Term, wellFormed) {
		s.must(reply == AppendEntriesReply{Term: was.currentTerm, PrevLogIndex: prev} &&
			heldAppends(is) > 0 == s.held, "a refused request is neither numbered nor held")
		return
	}
	s.must(reply.Term == m.Term && reply.Seq == m.Seq && reply.Round == m.Round &&
		reply.Match == is.follower.matched,
		"a reply names its request, and the matching part of the log")
	s.must(is.follower.leaderCommit == max(was.follower.leaderCommit, m.LeaderCommit) &&
		is.commitIndex == max(was.commitIndex, min(is.follower.leaderCommit, is.follower.matched)),
		"a follower commits what it shares of its leader's committed log")
	if s.held || part { // the log may take other entries than those of m
		return
	}

	matches := prev < was.log.snapshotIndex || was.Term(prev) == m.PrevLogTerm
	s.must((s.out.Err != nil) == (m.Acked && !matches) || was.out.Err != nil,
		"exactly a server that lacks an acknowledged entry stops")
	want := AppendEntriesReply{Term: m.Term, Seq: m.Seq, Round: m.Round,
		Match: was.follower.matched}
	end, differs := max(prev, was.log.snapshotIndex), false
	for i := end - prev; matches && i < m.Entries.Count; i++ {
		end++
		differs = differs || was.Term(end) != m.Entries.List()[i].Term
	}
	switch {
	case matches && differs:
		want.Success, want.Match = true, end
		last, _ := is.Entry(end)
		s.must(is.log.lastIndex() == end &&
			bytes.Equal(last.Data, m.Entries.List()[end-prev-1].Data),
			"new entries replace those that conflict, and all after them")
	case matches:
		want.Success, want.Match = true, max(was.follower.matched, end)
	case prev > was.log.lastIndex():
		want.PrevLogIndex, want.ConflictIndex = prev, was.log.lastIndex()+1
	default:
		want.PrevLogIndex, want.ConflictTerm = prev, was.Term(prev)
		want.ConflictIndex = was.log.snapshotIndex + 1
		for want.ConflictIndex < prev && was.Term(want.ConflictIndex) != want.ConflictTerm {
			want.ConflictIndex++
		}
	}
	want.Held = !matches && m.Entries.Count > 0 && m.Entries.Size() <= is.cfg.MaxInflightBytes
	s.must(reply == want, "an append succeeds if it continues the log, or else names the conflict")
	s.must(matches && differs || s.sameLog(), "only new entries change the log")
}

func (s *step) installRequest(from int, m *InstallSnapshotArgs, reply InstallSnapshotReply) {
	was, is, index, term := s.was, s.is, m.LastIncludedIndex, m.LastIncludedTerm
	if !s.fromLeader(from, m.Term, term >= 1 && term <= m.Term && index <= maxIndex) {
		s.must(reply == InstallSnapshotReply{Term: was.currentTerm}, "a refusal is not numbered")
		return
	}
	bare := InstallSnapshotReply{Term: m.Term, Seq: m.Seq, LastIncludedIndex: index,
		Installed: index <= is.commitIndex}
	if index > was.commitIndex {
		bare.Held, bare.Offset = reply.Held, reply.Offset
	}
	s.must(reply == bare, "only a chunk of a useful snapshot is held")
	if index <= was.commitIndex || !reply.Installed {
		s.must(s.sameLog() && is.commitIndex == was.commitIndex, "only an install changes the log")
		return
	}
	last := index
	if was.Term(index) == term {
		last = was.log.lastIndex()
	}
	s.must(reply.Held && reply.Offset == 0 && is.log.lastIndex() == last &&
		is.commitIndex == index && is.follower.matched == index,
		"an install keeps the entries after the snapshot if the log has its last entry")
	s.savesSnapshot(index, term)
	s.must(len(s.out.Apply) == 1 && s.out.Apply[0].LastIndex == index &&
		s.out.Apply[0].Snapshot != nil, "the service gets an installed snapshot")
}

func (s *step) savesSnapshot(index, term int) {
	saved, members := s.out.Snapshot, s.is.ext.members.configs[0]
	s.must(saved != nil && saved.Index == index && saved.Term == term &&
		s.is.log.snapshotIndex == index && s.is.log.snapshotTerm == term &&
		(members.index == 0 && saved.Members == nil ||
			members.index > 0 && bytes.Equal(saved.Members, members.encode())),
		"a snapshot is written with the members at its index")
}

func (s *step) compact(ev Compact) {
	was, is := s.was, s.is
	if ev.Index <= was.log.snapshotIndex || ev.Index > was.commitIndex {
		s.must(s.unchanged() && s.out.Snapshot == nil, "only a newer, committed state compacts")
		return
	}
	s.savesSnapshot(ev.Index, was.Term(ev.Index))
	base := ev.Index
	for _, p := range was.lead.peers {
		has := p.matchIndex
		if p.link.snapshot != nil {
			has = p.link.snapshot.Index
		}
		if p.link.state != probing && p.link.sender.Responsive(is.now) &&
			was.tailStart() <= has && has < base &&
			was.sizeOf(has, ev.Index) <= max(len(ev.Snapshot), is.cfg.TailBytes) {
			base = has
		}
	}
	s.must(is.tailStart() == base && sentTerm(is, base) == sentTerm(was, base) &&
		is.log.lastIndex() == was.log.lastIndex(),
		"a leader keeps exactly the tail that a responsive follower needs, if that is small")
}
