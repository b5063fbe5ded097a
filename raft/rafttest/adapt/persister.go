package adapt

import (
	"fmt"
	"sync"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

// The methods of a Persister, by the years in which the course had them.
type (
	reader interface {
		ReadRaftState() []byte
		ReadSnapshot() []byte
	}
	saver2023 interface{ Save(state, snapshot []byte) }
	saver2018 interface{ SaveStateAndSnapshot(state, snapshot []byte) }
	saver2015 interface {
		SaveRaftState(state []byte)
		SaveSnapshot(snapshot []byte)
	}
)

// CheckPersister returns an error if P is not like the course's Persister.
func CheckPersister[P any]() error {
	p := any(new(P))
	if _, ok := p.(reader); !ok {
		return fmt.Errorf("%T lacks ReadRaftState or ReadSnapshot of the course's Persister", p)
	}
	return save(p, nil, nil)
}

// Fill puts a state and a snapshot into a Persister of any year of the course.
func Fill(p any, state, snapshot []byte) error { return save(p, state, snapshot) }

// save puts a state and a snapshot into a Persister.
func save(p any, state, snapshot []byte) error {
	// Until 2020 a Persister returned what it was given, and code tells by nil that there is none.
	if len(state) == 0 {
		state = nil
	}
	if len(snapshot) == 0 {
		snapshot = nil
	}
	switch p := p.(type) {
	case saver2023:
		p.Save(state, snapshot)
	case saver2018:
		p.SaveStateAndSnapshot(state, snapshot)
	case saver2015:
		p.SaveRaftState(state)
		p.SaveSnapshot(snapshot)
	default:
		return fmt.Errorf("%T lacks Save and SaveStateAndSnapshot of the course's Persister", p)
	}
	return nil
}

// Persister returns the Persister of a process that begins: ours itself if it is a *P, and else a
// new P with what the process before it had saved when it died. P must pass [CheckPersister].
//
// A P is in memory, so its writes take no time and can't fail, and the machine never crashes in
// the middle of one, unless its methods call [Saved].
func Persister[P any](process *sim.Process, ours *raft.Persister) *P {
	if p, ok := any(ours).(*P); ok {
		return p
	}
	p := new(P)
	if _, ok := any(p).(teller); ok {
		_ = save(p, ours.ReadRaftState(), ours.ReadSnapshot()) // checked
		disks.Store(p, ours)
		go func() {
			<-process.Done()
			disks.Delete(p)
		}()
		return p
	}
	volume := process.Open()
	var state, snapshot []byte
	if before, ok := volume.Attached().(*Memory); ok {
		before.Crash() // it may have ended otherwise
		state, snapshot = before.state, before.snapshot
	}
	_ = save(p, state, snapshot)
	volume.Attach(&Memory{live: any(p).(reader), copy: func() reader { return copyOf(p) }})
	return p
}

// teller is a Persister whose methods call [Saved] when they have saved something.
type teller interface{ TellsSaved() }

// disks has our *raft.Persister for each teller of a live process.
var disks sync.Map

// Saved writes what a Persister has to the simulated disk of its process. lab adds a call after
// each write to the Persister.
func Saved(persister any) {
	if ours, ok := disks.Load(persister); ok {
		r := persister.(reader)
		ours.(*raft.Persister).SaveStateAndSnapshot(r.ReadRaftState(), r.ReadSnapshot())
	}
}

// Saving is called before code that may write to a Persister, and done after it. done calls
// [Saved] if the content has changed.
func Saving(persister any) (done func()) {
	if _, ok := disks.Load(persister); !ok {
		return func() {}
	}
	r := persister.(reader)
	state := string(r.ReadRaftState())
	snapshot := string(r.ReadSnapshot())
	return func() {
		if state != string(r.ReadRaftState()) || snapshot != string(r.ReadSnapshot()) {
			Saved(persister)
		}
	}
}

// copyOf copies a Persister as the course does when a server crashes.
func copyOf[P any](p *P) reader {
	if c, ok := any(p).(interface{ Copy() *P }); ok {
		return any(c.Copy()).(reader)
	}
	return any(p).(reader)
}

// Memory is what a process has saved in a Persister of its own. Like a disk, it survives the
// process, but not what the process saves after its death.
type Memory struct {
	copy func() reader

	mu              sync.Mutex
	live            reader // nil once the process is dead
	state, snapshot []byte // from then on
}

// On returns what was saved by the process with this volume, or the one before it. ok is false if
// that is on the disk.
func On(v *disk.Volume) (m *Memory, ok bool) {
	m, ok = v.Attached().(*Memory)
	return m, ok
}

// Crash ends the influence of the process.
func (m *Memory) Crash() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.live != nil {
		last := m.copy()
		m.state = last.ReadRaftState()
		m.snapshot = last.ReadSnapshot()
		m.live = nil
	}
}

// State returns the Raft state.
func (m *Memory) State() []byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.live != nil {
		return m.live.ReadRaftState()
	}
	return m.state
}

// Snapshot returns the service's snapshot.
func (m *Memory) Snapshot() []byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.live != nil {
		return m.live.ReadSnapshot()
	}
	return m.snapshot
}

// Options returns what holds for all code written for the course: see [labtest.Learners]. If its
// Persister is not ours, it lacks the abilities that are given.
func Options[P any](disk ...labtest.Ability) []labtest.Option {
	opts := []labtest.Option{labtest.Learners()}
	switch any(new(P)).(type) {
	case *raft.Persister, teller:
	default:
		opts = append(opts, labtest.Cannot(disk...))
	}
	return opts
}
