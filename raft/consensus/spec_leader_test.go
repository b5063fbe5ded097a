package consensus

import (
	"slices"
	"time"
)

// leading has the rules for all events after which the node leads.
func (s *step) leading(ev Event) {
	was, is, l := s.was, s.is, &s.is.lead
	want := slices.DeleteFunc(is.members().servers(), func(id int) bool { return id == is.cfg.ID })
	for i, p := range l.peers {
		s.must(i == 0 || l.peers[i-1].id < p.id, "the peers are in order")
		s.must((p.link.leaving.index == 0) == is.members().has(p.id),
			"exactly a removed peer is leaving")
		s.must((p.link.state == sendingSnapshot) == (p.link.snapshot != nil),
			"only a transfer has a snapshot")
		if before := was.lead.peer(p.id); before != nil && p.link.leaving.index > 0 {
			s.must(p.link.leaving.index == before.link.leaving.index &&
				p.link.leaving.since == before.link.leaving.since ||
				before.link.leaving.index == 0 &&
					p.link.leaving == leaving{is.log.lastIndex(), is.now, never},
				"a peer leaves with the first configuration that lacks it")
		} else if before == nil {
			s.must(p.link.state == probing && p.mustSend && p.link.active &&
				p.link.staleSeq == is.ext.lead.retiredSeq,
				"a new peer is probed at once")
		}
		want = slices.DeleteFunc(want, func(id int) bool { return id == p.id })
	}
	s.must(len(want) == 0, "each member is a peer")
	if was.role != Leader {
		s.must(l.termStart == was.log.lastIndex()+1 && l.durable == was.log.lastIndex() &&
			l.heartbeatDue == is.now+is.cfg.Heartbeat && is.ext.lead.commitDue == never &&
			is.ext.lead.quorumDue == is.now+is.cfg.ElectionTimeout,
			"a new leader begins with its old log")
		return
	}
	s.commits()
	s.finishesReads()
	s.asksTarget(ev == Tick{} && is.now >= was.lead.heartbeatDue)
	s.changesSafely()
}

func (s *step) leaderTick() {
	was, is, me := s.was, s.is, s.is.cfg.ID
	check, beat := is.now >= was.ext.lead.quorumDue, is.now >= was.lead.heartbeatDue
	announce := is.now >= was.ext.lead.commitDue
	if check && !agree(was.members(),
		func(id int) bool { return id == me || was.lead.peer(id).link.active }) {
		s.must(s.steppedDown() && len(s.out.Messages) == 0, "a leader without a quorum steps down")
		return
	}
	timer := func(fires bool, before, after, next time.Duration) {
		s.must(fires && after == next || !fires && after == before, "a timer fires when it is due")
	}
	timer(check, was.ext.lead.quorumDue, is.ext.lead.quorumDue, is.now+is.cfg.ElectionTimeout)
	timer(beat, was.lead.heartbeatDue, is.lead.heartbeatDue, is.now+is.cfg.Heartbeat)
	timer(announce, was.ext.lead.commitDue, is.ext.lead.commitDue, never)
	for _, before := range was.lead.peers {
		l, p := before.link.leaving, is.lead.peer(before.id)
		if beat && l.index > 0 && l.index <= min(before.matchIndex, was.commitIndex) {
			l.committedAt = min(l.committedAt, is.now)
		}
		done := beat && l.index > 0 && (before.link.answeredSend > l.committedAt ||
			is.now > l.since+silentTimeouts*is.cfg.ElectionTimeout)
		if done {
			s.must((p == nil || p.link.leaving.index == 0) &&
				is.ext.lead.retiredSeq >= before.link.sender.LastSeq(),
				"a removed peer is dropped once it knows, or has had its time")
			continue
		}
		s.must(p != nil && p.link.active == (before.link.active && !check) &&
			(p.link.leaving == l || l.index == 0 || p.link.leaving.index == 0) &&
			p.mustSend == (before.mustSend || beat || announce && before.link.full ||
				announce && before.link.commitSent < min(was.commitIndex, before.matchIndex)),
			"a peer is sent each heartbeat, and a commit index that it lacks")
	}
}

func (s *step) propose() {
	was, want := s.was, Proposed{Term: s.was.currentTerm}
	if was.role == Leader && was.ext.transfer.to == nobody {
		want.Index = was.log.lastIndex() + 1
	}
	s.must(slices.Equal(s.out.Proposed, []Proposed{want}) &&
		s.is.log.lastIndex() == max(want.Index, was.log.lastIndex()),
		"exactly a leader that is not transferring appends a command")
}

func (s *step) written(ev Written) {
	if was := s.was; was.role != Leader || ev.Term != was.currentTerm {
		s.must(s.unchanged(), "a write of another term does not count")
	} else if s.is.role == Leader {
		s.must(s.is.lead.durable == max(was.lead.durable, ev.LastIndex),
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
	case was == nil || term != s.was.currentTerm || seq <= was.link.staleSeq:
		s.must(s.unchanged() && (was == nil || is.matchIndex == was.matchIndex &&
			is.link.round == was.link.round && is.link.active == was.link.active &&
			is.nextIndex == was.nextIndex),
			"a reply to another term or progress, or from a stranger, is ignored")
	case is != nil:
		s.must(is.link.active || !was.link.active, "a reply never makes a peer inactive")
		return was, is
	}
	return nil, nil
}

func (s *step) appendReply(was, is *progress, m *AppendEntriesReply) {
	if m.Match > s.was.log.lastIndex() {
		s.must(s.unchanged() && is.matchIndex == was.matchIndex, "an impossible match is ignored")
		return
	}
	if !m.Success && m.ConflictIndex > 0 && m.PrevLogIndex <= was.matchIndex &&
		m.Seq > was.link.matchSeq {
		s.must(is.link.state == probing && is.matchIndex == 0 && is.nextIndex == was.matchIndex+1 &&
			is.link.lostIndex == was.matchIndex && is.link.leaving == was.link.leaving &&
			is.link.staleSeq >= was.link.sender.LastSeq(),
			"a peer that has lost entries starts over")
		return
	}
	s.must(is.link.round == was.link.round && (m.Round <= was.link.round ||
		m.Round > s.was.ext.lead.reads.round) ||
		is.link.round == m.Round && was.link.round < m.Round &&
			m.Round <= s.was.ext.lead.reads.round,
		"a reply acknowledges a round that has begun")
	next, match := was.nextIndex, max(was.matchIndex, m.Match)
	if m.Success || was.link.state != probing || match > was.matchIndex && match+1 >= next {
		s.matches(was, is, m.Match, true)
		return
	}
	if m.PrevLogIndex == next-1 && m.PrevLogIndex > match {
		next = min(m.ConflictIndex, m.PrevLogIndex)
		last := s.was.log.lastIndex()
		for last > s.was.log.snapshotIndex && s.was.Term(last) != m.ConflictTerm {
			last--
		}
		if last > 0 && s.was.Term(last) == m.ConflictTerm && last < m.PrevLogIndex {
			next = last + 1
		}
		next = max(next, match+1)
		s.must(is.mustSend, "the next probe is sent at once")
	}
	s.must(is.link.state == probing && is.nextIndex == next && is.matchIndex == match,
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
		want.matchIndex, want.link.matchSeq = index, was.link.sender.LastSeq()
	}
	if credible && (was.link.state != probing || want.matchIndex+1 >= was.nextIndex) {
		want.nextIndex = want.matchIndex + 1
		if was.link.snapshot == nil || want.matchIndex >= was.link.snapshot.Index {
			want.link.state = replicating
		}
	}
	s.must(is.link.state == want.link.state && is.matchIndex == want.matchIndex &&
		is.nextIndex == want.nextIndex && is.link.matchSeq == want.link.matchSeq,
		"a match ends a probe or a snapshot that it covers")
}

// commits is the fourth rule for leaders, and says when followers learn of a commit.
func (s *step) commits() {
	was, is := s.was, s.is
	want, due, risen := was.commitIndex, was.ext.lead.commitDue, false
	for _, p := range append([]*progress{{id: is.cfg.ID}}, was.lead.peers...) {
		isDropped := p.id != is.cfg.ID && is.lead.peer(p.id) == nil
		if isDropped || matchIndex(is, p.id) <= matchIndex(was, p.id) {
			continue
		}
		risen = true
		for index := was.log.lastIndex(); index > want &&
			was.Term(index) == is.currentTerm; index-- {
			if agree(was.members(), func(id int) bool {
				return matchIndex(is, id) >= index
			}) {
				want = index
			}
		}
		if want > was.commitIndex || p.id != is.cfg.ID &&
			p.link.commitSent < min(want, matchIndex(is, p.id)) {
			due = min(due, is.now+is.cfg.CommitDelay)
		}
	}
	s.must(is.commitIndex == want, "a leader commits the entries of its term that a quorum has")
	s.must(!risen || is.ext.lead.commitDue == due, "a commit is announced within CommitDelay")
	latest := is.ext.members.configs.latest()
	s.must(want == was.commitIndex || latest.index > want || latest.votes(is.cfg.ID),
		"a leader leaves once its removal is committed")
}

func (s *step) read(id uint64) {
	was, is, l := s.was, s.is, &s.was.lead
	q := &was.ext.lead.reads
	length := time.Duration(float64(is.cfg.ElectionTimeout) * (1 - 2*is.cfg.LeaseDrift))
	needsEntry := was.log.lastIndex() < l.termStart
	switch {
	case was.role != Leader || needsEntry && was.ext.transfer.to != nobody:
		s.must(slices.Equal(s.out.Reads, []ReadDone{{ID: id}}) && s.unchanged(),
			"a read is refused")
	case was.commitIndex >= l.termStart && is.cfg.LeaseDrift > 0 && !was.ext.lead.sentTimeoutNow &&
		agree(was.members(), func(id int) bool {
			return id == is.cfg.ID || is.now < l.peer(id).link.answeredSend+length
		}):
		s.must(slices.Equal(s.out.Reads, []ReadDone{{id, was.commitIndex, true}}) &&
			is.ext.lead.reads.round == q.round, "a lease answers a read at once")
		s.out.Reads = nil
	default:
		s.must(is.ext.lead.reads.round == q.roundSent+1,
			"a read waits for a round that was not sent yet")
		s.must(needsEntry == !s.sameLog(), "only the first read of an empty term appends an entry")
		q.pending = append(q.pending, pendingRead{id: id, round: q.roundSent + 1})
		if was.commitIndex >= l.termStart {
			q.pending[len(q.pending)-1].index = was.commitIndex
		}
	}
}

func (s *step) finishesReads() {
	was, is := s.was, s.is
	confirmed := func(r pendingRead) bool {
		return is.commitIndex >= is.lead.termStart && agree(was.members(),
			func(id int) bool { return id == is.cfg.ID || is.lead.peer(id).link.round >= r.round })
	}
	done := slices.DeleteFunc(slices.Clone(s.out.Reads), func(r ReadDone) bool { return !r.OK })
	s.must(len(done)+len(is.ext.lead.reads.pending) == len(was.ext.lead.reads.pending),
		"a read waits, or is answered")
	if s.broken != "" || is.members() != was.members() {
		return
	}
	for i, r := range was.ext.lead.reads.pending {
		if r.index == 0 && is.commitIndex >= is.lead.termStart {
			r.index = is.commitIndex
		}
		if i < len(done) {
			s.must(confirmed(r) && done[i] == ReadDone{r.id, r.index, true},
				"a read is answered only after a quorum has acknowledged its round")
		} else {
			s.must(is.ext.lead.reads.pending[i-len(done)] == r,
				"a read keeps the first index that it can get")
		}
	}
}

func (s *step) startTransfer(to int) {
	was, is, done := s.was, s.is, s.out.Transferred
	if was.role == Leader && was.ext.transfer.to == nobody && was.members().votes(to) {
		if to != is.cfg.ID {
			s.must(done == nil && is.ext.transfer.to == to &&
				is.ext.transfer.due == is.now+is.cfg.ElectionTimeout, "a transfer has one timeout")
			return
		}
		s.must(done != nil && *done == TransferDone{to, true},
			"a leader is its own target at once")
	} else {
		s.must(done != nil && *done == TransferDone{To: to},
			"an impossible transfer fails at once")
	}
	s.must(is.ext.transfer == was.ext.transfer && s.unchanged(), "no transfer begins")
}

func (s *step) asksTarget(heartbeat bool) {
	was, is, to := s.was, s.is, s.is.ext.transfer.to
	p := is.lead.peer(to)
	asks := p != nil && p.matchIndex >= is.log.lastIndex() && (heartbeat || !was.ext.transfer.asked)
	s.must(asks == (len(s.out.Messages) == 1) &&
		is.ext.lead.sentTimeoutNow == (asks || was.ext.lead.sentTimeoutNow),
		"a target with the whole log is sent TimeoutNow at once, and with each heartbeat")
	s.must(!asks || is.ext.transfer.asked && s.out.Messages[0].To == to, "the target is asked once")
}

func (s *step) changeMembers(ev ChangeMembers) {
	was, c := s.was, s.was.ext.lead.change
	var want error
	switch {
	case was.role != Leader:
		want = ErrNotLeader
	case c.active && c.err == nil || was.members().Old != nil:
		want = ErrChanging
	case was.ext.transfer.to != nobody:
		want = ErrTransferring
	case ev.Check() != nil:
		s.must(len(s.out.MembersChanged) == 1 && s.out.MembersChanged[0].Err != nil &&
			s.unchanged(), "invalid members are refused")
		return
	default:
		s.must(!c.active || slices.Contains(s.out.MembersChanged, MembersChanged{c.id, c.err}),
			"a change that is being undone ends when the next begins")
		s.must(s.is.ext.lead.change.active || len(s.out.MembersChanged) > 0, "a change begins")
		was.ext.lead.change = memberChange{active: true, id: ev.ID, to: ev.Sorted()}
		return
	}
	s.must(slices.Equal(s.out.MembersChanged, []MembersChanged{{ev.ID, want}}) && s.unchanged(),
		"a change is refused with its reason")
}

// changesSafely has the conditions of the steps of [ChangeMembers].
func (s *step) changesSafely() {
	was, is := s.was, s.is
	old, next := was.ext.members.configs.latest(), is.ext.members.configs.latest()
	s.must(is.log.lastIndex() == was.log.lastIndex() || is.ext.transfer.to == nobody,
		"the log does not grow during a transfer")
	for _, done := range s.out.MembersChanged {
		s.must(done.Err != nil || next.index <= is.commitIndex && next.Old == nil &&
			next.Equal(was.ext.lead.change.to), "a change is done once its members are committed")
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
				is.lead.peer(id).matchIndex >= is.ext.lead.change.target),
			"a new voter is a learner that has caught up")
	}
	s.must(differ <= 1 && next.Old == nil || differ > 1 && slices.Equal(next.Old, old.Voters),
		"joint consensus is used exactly if more than one voter differs")
}
