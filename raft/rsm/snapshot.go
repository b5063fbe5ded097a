package rsm

import (
	"fmt"
	"io"
)

// snapshot is the content of a snapshot: the machine's state, and the sessions at the same index.
type snapshot[Result any] struct {
	Sessions []Session[Result] // least recently used first
	Type     uint64            // see machineType.hash
	Unsaved  []Request         // the requests whose results are left out: see extra_unsaved.go
	Fields   stateFields       // of the machine: see extra_fields.go
	Machine  []byte
}

// A Shrinker is a [Machine] whose state may become much smaller at once. The last snapshot still
// contains the deleted data, so the server takes a new snapshot soon, without waiting for the log
// to grow.
type Shrinker interface {
	// Shrunk reports whether the last call of Apply made the state much smaller.
	Shrunk() bool
}

// A Streamer is a [Machine] whose state is too large to be encoded in memory.
type Streamer interface {
	// Stream is called in place of Capture. It returns a function that writes the bytes that
	// Restore reads, in pieces of some 100 kB. That function is called twice, first to measure the
	// size, and must write the same bytes both times.
	Stream() func(io.Writer) error
}

// entryOverhead approximates the size of an entry in raft's state without its operation.
const entryOverhead = 64

// countEntry adds an applied entry of size bytes to the growth of the log.
func (s *Server[Op, Result]) countEntry(size int) error {
	s.logGrowth += size + entryOverhead
	machine, ok := s.machine.(Shrinker)
	if !ok || s.stopped() { // Kill may have come during Apply
		return nil
	}
	return catchPanic(func() error {
		if machine.Shrunk() {
			s.logGrowth, s.shrunk = max(s.logGrowth, s.config.MaxRaftState), true
		}
		return nil
	})
}

// compact takes a snapshot if one is due. If the previous snapshot is still being saved, applyLoop
// calls compact again afterwards. The state is captured now and encoded on another goroutine,
// while the service continues.
//
// The growth of the log is computed from the applied entries. The size of raft's state would be
// simpler, but it changes concurrently, and the time of a snapshot would then depend on the
// scheduler.
func (s *Server[Op, Result]) compact() error {
	if s.saving.Load() || !s.snapshotDue() || s.postponesSnapshot() {
		return nil
	}
	if s.stopped() { // Kill may have come during a read
		return nil
	}
	s.saving.Store(true)
	s.logGrowth, s.shrunk = 0, false
	index := s.applied
	sessions, state, err := s.freeze()
	if err != nil {
		return fmt.Errorf("rsm: capturing the state at index %d: %w", index, err)
	}
	go func() {
		err := s.save(index, sessions, state)
		if err != nil { // the log grows, but nothing is lost
			s.config.Logger.Error("no snapshot", "server", s.config.Me, "index", index, "err", err)
		}
		s.saving.Store(false)
		s.wakeApplier()
	}()
	return nil
}

// snapshotDue reports whether the log has grown enough for a snapshot.
func (s *Server[Op, Result]) snapshotDue() bool {
	if s.config.MaxRaftState <= 0 || s.logGrowth < max(s.config.MaxRaftState/2, 1) {
		return false
	}
	return s.shrunk || float64(s.logGrowth) >= s.config.LogRatio*float64(s.lastSize.Load())
}

// freeze captures all that a snapshot has.
func (s *Server[Op, Result]) freeze() (sessions *Sessions[Result], state captured, err error) {
	err = catchPanic(func() error { state = s.capture(); return nil })
	return s.sessions.Copy(), state, err
}

// captured is a machine's state at one index. Calling it returns the size of the encoded state,
// and a function that writes the encoded state.
type captured func() (size int, write func(io.Writer) error, err error)

func (s *Server[Op, Result]) capture() captured {
	if m, ok := s.machine.(Streamer); ok {
		write := m.Stream()
		return func() (int, func(io.Writer) error, error) {
			size := counter{Writer: io.Discard}
			err := write(&size)
			return size.bytes, write, err
		}
	}
	encode := s.machine.Capture()
	return func() (int, func(io.Writer) error, error) {
		b, err := encode()
		return len(b), func(w io.Writer) error { _, err := w.Write(b); return err }, err
	}
}

// save encodes a captured state, and passes it to raft.
func (s *Server[Op, Result]) save(index int, sessions *Sessions[Result], state captured) error {
	var size int
	var write func(io.Writer) error
	err := catchPanic(func() (err error) { size, write, err = state(); return err })
	if err != nil {
		return fmt.Errorf("rsm: encoding the machine's state: %w", err)
	}
	before, after, err := s.envelopeAt(index, sessions, size)
	if err != nil {
		return err
	}
	total := len(before) + size + len(after)
	defer s.lastSize.Store(int64(total))
	return s.rf.WriteSnapshot(index, total, func(w io.Writer) error {
		out := counter{Writer: w}
		if _, err := out.Write(before); err != nil {
			return err
		}
		if err := catchPanic(func() error { return write(&out) }); err != nil {
			return fmt.Errorf("rsm: encoding the machine's state: %w", err)
		}
		if got := out.bytes - len(before); got != size {
			return fmt.Errorf("rsm: the machine wrote %d bytes, and %d the first time", got, size)
		}
		_, err := out.Write(after)
		return err
	})
}

// A counter counts the bytes that are written.
type counter struct {
	io.Writer
	bytes int
}

func (c *counter) Write(b []byte) (int, error) {
	n, err := c.Writer.Write(b)
	c.bytes += n
	return n, err
}

// restore replaces the sessions and the machine's state with those of a snapshot.
func (s *Server[Op, Result]) restore(b []byte) error {
	snap, restoreMachine, err := s.formats.openSnapshot(b)
	if err != nil {
		return err
	}
	s.sessions = NewSessions[Result](Unlimited)
	for _, session := range snap.Sessions {
		if err := s.sessions.Load(session); err != nil {
			return err
		}
	}
	s.sessions.markUnsaved(snap.Unsaved)
	s.copySessions()
	return restoreMachine(snap.Machine)
}
