package raft

import (
	"bytes"
	"errors"
	"fmt"
	"sync"
)

// ErrDead is wrapped by the errors of a Storage whose server has crashed: in a simulation, the
// code of a crashed server may continue for a moment. Such errors are not logged.
var ErrDead = errors.New("the server has crashed")

// Storage is what a [Persister] stores its data on: the state, which is an append-only file, and
// the service's snapshot. Only Raft interprets the state. A peer's log waits while Replace writes a
// snapshot, so a Storage for large snapshots should also be a [Spooler].
//
// Methods that write are called by one goroutine at a time, the others concurrently. No method may
// modify or retain its arguments. Returned slices belong to the caller. A Storage whose reads can
// fail should be a [6.824/labgob/wal.Fallible].
//
// A killed process may leave appends that are not durable, so a peer appends zero bytes and syncs
// before it acts on the state that it has read. A Storage that knows how many bytes are durable
// can spare the peer that sync with a method DurableStateSize() int.
type Storage interface {
	// Append appends b to the state. If a crash occurs before the next Sync returns, any prefix of
	// b may survive, perhaps followed by zeros.
	Append(b []byte) error
	// Sync returns once everything that was appended is durable.
	Sync() error
	// Replace replaces the state and the snapshot, atomically and durably: a crash leaves either
	// both old values or both new ones. A nil snapshot keeps the present snapshot, but an empty
	// snapshot replaces it.
	Replace(state, snapshot []byte) error

	State() []byte
	Snapshot() []byte
	StateSize() int    // in bytes
	SnapshotSize() int // in bytes
}

// diskError returns the reason for which a peer stops after a write has returned err, or nil.
func diskError(err error) error {
	if err != nil {
		return fmt.Errorf("raft: the disk failed: %w", err)
	}
	return nil
}

// memory is a Storage in memory. Its zero value is empty.
//
// The state is a list of chunks, so that the cost of an append does not depend on the size of the
// state, and so that copies can share what was written so far, which never changes.
type memory struct {
	mu       sync.Mutex
	chunks   [][]byte // only the last has spare capacity
	size     int      // of all chunks
	snapshot []byte   // never modified in place
}

// Chunks grow with the state, so that small states waste little memory.
const minChunk, maxChunk = 512, 64 << 10

func (m *memory) Append(b []byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.append(b)
	return nil
}

func (m *memory) append(b []byte) {
	m.size += len(b)
	if n := len(m.chunks); n > 0 {
		last := m.chunks[n-1]
		room := min(cap(last)-len(last), len(b))
		m.chunks[n-1] = append(last, b[:room]...)
		b = b[room:]
	}
	switch size := min(max(m.size, minChunk), maxChunk); {
	case len(b) >= size:
		m.chunks = append(m.chunks, bytes.Clone(b)) // unlike make, this need not clear the memory
	case len(b) > 0:
		m.chunks = append(m.chunks, append(make([]byte, 0, size), b...))
	}
}

func (m *memory) Sync() error { return nil }

func (m *memory) Replace(state, snapshot []byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.chunks, m.size = nil, 0
	m.append(state)
	if snapshot != nil {
		m.snapshot = bytes.Clone(snapshot)
	}
	return nil
}

func (m *memory) State() []byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	return bytes.Join(m.chunks, nil)
}

func (m *memory) Snapshot() []byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	return append([]byte{}, m.snapshot...)
}

func (m *memory) StateSize() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.size
}

func (m *memory) SnapshotSize() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.snapshot)
}

// copyTo makes to, which must be empty, an independent copy of m.
func (m *memory) copyTo(to *memory) {
	m.mu.Lock()
	defer m.mu.Unlock()
	to.chunks = append([][]byte(nil), m.chunks...)
	if n := len(to.chunks); n > 0 {
		last := to.chunks[n-1]
		to.chunks[n-1] = last[:len(last):len(last)] // m uses the spare capacity
	}
	to.size, to.snapshot = m.size, m.snapshot
}
