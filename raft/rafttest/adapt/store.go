package adapt

import (
	"errors"
	"fmt"
	"iter"
	"maps"
	"reflect"
	"slices"

	"6.824/labgob"
	"6.824/labgob/wal"
	"6.824/labrpc/loop"
	"6.824/raft"
)

// A Store is a small key/value store in a [raft.Storage], for the term, the vote and the log of a
// library that leaves storage to its user. Writes return when they are durable. A crash leaves
// each of them either done or undone.
//
// Once the machine has crashed, writes do nothing and return nil: nothing that the process does
// from then on has an effect, and some libraries panic when a write fails.
type Store struct {
	disk   raft.Storage
	mu     loop.Mutex // held while the disk writes
	values map[string][]byte
	live   int // size of the values and their keys
}

// The state is a log of package wal. Each record is a map with changes, encoded by this codec.
var changes = codecFor[map[string][]byte]()

func codecFor[T any]() *labgob.Codec {
	c, err := labgob.CodecFor(reflect.TypeFor[T]())
	if err != nil {
		panic(err) // it depends on the type alone
	}
	return c
}

// OpenStore reads what earlier processes have written, and makes it durable. It cuts a torn tail,
// with a warning to the default logger, and returns an error for other damage.
func OpenStore(disk raft.Storage) (*Store, error) {
	s := &Store{disk: disk, values: map[string][]byte{}}
	state := disk.State()
	if err := wal.CheckRead(disk, "the store", state, disk.StateSize()); err != nil {
		return nil, err
	}
	framing := wal.Detect(state, wal.Plain)
	size, err := wal.Scanner{Framing: framing}.Scan(state, func(body []byte) error {
		var batch map[string][]byte
		err := changes.Decode(body, &batch)
		s.change(batch)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("corrupt store: %w", err)
	}
	wal.LogCut(nil, "the store", size, len(state))
	if size < len(state) || framing != wal.Binary {
		return s, s.rewrite(nil)
	}
	if !wal.DurableState(disk, size) {
		return s, alive(errors.Join(disk.Append([]byte{}), disk.Sync()))
	}
	return s, nil
}

// All returns the values in the order of their keys. The store must not change meanwhile.
func (s *Store) All() iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		for _, key := range slices.Sorted(maps.Keys(s.values)) {
			if !yield(key, s.values[key]) {
				return
			}
		}
	}
}

// Write sets values. An empty one deletes the key.
func (s *Store) Write(batch map[string][]byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.change(batch)
	b, err := record(batch)
	if err != nil {
		return err
	}
	if s.disk.StateSize()+len(b) > s.live*3/2+512 { // a third of it is obsolete
		return s.rewrite(nil)
	}
	return alive(errors.Join(s.disk.Append(b), s.disk.Sync()))
}

// WriteSnapshot is like Write and replaces the service's snapshot, too.
func (s *Store) WriteSnapshot(batch map[string][]byte, snapshot []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.change(batch)
	return s.rewrite(snapshot)
}

// rewrite replaces the state with one record, and the snapshot unless it is nil.
func (s *Store) rewrite(snapshot []byte) error {
	b, err := record(s.values)
	if err != nil {
		return err
	}
	return alive(s.disk.Replace(b, snapshot))
}

func (s *Store) change(batch map[string][]byte) {
	for key, value := range batch {
		if old, ok := s.values[key]; ok {
			s.live -= len(key) + len(old)
			delete(s.values, key)
		}
		if len(value) > 0 {
			s.live += len(key) + len(value)
			s.values[key] = value
		}
	}
}

func record(batch map[string][]byte) ([]byte, error) {
	b, err := changes.Append(wal.Begin(nil), batch)
	if err != nil {
		return nil, err
	}
	return wal.End(b, 0)
}

// alive drops the error of a disk whose machine has crashed.
func alive(err error) error {
	if errors.Is(err, raft.ErrDead) {
		return nil
	}
	return err
}
