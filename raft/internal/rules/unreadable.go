package rules

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// An input is a part of a Raft's messages or state that the rules read. Its value completes the
// sentence "the rules can't read ...", and tells the author of the code what the rules looked for.
type input string

const (
	inputVoteRequests  input = "requests for votes (RequestVote with Term, and no flag but PreVote)"
	inputCandidateLogs input = "candidates' logs (LastLogIndex, LastLogTerm)"
	inputVoteReplies   input = "replies to RequestVote (a bool VoteGranted)"
	inputCommitIndices input = "commit indices in messages (LeaderCommit)"
	inputAppendReplies input = "replies to AppendEntries (a bool Success)"
	inputSavedLog      input = "the saved log (a slice of entries, encoded by labgob)"
	inputOtherServices input = "calls of a type whose name does not begin with Raft"
	inputLogInMap      input = "a log in a map (they need a slice of entries)"

	inputEntries input = "entries in AppendEntries (PrevLogIndex, PrevLogTerm, Entries with Term)"
)

// markUnreadable turns off the rules that need an input, for the rest of the run. It records that
// in a counter and in the trace, unless the student has not written that part of the lab yet.
func (m *Monitor) markUnreadable(in input) {
	if m.unreadable[in] {
		return
	}
	m.unreadable[in] = true
	if m.isUnimplemented(in) {
		return
	}

	notice := contract.Unread + string(in)
	m.world.Count(notice)
	if m.world.Traced() {
		m.world.Record(sim.Event{Kind: trace.Shown, Text: notice})
	}
}

// isUnimplemented reports whether an input belongs to a part of the lab that the code lacks.
func (m *Monitor) isUnimplemented(in input) bool {
	switch in {
	case inputSavedLog:
		return m.world.Lacks(contract.Log) || m.world.Lacks(contract.Persistence)
	case inputCandidateLogs, inputEntries, inputCommitIndices, inputAppendReplies, inputLogInMap:
		return m.world.Lacks(contract.Log)
	}
	return false
}
