package paxos

import (
	"maps"
	"slices"

	"6.824/main/agreement/step"
)

// admits reports whether the acceptor may still take part in a ballot, which it may unless it has
// promised a higher one (P1a). If so, it promises this one.
func (s *Server) admits(b Ballot) bool {
	if !s.valid(b) {
		return false
	}
	if b.Less(s.promised) {
		s.out.Send(b.Proposer, &Refused{b, s.promised})
		return false
	}
	s.promise(b)
	return true
}

// follows is admits for a message of phase 2: somebody leads, so nobody else should try to.
func (s *Server) follows(b Ballot) bool {
	if !s.admits(b) {
		return false
	}
	if b.Proposer != s.ID {
		s.attempts = 0
		s.wait()
	}
	return true
}

// valid reports whether a ballot is one that somebody may use.
func (s *Server) valid(b Ballot) bool {
	return b.Round > 0 && s.member(b.Proposer)
}

// member reports whether id is one of the servers. Nobody else has a vote.
func (s *Server) member(id step.ID) bool { return id >= 0 && int(id) < s.Servers }

// promise makes the acceptor ignore all ballots below b. It may do so unasked.
func (s *Server) promise(b Ballot) {
	if s.promised.Less(b) {
		s.promised = b
		s.out.Write(Record{Promised: b})
		s.out.Report(Promised{b})
	}
}

// prepare is phase 1 (b), for all slots at once: the acceptor promises the ballot, and tells what
// it has accepted.
func (s *Server) prepare(m *Prepare) {
	if !s.admits(m.Ballot) {
		return
	}
	if m.Ballot.Proposer != s.ID {
		s.wait()
	}
	p := &Promise{From: s.ID, Ballot: m.Ballot, Votes: s.votesFrom(m.Chosen)}
	if m.Chosen < s.snapshot.Slot {
		p.Snapshot = s.snapshot
	}
	s.out.Send(m.Ballot.Proposer, p)
}

// votesFrom returns the votes in all slots from the given one on, in order.
func (s *Server) votesFrom(first int) (votes []Vote) {
	for _, slot := range slices.Sorted(maps.Keys(s.votes)) {
		if slot >= first {
			votes = append(votes, s.votes[slot])
		}
	}
	return votes
}

// accept is phase 2 (b). A slot below the snapshot needs no vote any more: the leader can only
// have proposed the value that was chosen there.
func (s *Server) accept(m *Accept) {
	if !s.follows(m.Ballot) {
		return
	}
	if m.Slot >= s.snapshot.Slot && s.votes[m.Slot].Ballot != m.Ballot {
		v := Vote{m.Slot, m.Ballot, m.Value}
		s.votes[m.Slot] = v
		s.out.Write(Record{Vote: &v})
		s.out.Report(Voted(v))
	}
	s.out.Send(m.Ballot.Proposer, &Accepted{s.ID, m.Ballot, m.Slot})
	s.learn(m.Ballot, m.Chosen)
}

// heartbeat learns what is chosen, and tells the leader the first slot that it lacks.
func (s *Server) heartbeat(m *Heartbeat) {
	if !s.follows(m.Ballot) {
		return
	}
	s.learn(m.Ballot, m.Chosen)
	has := s.chosen
	for s.votes[has].Ballot == m.Ballot {
		has++
	}
	s.out.Send(m.Ballot.Proposer, &HeartbeatReply{s.ID, m.Ballot, has})
}

// leader returns who leads, as far as the acceptor knows, or is about to.
func (s *Server) leader() step.ID { return s.promised.Proposer }
