package evidence

import (
	"6.824/labrpc/labtest/contract"
	"6.824/raft/rafttest/names"
)

// examineSnapshots looks for mistakes in how the server installs and sends snapshots (Raft paper,
// Figure 13).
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

// examineSentSnapshot adds a finding if a restarted leader sent an empty snapshot, which suggests
// that it did not reload its snapshot from disk.
func (s *serverHistory) examineSentSnapshot(call *rpc) {
	data, hasDataField := call.args["Data"]
	isEmpty := data == nil || data == ""
	hasCrashed := len(s.crashes) > 0 && s.crashes[0] < call.sendEvent
	if hasDataField && isEmpty && hasCrashed {
		s.addFinding(factEmptySnapshotSent, call.sendEvent,
			"after a restart, %s sent a snapshot without data", s)
	}
}

// examineReceivedSnapshot adds a finding if the server installed an outdated snapshot, discarded
// valid entries after the snapshot, or never delivered the snapshot to its service.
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
		// The suite also detects this fact during the run, but only if many entries are lost.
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

// isSnapshotWithheld reports whether the server failed to deliver an installed snapshot to its
// service: afterwards, the service applied only later commands, or nothing for more than
// [gracePeriod].
func (s *serverHistory) isSnapshotWithheld(call *rpc) bool {
	if s.epochAt(s.lastEvent()) != s.epochAt(call.deliverEvent) {
		return false // the server crashed later
	}
	appliedLaterCommand := false
	for event := call.deliverEvent; event <= s.lastEvent(); event++ {
		msg, ok := s.applyMsgAt(event)
		if !ok {
			continue
		}
		if msg.isSnapshot || msg.index <= call.logIndex {
			return false // the service received a snapshot, or is still applying earlier commands
		}
		appliedLaterCommand = true
	}
	return appliedLaterCommand || s.gracePeriodHasPassed(call.deliverEvent)
}

// An applyMsg is a command or a snapshot applied by the test service that runs on top of Raft.
type applyMsg struct {
	index      int
	isSnapshot bool
}

// applyMsgAt returns the message that the server's service applied in an event. It returns false
// for any other kind of event.
func (s *serverHistory) applyMsgAt(event int) (applyMsg, bool) {
	e := &s.Events[event]
	if e.Text != "applied" || e.Node != s.name+" service" {
		return applyMsg{}, false
	}
	applied := decodeObject(e.State) // the JSON of an invariant.Applied
	isSnapshot, _ := applied["Snapshot"].(bool)
	return applyMsg{index: asNumber(applied["Index"]), isSnapshot: isSnapshot}, true
}
