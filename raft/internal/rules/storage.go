package rules

import (
	"bytes"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

// storageKnowledge is what the monitor has learned during the run about how the implementation
// stores its state. All servers run the same code, so the flags are per cluster. Each flag begins
// false, and is never cleared.
type storageKnowledge struct {
	// sawSave is set once a server saves any state. From then on, a server must write to its disk
	// before it grants a vote or acknowledges a new entry.
	sawSave bool
	// sawSnapshot is set once a server saves a snapshot whose index the monitor can read.
	sawSnapshot bool
	// canReadDisks and canReadMemory are set once a server's acknowledged entries have been found
	// on its disk, or in its fields. Until then, an entry that seems to be missing there may just
	// be stored in a form that the monitor can't read.
	canReadDisks, canReadMemory bool
	// searchedForMap is set once [Monitor.detectLogInMap] has examined the Raft's type.
	searchedForMap bool
}

// A diskState holds what a server has written last.
type diskState struct {
	writes    int       // the number of writes that changed the state, or may have
	state     []byte    // Raft's encoded state; empty if unknown
	stateGrew bool      // the latest change has made the state larger
	savedLog  *savedLog // the log in state; nil until a rule needs it

	snapshotIndex        int  // the service's index of the saved snapshot; 0 if there is none
	highestSnapshotIndex int  // the highest snapshotIndex so far
	snapshotIsUnknown    bool // the monitor could not read the latest snapshot
}

// largeStateBytes is the size above which a state that only grows is not decoded. Decoding would
// take as long as encoding, and short logs show the same mistakes.
const largeStateBytes = 1024

// largeStateGrew reports whether the state is large, and its latest change has made it larger.
func (d *diskState) largeStateGrew() bool { return d.stateGrew && len(d.state) > largeStateBytes }

// Storage wraps a storage of package rafttest, so that the monitor sees what a process writes.
// Call it once for each process, as the process starts.
func (m *Monitor) Storage(p *sim.Process, storage raft.Storage) raft.Storage {
	m.mu.Lock()
	defer m.mu.Unlock()
	if p.Alive() {
		s := m.servers[p.Name()]
		s.incarnation++
		s.repliedTerm = 0
	}
	monitored := monitoredStorage{Storage: storage, monitor: m, process: p}
	if _, ok := storage.(raft.Spooler); ok {
		return monitoredSpooler{monitored}
	}
	return monitored
}

// A monitoredStorage is a raft.Storage that reports its writes to a monitor.
type monitoredStorage struct {
	raft.Storage
	monitor *Monitor
	process *sim.Process
}

// DurableStateSize forwards a method that the storages of package rafttest add to raft.Storage.
func (ms monitoredStorage) DurableStateSize() int {
	return ms.Storage.(interface{ DurableStateSize() int }).DurableStateSize()
}

func (ms monitoredStorage) Append(b []byte) error {
	return ms.observeWrite(nil, nil, func() error { return ms.Storage.Append(b) })
}

func (ms monitoredStorage) Replace(state, snapshot []byte) error {
	ms.signalNewSnapshot(snapshot)
	return ms.observeWrite(state, snapshot, func() error {
		return ms.Storage.Replace(state, snapshot)
	})
}

// A monitoredSpooler is the monitoredStorage of a raft.Spooler.
type monitoredSpooler struct{ monitoredStorage }

func (ms monitoredSpooler) Spool() (raft.Spool, error) {
	spool, err := ms.Storage.(raft.Spooler).Spool()
	return monitoredSpool{spool, ms.monitoredStorage}, err
}

type monitoredSpool struct {
	raft.Spool
	on monitoredStorage
}

func (s monitoredSpool) Promote(state []byte) error {
	s.on.signalSnapshot()
	return s.on.observeWrite(nil, nil, func() error { return s.Spool.Promote(state) })
}

// observeWrite calls write, and tells the monitor what the disk holds afterwards. A nil state
// means that the contents are unknown. A nil snapshot means that the write keeps the saved
// snapshot.
func (ms monitoredStorage) observeWrite(state, snapshot []byte, write func() error) error {
	m := ms.monitor
	m.world.Count(contract.Persistence.Seen())
	if len(snapshot) > 0 {
		m.world.Count(contract.Snapshots.Seen())
	}
	if m.stopped.Load() || !ms.process.Alive() || m.world.Lacks(contract.Persistence) {
		return write()
	}

	err := write()
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.servers[ms.process.Name()]
	if err != nil || state == nil { // a write that fails may still take effect
		m.recordUnknownWrite(s)
		return err
	}
	m.recordWrite(s, state, snapshot)
	return nil
}

// recordUnknownWrite records a write after which the contents of the disk are unknown.
func (m *Monitor) recordUnknownWrite(s *server) {
	s.writes++
	s.state = nil
	s.savedLog = nil
	s.receivedAtWrite = s.received
	if !m.options.NoSnapshots {
		s.snapshotIsUnknown = true
	}
}

// recordWrite records a successful write, and checks the log that it has saved.
func (m *Monitor) recordWrite(s *server, state, snapshot []byte) {
	if !bytes.Equal(state, s.state) {
		s.writes++
		s.stateGrew = len(state) > len(s.state)
		s.state = append(s.state[:0], state...)
		s.savedLog = nil
		s.receivedAtWrite = s.received
		m.sawSave = true
	}

	previousIndex := s.snapshotIndex
	if snapshot != nil && m.options.SnapshotIndex != nil {
		m.recordSnapshot(s, snapshot)
	}
	snapshotChanged := s.snapshotIndex != previousIndex

	if snapshotChanged || !s.largeStateGrew() {
		m.checkSavedLog(s, snapshotChanged)
	}
	if s.snapshotIndex > previousIndex && !s.snapshotIsUnknown {
		m.checkLogAfterSnapshot(s)
	}
}

// recordSnapshot records the snapshot that s has saved. An empty snapshot removes the saved one.
func (m *Monitor) recordSnapshot(s *server, snapshot []byte) {
	if len(snapshot) == 0 {
		s.snapshotIndex = 0
		s.snapshotIsUnknown = false
		return
	}
	index, ok := m.options.SnapshotIndex(snapshot)
	s.snapshotIndex = index
	s.snapshotIsUnknown = !ok
	s.highestSnapshotIndex = max(s.highestSnapshotIndex, index)
	m.sawSnapshot = m.sawSnapshot || ok
	m.countSnapshotCoverage()
}
