package rsm

import (
	"fmt"
	"reflect"
	"slices"

	"6.824/labgob"
)

// This file encodes and decodes the type snapshot, without a copy of the machine's state.

// envelopeAt returns the envelope of the snapshot at index. It leaves out the results that can't be
// encoded: see extra_unsaved.go.
func (s *Server[Op, Result]) envelopeAt(index int, sessions *Sessions[Result], size int) (
	before, after []byte, err error,
) {
	before, after, err = envelope(s.header, s.formats.machine, sessions, size)
	if err == nil {
		return before, after, nil
	}
	s.config.Logger.Warn("the snapshot leaves out results that can't be encoded; use "+
		"exported fields, and return an error as a string or a code",
		"server", s.config.Me, "index", index, "err", err)
	return partialEnvelope(s.header, s.formats.machine, sessions, size)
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

// openSnapshot decodes the snapshot that a replica is about to restore. It also returns the
// machine's Restore, or the function that takes its place for an earlier version.
func (fs *formats[Result]) openSnapshot(b []byte) (snapshot[Result], func([]byte) error, error) {
	h, f, snap, err := fs.readSnapshot(b, anyServer)
	fs.inV1 = h == headerV1
	return snap, f.restore, err
}
