package rules

import (
	"bytes"

	"6.824/labgob"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

// The monitor does not know how a Raft encodes its state, or whether it saves any yet. It learns
// that during the run. All servers run the same code, so these flags are per cluster. Each begins
// false, never goes back, and enables more checks:
//
//	flag           is set once a server         and then
//	sawSave        saves any state              a vote or a new entry needs a write first
//	sawSnapshot    saves the service's bytes    a saved snapshot's index is known
//	canReadDisks   has its promises on disk     an entry that a disk lacks is a breach
//	canReadMemory  has its promises in a slice  an entry that the fields lack is a breach
//
// Until the last two are set, a missing entry may just be stored in a way that the monitor can't
// read. Memory is checked only while disks can't be, and only in runs without snapshots.
type storageKnowledge struct {
	sawSave, sawSnapshot        bool
	canReadDisks, canReadMemory bool
	lookedForMap                bool // see lookForMap
}

// A disk holds what a server has written last.
type disk struct {
	writes   int        // the number of writes that changed the state
	state    []byte     // empty if unknown
	grew     bool       // the state is larger than the one before
	stored   termCounts // the entries in state; nil until a rule needs them
	lastTerm int        // of the last entry in stored; 0 if that may be a placeholder

	snapshotIndex   int  // by the service's indices; 0 if there is no snapshot
	highestSnapshot int  // the highest snapshotIndex so far
	foreignSnapshot bool // the snapshot is not the service's, or is unknown after a failed write
}

// Storage wraps s, so that the monitor sees what a process writes. Call it once for each process,
// as it starts. s must be a storage of package rafttest.
func (m *Monitor) Storage(p *sim.Process, s raft.Storage) raft.Storage {
	m.mu.Lock()
	defer m.mu.Unlock()
	if started := m.servers[p.Name()]; p.Alive() {
		started.incarnation++
		started.repliedTerm = 0
	}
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

// write calls do, which saves state, and snapshot unless that is nil. A nil state means that the
// monitor can't tell what the disk holds afterwards.
func (t tapped) write(state, snapshot []byte, do func() error) error {
	m := t.monitor
	m.w.Count(contract.Persistence.Seen())
	if len(snapshot) > 0 {
		m.w.Count(contract.Snapshots.Seen())
	}
	if m.off.Load() || !t.process.Alive() || m.w.Lacks(contract.Persistence) {
		return do()
	}
	err := do()
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.servers[t.process.Name()]
	if err != nil || state == nil { // a write that fails may still take effect
		s.writes++
		s.state = nil
		s.stored = nil
		s.offeredAtWrite = s.offered
		s.foreignSnapshot = s.foreignSnapshot || !m.options.NoSnapshots
		return err
	}
	m.wrote(s, state, snapshot)
	return nil
}

// wrote records and checks a successful write.
func (m *Monitor) wrote(s *server, state, snapshot []byte) {
	if !bytes.Equal(state, s.state) {
		s.writes = s.writes + 1
		s.grew = len(state) > len(s.state)
		s.state = append(s.state[:0], state...)
		s.stored = nil
		s.offeredAtWrite = s.offered
		m.sawSave = true
	}
	before := s.snapshotIndex
	switch index := m.options.SnapshotIndex; {
	case snapshot == nil || index == nil:
	case len(snapshot) == 0:
		s.snapshotIndex, s.foreignSnapshot = 0, false
	default:
		var ok bool
		s.snapshotIndex, ok = index(snapshot)
		s.foreignSnapshot = !ok
		m.sawSnapshot = m.sawSnapshot || ok
		s.highestSnapshot = max(s.highestSnapshot, s.snapshotIndex)
		m.lookedAtSnapshots()
	}
	if newSnapshot := s.snapshotIndex != before; newSnapshot || !s.onlyGrew() {
		m.checkWrite(s, newSnapshot)
	}
	if s.snapshotIndex > before && !s.foreignSnapshot {
		m.checkSuffix(s)
	}
}

// onlyGrew reports whether the latest write has made a large state larger. Such a state is not
// decoded: that would take as long as encoding it, and short logs show the same mistakes.
func (s *server) onlyGrew() bool { return s.grew && len(s.state) > largeState }

const largeState = 1024 // bytes

// readLog counts the entries on a server's disk into s.stored, and reports whether it could.
func (m *Monitor) readLog(s *server) bool {
	if s.stored != nil {
		return true
	} else if len(s.state) == 0 || m.entryType == nil || m.unread[entries] ||
		m.unread[savedLogs] || m.unread[mappedLogs] {
		return false
	}
	field, _ := termFieldOf(m.entryType)
	stored := termCounts{}
	term, n := 0, 0 // the term and length of the current run of entries
	total := 0
	err := labgob.Integers(s.state, func(i labgob.Integer) {
		if !i.InList || i.Field != field.Name {
			return
		}
		if int(i.N) != term {
			stored[term] += n
			term = int(i.N)
			n = 0
		}
		n = n + 1
		total = total + 1
	})
	if err != nil {
		m.cannotRead(savedLogs)
		return false
	}
	stored[term] += n
	s.stored, s.lastTerm = stored, term
	if total < 2 {
		s.lastTerm = 0
	}
	return true
}

// covered returns an upper bound for the last log index in the snapshot on a server's disk. Only
// the entries after that index must be in the saved log.
func (m *Monitor) covered(s *server) (index int, known bool) {
	switch {
	case m.options.NoSnapshots:
		return m.origin, true
	case !m.sawSnapshot || s.foreignSnapshot || m.extraEntries:
		return 0, false
	case s.snapshotIndex == 0:
		return m.origin, true
	}
	// Each term may have begun with a no-op that the service's indices do not count.
	mostNoOps := len(m.tree)
	return m.origin + s.snapshotIndex + mostNoOps, true
}

// missingOnDisk returns an entry that a server must keep and that its disk certainly lacks. It
// also sets canReadDisks, or gives up on reading disks.
func (m *Monitor) missingOnDisk(s *server) (entry, bool) {
	covered, known := m.covered(s)
	if !known && !m.canReadDisks && m.options.SnapshotIndex != nil {
		covered = m.origin // finding the whole log would still show that disks can be read
	} else if !known {
		return entry{}, false
	}
	if s.mustKeep.term == 0 || s.mustKeep.index <= covered || !m.readLog(s) {
		return entry{}, false
	}
	lost, lacks := m.tree.missing(s.stored, covered, s.mustKeep)
	if !lacks {
		m.canReadDisks = true
	} else if known && !m.canReadDisks && s.writes > unreadAfter {
		m.cannotRead(savedLogs)
	}
	if known {
		m.looked(storedLogs, m.canReadDisks)
	}
	return lost, lacks && m.canReadDisks
}

// unreadAfter is the number of writes by one server after which the monitor gives up on reading
// disks, if it has never found the promised entries on one.
const unreadAfter = 20
