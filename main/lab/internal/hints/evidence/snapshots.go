package evidence

import (
	"6.824/labrpc/labtest/contract"
	"6.824/raft/rafttest/names"
)

// examineSnapshots looks for mistakes in how the server installs and sends snapshots (Figure 13).
func (s *serverHistory) examineSnapshots() {
	for _, call := range s.incoming {
		if call.kind == names.SnapshotRPC && known(call.logIndex, call.logTerm) {
			s.examineReceivedSnapshot(call)
		}
	}
	for _, call := range s.outgoing {
		if call.kind == names.SnapshotRPC {
			s.examineSentSnapshot(call)
		}
	}
}

// examineSentSnapshot looks for a leader that has not read its snapshot back after a restart.
func (s *serverHistory) examineSentSnapshot(call *rpc) {
	data, hasDataField := call.args["Data"]
	isEmpty := data == nil || data == ""
	hasCrashed := len(s.crashes) > 0 && s.crashes[0] < call.sendEvent
	if hasDataField && isEmpty && hasCrashed {
		s.addFinding(factEmptySnapshotSent, call.sendEvent,
			"after a restart, %s sent a snapshot without data", s)
	}
}

// examineReceivedSnapshot examines the effects of an InstallSnapshot, if the server has installed
// the snapshot.
func (s *serverHistory) examineReceivedSnapshot(call *rpc) {
	index := call.logIndex
	before, after := s.statesAround(call)
	isInstalled := after.snapshotIndex == index && before.snapshotIndex != index
	if !isInstalled {
		return
	}

	switch {
	case index < before.snapshotIndex:
		s.addFinding(factOlderSnapshotInstalled, call.deliverEvent,
			"%s replaced its snapshot up to %d by one up to %d", s, before.snapshotIndex, index)
	case before.termAt(index) == call.logTerm && after.lastIndex < before.lastIndex:
		// The suite records this fact too, but notices only the loss of many entries.
		s.addFinding(contract.FactMatchingTailDropped, call.deliverEvent,
			"%s installed a snapshot up to %d, which matched its log, and dropped the "+
				"entries after it up to %d", s, index, before.lastIndex)
	}

	if index > before.commitIndex && s.isSnapshotWithheld(call) {
		s.addFinding(factSnapshotNeverApplied, call.deliverEvent,
			"%s installed a snapshot up to %d, and its service had not got it when the run ended",
			s, index)
	}
}

// isSnapshotWithheld reports whether the server has failed to pass an installed snapshot on to its
// service: it has applied only later commands, or nothing for a long time.
func (s *serverHistory) isSnapshotWithheld(call *rpc) bool {
	if s.epochAt(s.lastEvent()) != s.epochAt(call.deliverEvent) {
		return false // the server has crashed since
	}
	appliedLaterCommand := false
	for event := call.deliverEvent; event <= s.lastEvent(); event++ {
		msg, ok := s.applyMsgAt(event)
		if !ok {
			continue
		}
		if msg.isSnapshot || msg.index <= call.logIndex {
			return false // the service has got a snapshot, or is still busy with earlier commands
		}
		appliedLaterCommand = true
	}
	return appliedLaterCommand || s.gracePeriodHasPassed(call.deliverEvent)
}

// An applyMsg is a command or a snapshot that the suite's service has applied.
type applyMsg struct {
	index      int
	isSnapshot bool
}

// applyMsgAt returns what the server's service has applied in an event, or false if the event is
// about something else.
func (s *serverHistory) applyMsgAt(event int) (applyMsg, bool) {
	e := &s.Events[event]
	if e.Text != "applied" || e.Node != s.name+" service" {
		return applyMsg{}, false
	}
	applied := decodeObject(e.State) // the JSON of an invariant.Applied
	isSnapshot, _ := applied["Snapshot"].(bool)
	return applyMsg{index: asNumber(applied["Index"]), isSnapshot: isSnapshot}, true
}
