package evidence

import (
	"cmp"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// votes examines the server as a voter.
func (s *raft) votes() {
	voted := byTerm(s.firsts(false)) // its own first request, or else its first vote
	for _, c := range s.heard {
		if c.kind == requestVote && c.no && voted[c.term] == nil {
			s.refusal(c, strings.TrimPrefix(c.from.name, "client as "))
		}
		if c.kind == requestVote && c.yes {
			s.overwritten(c, voted[c.term])
			voted[c.term] = cmp.Or(voted[c.term], c)
		}
	}
	for before, after := range s.changes {
		if known(before.term) && before.term == after.term && before.vote >= 0 && after.vote < 0 {
			s.note(factVoteClearedInTerm, after.event,
				"%s cleared votedFor while it stayed in term %d", s, after.term)
		}
	}
}

// overwritten examines a vote in a term in which the server has voted or stood before, by the RPC
// first. The value of votedFor shows whether the server has ignored or lost its first vote.
func (s *raft) overwritten(c, first *rpc) {
	if first == nil || (first.from == s && first.sent > c.delivered) {
		return
	}
	at := first.replied
	if first.from == s {
		at = first.sent
	}
	was := s.after(at)
	switch before, after := s.around(c); {
	case was.term != c.term || was.vote < 0 || !known(before.vote) || after.vote == was.vote:
	case before.term == c.term && before.vote == was.vote:
		s.note(contract.FactVotedTwice, c.delivered,
			"%s granted a vote in term %d, although votedFor was still %d from its earlier vote "+
				"in that term", s, c.term, was.vote)
	case s.life(at) != s.life(c.delivered) && before.term == c.term:
		s.note(contract.FactVoteLostInCrash, c.delivered,
			"%s had votedFor = %d in term %d, and %d in the same term after a restart",
			s, was.vote, c.term, before.vote)
	}
}

// compareLogs compares a candidate's log with a voter's, as §5.4.1 does.
func compareLogs(c *rpc, voter view) int {
	switch term := voter.termAt(voter.last); {
	case voter.last == 0:
		return 1
	case !known(term, c.index, c.indexTerm):
		return unknown
	default:
		return cmp.Or(cmp.Compare(c.indexTerm, term), cmp.Compare(c.index, voter.last))
	}
}

// refusal examines a refusal by a server that has not voted in the candidate's term.
func (s *raft) refusal(c *rpc, candidate string) {
	before, after := s.around(c)
	order := compareLogs(c, before)
	if after.term != c.term || before.term >= c.term || (known(order) && order < 0) {
		return
	}
	switch {
	case after.vote >= 0 && after.vote == before.vote:
		s.note(factVoteKeptInNewTerm, c.replied,
			"%s refused %s its vote in the new term %d, and votedFor was still %d, from term %d",
			s, candidate, c.term, after.vote, before.term)
	case known(order, after.vote):
		s.note(factNoVoteForGoodLog, c.replied,
			"%s refused %s its vote in the new term %d, though the candidate's log was at least "+
				"as up to date as its own", s, candidate, c.term)
	}
}

// elections examines the server as a candidate.
func (s *raft) elections() {
	stood := s.firsts(false)
	led := byTerm(s.firsts(true))
	for i, c := range stood {
		v := s.after(c.sent)
		if v.term == c.term && known(v.vote) && v.vote < 0 {
			s.note(factStoodWithoutOwnVote, c.sent,
				"%s stood for election in term %d, and votedFor stayed empty", s, c.term)
		}
		if t := v.termAt(c.index); known(t, c.indexTerm) && t != c.indexTerm && v.term == c.term &&
			s.undisturbed(c.sent, c.sent) {
			s.note(factLastTermMisstated, c.sent,
				"%s asked for votes with the last log term %d, but its entry %d is of term %d",
				s, c.indexTerm, c.index, t)
		}
		if led[c.term] == nil && i+1 < len(stood) {
			s.lost(c, stood[i+1])
		}
	}
}

// votesReceived counts the votes that have reached a candidate between its first request and an
// event, its own included. The upper bound includes the replies that can't be read for certain.
func (s *raft) votesReceived(first *rpc, until int) (atLeast, atMost int) {
	certain := map[*raft]bool{s: true}
	possible := map[*raft]bool{s: true}
	for _, a := range s.arrived(first.sent, until) {
		if a.from == s && a.kind == requestVote && a.term == first.term &&
			(!a.no || a.repeated) {
			possible[a.to] = true
			if a.yes {
				certain[a.to] = true
			}
		}
	}
	return len(certain), len(possible)
}

// lost examines an election after which the server has stood again without leading.
func (s *raft) lost(first, next *rpc) {
	votes, _ := s.votesReceived(first, next.sent)
	if votes > s.size/2 && next.term == first.term+1 &&
		s.undisturbed(first.sent, next.sent) {
		s.note(factMajorityNotEnough, next.sent,
			"%s received %d of %d votes in term %d, and sent nothing as its leader",
			s, votes, s.size, first.term)
	}
}

// roles examines whether a leader or candidate becomes a follower when it must.
func (s *raft) roles() {
	active := s.activeRoles()
	for before, after := range s.changes {
		after = s.after(after.event)
		if role := active[after.role]; !role.IsZero() && after.role == before.role &&
			known(before.term, after.vote) && after.term > before.term && after.vote != s.id() {
			s.note(factRoleKept, after.event, "%s entered term %d, and kept the role of a %s", s,
				after.term, role)
		}
	}
	for _, c := range s.heard {
		before, after := s.around(c)
		if role := active[after.role]; !role.IsZero() && after.role == before.role &&
			c.kind == appendEntries && c.yes && before.term == c.term && c.from != c.to {
			s.note(factRoleKept, c.replied,
				"%s heard the leader of term %d, and kept the role of a %s", s, c.term, role)
		}
	}
}

// activeRoles maps values of the server's role field to "candidate" or "leader", by what the
// server sent while the field had them. It leaves out a value seen in both roles, and the initial
// value, since the field may mean something else.
func (s *raft) activeRoles() map[string]contract.Message {
	roles := map[string]contract.Message{}
	for i, role := range []contract.Message{contract.Say("candidate"), contract.Say("leader")} {
		for _, c := range s.firsts(i == 1) {
			v := s.after(c.sent)
			if v.term != c.term || !s.undisturbed(c.sent, c.sent) {
				continue
			}
			if other, seen := roles[v.role]; seen && other.Key != role.Key {
				roles[v.role] = contract.Message{}
			} else {
				roles[v.role] = role
			}
		}
	}
	delete(roles, "")
	if len(s.views) > 0 {
		delete(roles, s.views[0].role)
	}
	return roles
}
