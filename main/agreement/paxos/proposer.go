package paxos

import (
	"maps"
	"slices"

	"6.824/main/agreement/quorum"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// leads reports whether the proposer may propose values: a majority has promised its ballot, and
// it has not heard of a higher one.
func (s *Server) leads() bool { return s.phase == 2 && s.ballot == s.promised }

// begin begins phase 1 (a) with a new ballot, for all slots at once. Its own acceptor's promise is
// on the disk before anybody hears of the ballot, so it is never used again (§2.5).
func (s *Server) begin() {
	s.ballot = s.promised.Next(s.ID)
	s.promise(s.ballot)
	s.phase, s.promises, s.highest = 1, quorum.Set{}, map[int]Vote{}
	s.began = s.now
	s.out.Report(Began{s.ballot})
	s.out.Broadcast(s.Servers, &Prepare{s.ballot, s.chosen})
	s.wait()
	s.attempts++
}

// refused abandons a ballot, since an acceptor has promised a higher one (§2.2).
func (s *Server) refused(m *Refused) {
	if m.Ballot == s.ballot && s.valid(m.Promised) && s.ballot.Less(m.Promised) {
		s.promise(m.Promised)
		s.wait()
	}
}

// countPromise ends phase 1 when a majority of the acceptors has promised the ballot.
func (s *Server) countPromise(m *Promise) {
	if !s.member(m.From) {
		return
	}
	if s.phase != 1 || m.Ballot != s.ballot || s.ballot != s.promised || !s.promises.Add(m.From) {
		return
	}
	if m.Snapshot != nil {
		s.restoreNewer(m.Snapshot)
	}
	for _, v := range m.Votes {
		if h, ok := s.highest[v.Slot]; !ok || h.Ballot.Less(v.Ballot) {
			s.highest[v.Slot] = v
		}
	}
	if s.promises.Len() >= quorum.Majority(s.Servers) {
		s.lead()
	}
}

// lead begins phase 2. Wherever a value may have been chosen, that value is proposed (P2c): the
// one with the highest ballot among the promises. Slots between those, in which nothing can have
// been chosen, get a no-op (§3).
func (s *Server) lead() {
	s.phase, s.next, s.recent, s.accepted = 2, s.chosen, s.chosen, map[int]quorum.Set{}
	// Phase 1 has shown how long a round trip takes.
	s.heard, s.contact, s.patience = quorum.Of(s.ID), s.now, 4*s.Timeout+2*(s.now-s.began)
	s.out.Report(Leads{s.ballot})
	for _, slot := range slices.Sorted(maps.Keys(s.highest)) {
		if slot-s.next >= s.Alpha {
			break // no leader proposes so far ahead
		}
		for s.next < slot {
			s.propose(service.Request{})
		}
		if slot == s.next {
			s.propose(s.highest[slot].Value)
		}
	}
	for _, client := range slices.Sorted(maps.Keys(s.open)) {
		s.request(s.open[client].Request)
	}
	s.beat()
}

// propose is phase 2 (a) for the next slot.
func (s *Server) propose(value service.Request) {
	s.out.Report(Proposed{s.ballot, s.next, value})
	s.out.Broadcast(s.Servers, &Accept{s.ballot, s.next, value, s.chosen})
	s.next++
	if known, ok := s.open[value.Client]; ok && known.N == value.N {
		s.open[value.Client] = asked{value, s.ballot, s.now}
	}
}

// countVotes counts an acceptor's votes in the slots from first to before end. A value is chosen
// when a majority of the acceptors has accepted it (§2.2).
func (s *Server) countVotes(from step.ID, b Ballot, first, end int) {
	if b != s.ballot || !s.leads() || !s.member(from) {
		return
	}
	if s.heard.Add(from) && s.heard.Len() >= quorum.Majority(s.Servers) {
		s.heard, s.contact = quorum.Of(s.ID), s.now
	}
	for slot := max(first, s.chosen); slot < min(end, s.next); slot++ {
		acceptors := s.accepted[slot]
		acceptors.Add(from)
		s.accepted[slot] = acceptors
	}
	for end = s.chosen; s.accepted[end].Len() >= quorum.Majority(s.Servers); end++ {
		delete(s.accepted, end)
	}
	s.learn(b, end)
}

// beat sends a heartbeat, at once when the server becomes leader, and then periodically.
func (s *Server) beat() {
	s.due, s.recent = s.recent, s.next
	s.out.SendOthers(s.Servers, s.ID, &Heartbeat{s.ballot, s.chosen})
	s.deadline = s.now + s.Timeout/4
}

// resign ends the leadership of a server that no majority answers. Its heartbeats may still
// arrive, and would keep the others from taking over. It waits longer than they do.
func (s *Server) resign() {
	s.phase, s.attempts = 0, max(s.attempts, 2)
	s.wait()
}

// catchUp sends a server what it has missed, as its answer to a heartbeat shows. What is due and
// has not arrived was lost, or the server was down or cut off.
func (s *Server) catchUp(m *HeartbeatReply) {
	const burst = 50 // slots at a time
	if m.Ballot != s.ballot || !s.leads() || !s.member(m.From) {
		return
	}
	s.attempts = 0
	s.countVotes(m.From, m.Ballot, s.chosen, m.Has)
	if m.Has >= s.due {
		return
	}
	if m.Has < s.snapshot.Slot {
		s.out.Send(m.From, &Install{s.ballot, s.snapshot})
		return
	}
	for slot := m.Has; slot < min(s.due, m.Has+burst); slot++ {
		value := s.votes[slot].Value
		s.out.Report(Proposed{s.ballot, slot, value})
		s.out.Send(m.From, &Accept{s.ballot, slot, value, s.chosen})
	}
}

// request has a client's request proposed, unless it was executed already. If another server
// leads, it gets the request. That can't go in circles, since each server that passes it on has
// promised a higher ballot than the one before.
func (s *Server) request(q service.Request) {
	if int(q.Client) < s.Servers || q.Noop() {
		return // it is no client's
	}
	if _, executed := s.registers.Answered(q.Client, q.N); executed {
		if value, ok := s.registers.Apply(q); ok {
			s.reply(q, value)
		}
		return
	}
	known := s.open[q.Client]
	lost := s.leader() != s.ID && s.now >= known.at+s.Timeout // on its way to the leader
	if q.N < known.N || q.N == known.N && known.in == s.promised && !lost {
		return
	}
	s.open[q.Client] = asked{Request: q}
	switch {
	case s.leads() && s.next < s.chosen+s.Alpha:
		s.propose(q)
	case s.leader() != s.ID:
		s.open[q.Client] = asked{q, s.promised, s.now}
		s.out.Send(s.leader(), &q)
	}
}
