package raftplay

import (
	"slices"

	"6.824/raft"
)

// noServer is the server ID that stands for "no vote" or "no leader".
const noServer = -1

// State is the state of a student's Raft server, as the page displays it. Log indexes start at 1,
// even if the student's code counts from 0.
type State struct {
	Role        raft.Role `json:"-"` // the page gets the role from play.Node
	Term        int       `json:"term"`
	VotedFor    int       `json:"votedFor"` // a server ID, or noServer
	Log         []int     `json:"log"`      // the term of each entry
	CommitIndex int       `json:"commit"`

	// NextIndex and MatchIndex have one element per peer. They are nil unless the server is a
	// leader and the fields were found in the student's code.
	NextIndex  []int `json:"next,omitempty"`
	MatchIndex []int `json:"match,omitempty"`

	// Guessed names the values that were inferred from messages, because no matching field was
	// found in the student's code.
	Guessed []string `json:"guessed,omitempty"`
}

// The names that can appear in [State.Guessed].
const (
	guessedRole   = "role"
	guessedTerm   = "term"
	guessedVote   = "votedFor"
	guessedLog    = "log"
	guessedCommit = "commit"
)

// status converts the state of the server with the given ID to the reference Raft's status type.
func (s State) status(id int) raft.Status {
	status := raft.Status{
		ID:          id,
		Role:        s.Role,
		Term:        s.Term,
		VotedFor:    s.VotedFor,
		Leader:      noServer,
		LastIndex:   len(s.Log),
		CommitIndex: s.CommitIndex,
	}
	if len(s.Log) > 0 {
		status.LastTerm = s.Log[len(s.Log)-1]
	}
	if s.Role == raft.Leader {
		status.Leader = id
	}
	return status
}

// apply returns the state after a transition. It does not modify the receiver's log.
func (s State) apply(transition raft.Transition) State {
	s.Role = transition.Role
	s.Term = transition.Term
	s.VotedFor = transition.VotedFor
	s.CommitIndex = transition.CommitIndex
	if transition.Log == nil {
		return s
	}

	// The transition replaces all entries from the index transition.From on.
	numKept := transition.From - 1
	log := make([]int, numKept, numKept+len(transition.Log))
	copy(log, s.Log)
	for _, entry := range transition.Log {
		log = append(log, entry.Term)
	}
	s.Log = log
	return s
}

// diff returns the transition from old to s for the server with the given ID, and reports whether
// there is any change to display.
func (s State) diff(old State, id int) (raft.Transition, bool) {
	transition := raft.Transition{Status: s.status(id)}
	if slices.Equal(s.Log, old.Log) {
		changed := transition.Status != old.status(id) || !slices.Equal(s.Guessed, old.Guessed)
		return transition, changed
	}

	numKept := 0
	for numKept < min(len(s.Log), len(old.Log)) && s.Log[numKept] == old.Log[numKept] {
		numKept++
	}
	transition.From = numKept + 1
	transition.Log = []raft.EntryID{} // not nil, even if the log was only truncated
	for _, term := range s.Log[numKept:] {
		transition.Log = append(transition.Log, raft.EntryID{Term: term})
	}
	return transition, true
}
