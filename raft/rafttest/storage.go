package rafttest

import (
	"errors"
	"fmt"

	"6.824/labrpc/labtest/disk"
	"6.824/raft"
	"6.824/raft/rafttest/adapt"
)

// NewStorage returns storage for a [raft.Persister]: files on a simulated disk, with all its
// faults.
func NewStorage(v *disk.Volume) raft.Storage { return storage{v} }

type storage struct{ v *disk.Volume }

const stateFile, snapshotFile = "raft-state", "snapshot"

func (s storage) Append(b []byte) error { return ofTheDead(s.v.Append(stateFile, b)) }
func (s storage) Sync() error           { return ofTheDead(s.v.Sync()) }

func (s storage) Replace(state, snapshot []byte) error {
	files := map[string][]byte{stateFile: orEmpty(state)}
	if snapshot != nil {
		files[snapshotFile] = snapshot
	}
	return ofTheDead(s.v.Replace(files))
}

// ofTheDead wraps the errors of a server that has crashed in [raft.ErrDead].
func ofTheDead(err error) error {
	if errors.Is(err, disk.ErrCrashed) || errors.Is(err, disk.ErrFenced) {
		return fmt.Errorf("%w: %w", raft.ErrDead, err)
	}
	return err
}

// orEmpty replaces nil, which would delete the file, by an empty slice.
func orEmpty(b []byte) []byte {
	if b == nil {
		return []byte{}
	}
	return b
}

func (s storage) State() []byte {
	if m, ok := adapt.On(s.v); ok {
		return m.State()
	}
	b, _ := s.v.Read(stateFile)
	return b
}

func (s storage) Snapshot() []byte {
	if m, ok := adapt.On(s.v); ok {
		return m.Snapshot()
	}
	b, _ := s.v.Read(snapshotFile)
	return b
}

func (s storage) StateSize() int {
	if m, ok := adapt.On(s.v); ok {
		return len(m.State())
	}
	return s.v.Size(stateFile)
}

func (s storage) DurableStateSize() int { return s.v.DurableSize(stateFile) }

func (s storage) SnapshotSize() int {
	if m, ok := adapt.On(s.v); ok {
		return len(m.Snapshot())
	}
	return s.v.Size(snapshotFile)
}
