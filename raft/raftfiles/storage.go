// Package raftfiles is a [raft.Storage] in a directory of a real file system:
//
//	storage, err := raftfiles.Open(dir)
//	...
//	rf := raft.Make(peers, me, raft.NewPersister(storage), applyCh)
//
// It keeps neither the state nor the snapshot in memory. If the disk fails, the peer stops, and
// its Err is the reason. main/docs/reference/disk.md has the layout and the guarantees.
package raftfiles

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"path/filepath"
	"sync"

	"6.824/labgob/wal"
	"6.824/labgob/wal/files"
	"6.824/raft"
)

// The state is one file, which begins with a manifest. Each snapshot is a file of its own, in a
// directory whose writes don't wait for those of the state. Replacing the state's file switches
// both at once.
const stateFile, snapshotDir = "state", "snapshots"

// Storage is a [raft.Storage], a [raft.Spooler] and a [wal.Fallible]. It does not interpret the
// state, and keeps its own checksums of the data given to Replace, so it suits any Raft's
// persister.
type Storage struct {
	path      string
	state     *files.Dir
	snapshots *files.Dir
	removing  sync.WaitGroup

	switching sync.RWMutex // keeps readers of the state out while its file is replaced

	mu       sync.Mutex // guards the fields below; never held during I/O
	manifest manifest
	size     int    // of the state
	last     uint64 // the highest number of a snapshot so far
	damaged  error
	closed   bool
}

// Open opens or creates the storage in a directory, and locks it. Its errors are those of
// [files.Open].
func Open(path string) (*Storage, error) { return open(path, files.Open) }

// OpenFS is [Open] on another file system.
func OpenFS(fsys files.FS, path string) (*Storage, error) {
	return open(path, func(path string) (*files.Dir, error) { return files.OpenFS(fsys, path) })
}

func open(path string, openDir func(string) (*files.Dir, error)) (_ *Storage, err error) {
	s := &Storage{path: path}
	if s.state, err = openDir(path); err != nil {
		return nil, err
	}
	if s.snapshots, err = openDir(filepath.Join(path, snapshotDir)); err != nil {
		return nil, errors.Join(err, s.state.Close())
	}
	if err := s.recover(); err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", path, err), s.Close())
	}
	return s, nil
}

// recover reads the manifest, and removes the snapshots that it does not name.
func (s *Storage) recover() (err error) {
	size, names := s.state.Size(stateFile), s.snapshots.Names()
	if size == 0 {
		if len(names) > 0 {
			return &wal.CorruptError{Err: errors.New("there is a snapshot, but no state")}
		}
		return s.replace(nil, part{})
	}
	head := make([]byte, min(size, maxManifest))
	if err := s.state.ReadAt(stateFile, head, 0); err != nil {
		return err
	}
	if s.manifest, err = parseManifest(head); err != nil {
		return err
	}
	snapshot := s.manifest.snapshot
	s.size, s.last = size-manifestSize, snapshot.number
	if has := s.snapshots.Size(snapshot.name()); has != snapshot.size {
		return &wal.CorruptError{Err: fmt.Errorf("snapshot %s has %d bytes, want %d",
			snapshot.name(), has, snapshot.size)}
	}
	for _, name := range names {
		if name != snapshot.name() {
			err = cmp.Or(err, s.snapshots.Remove(name))
		}
	}
	return err
}

// Append implements [raft.Storage]. A crash keeps all appends since the last Sync, or none.
func (s *Storage) Append(b []byte) error {
	if err := s.state.Append(stateFile, b); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.size += len(b)
	return nil
}

// Sync implements [raft.Storage]. It syncs only the state.
func (s *Storage) Sync() error { return s.state.Sync() }

// Replace implements [raft.Storage].
func (s *Storage) Replace(state, snapshot []byte) error {
	switch {
	case snapshot == nil:
		return s.replace(state, s.present().snapshot)
	case len(snapshot) == 0:
		return s.replace(state, part{})
	}
	next := s.newSpool()
	if _, err := next.Write(snapshot); err != nil {
		return err
	}
	return next.Promote(state)
}

// replace replaces the state, and makes a durable snapshot the present one.
func (s *Storage) replace(state []byte, snapshot part) error {
	m := manifest{part{size: len(state), sum: crc32.Checksum(state, castagnoli)}, snapshot}
	file := append(m.append(make([]byte, 0, manifestSize+len(state))), state...)
	s.switching.Lock()
	defer s.switching.Unlock()
	if err := s.state.Replace(map[string][]byte{stateFile: file}); err != nil {
		return err
	}
	s.mu.Lock()
	old := s.manifest.snapshot
	s.manifest, s.size = m, len(state)
	s.mu.Unlock()
	if old != snapshot {
		s.remove(old)
	}
	return nil
}

// remove removes a snapshot in the background. If the removal fails, the next call of Spool
// returns its error.
func (s *Storage) remove(snapshot part) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if snapshot.size > 0 && !s.closed {
		s.removing.Go(func() { _ = s.snapshots.Remove(snapshot.name()) })
	}
}

// Err returns the error of the first write that has failed, or nil.
func (s *Storage) Err() error { return cmp.Or(s.state.Err(), s.snapshots.Err()) }

// Close unlocks the directory. Kill the peer first: it would report a failed disk.
func (s *Storage) Close() error {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	s.removing.Wait()
	return errors.Join(s.snapshots.Close(), s.state.Close())
}

var _ interface {
	raft.Storage
	raft.Spooler
	wal.Fallible
} = (*Storage)(nil)
