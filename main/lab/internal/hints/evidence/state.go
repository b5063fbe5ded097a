package evidence

import (
	"strings"

	"6.824/raft/rafttest/names"
)

// A serverState holds a server's state variables (Raft paper, Figure 2), as read from its struct
// fields after an event. A number that can't be read has the value [unknown].
type serverState struct {
	event int // the index of the trace event that recorded the fields

	term          int
	votedFor      int // negative if the server has not voted
	commitIndex   int
	snapshotIndex int    // the index of the last entry in the snapshot
	lastIndex     int    // the index of the last entry in the log
	lastTerms     []int  // the terms of the log's last entries; a trace omits the earlier ones
	matchIndex    []int  // indexed by server ID
	role          string // the raw value of the role field, such as "2" or "leader"; may be empty
}

// unknownState stands for a state that the trace does not show.
var unknownState = serverState{
	event:         noEvent,
	term:          unknown,
	votedFor:      unknown,
	commitIndex:   unknown,
	snapshotIndex: unknown,
	lastIndex:     unknown,
}

// termAt returns the term of the log entry at an index. It returns unknown if the entry is in the
// snapshot, beyond the log, or omitted from the trace.
func (s serverState) termAt(index int) int {
	if !known(s.lastIndex) || index > s.lastIndex {
		return unknown
	}
	firstShown := s.lastIndex - len(s.lastTerms) + 1
	if index < firstShown || index <= max(0, s.snapshotIndex) {
		return unknown
	}
	return s.lastTerms[index-firstShown]
}

// readState reads a server's fields, which have names such as "Raft.votedFor". If the log begins
// with a dummy entry, lastIndex is one too high until [calibrateLastIndices] corrects it.
func readState(event int, serverFields object) serverState {
	fields := object{}
	for qualifiedName, value := range serverFields {
		if name, ok := strings.CutPrefix(qualifiedName, "Raft."); ok {
			fields[name] = value
		}
	}

	state := serverState{
		event:         event,
		term:          fields.number(names.CurrentTerm),
		votedFor:      fields.number(names.VotedFor),
		commitIndex:   fields.number(names.CommitIndex),
		snapshotIndex: fields.number(names.SnapshotIndex),
		lastIndex:     unknown,
		matchIndex:    fields.numbers(names.MatchIndex),
		role:          fields.text(names.Role),
	}
	state.readLog(fields.field(names.Log))
	return state
}

// readLog sets lastTerms, lastIndex and possibly snapshotIndex from a log that is either a list of
// entries, or a struct that wraps such a list, as in {"Entries": [...], "Index0": 5}.
func (s *serverState) readLog(log any) {
	entries, length := listSuffix(log)
	if !known(length) {
		wrapper := asObject(log)
		entries, length = listSuffix(wrapper.field(names.Log))
		s.snapshotIndex = max(s.snapshotIndex, wrapper.number(names.SnapshotIndex))
	}
	s.lastTerms = termsOf(entries)
	if known(length) {
		s.lastIndex = max(0, s.snapshotIndex) + length
	}
	if known(s.snapshotIndex) || len(entries) == 0 {
		return
	}

	// There is no field for the snapshot's index. If entries store their own indices, derive it
	// from them: the first entry is then a dummy with the snapshot's index. lastIndex is left one
	// too high, as for any log with a dummy entry.
	indexOfLast := asObject(entries[len(entries)-1]).number(names.EntryIndex)
	if len(entries) == 1 {
		s.snapshotIndex = indexOfLast
		s.lastIndex += max(0, indexOfLast)
	} else if indexOfLast > 0 {
		s.lastIndex = indexOfLast + 1
		s.snapshotIndex = s.lastIndex - length
	}
}

// termsOf returns the term of each log entry in a list.
func termsOf(entries []any) []int {
	var terms []int
	for _, entry := range entries {
		terms = append(terms, asObject(entry).number(names.EntryTerm))
	}
	return terms
}

// calibrateLastIndices corrects lastIndex in all states if the logs begin with a dummy entry. If
// the presence of a dummy entry cannot be determined, lastIndex becomes unknown.
func calibrateLastIndices(servers []*serverHistory) {
	dummyEntries := countDummyEntries(servers)
	for _, s := range servers {
		for i := range s.states {
			state := &s.states[i]
			if known(dummyEntries, state.lastIndex) {
				state.lastIndex -= dummyEntries
			} else {
				state.lastIndex = unknown
			}
		}
	}
}

// countDummyEntries returns the number of dummy entries at the start of each log, by comparing the
// logs of the candidates with the LastLogIndex that they send. It returns unknown unless all
// requests agree on either 0 or 1.
func countDummyEntries(servers []*serverHistory) int {
	differences := map[int]bool{} // the observed values of lastIndex - LastLogIndex
	for _, s := range servers {
		for _, call := range s.outgoing {
			state := s.stateAfter(call.sendEvent)
			if !known(state.lastIndex, call.logIndex) || !s.isUndisturbedAt(call.sendEvent) {
				continue
			}
			isCompacted := call.kind == names.SnapshotRPC || state.commitIndex > state.lastIndex
			if isCompacted && !known(state.snapshotIndex) {
				return unknown // the log's length does not reveal its last index
			}
			if call.isVoteRequest() {
				differences[state.lastIndex-call.logIndex] = true
			}
		}
	}

	switch {
	case len(differences) != 1:
		return unknown
	case differences[0]:
		return 0
	case differences[1]:
		return 1
	}
	return unknown
}
