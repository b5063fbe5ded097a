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
		is.heardAt == is.now && s.timerReset(), "a leader is followed")
	s.must(is.transfer.to == nobody && is.removalNotice.index == 0,
		"a leader's request ends a transfer, and overrules a notice of removal")
	if term > was.currentTerm {
		was.matched, was.leaderCommit, s.held = 0, 0, false
	}
	return true
}

func (s *step) sameLog() bool {
	was, is := &s.was.log, &s.is.log
	return is.lastIndex() == was.lastIndex() && is.lastTerm() == was.lastTerm() &&
		is.snapshotIndex == was.snapshotIndex && is.changed == was.changed
}

func (s *step) appendRequest(from int, m *AppendEntriesArgs, reply AppendEntriesReply) {
	was, is, prev := s.was, s.is, m.PrevLogIndex
	part := m.Offset != 0 || m.More
	wellFormed := prev >= 0 && m.PrevLogTerm >= 0 && (!part || m.Entries.Count == 1)
	if !s.fromLeader(from, m.Term, wellFormed) {
		s.must(reply == AppendEntriesReply{Term: was.currentTerm, PrevLogIndex: prev} &&
			heldAppends(is) > 0 == s.held, "a refused request is neither numbered nor held")
		return
	}
	s.must(reply.Term == m.Term && reply.Seq == m.Seq && reply.Round == m.Round &&
		reply.Match == is.matched, "a reply names its request, and the matching part of the log")
	s.must(is.leaderCommit == max(was.leaderCommit, m.LeaderCommit) &&
		is.commitIndex == max(was.commitIndex, min(is.leaderCommit, is.matched)),
		"a follower commits what it shares of its leader's committed log")
	if s.held || part { // the log may take other entries than those of m
		return
	}

	matches := prev < was.log.snapshotIndex || was.Term(prev) == m.PrevLogTerm
	s.must((s.out.Err != nil) == (m.Acked && !matches) || was.out.Err != nil,
		"exactly a server that lacks an acknowledged entry stops")
	want := AppendEntriesReply{Term: m.Term, Seq: m.Seq, Round: m.Round, Match: was.matched}
	end, sound, differs := max(prev, was.log.snapshotIndex), matches, false
	for i, term := end-prev, max(was.Term(end), 1); sound && i < m.Entries.Count; i++ {
		e := m.Entries.List()[i]
		end++
		differs = differs || was.Term(end) != e.Term
		sound = term <= e.Term && e.Term <= m.Term && !(differs && end <= was.commitIndex)
		term = e.Term
	}
	switch {
	case sound && differs:
		want.Success, want.Match = true, end
		last, _ := is.Entry(end)
		s.must(is.log.lastIndex() == end &&
			bytes.Equal(last.Data, m.Entries.List()[end-prev-1].Data),
			"new entries replace those that conflict, and all after them")
	case sound:
		want.Success, want.Match = true, max(was.matched, end)
	case prev > was.log.lastIndex():
		want.PrevLogIndex, want.ConflictIndex = prev, was.log.lastIndex()+1
	case !matches:
		want.PrevLogIndex, want.ConflictTerm = prev, was.Term(prev)
		want.ConflictIndex = was.log.snapshotIndex + 1
		for want.ConflictIndex < prev && was.Term(want.ConflictIndex) != want.ConflictTerm {
			want.ConflictIndex++
		}
	}
	want.Held = !sound && m.Entries.Count > 0 && m.Entries.Size() <= is.cfg.MaxInflightBytes
	s.must(reply == want, "an append succeeds if it continues the log, or else names the conflict")
	s.must(sound && differs || s.sameLog(), "only new entries change the log")
}

func (s *step) installRequest(from int, m *InstallSnapshotArgs, reply InstallSnapshotReply) {
	was, is, index, term := s.was, s.is, m.LastIncludedIndex, m.LastIncludedTerm
	if !s.fromLeader(from, m.Term, true) {
		s.must(reply == InstallSnapshotReply{Term: was.currentTerm}, "a refusal is not numbered")
		return
	}
	bare := InstallSnapshotReply{Term: m.Term, Seq: m.Seq, LastIncludedIndex: index,
		Installed: index <= is.commitIndex}
	if index > was.commitIndex && term >= 1 && term <= m.Term && index <= maxIndex {
		bare.Held, bare.Offset = reply.Held, reply.Offset
	}
	s.must(reply == bare, "only a chunk of a possible and useful snapshot is held")
	if index <= was.commitIndex || !reply.Installed {
		s.must(s.sameLog() && is.commitIndex == was.commitIndex, "only an install changes the log")
		return
	}
	last := index
	if was.Term(index) == term {
		last = was.log.lastIndex()
	}
	s.must(reply.Held && reply.Offset == 0 && is.log.lastIndex() == last && is.log.base == index &&
		is.commitIndex == index && is.matched == index,
		"an install keeps the entries after the snapshot if the log has its last entry")
	s.savesSnapshot(index, term)
	s.must(len(s.out.Apply) == 1 && s.out.Apply[0].LastIndex == index &&
		s.out.Apply[0].Snapshot != nil, "the service gets an installed snapshot")
}

func (s *step) savesSnapshot(index, term int) {
	saved, members := s.out.Snapshot, s.is.configs[0]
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
		if p.snapshot != nil {
			has = p.snapshot.Index
		}
		if p.id != is.cfg.ID && p.state != probing && p.sender.Responsive(is.now) &&
			was.log.base <= has && has < base &&
			was.log.size(has+1, ev.Index) <= max(len(ev.Snapshot), is.cfg.TailBytes) {
			base = has
		}
	}
	s.must(is.log.base == base && is.log.baseTerm == was.Term(base) &&
		is.log.lastIndex() == was.log.lastIndex(),
		"the log keeps exactly the tail that a responsive follower needs, if that is small")
}
