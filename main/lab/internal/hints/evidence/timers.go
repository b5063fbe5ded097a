package evidence

import (
	"slices"
	"time"
)

const (
	// Any sensible election timeout lies between these.
	shortestTimeout = 110 * time.Millisecond
	longestTimeout  = 2 * time.Second

	equalTimeouts = 5 // so many equal timeouts in a row are no coincidence
)

// timers examines when the server stands for election.
func (s *raft) timers() {
	stood := s.firsts(false)
	var timeouts []time.Duration
	for i, c := range stood {
		since := 0
		if i > 0 {
			since = stood[i-1].sent
			if stood[i-1].term == c.term-1 {
				timeouts = append(timeouts, s.between(since, c.sent))
			}
		}
		if n := len(timeouts); n == equalTimeouts && slices.Min(timeouts) == slices.Max(timeouts) {
			s.note(factTimeoutsAllEqual, c.sent, "%s stood for election again after %v, %d times",
				s, timeouts[0], n)
		}
		for _, a := range slices.Backward(s.arrived(since, c.sent)) {
			if a.to == s && a.kind != requestVote && a.term == c.term-1 {
				s.candidacyAfter(a.rpc, c)
				break
			}
		}
	}
}

// candidacyAfter examines the time between the last heartbeat of a term and the server's candidacy
// in the next.
func (s *raft) candidacyAfter(heartbeat, stood *rpc) {
	leader := heartbeat.from
	gap := s.between(heartbeat.delivered, stood.sent)
	if leader.starts == nil || !s.undisturbed(heartbeat.delivered, stood.sent) {
		return
	}
	if gap < shortestTimeout {
		s.note(factStoodDespiteHeartbeats, stood.sent,
			"%s stood for election %v after a request of its leader %s", s, gap, leader)
		return
	}
	deposed := slices.ContainsFunc(leader.arrived(heartbeat.sent, stood.sent),
		func(a arrival) bool { return max(a.term, a.replyTerm) > heartbeat.term })
	tried := slices.ContainsFunc(leader.asked, func(c *rpc) bool {
		return c.to == s && c.sent > heartbeat.sent && c.sent < stood.sent
	})
	if !deposed && !tried && heartbeat.returned != never && heartbeat.returned < stood.sent &&
		leader.undisturbed(heartbeat.sent, stood.sent) {
		s.note(factStoodBetweenHeartbeats, stood.sent,
			"%s stood for election after %v, in which its leader %s sent it nothing",
			s, gap, leader)
	}
}

// silence examines whether the server has stayed a candidate until the end of the run.
func (s *raft) silence() {
	if len(s.asked) == 0 {
		return
	}
	last := s.asked[len(s.asked)-1]
	long := s.between(last.sent, s.end())
	obeyed := slices.ContainsFunc(s.arrived(last.sent, s.end()), func(a arrival) bool {
		return a.to == s && a.replyTerm <= a.term && !(a.kind == requestVote && a.no)
	})
	if last.kind == requestVote && long >= longestTimeout && !obeyed &&
		s.undisturbed(last.sent, s.end()) && s.after(s.end()).term <= last.term {
		s.note(factStoodOnlyOnce, s.end(),
			"%s asked for votes, and then neither led nor asked again for %v", s, long)
	}
}
