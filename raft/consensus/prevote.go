package consensus

import "math"

// Before an election, a server asks for pre-votes (dissertation §9.6). Without them, a server that
// is cut off would keep incrementing its term, and would depose the leader when it returns.

// handlePreVote says whether this node would vote for a candidate in a later term. It changes
// nothing: neither term, vote nor timer.
func (n *Node) handlePreVote(m *RequestVoteArgs) *RequestVoteReply {
	reply := &RequestVoteReply{Term: n.currentTerm, PreVote: true, Round: m.Round}
	if m.Term > n.currentTerm && !n.hasLeader() && n.log.upToDate(m.LastLogIndex, m.LastLogTerm) {
		reply.Term, reply.VoteGranted = m.Term, true
	}
	return reply
}

// handlePreVoteReply records a pre-vote. A granted one has the term that this node has asked about,
// which has not begun yet. A denied one has the voter's own term, which may be earlier or later.
func (n *Node) handlePreVoteReply(from int, m *RequestVoteReply) {
	if !m.VoteGranted {
		n.observeTerm(m.Term)
	}
	if n.role == PreCandidate && (!m.VoteGranted || m.Term == n.currentTerm+1) {
		n.recordVote(from, m)
	}
}

// newRoundID returns a positive number that identifies a request for votes. Voters echo it, so
// that a late reply to an earlier request is not counted. The term can't do that: repeated
// pre-votes ask for the same term, and a denial has the voter's term. A counter would repeat after
// a restart.
//
// So the ID is a random number. campaign has just drawn the election deadline, to the nanosecond,
// and the ID reuses its low digits instead of drawing again. The ID is never used as a time.
func (n *Node) newRoundID() int { return 1 + int(n.electionDue%math.MaxInt32) }

// ofThisRound reports whether m answers the latest request for votes. A reply without a round
// counts, too, since a driver need not transmit that field.
func (n *Node) ofThisRound(m *RequestVoteReply) bool {
	request := n.candidate.request
	return request != nil && (m.Round == request.Round || m.Round == 0)
}
