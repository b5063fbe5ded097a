package consensus

import (
	"bytes"
	"cmp"
	"math"
	"slices"
)

type campaignKind int

const (
	campaignPreVote campaignKind = iota
	campaignElection
	campaignTransfer
)

func (s *step) tick() {
	was, is := s.was, s.is
	s.must((is.ext.transfer.to != nobody) == (was.ext.transfer.to != nobody &&
		is.now < was.ext.transfer.due),
		"a transfer ends when it is due")
	switch {
	case was.role == Leader:
		s.leaderTick()
	case is.now >= was.electionDue:
		s.campaigns(campaignPreVote)
	case was.role != Follower && is.now >= was.candidate.retryDue:
		s.must(is.Status() == was.Status() && is.candidate.request == was.candidate.request,
			"a repeated request is of the same round")
		s.asksVoters(func(id int) bool { return was.candidate.votes[id] == noAnswer })
	default:
		s.must(s.unchanged(), "an early tick changes nothing")
	}
}

// campaigns is the rule for a node that must begin a round of some kind.
func (s *step) campaigns(kind campaignKind) {
	was, is, me := s.was, s.is, s.is.cfg.ID
	s.must(s.timerReset(), "a campaign resets the timer")
	role, term, vote := Candidate, was.currentTerm+1, me
	mayLead := slices.ContainsFunc(inForce(was), func(c indexedConfig) bool { return c.votes(me) })
	switch {
	case isRemoved(was) || was.currentTerm == math.MaxInt || !mayLead && !was.ext.members.wasMember:
		s.must(s.steppedDown() && len(s.out.Messages) == 0, "a stranger does not campaign")
		return
	case !mayLead:
		kind, role, term, vote = campaignPreVote, Follower, was.currentTerm, was.votedFor
	case agree(was.members(), func(id int) bool { return id == me }):
		s.must(is.leadsIn(term) && is.votedFor == me, "the only voter leads at once")
		return
	case kind == campaignPreVote:
		role, term, vote = PreCandidate, was.currentTerm, was.votedFor
	}
	s.must(is.role == role && is.currentTerm == term && is.votedFor == vote && is.leader == nobody,
		"only an election, and no pre-vote, begins a term")
	s.must(is.candidate.request.Round > 0 && *is.candidate.request == RequestVoteArgs{
		Term: was.currentTerm + 1, CandidateID: me, Round: is.candidate.request.Round,
		LastLogIndex: was.log.lastIndex(), LastLogTerm: was.log.lastTerm(),
		PreVote: kind == campaignPreVote, Transfer: kind == campaignTransfer,
	}, "a request for votes describes the candidate")
	s.asksVoters(func(id int) bool { return id != me })
}

func (s *step) asksVoters(chosen func(id int) bool) {
	var want []Send
	for _, id := range s.is.members().servers() {
		if s.is.members().votes(id) && chosen(id) {
			want = append(want, Send{id, s.is.candidate.request})
		}
	}
	s.must(slices.Equal(want, s.out.Messages), "exactly the voters without an answer are asked")
	s.must(s.is.candidate.retryDue == s.is.now+s.is.cfg.Heartbeat,
		"they are asked again in a heartbeat")
}

func (s *step) voteRequest(from int, m *RequestVoteArgs, reply RequestVoteReply) {
	was, is := s.was, s.is
	promised := is.now < was.follower.heardAt+was.cfg.ElectionTimeout &&
		(was.leader != nobody || was.cfg.LeaseDrift > 0)
	listens := m.Term >= max(was.currentTerm, 1) &&
		(was.role != Leader && !promised || m.Transfer && !m.PreVote)
	upToDate := cmp.Or(cmp.Compare(m.LastLogTerm, was.log.lastTerm()),
		cmp.Compare(m.LastLogIndex, was.log.lastIndex())) >= 0
	free := m.Term > was.currentTerm ||
		!m.PreVote && (was.votedFor == nobody || was.votedFor == from)
	want := RequestVoteReply{Term: is.currentTerm, VoteGranted: listens && upToDate && free,
		PreVote: m.PreVote, Round: m.Round, Removal: reply.Removal}
	if want.VoteGranted {
		want.Term = m.Term
	}
	s.must(reply == want, "a free vote goes to an up-to-date candidate, unless there is a leader")
	idle := is.role == Leader && was.log.lastIndex() < was.lead.termStart
	undecided := m.LastLogTerm >= was.Term(was.commitIndex) &&
		was.Term(m.LastLogIndex) != m.LastLogTerm
	switch {
	case idle && undecided && !mayBeMember(was, from) && was.ext.transfer.to == nobody:
		e, _ := is.Entry(was.lead.termStart)
		s.must(e.NoOp && e.Data == nil, "an idle leader commits a no-op for a lost addition")
	case m.PreVote || !listens:
		s.must(s.unchanged(), "a pre-vote or an untimely request changes nothing")
	case want.VoteGranted:
		s.must(is.role == Follower && is.currentTerm == m.Term && is.votedFor == from &&
			s.timerReset(), "a voter records its vote, and waits")
	default:
		s.seesTerm(m.Term)
	}

	committed, r := inForce(is)[0], reply.Removal
	outdated := m.LastLogTerm > 0 && m.LastLogTerm < is.Term(is.commitIndex)
	mayHaveJoined := committed.index > 0 || len(committed.Voters) > 0 && outdated
	s.must((r != nil) == (mayHaveJoined && !mayBeMember(is, from)),
		"exactly a server that was removed, or whose addition was lost, is told of it")
	s.must(r == nil || r.Index == is.commitIndex && r.Term == is.Term(r.Index) &&
		bytes.Equal(r.Members, committed.encode()), "a notice describes the committed log")
}

func answersRound(n *Node, m *RequestVoteReply) bool {
	return n.candidate.request != nil && (m.Round == 0 || m.Round == n.candidate.request.Round)
}

func (s *step) voteReply(from int, m *RequestVoteReply) {
	was, is := s.was, s.is
	if m.Removal != nil {
		s.removalNotice(m)
		if isRemoved(is) || is.commitIndex > was.commitIndex {
			return
		}
	}
	var counts bool
	switch {
	case m.PreVote && m.VoteGranted:
		counts = was.role == PreCandidate && m.Term == was.currentTerm+1
	case m.Term > was.currentTerm:
		s.seesTerm(m.Term)
		return
	case m.PreVote:
		counts = was.role == PreCandidate
	default:
		counts = was.role == Candidate && m.Term == was.currentTerm
	}
	if !counts || !answersRound(was, m) {
		s.must(s.unchanged(), "only an answer to the present round counts")
		return
	}
	if m.VoteGranted {
		was.candidate.votes[from] = granted
	} else if was.candidate.votes[from] != granted { // a vote can't be taken back
		was.candidate.votes[from] = denied
	}
	quorum := func(v vote) bool {
		return agree(was.members(), func(id int) bool { return was.candidate.votes[id] == v })
	}
	switch {
	case quorum(granted) && was.role == PreCandidate:
		s.campaigns(campaignElection)
	case quorum(granted):
		s.must(is.leadsIn(was.currentTerm), "a quorum of votes makes a leader")
	case quorum(denied):
		s.must(s.steppedDown(), "a quorum of denials ends the round")
	default:
		s.must(s.unchanged() && is.candidate.votes[from] == was.candidate.votes[from],
			"an answer is recorded")
	}
}

func (s *step) removalNotice(m *RequestVoteReply) {
	was, is, r := s.was, s.is, m.Removal
	commit, notice := was.commitIndex, was.ext.members.notice.index
	if r.Term >= 1 && is.leader == nobody && answersRound(is, m) {
		if r.Index <= was.log.snapshotIndex || was.Term(r.Index) == r.Term {
			commit = max(commit, r.Index)
		} else if _, err := decodeConfiguration(r.Members); err == nil {
			notice = max(notice, r.Index)
		}
		s.must(!isRemoved(is) || is.role == Follower, "a removed server gives up")
	}
	s.must(is.commitIndex == commit && is.ext.members.notice.index == notice,
		"a server without a leader commits the entry of a notice, or else believes the notice")
}

func (s *step) timeoutNow(m *TimeoutNowArgs, reply TimeoutNowReply) {
	if was := s.was; was.role == Follower && m.Term == was.currentTerm &&
		m.LeaderID == was.leader {
		s.campaigns(campaignTransfer)
	} else {
		s.must(s.unchanged(), "only its own leader makes a follower campaign")
	}
	s.must(reply.Term == s.is.currentTerm, "a reply has the current term")
}
