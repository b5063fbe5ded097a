package consensus

import (
	"slices"
	"time"
)

// leading has the rules for all events after which the node leads.
func (s *step) leading(ev Event) {
	was, is, l := s.was, s.is, &s.is.lead
	want := is.members().servers()
	for i, p := range l.peers {
		s.must(i == 0 || l.peers[i-1].id < p.id, "the peers are in order")
		s.must((p.leaving.index == 0) == (p.id == is.cfg.ID || is.members().has(p.id)),
			"exactly a removed peer is leaving")
		s.must((p.state == sendingSnapshot) == (p.snapshot != nil),
			"only a transfer has a snapshot")
		if before := was.lead.peer(p.id); before != nil && p.leaving.index > 0 {
			s.must(p.leaving.index == before.leaving.index &&
				p.leaving.since == before.leaving.since ||
				before.leaving.index == 0 &&
					p.leaving == leaving{is.log.lastIndex(), is.now, never},
				"a peer leaves with the first configuration that lacks it")
		} else if before == nil {
			s.must(p.state == probing && p.mustSend && p.active && p.staleSeq == l.retiredSeq,
				"a new peer is probed at once")
		}
		want = slices.DeleteFunc(want, func(id int) bool { return id == p.id })
	}
	s.must(len(want) == 0, "each member is a peer")
	if was.role != Leader {
		s.must(l.termStart == is.log.lastIndex()+1 && is.Status().Unwritten == 0 &&
			l.heartbeatDue == is.now+is.cfg.Heartbeat && l.commitDue == never &&
			l.quorumDue == is.now+is.cfg.ElectionTimeout, "a new leader begins with its old log")
		return
	}
	s.commits()
	s.finishesReads()
	s.asksTarget(ev == Tick{} && is.now >= was.lead.heartbeatDue)
	s.changesSafely()
}

func (s *step) leaderTick() {
	was, is, me := s.was, s.is, s.is.cfg.ID
	check, beat := is.now >= was.lead.quorumDue, is.now >= was.lead.heartbeatDue
	announce := is.now >= was.lead.commitDue
	if check && !agree(was.members(),
		func(id int) bool { return id == me || was.lead.peer(id).active }) {
		s.must(s.steppedDown() && len(s.out.Messages) == 0, "a leader without a quorum steps down")
		return
	}
	timer := func(fires bool, before, after, next time.Duration) {
		s.must(fires && after == next || !fires && after == before, "a timer fires when it is due")
	}
	timer(check, was.lead.quorumDue, is.lead.quorumDue, is.now+is.cfg.ElectionTimeout)
	timer(beat, was.lead.heartbeatDue, is.lead.heartbeatDue, is.now+is.cfg.Heartbeat)
	timer(announce, was.lead.commitDue, is.lead.commitDue, never)
	for _, before := range was.lead.peers {
		l, p := before.leaving, is.lead.peer(before.id)
		if beat && l.index > 0 && l.index <= min(before.matchIndex, was.commitIndex) {
			l.committedAt = min(l.committedAt, is.now)
		}
		done := beat && l.index > 0 && (before.answeredSend > l.committedAt ||
			is.now > l.since+silentTimeouts*is.cfg.ElectionTimeout)
		if done {
			s.must((p == nil || p.leaving.index == 0) &&
				is.lead.retiredSeq >= before.sender.LastSeq(),
				"a removed peer is dropped once it knows, or has had its time")
			continue
		}
		s.must(p != nil && p.active == (before.active && !check) &&
			(p.leaving == l || l.index == 0 || p.leaving.index == 0) &&
			p.mustSend == (before.mustSend || beat || announce && before.full ||
				announce && before.commitSent < min(was.commitIndex, before.matchIndex)),
			"a peer is sent each heartbeat, and a commit index that it lacks")
	}
}

func (s *step) propose() {
	was, want := s.was, Proposed{Term: s.was.currentTerm}
	if was.role == Leader && was.transfer.to == nobody {
		want.Index = was.log.lastIndex() + 1
	}
	s.must(slices.Equal(s.out.Proposed, []Proposed{want}) &&
		s.is.log.lastIndex() == max(want.Index, was.log.lastIndex()),
		"exactly a leader that is not transferring appends a command")
}

func (s *step) written(ev Written) {
	if was, me := s.was, s.is.cfg.ID; was.role != Leader || ev.Term != was.currentTerm {
		s.must(s.unchanged(), "a write of another term does not count")
	} else if s.is.role == Leader {
		s.must(s.is.lead.peer(me).matchIndex == max(was.lead.peer(me).matchIndex, ev.LastIndex),
			"a leader counts itself for what it has written")
	}
}

// replyToLeader returns the progress of a peer before and after its reply, if the node must use
// that reply and still leads.
func (s *step) replyToLeader(from, term, seq int) (was, is *progress) {
	was, is = s.was.lead.peer(from), s.is.lead.peer(from)
	switch {
	case term > s.was.currentTerm && s.was.members().has(from):
		s.seesTerm(term)
	case was == nil || term != s.was.currentTerm || seq <= was.staleSeq:
		s.must(s.unchanged() && (was == nil || is.matchIndex == was.matchIndex &&
			is.round == was.round && is.active == was.active && is.nextIndex == was.nextIndex),
			"a reply to another term or progress, or from a stranger, is ignored")
	case is != nil:
		s.must(is.active || !was.active, "a reply never makes a peer inactive")
		return was, is
	}
	return nil, nil
}

func (s *step) appendReply(was, is *progress, m *AppendEntriesReply) {
	if !m.Success && m.ConflictIndex > 0 && m.PrevLogIndex <= was.matchIndex &&
		m.Seq > was.matchSeq {
		s.must(is.state == probing && is.matchIndex == 0 && is.nextIndex == was.matchIndex+1 &&
			is.lostIndex == was.matchIndex && is.leaving == was.leaving &&
			is.staleSeq >= was.sender.LastSeq(), "a peer that has lost entries starts over")
		return
	}
	s.must(is.round == was.round && (m.Round <= was.round || m.Round > s.was.lead.round) ||
		is.round == m.Round && was.round < m.Round && m.Round <= s.was.lead.round,
		"a reply acknowledges a round that has begun")
	if m.Success || was.state != probing {
		s.matches(was, is, m.Match, m.Match <= s.was.log.lastIndex())
		return
	}
	next := was.nextIndex
	if m.PrevLogIndex == next-1 && m.PrevLogIndex > was.matchIndex {
		next = min(m.ConflictIndex, m.PrevLogIndex)
		last := s.was.log.lastIndex()
		for last > s.was.log.base && s.was.Term(last) != m.ConflictTerm {
			last--
		}
		if last > 0 && s.was.Term(last) == m.ConflictTerm && last < m.PrevLogIndex {
			next = last + 1
		}
		next = max(next, was.matchIndex+1)
		s.must(is.mustSend, "the next probe is sent at once")
	}
	s.must(is.state == probing && is.nextIndex == next && is.matchIndex == was.matchIndex,
		"the rejection of the latest probe skips the conflicting term")
}

func (s *step) installReply(was, is *progress, m *InstallSnapshotReply) {
	index := m.LastIncludedIndex
	s.matches(was, is, index, m.Installed && index <= s.was.commitIndex)
}

// matches is the rule for a reply which says that the peer's log matches up to index.
func (s *step) matches(was, is *progress, index int, credible bool) {
	want := *was
	if credible && index > was.matchIndex {
		want.matchIndex, want.matchSeq = index, was.sender.LastSeq()
	}
	if credible && (was.state != probing || want.matchIndex+1 >= was.nextIndex) {
		want.nextIndex = want.matchIndex + 1
		if was.snapshot == nil || want.matchIndex >= was.snapshot.Index {
			want.state = replicating
		}
	}
	s.must(is.state == want.state && is.matchIndex == want.matchIndex &&
		is.nextIndex == want.nextIndex && is.matchSeq == want.matchSeq,
		"a match ends a probe or a snapshot that it covers")
}

// commits is the fourth rule for leaders, and says when followers learn of a commit.
func (s *step) commits() {
	was, is := s.was, s.is
	want, due, risen := was.commitIndex, was.lead.commitDue, false
	for _, p := range is.lead.peers {
		if before := was.lead.peer(p.id); before == nil || p.matchIndex <= before.matchIndex {
			continue
		}
		risen = true
		for index := was.log.lastIndex(); index > want &&
			was.Term(index) == is.currentTerm; index-- {
			if agree(was.members(), func(id int) bool {
				return is.lead.peer(id).matchIndex >= index
			}) {
				want = index
			}
		}
		if want > was.commitIndex || p.id != is.cfg.ID && p.commitSent < min(want, p.matchIndex) {
			due = min(due, is.now+is.cfg.CommitDelay)
		}
	}
	s.must(is.commitIndex == want, "a leader commits the entries of its term that a quorum has")
	s.must(!risen || is.lead.commitDue == due, "a commit is announced within CommitDelay")
	latest := is.configs.latest()
	s.must(want == was.commitIndex || latest.index > want || latest.votes(is.cfg.ID),
		"a leader leaves once its removal is committed")
}

func (s *step) read(id uint64) {
	was, is, l := s.was, s.is, &s.was.lead
	length := time.Duration(float64(is.cfg.ElectionTimeout) * (1 - 2*is.cfg.LeaseDrift))
	needsEntry := was.log.lastIndex() < l.termStart
	switch {
	case was.role != Leader || needsEntry && was.transfer.to != nobody:
		s.must(slices.Equal(s.out.Reads, []ReadDone{{ID: id}}) && s.unchanged(),
			"a read is refused")
	case was.commitIndex >= l.termStart && is.cfg.LeaseDrift > 0 && !l.sentTimeoutNow &&
		agree(was.members(), func(id int) bool {
			return id == is.cfg.ID || is.now < l.peer(id).answeredSend+length
		}):
		s.must(slices.Equal(s.out.Reads, []ReadDone{{id, was.commitIndex, true}}) &&
			is.lead.round == l.round, "a lease answers a read at once")
		s.out.Reads = nil
	default:
		s.must(is.lead.round == l.roundSent+1, "a read waits for a round that was not sent yet")
		s.must(needsEntry == !s.sameLog(), "only the first read of an empty term appends an entry")
		l.reads = append(l.reads, pendingRead{id: id, round: l.roundSent + 1})
		if was.commitIndex >= l.termStart {
			l.reads[len(l.reads)-1].index = was.commitIndex
		}
	}
}

func (s *step) finishesReads() {
	was, is := s.was, s.is
	confirmed := func(r pendingRead) bool {
		return is.commitIndex >= is.lead.termStart && agree(was.members(),
			func(id int) bool { return id == is.cfg.ID || is.lead.peer(id).round >= r.round })
	}
	done := slices.DeleteFunc(slices.Clone(s.out.Reads), func(r ReadDone) bool { return !r.OK })
	s.must(len(done)+len(is.lead.reads) == len(was.lead.reads), "a read waits, or is answered")
	if s.broken != "" || is.members() != was.members() {
		return
	}
	for i, r := range was.lead.reads {
		if r.index == 0 && is.commitIndex >= is.lead.termStart {
			r.index = is.commitIndex
		}
		if i < len(done) {
			s.must(confirmed(r) && done[i] == ReadDone{r.id, r.index, true},
				"a read is answered only after a quorum has acknowledged its round")
		} else {
			s.must(is.lead.reads[i-len(done)] == r, "a read keeps the first index that it can get")
		}
	}
}

func (s *step) startTransfer(to int) {
	was, is, done := s.was, s.is, s.out.Transferred
	if was.role == Leader && was.transfer.to == nobody && was.members().votes(to) {
		if to != is.cfg.ID {
			s.must(done == nil && is.transfer.to == to &&
				is.transfer.due == is.now+is.cfg.ElectionTimeout, "a transfer has one timeout")
			return
		}
		s.must(done != nil && *done == TransferDone{to, true},
			"a leader is its own target at once")
	} else {
		s.must(done != nil && *done == TransferDone{To: to},
			"an impossible transfer fails at once")
	}
	s.must(is.transfer == was.transfer && s.unchanged(), "no transfer begins")
}

func (s *step) asksTarget(heartbeat bool) {
	was, is, to := s.was, s.is, s.is.transfer.to
	p := is.lead.peer(to)
	asks := p != nil && p.matchIndex >= is.log.lastIndex() && (heartbeat || !was.transfer.asked)
	s.must(asks == (len(s.out.Messages) == 1) &&
		is.lead.sentTimeoutNow == (asks || was.lead.sentTimeoutNow),
		"a target with the whole log is sent TimeoutNow at once, and with each heartbeat")
	s.must(!asks || is.transfer.asked && s.out.Messages[0].To == to, "the target is asked once")
}

func (s *step) changeMembers(ev ChangeMembers) {
	was, c := s.was, s.was.lead.change
	var want error
	switch {
	case was.role != Leader:
		want = ErrNotLeader
	case c.active && c.err == nil || was.members().Old != nil:
		want = ErrChanging
	case was.transfer.to != nobody:
		want = ErrTransferring
	case ev.Check() != nil:
		s.must(len(s.out.MembersChanged) == 1 && s.out.MembersChanged[0].Err != nil &&
			s.unchanged(), "invalid members are refused")
		return
	default:
		s.must(!c.active || slices.Contains(s.out.MembersChanged, MembersChanged{c.id, c.err}),
			"a change that is being undone ends when the next begins")
		s.must(s.is.lead.change.active || len(s.out.MembersChanged) > 0, "a change begins")
		was.lead.change = memberChange{active: true, id: ev.ID, to: ev.Sorted()}
		return
	}
	s.must(slices.Equal(s.out.MembersChanged, []MembersChanged{{ev.ID, want}}) && s.unchanged(),
		"a change is refused with its reason")
}

// changesSafely has the conditions of the steps of [ChangeMembers].
func (s *step) changesSafely() {
	was, is := s.was, s.is
	old, next := was.configs.latest(), is.configs.latest()
	s.must(is.log.lastIndex() == was.log.lastIndex() || is.transfer.to == nobody,
		"the log does not grow during a transfer")
	for _, done := range s.out.MembersChanged {
		s.must(done.Err != nil || next.index <= is.commitIndex && next.Old == nil &&
			next.Equal(was.lead.change.to), "a change is done once its members are committed")
	}
	if next.index <= was.log.lastIndex() {
		return
	}
	s.must(is.commitIndex >= max(old.index, is.lead.termStart) &&
		next.index == was.log.lastIndex()+1,
		"a configuration follows a committed one, and a commit of this term")
	if old.Old != nil {
		s.must(next.Old == nil && next.Equal(old.Members),
			"joint consensus ends with its new half")
		return
	}
	differ := 0
	for _, id := range append(old.servers(), slices.DeleteFunc(next.servers(), old.has)...) {
		if old.votes(id) != slices.Contains(next.Voters, id) {
			differ++
		}
		s.must(old.votes(id) || !next.votes(id) ||
			old.has(id) && (id == is.cfg.ID ||
				is.lead.peer(id).matchIndex >= is.lead.change.target),
			"a new voter is a learner that has caught up")
	}
	s.must(differ <= 1 && next.Old == nil || differ > 1 && slices.Equal(next.Old, old.Voters),
		"joint consensus is used exactly if more than one voter differs")
}
