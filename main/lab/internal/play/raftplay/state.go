package raftplay

import (
	"reflect"
	"slices"
	"strings"

	"6.824/raft"
	"6.824/raft/rafttest/names"
)

// State is what the page knows of a server that was written for the course. Indices count from 1,
// also where the code counts from 0.
type State struct {
	Role     raft.Role `json:"-"` // the node has it
	Term     int       `json:"term"`
	VotedFor int       `json:"votedFor"` // -1 if none
	Log      []int     `json:"log"`      // the terms of the entries
	Commit   int       `json:"commit"`
	// A leader's nextIndex and matchIndex, by server; nil if its fields don't tell.
	Next  []int `json:"next,omitempty"`
	Match []int `json:"match,omitempty"`
	// Guessed lists the parts that are inferred from messages, because no field was recognized:
	// of "role", "term", "votedFor", "log" and "commit".
	Guessed []string `json:"guessed,omitempty"`
}

// Roles has pairs of a role, such as "precandidate", and the value of a constant that is named
// after it. Only so is it known what the number in a server's field means.
type Roles [][2]any

var roleNames = map[any]raft.Role{"follower": raft.Follower, "precandidate": raft.PreCandidate,
	"candidate": raft.Candidate, "leader": raft.Leader}

// of returns the role that a field holds: a constant of exactly one role, or else a role's name.
func (roles Roles) of(f field) (raft.Role, bool) {
	value, ok := f.constant()
	var name any
	for _, pair := range roles {
		constant, _ := field{value: reflect.ValueOf(pair[1])}.constant()
		if constant == value {
			name, ok = pair[0], ok && (name == nil || name == pair[0])
		}
	}
	if text, isText := value.(string); isText && name == nil {
		name = strings.ToLower(text)
	}
	role, known := roleNames[name]
	return role, ok && known
}

// A reader reads the states of a cluster.
type reader struct {
	servers int
	roles   Roles

	met          bool // the first Raft has been made; the rest is about that one, as it was then
	placeholders int  // the length of its log
	origin       int  // its commit index, such as -1 if the code counts from 0
}

// meet takes a Raft. The first one has just been made, with a blank disk.
func (r *reader) meet(rf reflect.Value) {
	if r.met {
		return
	}
	all := fieldsOf(rf)
	log, _ := all.log()
	commit, _ := find(all, names.CommitIndex, field.number)
	r.met = true
	r.placeholders = len(log)
	r.origin = commit
}

// read returns the state of a server. What its fields don't tell is taken from the guess.
func (r *reader) read(rf reflect.Value, guess State) State {
	s := guess
	all := fieldsOf(rf)
	guessed := func(part string) { s.Guessed = append(s.Guessed, part) }
	f, _ := find(all, names.Role, func(f field) (field, bool) {
		_, ok := f.constant()
		return f, ok
	})
	if role, ok := r.roles.of(f); ok {
		s.Role = role
	} else {
		guessed("role")
	}
	if term, ok := find(all, names.CurrentTerm, field.number); ok {
		s.Term = term
	} else {
		guessed("term")
	}
	if vote, ok := find(all, names.VotedFor, field.vote); !ok {
		guessed("votedFor")
	} else if s.VotedFor = vote; vote < 0 || vote >= r.servers || s.Term <= 0 {
		s.VotedFor = -1
	}
	// A log that is long from the start is a buffer, whose used part is not known.
	if log, ok := all.log(); ok && r.placeholders <= 1 {
		if len(log) > 0 && (r.placeholders == 1 || log[0] <= 0) {
			log = log[1:]
		}
		s.Log = log
	} else {
		guessed("log")
	}
	if commit, ok := find(all, names.CommitIndex, field.number); ok {
		s.Commit = max(commit-r.origin, 0)
	} else {
		guessed("commit")
	}
	// Code whose commit index begins at 1 counts in a way of its own.
	if s.Role == raft.Leader && !slices.Contains(s.Guessed, "commit") && r.origin <= 0 {
		s.Next = r.indices(find(all, names.NextIndex, perPeer(r.servers)))
		s.Match = r.indices(find(all, names.MatchIndex, perPeer(r.servers)))
	}
	return s
}

// indices returns a leader's indices as counted from 1, or nil if they were not found.
func (r *reader) indices(numbers []int, found bool) []int {
	if !found {
		return nil
	}
	for i, n := range numbers {
		numbers[i] = max(n-r.origin, 0)
	}
	return numbers
}

// status returns the state as the reference reports its own.
func (s State) status(id int) raft.Status {
	status := raft.Status{ID: id, Role: s.Role, Term: s.Term, VotedFor: s.VotedFor, Leader: -1,
		LastIndex: len(s.Log), CommitIndex: s.Commit}
	if len(s.Log) > 0 {
		status.LastTerm = s.Log[len(s.Log)-1]
	}
	if s.Role == raft.Leader {
		status.Leader = id
	}
	return status
}

// follow returns the state after a transition. It leaves the log of s as it is.
func (s State) follow(t raft.Transition) State {
	s.Role = t.Role
	s.Term = t.Term
	s.VotedFor = t.VotedFor
	s.Commit = t.CommitIndex
	if t.Log != nil {
		log := make([]int, t.From-1, t.From-1+len(t.Log))
		copy(log, s.Log)
		for _, e := range t.Log {
			log = append(log, e.Term)
		}
		s.Log = log
	}
	return s
}

// since returns the transition from an earlier state, and false if that would show no change.
func (s State) since(was State, id int) (raft.Transition, bool) {
	t := raft.Transition{Status: s.status(id)}
	if !slices.Equal(s.Log, was.Log) {
		same := 0
		for same < min(len(s.Log), len(was.Log)) && s.Log[same] == was.Log[same] {
			same++
		}
		t.From = same + 1
		t.Log = []raft.EntryID{}
		for _, term := range s.Log[same:] {
			t.Log = append(t.Log, raft.EntryID{Term: term})
		}
	}
	return t, t.Log != nil || t.Status != was.status(id) || !slices.Equal(s.Guessed, was.Guessed)
}
