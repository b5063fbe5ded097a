package evidence

import (
	"slices"
	"sort"
)

// examineRestarts looks for persistent state that the server lost in a crash.
func (s *serverHistory) examineRestarts() {
	for _, crashEvent := range s.crashes {
		nextStart := sort.SearchInts(s.starts, crashEvent)
		if nextStart == len(s.starts) {
			continue // the server stayed down
		}
		restored, ok := s.restoredState(crashEvent)
		if !ok {
			continue
		}
		s.compareAcrossRestart(s.stateBefore(crashEvent), restored, s.starts[nextStart])
		s.examineRestoredSnapshot(restored)
	}
}

// restoredState returns the state with which the server restarted after a crash. It returns false
// if the trace has no later state, or if a message or another crash preceded the first such state.
func (s *serverHistory) restoredState(crashEvent int) (serverState, bool) {
	i := slices.IndexFunc(s.states, func(state serverState) bool {
		return state.event > crashEvent
	})
	if i < 0 {
		return unknownState, false
	}
	state := s.states[i]
	isNextIncarnation := s.epochAt(state.event) == s.epochAt(crashEvent)+1
	gotMessages := len(s.arrivalsBetween(crashEvent, state.event)) > 0
	return state, isNextIncarnation && !gotMessages
}

// compareAcrossRestart adds a finding if the server lost its term, its snapshot or committed
// entries in a crash.
func (s *serverHistory) compareAcrossRestart(before, after serverState, restartEvent int) {
	// This is not always a bug: a server need not persist a term in which it neither voted nor
	// acknowledged entries.
	if known(after.term) && after.term < before.term {
		s.addFinding(factTermLostInCrash, restartEvent,
			"%s crashed in term %d and restarted in term %d", s, before.term, after.term)
	}

	switch {
	case known(after.snapshotIndex) && after.snapshotIndex < before.snapshotIndex:
		s.addFinding(factSnapshotLostInCrash, restartEvent,
			"%s crashed with a snapshot up to %d and restarted with one up to %d",
			s, before.snapshotIndex, after.snapshotIndex)
	case known(after.lastIndex) && after.lastIndex < min(before.lastIndex, before.commitIndex):
		s.addFinding(factEntriesLostInCrash, restartEvent,
			"%s restarted without entry %d, which it had committed", s, after.lastIndex+1)
	}
}

// examineRestoredSnapshot looks for a gap between the snapshot that the service loaded at a
// restart and the beginning of the log that Raft restored.
func (s *serverHistory) examineRestoredSnapshot(restored serverState) {
	// Search back to the crash, since the trace may record the snapshot load before the restart
	// event.
	downtimeEpoch := s.epochAt(restored.event) - 1
	end := s.endOfInstant(restored.event)
	loadedIndex := 0
	for event := end; event > 0 && s.epochAt(event) >= downtimeEpoch; event-- {
		if msg, ok := s.applyMsgAt(event); ok && msg.isSnapshot {
			loadedIndex = max(loadedIndex, msg.index)
		}
	}

	if restored.snapshotIndex > loadedIndex {
		s.addFinding(factSnapshotLostInCrash, restored.event,
			"%s restarted with a log that begins after %d, but its service got a snapshot only "+
				"up to %d", s, restored.snapshotIndex, loadedIndex)
	}
}
