package rules

import (
	"6.824/labgob"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/property"
	"6.824/raft/rafttest/names"
)

// This file checks that the log on a server's disk has the entries that the server must keep.

// A savedLog summarizes the log in a server's saved state.
type savedLog struct {
	counts   termCounts
	lastTerm int // the term of the last entry; 0 if that entry may be a placeholder
}

// decodeSavedLog finds the log in a state that labgob has encoded. The layout of the state is
// unknown, so each integer field named termField inside a list is taken for the term of an entry.
func decodeSavedLog(state []byte, termField string) (*savedLog, error) {
	log := &savedLog{counts: termCounts{}}
	total := 0
	runLength := 0 // consecutive entries of log.lastTerm, which are added to the map all at once
	err := labgob.Integers(state, func(i labgob.Integer) {
		if !i.InList || i.Field != termField {
			return
		}
		if term := int(i.N); term != log.lastTerm {
			log.counts[log.lastTerm] += runLength
			log.lastTerm = term
			runLength = 0
		}
		runLength++
		total++
	})
	if err != nil {
		return nil, err
	}

	log.counts[log.lastTerm] += runLength
	if total == 1 { // many logs begin with a placeholder
		log.lastTerm = 0
	}
	return log, nil
}

// readSavedLog returns the log on a server's disk, or nil if it can't be read.
func (m *Monitor) readSavedLog(s *server) *savedLog {
	if s.savedLog != nil {
		return s.savedLog
	}
	if len(s.state) == 0 || m.entryType == nil {
		return nil
	}
	if m.unreadable[inputEntries] || m.unreadable[inputSavedLog] || m.unreadable[inputLogInMap] {
		return nil
	}

	termField, _ := findTermField(m.entryType)
	log, err := decodeSavedLog(s.state, termField.Name)
	if err != nil {
		m.markUnreadable(inputSavedLog)
		return nil
	}
	s.savedLog = log
	return log
}

// snapshotEnd returns an upper bound for the last log index in a server's saved snapshot. Only the
// entries after that index must be in the saved log. If no bound is known, snapshotEnd returns the
// index before the log's first entry, and false.
func (m *Monitor) snapshotEnd(s *server) (index int, known bool) {
	switch {
	case m.options.NoSnapshots:
		return m.origin, true
	case !m.sawSnapshot || s.snapshotIsUnknown || m.hasNoOps:
		return m.origin, false
	case s.snapshotIndex == 0:
		return m.origin, true
	}
	// Each term may have begun with a no-op that the service's indices do not count.
	maxNoOps := len(m.tree)
	return m.origin + s.snapshotIndex + maxNoOps, true
}

// maxWritesWithoutLog is the number of writes by one server after which the monitor gives up on
// reading disks, if it has never found the acknowledged entries on any disk.
const maxWritesWithoutLog = 20

// findMissingOnDisk returns an entry that s must keep and that its disk certainly lacks, and
// whether there is such an entry. Along the way, it learns whether disks can be read at all.
func (m *Monitor) findMissingOnDisk(s *server) (entry, bool) {
	snapshotEnd, endIsKnown := m.snapshotEnd(s)
	// If the snapshot's end is unknown, no entry is certainly missing. But finding the whole log
	// would still show that disks can be read.
	isWorthProbing := !m.canReadDisks && m.options.SnapshotIndex != nil
	if !endIsKnown && !isWorthProbing {
		return entry{}, false
	}
	if s.mustKeep.term == 0 || s.mustKeep.index <= snapshotEnd {
		return entry{}, false
	}
	log := m.readSavedLog(s)
	if log == nil {
		return entry{}, false
	}

	missing, isMissing := m.tree.findMissing(log.counts, snapshotEnd, s.mustKeep)
	if !isMissing {
		m.canReadDisks = true
	}
	if endIsKnown {
		if !m.canReadDisks && s.writes > maxWritesWithoutLog {
			m.markUnreadable(inputSavedLog)
		}
		m.countCoverage(contract.SavedLogs, m.canReadDisks)
	}
	return missing, isMissing && m.canReadDisks
}

// checkSavedLog checks that a write has not removed an entry that s must keep. Each write must
// leave a complete log, since a crash can follow any write.
func (m *Monitor) checkSavedLog(s *server, snapshotChanged bool) {
	missing, isMissing := m.findMissingOnDisk(s)
	if !isMissing {
		s.mustKeepIncarnation = s.incarnation
		return
	}

	v := violation{
		check:     property.AcknowledgedStaysStored,
		fact:      contract.FactCutWithoutConflict,
		eventKind: trace.KindReplace,
		what: contract.Say(
			"%s has acknowledged or committed %v, and now saves a state that lacks %s.",
			s, s.mustKeep, describeMissing(missing, s.mustKeep)),
	}
	if s.mustKeepIncarnation != s.incarnation { // the server may not have read its log back
		v.fact = contract.Fact{}
		v.what = property.AcrossRestart(v.what)
	}
	if m.isHandlingStaleAppend(s) {
		v.fact = contract.FactOldLeaderObeyed
	} else if !m.options.NoSnapshots {
		v.refine = func(v *violation) { m.attributeLossToSnapshot(v, snapshotChanged) }
	}
	m.violate(s, v)
}

// isHandlingStaleAppend reports whether s has yet to answer an AppendEntries of an outdated term.
func (m *Monitor) isHandlingStaleAppend(s *server) bool {
	for _, c := range m.openCalls {
		if c.to == s && c.kind == names.AppendRPC && c.term < c.onArrival.promisedTerm {
			return true
		}
	}
	return false
}

// attributeLossToSnapshot updates the violation for a write that has lost an entry, if the
// handling of a snapshot explains the loss. snapshotChanged says whether that write replaced the
// snapshot.
func (m *Monitor) attributeLossToSnapshot(v *violation, snapshotChanged bool) {
	s := v.server
	// If the entry is back on disk by the end of the step, the writes were only in the wrong
	// order.
	_, isStillMissing := m.findMissingOnDisk(s)
	snapshotWentBack := s.snapshotIndex < s.highestSnapshotIndex
	trimmedOutsideHandler := !snapshotChanged && v.method == ""
	isInstalling := GuessByMethod(v.method) == names.SnapshotRPC

	switch {
	case !isStillMissing || snapshotWentBack || trimmedOutsideHandler:
		v.fact = contract.FactSnapshotSavedApart
		v.what = contract.Say("%s No snapshot on its disk covers that entry after this write.",
			v.what)
	case isInstalling && snapshotChanged:
		v.fact = contract.FactMatchingTailDropped
	case isInstalling:
		v.fact = contract.FactSnapshotSavedApart
	case snapshotChanged:
		v.fact = contract.Fact{}
	}
}

// checkLogAfterSnapshot checks the log that a server saves with a snapshot from its leader. If
// that log ends with an earlier term than the snapshot, it breaks Log Matching. Figure 13 forbids
// that, although the leader's next entries usually repair the log.
func (m *Monitor) checkLogAfterSnapshot(s *server) {
	snapshotTerm, known := m.tree.termAt(m.committed, m.origin+s.snapshotIndex)
	if !known || !m.canReadDisks || GuessByMethod(s.lastMethod) != names.SnapshotRPC {
		return
	}
	log := m.readSavedLog(s)
	if log != nil && log.lastTerm > 0 && log.lastTerm < snapshotTerm {
		m.violate(s, violation{
			check:     property.SnapshotReplacesConflicts,
			fact:      contract.FactConflictingTailKept,
			eventKind: trace.KindReplace,
			what:      property.KeptConflictingLog(s.name, s.snapshotIndex, snapshotTerm),
		})
	}
}
