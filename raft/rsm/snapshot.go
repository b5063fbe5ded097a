package rsm

import (
	"fmt"
	"io"
	"math"
	"reflect"
	"slices"

	"6.824/labgob"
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
// scheduler. The backlog changes only in a turn of raft, which Config.Gate has waited for.
func (s *Server[Op, Result]) compact() error {
	backlog := min(s.rf.Backlog(), s.config.maxBacklog())
	if s.saving.Load() || !s.snapshotDue(backlog) || s.inV1 { // extra_old.go explains inV1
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

// With each snapshot, raft writes the entries that are not applied yet to the disk again. Unless
// they are few, a snapshot waits until it replaces backlogRatio times as many bytes. A higher ratio
// would save more writes under overload, but would let the log grow further beyond MaxRaftState.
const (
	backlogRatio = 2
	smallBacklog = 16 << 10 // bytes
)

// quarterOfLog returns a quarter of the size that the log may reach under load: the course's eight
// times MaxRaftState, but at least 8 MiB, so that a smaller MaxRaftState costs no throughput.
//
// One quarter is for the applied entries that wait for a snapshot, and one for the backlog. A
// follower needs the other two: it gets more entries before it learns that the last ones are
// committed, and before its request for a pause arrives.
func (c *Config) quarterOfLog() int {
	if c.MaxRaftState <= 0 || c.MaxRaftState > math.MaxInt/2 {
		return math.MaxInt
	}
	return 2 * max(c.MaxRaftState, 1<<20)
}

// snapshotDue reports whether the log has grown enough for a snapshot.
func (s *Server[Op, Result]) snapshotDue(backlog int) bool {
	if s.config.MaxRaftState <= 0 || s.logGrowth < max(s.config.MaxRaftState/2, 1) {
		return false
	}
	mayGrow := s.config.hasOwnBound() || s.logGrowth < s.config.quarterOfLog()
	if mayGrow && backlog > smallBacklog && backlog > s.logGrowth/backlogRatio {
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
	h := s.formats.header()
	before, after, err := envelope(h, s.formats.machine, sessions, size)
	if err != nil {
		s.config.Logger.Warn("the snapshot leaves out results that can't be encoded; use "+
			"exported fields, and return an error as a string or a code",
			"server", s.config.Me, "index", index, "err", err)
		before, after, err = partialEnvelope(h, s.formats.machine, sessions, size)
	}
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

// envelope returns this package's part of a snapshot, such as the sessions: the bytes before and
// after the machine's state, which has size bytes. The state is streamed between the two.
func envelope[Result any](
	h header, m machineType, sessions *Sessions[Result], size int,
) (before, after []byte, err error) {
	snap := snapshot[Result]{Sessions: slices.Collect(sessions.Since(0)), Type: m.hash,
		Fields: m.fields}
	loss := labgob.NewLossCheck[Result]()
	for i := range snap.Sessions {
		if err := loss.Check(&snap.Sessions[i].Last); err != nil {
			return nil, nil, err
		}
		if last := snap.Sessions[i].lastRequest(); sessions.isUnsaved(last) {
			snap.Unsaved = append(snap.Unsaved, last)
		}
	}
	return snap.encodeAround(h, size)
}

// encodeAround returns the bytes of a snapshot before and after a machine's state of size bytes.
func (snap snapshot[Result]) encodeAround(h header, size int) (before, after []byte, err error) {
	switch {
	case len(snap.Fields) > 0:
		h.envelope = envelopeWithFields
	case len(snap.Unsaved) > 0:
		h.envelope = envelopeWithUnsaved
	}
	codec, err := labgob.CodecFor(reflect.TypeFor[snapshot[Result]]())
	if err != nil {
		return nil, nil, fmt.Errorf("rsm: encoding results: %w", err)
	}
	// Encode a snapshot with one byte as a stand-in for the state, and then cut the stand-in out.
	const (
		sessionSize = 64 // estimated bytes per session
		standIn     = 2  // bytes of the stand-in: its length, and its content
		end         = 1  // bytes that end the struct
	)
	snap.Machine = make([]byte, min(size, 1))
	b := h.append(make([]byte, 0, sessionSize*(len(snap.Sessions)+1)))
	b, err = codec.AppendNamed(b, snap)
	if err != nil || size == 0 {
		return b, nil, err
	}
	after = slices.Clone(b[len(b)-end:])
	return labgob.AppendLength(b[:len(b)-standIn-end], size), after, nil
}

// decodeSnapshot decodes a snapshot after its header. Its results were stored with the type Old.
// It leaves out the results that do not fit Result, and refuses data that fits neither type.
func decodeSnapshot[Old, Result any](envelope int, b []byte) (snapshot[Result], error) {
	// Fields may be added within a version, so Result may have stored ones that Old lacks.
	if envelope >= firstNamed {
		current, err := decodeCurrent[Result](b)
		if err == nil || reflect.TypeFor[Old]() == reflect.TypeFor[Result]() {
			return current, err
		}
	}
	old, err := decodeOldSnapshot[Old](envelope, b)
	if same, ok := any(old).(snapshot[Result]); ok || err != nil {
		return same, err
	}
	return convertResults[Result](old), nil
}

// decodeCurrent decodes a snapshot with named fields, all of which must fit Result.
func decodeCurrent[Result any](b []byte) (snap snapshot[Result], err error) {
	codec, err := labgob.CodecFor(reflect.TypeOf(snap))
	if err != nil {
		return decodeWithoutResults[Result](b)
	}
	err = codec.DecodeShared(b, &snap)
	return snap, err
}

// readSnapshot decodes all of a snapshot but the machine's state, which f restores.
func (fs *formats[Result]) readSnapshot(b []byte, from snapshotSource) (
	h header, f Format[Result], snap snapshot[Result], err error,
) {
	if h, b, err = cutHeader(b); err == nil {
		f, err = fs.of(h)
	}
	if err == nil {
		snap, err = f.snapshot(h.envelope, b)
	}
	if err == nil && h.machine == fs.version {
		err = fs.machine.checkFields(snap.Fields, snap.Machine, from)
	}
	return h, f, snap, err
}

// restore replaces the state with that of a snapshot.
func (s *Server[Op, Result]) restore(b []byte) error {
	h, f, snap, err := s.formats.readSnapshot(b, anyServer)
	if err != nil {
		return err
	}
	s.inV1 = h == headerV1
	s.sessions = NewSessions[Result](Unlimited)
	for _, session := range snap.Sessions {
		if err := s.sessions.Load(session); err != nil {
			return err
		}
	}
	s.sessions.markUnsaved(snap.Unsaved)
	if h.machine == s.formats.version {
		return s.restoreMachine(snap.Machine)
	}
	return f.restore(snap.Machine)
}
