package evidence

import (
	"slices"
	"time"
)

var (
	heartbeatIgnored = sign("stood-despite-heartbeats")
	heartbeatsRare   = sign("stood-between-heartbeats")
	timeoutsEqual    = sign("timeouts-all-equal")
	keptFromStanding = sign("silent-while-refusing")
	neverStoodAgain  = sign("stood-only-once")
)

const (
	// Any sensible election timeout lies between these.
	shortestTimeout = 110 * time.Millisecond
	longestTimeout  = 2 * time.Second

	equalTimeouts = 5 // so many equal timeouts in a row are no coincidence
	manyRefusals  = 4 // so many refused requests may be what keeps a server from standing
)

// timers examines when the server stands for election.
func (s *raft) timers() {
	stood := s.firsts(false)
	var timeouts []time.Duration
	for i, c := range stood {
		since := 0
		if i > 0 {
			if since = stood[i-1].sent; stood[i-1].term == c.term-1 {
				timeouts = append(timeouts, s.between(since, c.sent))
			}
		}
		if n := len(timeouts); n == equalTimeouts && slices.Min(timeouts) == slices.Max(timeouts) {
			s.note(timeoutsEqual, c.sent, "%s stood for election again after %v, %d times",
				s, timeouts[0], n)
		}
		for _, a := range slices.Backward(s.arrived(since, c.sent)) {
			if a.to == s.node && a.kind != requestVote && a.term == c.term-1 {
				s.candidacyAfter(a.rpc, c)
				break
			}
		}
	}
	s.silence()
}

// candidacyAfter examines the time between the last heartbeat of a term and the server's candidacy
// in the next.
func (s *raft) candidacyAfter(heartbeat, stood *rpc) {
	leader, gap := heartbeat.from.raft, s.between(heartbeat.delivered, stood.sent)
	if leader == nil || !s.undisturbed(s.node, heartbeat.delivered, stood.sent) {
		return
	}
	if gap < shortestTimeout {
		s.note(heartbeatIgnored, stood.sent, "%s stood for election %v after a request of its "+
			"leader %s", s, gap, leader)
		return
	}
	deposed := slices.ContainsFunc(leader.arrived(heartbeat.sent, stood.sent),
		func(a arrival) bool { return max(a.term, a.replyTerm) > heartbeat.term })
	tried := slices.ContainsFunc(leader.asked, func(c *rpc) bool {
		return c.to == s.node && c.sent > heartbeat.sent && c.sent < stood.sent
	})
	if !deposed && !tried && heartbeat.returned != never && heartbeat.returned < stood.sent &&
		s.undisturbed(leader.node, heartbeat.sent, stood.sent) {
		s.note(heartbeatsRare, stood.sent,
			"%s stood for election after %v, in which its leader %s sent it nothing",
			s, gap, leader)
	}
}

// silence examines why the server has not stood for election at the end of the run.
func (s *raft) silence() {
	since, refused, candidate := slices.Max(append([]int{0}, s.starts...)), 0, false
	if n := len(s.asked); n > 0 && s.asked[n-1].sent > since {
		since, candidate = s.asked[n-1].sent, s.asked[n-1].kind == requestVote
	}
	for _, a := range s.arrived(since, s.end()) {
		switch {
		case a.to != s.node:
		case a.replyTerm > a.term || a.kind == requestVote && a.no:
			refused++
		default:
			since, refused, candidate = a.event, 0, false
		}
	}
	switch long := s.between(since, s.end()); {
	case long < longestTimeout || !s.undisturbed(s.node, since, s.end()):
	case refused >= manyRefusals:
		s.note(keptFromStanding, s.end(),
			"%s refused %d requests in %v, accepted none, and did not stand for election",
			s, refused, long)
	case candidate:
		s.note(neverStoodAgain, s.end(),
			"%s asked for votes, and then neither led nor asked again for %v", s, long)
	}
}
