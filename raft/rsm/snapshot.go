package rsm

import (
	"fmt"
	"reflect"
	"slices"

	"6.824/labgob"
)

// snapshot is the content of a snapshot: the machine's state, and the sessions at the same index.
type snapshot[Result any] struct {
	Sessions []Session[Result] // least recently used first
	Machine  []byte
}

// A Shrinker is a [Machine] whose state may become much smaller at once. The last snapshot still
// has all that is gone, so it is replaced soon, and not only when the log has grown.
type Shrinker interface {
	// Shrunk reports whether the last call of Apply made the state much smaller.
	Shrunk() bool
}

// entryOverhead approximates the size of an entry in raft's state without its operation.
const entryOverhead = 64

// compact takes a snapshot if the log has grown by half of MaxRaftState since the last one. If
// that one is still being saved, run tries again afterwards. The state is captured now and encoded
// on another goroutine, while the service continues.
//
// Growth is computed from the applied entries, and not from the size of raft's state, which
// changes concurrently: a replica's history must depend on its events only.
func (s *Server[Op, Result]) compact() error {
	if s.config.MaxRaftState <= 0 || s.grown < max(s.config.MaxRaftState/2, 1) {
		return nil
	}
	if s.inV1 || !s.saving.CompareAndSwap(false, true) {
		return nil
	}
	s.grown = 0
	index, all := s.applied, s.sessions.Copy()
	var encode func() ([]byte, error)
	err := guard(func() error { encode = s.machine.Capture(); return nil })
	if err != nil {
		return fmt.Errorf("rsm: capturing the state at index %d: %w", index, err)
	}
	go func() {
		if b, err := encodeSnapshot(s.formats.header(), all, encode); err == nil {
			s.rf.Snapshot(index, b)
		} else { // the log keeps growing, but nothing is lost
			s.config.Logger.Error("no snapshot", "server", s.config.Me, "index", index, "err", err)
		}
		s.saving.Store(false)
		s.nudge()
	}()
	return nil
}

func encodeSnapshot[Result any](
	h header, all *Sessions[Result], encode func() ([]byte, error),
) ([]byte, error) {
	var machine []byte
	err := guard(func() (err error) {
		machine, err = encode()
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("rsm: encoding the machine's state: %w", err)
	}
	codec, err := labgob.CodecFor(reflect.TypeFor[snapshot[Result]]())
	if err != nil {
		return nil, fmt.Errorf("rsm: encoding results: %w", err)
	}
	const sessionSize = 64 // estimate
	return codec.Append(h.append(make([]byte, 0, len(machine)+sessionSize*(all.Len()+1))),
		snapshot[Result]{slices.Collect(all.Since(0)), machine})
}

// decodeSnapshot decodes a snapshot after its header. Its results were stored with the type Old.
func decodeSnapshot[Old, Result any](envelope int, b []byte) (snap snapshot[Result], err error) {
	stored := reflect.TypeFor[snapshot[Old]]()
	if envelope == 1 {
		stored = reflect.TypeFor[snapshotV1[Old]]()
	}
	codec, err := labgob.CodecFor(stored)
	if err == nil {
		err = codec.Decode(b, &snap)
	}
	if envelope == 1 {
		renumber(snap.Sessions)
	}
	return snap, err
}

// restore replaces the state with that of a snapshot.
func (s *Server[Op, Result]) restore(b []byte) error {
	h, b, err := cutHeader(b)
	if err != nil {
		return err
	}
	f, err := s.formats.of(h)
	if err != nil {
		return err
	}
	s.inV1 = h == headerV1
	snap, err := f.snapshot(h.envelope, b)
	if err != nil {
		return err
	}
	s.sessions = NewSessions[Result](Unlimited)
	for _, one := range snap.Sessions {
		if err := s.sessions.Load(one); err != nil {
			return err
		}
	}
	return f.restore(snap.Machine)
}
