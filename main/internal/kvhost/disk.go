package kvhost

import (
	"bytes"
	"fmt"
	"sync"

	"6.824/raft"
	"6.824/raft/raftfiles"
	"6.824/raft/rafttest/adapt"
)

// disk ends the process when it fails. The course's Persister returns no errors, so a server would
// go on to acknowledge what it has not saved.
type disk struct{ *raftfiles.Storage }

// Replace does not write a snapshot again: the course's Raft passes it with each save.
func (d disk) Replace(state, snapshot []byte) error {
	if len(snapshot) == d.SnapshotSize() && bytes.Equal(snapshot, d.Snapshot()) {
		snapshot = nil
	}
	check(d.Storage.Replace(state, snapshot))
	return nil
}

func (d disk) State() []byte    { return d.read(d.Storage.State()) }
func (d disk) Snapshot() []byte { return d.read(d.Storage.Snapshot()) }

func (d disk) read(b []byte) []byte {
	check(d.ReadErr())
	return b
}

// studentPersister is a Persister of the student's repository, in a copy whose methods call Saved.
type studentPersister interface {
	ReadRaftState() []byte
	ReadSnapshot() []byte
	TellsSaved()
}

// mirror is the disk behind the student's Persister. Others that the code makes have none.
var mirror struct {
	sync.Mutex
	of studentPersister
	on *raft.Persister
}

// Saved returns when what a Persister holds is on the disk.
func Saved(persister any) {
	mirror.Lock()
	defer mirror.Unlock()
	if persister != mirror.of {
		return
	}
	for { // another goroutine may save both meanwhile
		state, snapshot := mirror.of.ReadRaftState(), mirror.of.ReadSnapshot()
		if bytes.Equal(state, mirror.of.ReadRaftState()) {
			mirror.on.Save(state, snapshot)
			return
		}
	}
}

// Saving is [adapt.Saving] for the real disk.
func Saving(persister any) (done func()) {
	content := func() (both [2]string) {
		mirror.Lock()
		defer mirror.Unlock()
		if persister == mirror.of {
			both = [2]string{string(mirror.of.ReadRaftState()), string(mirror.of.ReadSnapshot())}
		}
		return both
	}
	before := content()
	return func() {
		if content() != before {
			Saved(persister)
		}
	}
}

// persisterOn returns ours if it is a *P, and else a new P that is mirrored on it.
func persisterOn[P any](ours *raft.Persister) *P {
	if p, ok := any(ours).(*P); ok {
		return p
	}
	p := new(P)
	saves, ok := any(p).(studentPersister)
	if !ok {
		check(fmt.Errorf("%T is not the course's Persister, or not in the folder of -code", p))
	}
	check(adapt.Fill(p, ours.ReadRaftState(), ours.ReadSnapshot()))
	mirror.Lock()
	defer mirror.Unlock()
	mirror.of, mirror.on = saves, ours
	return p
}
