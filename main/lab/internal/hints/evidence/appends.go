package evidence

import "6.824/raft/rafttest/names"

// examineAppends looks for mistakes in the server's AppendEntries handler (Raft paper, Figure 2),
// by comparing its states before and after each request that it accepted. In this file,
// call.logIndex and call.logTerm are the request's PrevLogIndex and PrevLogTerm.
func (s *serverHistory) examineAppends() {
	for _, call := range s.incoming {
		if call.kind != names.AppendRPC || !known(call.lastIndex) {
			continue
		}
		before, after := s.statesAround(call)
		if !call.isAccepted && !isAcceptedWithoutReply(call, before, after) {
			continue
		}

		if known(before.lastIndex, after.lastIndex, call.logTerm) {
			s.examineLogChange(call, before, after)
		}
		commitAdvanced := known(before.commitIndex) && after.commitIndex > before.commitIndex
		if commitAdvanced && after.commitIndex > call.lastIndex {
			s.addFinding(factCommittedBeyondRequest, call.deliverEvent,
				"%s committed up to %d after a request that matched its log only up to %d",
				s, after.commitIndex, call.lastIndex)
		}
	}
}

// isAcceptedWithoutReply infers from the server's states whether it accepted a request that has no
// reply: the request's previous entry matched the log, and the log's last index changed.
func isAcceptedWithoutReply(call *rpc, before, after serverState) bool {
	prevIsCompacted := call.logIndex <= before.snapshotIndex
	prevMatches := prevIsCompacted || before.termAt(call.logIndex) == call.logTerm
	return call.replyEvent == noEvent && prevMatches && after.lastIndex != before.lastIndex
}

// examineLogChange adds a finding if an accepted AppendEntries should have failed the consistency
// check, or left the log in the wrong state.
func (s *serverHistory) examineLogChange(call *rpc, before, after serverState) {
	if call.logIndex < before.snapshotIndex {
		s.examineOverlapWithSnapshot(call, before, after)
		return
	}

	prevTerm := before.termAt(call.logIndex)
	prevTermDiffers := known(prevTerm) && prevTerm != call.logTerm
	if call.logIndex > before.lastIndex || prevTermDiffers {
		hadEffect := len(call.entryTerms) > 0 || after.commitIndex > before.commitIndex
		if hadEffect {
			s.addFinding(factMismatchAccepted, call.deliverEvent,
				"%s reported success to %s, though it had no entry %d of term %d",
				s, call.method, call.logIndex, call.logTerm)
		}
		return
	}

	if _, hasConflict := firstConflict(call, before); hasConflict {
		s.examineConflictResolution(call, after)
	}
}

// examineOverlapWithSnapshot examines a request whose first entries are already in the server's
// snapshot. An unexpected last index afterwards suggests a wrong offset into the log.
func (s *serverHistory) examineOverlapWithSnapshot(call *rpc, before, after serverState) {
	if after.lastIndex == before.lastIndex {
		return // the server may ignore such a request
	}
	_, hasConflict := firstConflict(call, before)
	mayTruncate := hasConflict || hasUnreadableOverlap(call, before)
	extendsLog := call.lastIndex > before.lastIndex
	if after.lastIndex == call.lastIndex && (extendsLog || mayTruncate) {
		return
	}
	s.addFinding(factEntriesMisplacedBehindSnapshot, call.deliverEvent,
		"%s, with a snapshot up to %d and a log up to %d, got the entries after %d "+
			"up to %d; then its log ended at %d",
		s, before.snapshotIndex, before.lastIndex, call.logIndex, call.lastIndex, after.lastIndex)
}

// examineConflictResolution adds a finding if a log conflict was not resolved. The server must
// delete the conflicting entry and all that follow it (Figure 2, step 3).
func (s *serverHistory) examineConflictResolution(call *rpc, after serverState) {
	if after.lastIndex > call.lastIndex {
		s.addFinding(factConflictKept, call.deliverEvent,
			"%s received conflicting entries up to %d, and kept its log up to %d",
			s, call.lastIndex, after.lastIndex)
		return
	}
	if index, stillConflicts := firstConflict(call, after); stillConflicts {
		sentTerm := call.entryTerms[index-call.logIndex-1]
		s.addFinding(factConflictKept, call.deliverEvent,
			"%s accepted entry %d of term %d, and kept its own of term %d",
			s, index, sentTerm, after.termAt(index))
	}
}

// firstConflict returns the first index at which the log in state and the request's entries are
// known to have different terms, and whether there is such an index.
func firstConflict(call *rpc, state serverState) (int, bool) {
	for i, sentTerm := range call.entryTerms {
		index := call.logIndex + 1 + i
		if term := state.termAt(index); known(term) && term != sentTerm {
			return index, true
		}
	}
	return 0, false
}

// hasUnreadableOverlap reports whether the request covers a log entry whose term is not in the
// trace.
func hasUnreadableOverlap(call *rpc, state serverState) bool {
	for index := call.logIndex + 1; index <= call.lastIndex; index++ {
		isInLog := index > state.snapshotIndex && index <= state.lastIndex
		if isInLog && !known(state.termAt(index)) {
			return true
		}
	}
	return false
}
