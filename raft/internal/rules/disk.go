package rules

import (
	"bytes"

	"6.824/labgob"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

// disks has what is known about how an implementation stores its state.
type disks struct {
	saves          bool // it has written something; before lab 2C, a Raft does not
	savesSnapshots bool // it has saved a snapshot as the service made it
	// A promised log has once been found there. Until then, an entry that is not found may only be
	// stored in an unknown way.
	readsDisks, readsMemory bool
	lookedForMap            bool
}

// A disk has what a server has written last.
type disk struct {
	writes   int    // how many have changed the state
	state    []byte // empty if unknown
	grew     bool   // the state is larger than the one before
	stored   census // of state; nil until a rule needs it
	lastTerm int    // of the last entry in stored; 0 if that may be a placeholder

	snapshotIndex   int  // as the service counts; 0 if there is no snapshot
	highestSnapshot int  // of all that it has saved
	foreignSnapshot bool // the service has not made it, or it is unknown after a failed write
}

// Storage returns s with a tap that shows the monitor what a process writes. s must be a storage
// of package rafttest.
func (m *Monitor) Storage(p *sim.Process, s raft.Storage) raft.Storage {
	return tapped{s, m, p}
}

type tapped struct {
	raft.Storage
	monitor *Monitor
	process *sim.Process
}

func (t tapped) DurableStateSize() int {
	return t.Storage.(interface{ DurableStateSize() int }).DurableStateSize()
}

func (t tapped) Append(b []byte) error {
	return t.write(nil, nil, func() error { return t.Storage.Append(b) })
}

func (t tapped) Promote(state []byte) error {
	return t.write(nil, nil, func() error { return t.Storage.Promote(state) })
}

func (t tapped) Replace(state, snapshot []byte) error {
	return t.write(state, snapshot, func() error { return t.Storage.Replace(state, snapshot) })
}

// write calls do, which leaves state on the disk, and snapshot unless that is nil. A nil state
// means that the disk's content is unknown.
func (t tapped) write(state, snapshot []byte, do func() error) error {
	m := t.monitor
	m.w.Count(contract.Persistence.Seen())
	if len(snapshot) > 0 {
		m.w.Count(contract.Snapshots.Seen())
	}
	if m.off.Load() || !t.process.Alive() {
		return do()
	}
	err := do()
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.servers[t.process.Name()]
	if err != nil || state == nil { // a write that fails may still take effect
		s.writes++
		s.state, s.stored, s.mayStore = nil, nil, s.offered
		s.foreignSnapshot = s.foreignSnapshot || !m.options.NoSnapshots
		return err
	}
	m.wrote(s, state, snapshot)
	return nil
}

// wrote takes a write that has succeeded.
func (m *Monitor) wrote(s *server, state, snapshot []byte) {
	if !bytes.Equal(state, s.state) {
		s.writes, s.grew = s.writes+1, len(state) > len(s.state)
		s.state, s.stored, s.mayStore = append(s.state[:0], state...), nil, s.offered
		m.saves = true
	}
	before := s.snapshotIndex
	switch index := m.options.SnapshotIndex; {
	case snapshot == nil || index == nil:
	case len(snapshot) == 0:
		s.snapshotIndex, s.foreignSnapshot = 0, false
	default:
		var ok bool
		s.snapshotIndex, ok = index(snapshot)
		s.foreignSnapshot, m.savesSnapshots = !ok, m.savesSnapshots || ok
		s.highestSnapshot = max(s.highestSnapshot, s.snapshotIndex)
	}
	if newSnapshot := s.snapshotIndex != before; newSnapshot || !s.onlyGrew() {
		m.checkWrite(s, newSnapshot)
	}
	if s.snapshotIndex > before && !s.foreignSnapshot {
		m.checkSuffix(s)
	}
}

// onlyGrew reports whether the latest write has made a large state larger. Such a state is not
// read: that would take as long as writing it, and short logs show the same mistakes.
func (s *server) onlyGrew() bool { return s.grew && len(s.state) > largeState }

const largeState = 1024 // bytes

// readLog sets s.stored to the census of a server's disk, and reports whether it could.
func (m *Monitor) readLog(s *server) bool {
	if s.stored != nil {
		return true
	} else if len(s.state) == 0 || m.entryType == nil || m.unread[entries] ||
		m.unread[savedLogs] || m.unread[mappedLogs] {
		return false
	}
	field, _ := termFieldOf(m.entryType)
	stored := census{}
	term, n := 0, 0 // of the present stretch of entries
	total := 0
	err := labgob.Integers(s.state, func(i labgob.Integer) {
		if !i.InList || i.Field != field.Name {
			return
		}
		if int(i.N) != term {
			stored[term] += n
			term, n = int(i.N), 0
		}
		n, total = n+1, total+1
	})
	if err != nil {
		m.cannotRead(savedLogs)
		return false
	}
	stored[term] += n
	if s.stored, s.lastTerm = stored, term; total < 2 {
		s.lastTerm = 0
	}
	return true
}

// covered returns the highest index that the snapshot on a server's disk may cover, if known.
func (m *Monitor) covered(s *server) (index int, known bool) {
	switch {
	case m.options.NoSnapshots:
		return m.origin, true
	case !m.savesSnapshots || s.foreignSnapshot || m.extraEntries:
		return 0, false
	case s.snapshotIndex == 0:
		return m.origin, true
	}
	// Each leader may have added a no-op that the service's indices do not count.
	return m.origin + s.snapshotIndex + len(m.tree), true
}

// missingOnDisk returns an entry that a server must keep, and that is not on its disk.
func (m *Monitor) missingOnDisk(s *server) (entry, bool) {
	covered, known := m.covered(s)
	if !known && !m.readsDisks && m.options.SnapshotIndex != nil {
		covered = m.origin // a whole log still shows that the disk can be read
	} else if !known {
		return entry{}, false
	}
	if s.kept.term == 0 || s.kept.index <= covered || !m.readLog(s) {
		return entry{}, false
	}
	lost, lacks := m.tree.missing(s.stored, covered, s.kept)
	if !lacks {
		m.readsDisks = true
	} else if known && !m.readsDisks && s.writes > unreadAfter {
		m.cannotRead(savedLogs)
	}
	return lost, lacks && m.readsDisks
}

// unreadAfter is the number of writes after which a disk counts as unreadable, if no promised log
// was found on any.
const unreadAfter = 20
