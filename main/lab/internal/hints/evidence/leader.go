package evidence

import (
	"math"
	"slices"
)

// A leadership holds the replies that a leader has received in its term.
type leadership struct {
	*raft
	term   int
	acked  map[int]int // by follower, the last index that it may have confirmed
	unsure bool        // acked includes a reply that can't be read for certain
	last   arrival
}

// leads examines the server as a leader.
func (s *raft) leads() {
	leaderships := map[int]*leadership{}
	stood := byTerm(s.firsts(false))
	for _, c := range s.firsts(true) {
		leaderships[c.term] = &leadership{raft: s, term: c.term, acked: map[int]int{}}
	}
	for before, after := range s.changes {
		first := stood[after.term]
		if first == nil || before.term != after.term || after.event < first.sent ||
			slices.ContainsFunc(s.arrived(before.event, after.event), s.fromLeader) {
			continue
		}
		if r := leaderships[after.term]; r != nil {
			r.change(before, after)
		} else if after.last > before.last && after.termAt(after.last) == after.term &&
			!s.followed(after) {
			if _, votes := s.votesReceived(first, after.event); votes <= s.size/2 {
				s.note(factAppendedWithoutLeading, after.event,
					"%s appended an entry of term %d without a majority of that term's votes",
					s, after.term)
			}
		}
	}
}

func (s *raft) fromLeader(a arrival) bool { return a.to == s && a.kind != requestVote }

// followed reports whether the server had heard from a leader of its term.
func (s *raft) followed(v view) bool {
	return slices.ContainsFunc(s.arrived(0, v.event),
		func(a arrival) bool { return s.fromLeader(a) && a.term == v.term })
}

// change examines a change of the leader's variables that no other leader's request has caused.
func (r *leadership) change(before, after view) {
	for _, a := range r.arrived(r.last.event+1, after.event) {
		r.last = a
		if a.from != r.raft || a.kind == requestVote || a.term != r.term || a.no && !a.repeated {
			continue
		}
		r.unsure = r.unsure || !a.yes || !known(a.reach)
		r.acked[a.to.id()] = max(r.acked[a.to.id()], a.reach)
		if !known(a.reach) {
			r.acked[a.to.id()] = math.MaxInt
		}
	}
	if r.matches(before, after) && after.commit <= max(before.commit, after.base) {
		r.neverCommits(after)
	}
}

// matches reports whether the replies justify matchIndex, and adds a finding if they don't.
func (r *leadership) matches(before, after view) bool {
	if (len(r.acked) == 0 && after.commit == before.commit && r.last.rpc != nil &&
		r.last.kind == requestVote) || len(after.match) != len(before.match) {
		return true // it may not lead yet
	}
	for id := range after.match {
		was := asNumber(before.match[id])
		now := asNumber(after.match[id])
		switch {
		case id == r.id():
		case now > max(was, r.acked[id]) && r.last.rpc != nil && r.last.term < r.term &&
			r.last.to.id() == id && r.last.kind != requestVote:
			r.note(factOldReplyCounted, after.event,
				"%s, leader of term %d, raised matchIndex[%d] to %d after a reply to its "+
					"request of term %d", r, r.term, id, now, r.last.term)
			return false
		case now > max(r.acked[id], before.commit) && len(r.acked) > 0:
			r.note(factMatchBeyondReplies, after.event,
				"%s had matchIndex[%d] = %d, but in term %d that server had confirmed only %d",
				r, id, now, r.term, r.acked[id])
			return false
		}
	}
	return true
}

// neverCommits looks for an entry that the leader could have committed until the end of the run.
func (r *leadership) neverCommits(v view) {
	copies := 1
	last := r.after(r.end())
	for _, acked := range r.acked {
		if acked >= v.last {
			copies++
		}
	}
	if copies > r.size/2 && !r.unsure && v.termAt(v.last) == r.term && last.term == r.term &&
		known(last.commit) && last.commit < v.last && r.between(v.event, r.end()) > overdue {
		r.note(factMajorityNotEnough, v.event,
			"%s had replies by which %d of %d servers had entry %d of its term, and did not "+
				"commit it", r, copies, r.size, v.last)
	}
}

// repeatedRefusals is how often in a row a leader must repeat a refused request for a finding.
const repeatedRefusals = 8

// backsUp examines what the leader sends after refusals.
func (s *raft) backsUp() {
	last := map[*raft]*rpc{}
	times := map[*raft]int{}
	for _, c := range s.asked {
		before := last[c.to]
		if c.kind != appendEntries || c.returned == never || (before != nil &&
			c.sent < before.returned) {
			continue
		}
		last[c.to] = c
		if before == nil || !c.no || c.replyTerm > c.term || !known(c.index) ||
			c.index != before.index || c.term != before.term {
			times[c.to] = 0
		} else if times[c.to]++; times[c.to] == repeatedRefusals {
			s.stuck(c)
		}
	}
}

// stuck examines why a leader repeats a request that its follower refuses.
func (s *raft) stuck(c *rpc) {
	v := s.after(c.sent)
	id := c.to.id()
	switch {
	case id < len(v.match) && c.index > 0 && asNumber(v.match[id]) >= c.index:
		s.note(factMatchBeyondReplies, c.sent,
			"%s had matchIndex[%d] = %v, while that server kept refusing the previous index %d",
			s, id, v.match[id], c.index)
	case c.index > 0 && c.index <= v.base:
		s.note(factSnapshotNeverSent, c.sent,
			"%s kept sending %s the previous index %d, which it refused. Only a snapshot has "+
				"the entries before that", s, c.to, c.index)
	default:
		s.note(factRefusedRequestRepeated, c.sent,
			"%s kept sending %s the previous index %d, which it refused", s, c.to, c.index)
	}
}
