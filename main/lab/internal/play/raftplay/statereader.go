package raftplay

import (
	"reflect"

	"6.824/raft"
	"6.824/raft/rafttest/names"
)

// A stateReader extracts a [State] from a student's Raft object by reflection. It takes no locks
// and calls no methods, so all goroutines of the server must be blocked.
type stateReader struct {
	numServers int
	roles      Roles

	// Implementations differ in how they number log entries. calibrate infers the convention from
	// the initial values in a newly created Raft.
	isCalibrated  bool
	initialLogLen int // 1 if the log starts with a dummy entry
	initialCommit int // for example, -1 if the first entry has the index 0
}

// calibrate learns the implementation's conventions. Only the first call has an effect, and it
// must pass a Raft that has just been created with an empty disk.
func (r *stateReader) calibrate(rf reflect.Value) {
	if r.isCalibrated {
		return
	}
	fields := collectFields(rf)
	log, _ := findLog(fields)
	r.initialLogLen = len(log)
	r.initialCommit, _ = findField(fields, names.CommitIndex, field.asInt)
	r.isCalibrated = true
}

// read returns the state of the server rf. Each value that cannot be found in a field is taken
// from guess, and is listed in [State.Guessed].
func (r *stateReader) read(rf reflect.Value, guess State) State {
	fields := collectFields(rf)
	state := guess

	if role, ok := r.readRole(fields); ok {
		state.Role = role
	} else {
		state.Guessed = append(state.Guessed, guessedRole)
	}
	if term, ok := findField(fields, names.CurrentTerm, field.asInt); ok {
		state.Term = term
	} else {
		state.Guessed = append(state.Guessed, guessedTerm)
	}
	if vote, ok := r.readVote(fields, state.Term); ok {
		state.VotedFor = vote
	} else {
		state.Guessed = append(state.Guessed, guessedVote)
	}
	if log, ok := r.readLog(fields); ok {
		state.Log = log
	} else {
		state.Guessed = append(state.Guessed, guessedLog)
	}

	commit, ok := findField(fields, names.CommitIndex, field.asInt)
	if !ok {
		state.Guessed = append(state.Guessed, guessedCommit)
		return state
	}
	state.CommitIndex = r.normalizeIndex(commit)

	// If the commit index starts above 0, it is unclear how the other indexes are counted.
	if state.Role == raft.Leader && r.initialCommit <= 0 {
		state.NextIndex = r.readPeerIndexes(fields, names.NextIndex)
		state.MatchIndex = r.readPeerIndexes(fields, names.MatchIndex)
	}
	return state
}

// readRole finds the role field, and reports whether its value could be interpreted.
func (r *stateReader) readRole(fields fieldsByDepth) (raft.Role, bool) {
	// If several fields match, findField reports false but returns the first. Try that value
	// anyway.
	value, _ := findField(fields, names.Role, field.asIntOrString)
	if value == nil {
		return raft.Follower, false
	}
	return r.roles.decode(value)
}

// readVote finds votedFor, and converts the various ways to express "no vote" to noServer. No
// server votes in term 0, so the field's initial value is ignored.
func (r *stateReader) readVote(fields fieldsByDepth, term int) (int, bool) {
	vote, ok := findField(fields, names.VotedFor, field.asVote)
	isServerID := 0 <= vote && vote < r.numServers
	if !isServerID || term <= 0 {
		return noServer, ok
	}
	return vote, ok
}

// readLog returns the terms of the log entries, without any dummy entry at the start.
func (r *stateReader) readLog(fields fieldsByDepth) ([]int, bool) {
	if r.initialLogLen > 1 {
		return nil, false // the log is a preallocated buffer, and its used length is unknown
	}
	terms, ok := findLog(fields)
	if !ok {
		return nil, false
	}
	// A real entry always has a positive term.
	hasDummyEntry := len(terms) > 0 && (r.initialLogLen == 1 || terms[0] <= 0)
	if hasDummyEntry {
		terms = terms[1:]
	}
	return terms, true
}

// readPeerIndexes returns a leader's nextIndex or matchIndex, or nil if there is no such field.
func (r *stateReader) readPeerIndexes(fields fieldsByDepth, name *names.Pattern) []int {
	indexes, ok := findField(fields, name, func(f field) ([]int, bool) {
		return f.asIntPerPeer(r.numServers)
	})
	if !ok {
		return nil
	}
	for peer, index := range indexes {
		indexes[peer] = r.normalizeIndex(index)
	}
	return indexes
}

// normalizeIndex converts a log index of the student's code to one that starts at 1.
func (r *stateReader) normalizeIndex(index int) int { return max(index-r.initialCommit, 0) }
