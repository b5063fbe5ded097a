package rules

import (
	"reflect"

	"6.824/labrpc/labtest/sim"
)

// memory gives access to the fields of a server's Raft.
type memory struct {
	process *sim.Process
	raft    reflect.Value
	// foundInMemory says that the entries up to mustKeep have been found in the fields.
	foundInMemory bool
}

// Inspect lets the monitor read the log in the fields of rf, the Raft that a process has just
// made.
func (m *Monitor) Inspect(p *sim.Process, rf any) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s := m.servers[p.Name()]; p.Alive() {
		s.process, s.raft = p, reflect.ValueOf(rf)
		if !m.sawSave { // the restart has lost the log; the tests of lab 2C report that
			s.mustKeep = entry{}
		}
	}
}

// lookForMap turns off the rules for stored logs if a Raft has a map of entries. A slice in its
// fields or on its disk may then hold only a part of its log, in any order.
func (m *Monitor) lookForMap(s *server) {
	if m.lookedForMap || !s.raft.IsValid() {
		return
	}
	m.lookedForMap = true
	seen := map[reflect.Type]bool{}
	home := pointee(s.raft.Type()).PkgPath()
	var search func(t reflect.Type)
	search = func(t reflect.Type) {
		t = pointee(t)
		switch {
		case t.Kind() == reflect.Map && pointee(t.Elem()) == pointee(m.entryType):
			m.cannotRead(mappedLogs)
		case t.Kind() == reflect.Struct && t.PkgPath() == home && !seen[t]:
			seen[t] = true
			for f := range t.Fields() {
				search(f.Type)
			}
		}
	}
	search(s.raft.Type())
}

// inMemory counts the entries in a server's fields, or returns nil if it can't. It finds them by
// the type that entries have in messages, so field names don't matter. All goroutines of the
// servers must be blocked.
func (m *Monitor) inMemory(s *server) termCounts {
	if !m.w.Inspectable() || s.process == nil || !s.process.Alive() || m.entryType == nil ||
		m.unread[mappedLogs] {
		return nil
	}
	termOf, _ := termReader(m.entryType)
	root := reflect.Indirect(s.raft)
	stored := termCounts{}
	var search func(v reflect.Value, depth int)
	search = func(v reflect.Value, depth int) {
		switch v.Kind() {
		case reflect.Slice:
			for i := 0; v.Type().Elem() == m.entryType && i < v.Len(); i++ {
				stored[termOf(v.Index(i))]++
			}
		case reflect.Pointer, reflect.Interface:
			search(v.Elem(), depth)
		case reflect.Struct:
			// Don't descend into other packages' types, or follow a pointer back to the Raft.
			own := v.Type().PkgPath() == root.Type().PkgPath()
			if !own || depth > deepest || (depth > 0 && v.Type() == root.Type()) {
				return
			}
			for i := range v.NumField() {
				search(v.Field(i), depth+1)
			}
		}
	}
	search(root, 0)
	return stored
}

// deepest is how many structs may lie between a Raft and its log.
const deepest = 3
