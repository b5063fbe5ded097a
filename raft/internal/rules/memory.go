package rules

import (
	"reflect"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/internal/property"
)

// This file checks the log in a server's memory, for a Raft that saves nothing yet, or nothing
// that the monitor can read.

// A memoryState gives access to the fields of a server's Raft.
type memoryState struct {
	process       *sim.Process
	raft          reflect.Value
	foundInMemory bool // the entries that the server must keep have been seen in its fields
}

// Inspect lets the monitor read the log in the fields of rf, the Raft that a process has just
// made.
func (m *Monitor) Inspect(p *sim.Process, rf any) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !p.Alive() {
		return
	}
	s := m.servers[p.Name()]
	s.process = p
	s.raft = reflect.ValueOf(rf)
	if !m.sawSave { // without persistence, a restart loses the log; the tests of lab 2C report that
		s.mustKeep = entry{}
	}
}

// checkMemory checks that a server's fields have the entries that it must keep. The check is
// skipped in runs with snapshots, which might hold the entries instead, and while a goroutine is
// stalled, perhaps in the middle of a change to the log.
func (m *Monitor) checkMemory(s *server) {
	possiblePromise := s.possiblePromise
	s.possiblePromise = entry{}
	if m.canReadDisks || !m.options.NoSnapshots || m.world.Stalled() ||
		m.unreadable[inputEntries] {
		return
	}
	if s.mustKeep.term == 0 && possiblePromise.term == 0 {
		return
	}
	counts := m.countEntriesInMemory(s)
	if counts == nil {
		return
	}

	// An ambiguous reply was an acknowledgment if the server now has the request's entries.
	if possiblePromise.term > 0 {
		if _, isMissing := m.tree.findMissing(counts, m.origin, possiblePromise); !isMissing {
			m.countCoverage(contract.AcceptedEntries, true)
			m.promiseEntries(s, s.possiblePromiseTerm, possiblePromise, anyEvent)
		}
	}
	if s.mustKeep.term != 0 {
		m.checkEntriesInMemory(s, counts)
	}
}

// checkEntriesInMemory compares the entries that were counted in a server's fields with
// s.mustKeep.
func (m *Monitor) checkEntriesInMemory(s *server, counts termCounts) {
	missing, isMissing := m.tree.findMissing(counts, m.origin, s.mustKeep)
	if !isMissing {
		// A slice with only committed entries may be a queue for the service. An uncommitted entry
		// shows that the monitor has found the real log.
		if s.mustKeep.index > m.highestCommit {
			m.canReadMemory = true
		}
		s.foundInMemory = true
		return
	}
	if !m.canReadMemory {
		return
	}

	gap := describeMissing(missing, s.mustKeep)
	v := violation{eventKind: anyEvent}
	if s.foundInMemory {
		v.check = property.AcknowledgedStaysStored
		v.fact = contract.FactCutWithoutConflict
		v.what = contract.Say("%s has acknowledged or committed %v, and now its log lacks %s.",
			s, s.mustKeep, gap)
	} else {
		v.check = property.StoredBeforeAcknowledged
		v.what = contract.Say("%s acknowledges %v, but its log lacks %s.", s, s.mustKeep, gap)
	}
	m.violate(s, v)
}

// maxLogDepth is how many nested structs may lie between a Raft and its log.
const maxLogDepth = 3

// countEntriesInMemory counts the entries in a server's fields, or returns nil if it can't. It
// finds the entries by the type that they have in messages, so field names don't matter. All
// goroutines of the server must be blocked.
func (m *Monitor) countEntriesInMemory(s *server) termCounts {
	isRunning := s.process != nil && s.process.Alive()
	if !m.world.Inspectable() || !isRunning || m.entryType == nil || m.unreadable[inputLogInMap] {
		return nil
	}
	return countEntries(reflect.Indirect(s.raft), m.entryType)
}

// countEntries counts the elements of all slices of entryType in the struct rf, by their terms.
func countEntries(rf reflect.Value, entryType reflect.Type) termCounts {
	termField, _ := findTermField(entryType)
	counts := termCounts{}

	var search func(v reflect.Value, depth int)
	search = func(v reflect.Value, depth int) {
		switch v.Kind() {
		case reflect.Slice:
			if v.Type().Elem() != entryType {
				return
			}
			for i := range v.Len() {
				counts[entryTerm(v.Index(i), termField)]++
			}
		case reflect.Pointer, reflect.Interface:
			search(v.Elem(), depth)
		case reflect.Struct:
			isFromOtherPackage := v.Type().PkgPath() != rf.Type().PkgPath()
			isBackReference := depth > 0 && v.Type() == rf.Type()
			if isFromOtherPackage || isBackReference || depth > maxLogDepth {
				return
			}
			for i := range v.NumField() {
				search(v.Field(i), depth+1)
			}
		}
	}
	search(rf, 0)
	return counts
}

// detectLogInMap turns off the rules for stored logs if the Raft has a map of entries. A slice in
// its fields or on its disk may then hold only a part of its log, in any order.
func (m *Monitor) detectLogInMap(s *server) {
	if m.searchedForMap || !s.raft.IsValid() {
		return
	}
	m.searchedForMap = true

	raftPackage := indirectType(s.raft.Type()).PkgPath()
	visited := map[reflect.Type]bool{}
	var search func(t reflect.Type)
	search = func(t reflect.Type) {
		t = indirectType(t)
		switch {
		case t.Kind() == reflect.Map && indirectType(t.Elem()) == indirectType(m.entryType):
			m.markUnreadable(inputLogInMap)
		case t.Kind() == reflect.Struct && t.PkgPath() == raftPackage && !visited[t]:
			visited[t] = true
			for f := range t.Fields() {
				search(f.Type)
			}
		}
	}
	search(s.raft.Type())
}
