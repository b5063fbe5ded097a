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

// WhyVotesAreUnchecked says what has kept the rules from checking the votes of this run, and how
// to change that. It returns the zero message if nothing has. needsDisk includes the rule that a
// vote is saved.
func (m *Monitor) WhyVotesAreUnchecked(needsDisk bool) contract.Message {
	if m.stopped.Load() {
		return contract.Message{}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case m.unknownMethod != "":
		return contract.Say("the RPC %s may carry votes, and the rules can't read it. They know "+
			"RequestVote, AppendEntries and InstallSnapshot, with the fields of Figures 2 and 13.",
			m.unknownMethod)
	case m.unreadable[inputVoteRequests]:
		return contract.Say("the rules can't tell votes from pre-votes. Give the arguments of " +
			"RequestVote no bool field but PreVote.")
	case m.unreadable[inputVoteReplies] || !m.coverage[contract.GrantedVotes.Checked]:
		return contract.Say("the rules could not read that a vote was granted. Let " +
			"Raft.RequestVote say so in VoteGranted, the only bool field of its reply.")
	case needsDisk && !m.sawSave:
		return contract.Say("the rules saw no write to the Persister. Save through its methods, " +
			"and test with lab run.")
	}
	return contract.Message{}
}
