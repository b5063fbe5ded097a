package rsm

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"

	"6.824/labgob"
	"6.824/labgob/format"
	"6.824/raft"
)

// Versioned is implemented by a [Machine] whose stored data has changed: the type Op, the type
// Result, or the bytes that Capture returns. Any other machine has version 1.
//
// Fields of Op and Result are stored by name, so they may be added and reordered within a version.
// A replica refuses data with a nonzero field that was removed, renamed or retyped. Such a change
// needs a new version, and so does a change in what a logged operation does.
type Versioned[Result any] interface {
	// Formats returns the version that the machine writes, from 1, and how it reads earlier ones.
	// Data that release 1 has stored counts as version 0 if the map earlier has an entry for
	// version 0, and otherwise as version 1.
	Formats() (version int, earlier map[int]Format[Result])
}

// VersionOf returns the version that a machine writes. See [Versioned].
func VersionOf[Op, Result any](m Machine[Op, Result]) int {
	version, _ := formatsOf(m)
	return version
}

func formatsOf[Op, Result any](m Machine[Op, Result]) (int, map[int]Format[Result]) {
	if v, ok := m.(Versioned[Result]); ok {
		return v.Formats()
	}
	return 1, nil
}

// A Format reads what one version of a machine has stored. Use [NewFormat] to make one.
type Format[Result any] struct {
	decode   func(b []byte) (op any, err error) // the operation is valid until the next call
	apply    func() Result                      // applies the last decoded operation
	snapshot func(envelope int, b []byte) (snapshot[Result], error)
	restore  func(b []byte) error
}

// NewFormat returns the format of a version whose operations and results had the types OldOp and
// OldResult. apply executes such an operation on the current machine, and restore reads that
// version's snapshot. The results in the snapshot's sessions are converted to Result by the names
// of their fields. A result with a nonzero field that does not fit Result is left out, so that a
// retry of its operation fails with [ErrStale]. A Format belongs to one replica.
func NewFormat[OldOp, OldResult, Result any](
	apply func(OldOp) Result, restore func(snapshot []byte) error,
) Format[Result] {
	ops, op := operationsOf[OldOp](), new(OldOp) // reused, to save an allocation
	return Format[Result]{
		decode:   func(b []byte) (any, error) { return op, ops.decode(b, op) },
		apply:    func() Result { return apply(*op) },
		snapshot: decodeSnapshot[OldResult, Result],
		restore:  restore,
	}
}

// formats has the formats that a replica reads.
type formats[Result any] struct {
	version int // of current
	current Format[Result]
	earlier map[int]Format[Result]
	machine machineType
	unnamed bool // recover has found data from before firstNamed
	inV1    bool // the last command or snapshot was of version 1: see extra_old.go
}

func newFormats[Op, Result any](m Machine[Op, Result]) formats[Result] {
	version, earlier := formatsOf(m)
	return formats[Result]{version: version, current: NewFormat[Op, Result](m.Apply, m.Restore),
		earlier: earlier, machine: machineTypeOf(m)}
}

// warnIfUnnamed logs a warning if recover has found data without the names of its fields.
func (fs *formats[Result]) warnIfUnnamed(c *Config) {
	if fs.unnamed {
		c.Logger.Warn("the disk has data of an earlier release, without the names of its "+
			"fields: a changed type would misread it", "server", c.Me)
	}
}

// of returns the format of a command or snapshot that has the header h.
func (fs *formats[Result]) of(h header) (Format[Result], error) {
	if fs.version < 1 {
		return fs.current, fmt.Errorf("the machine's version is %d, want at least 1", fs.version)
	}
	if _, own := fs.earlier[0]; h.machine == 0 && !own {
		h.machine = 1
	}
	if h.machine == fs.version {
		return fs.current, nil
	}
	f, ok := fs.earlier[h.machine]
	err := format.Check("service data", h.machine, fs.version)
	if err == nil && !ok {
		err = fmt.Errorf("the machine has no format for its earlier version %d", h.machine)
	}
	return f, err
}

// recover implements raft.Config.Recover: it refuses a disk with anything that the replica can't
// read, before raft changes it.
func (fs *formats[Result]) recover(disk raft.Stored) ([]byte, error) {
	if disk.Snapshot != nil {
		// Snapshots of envelopes 1 and 2 have no header. Only the version of raft's own state
		// tells them apart, and raft is about to upgrade that state. So add the header now.
		if disk.Version == 1 {
			disk.Snapshot = append(headerV1.append(nil), disk.Snapshot...)
		}
		if err := fs.checkSnapshot(disk.Snapshot); unreadable(err) {
			return nil, fmt.Errorf("rsm: snapshot: %w", err)
		}
	}
	for index, b := range disk.Commands {
		if err := fs.checkCommand(b); unreadable(err) {
			return nil, fmt.Errorf("rsm: entry %d: %w", index, err)
		}
	}
	fs.unnamed = fs.unnamed || disk.Version == 1 // its commands are not Raw
	return disk.Snapshot, nil
}

// unreadable reports whether an error during Start will recur when the data is applied. Until
// then, the program may still register types and complete its machine.
func unreadable(err error) bool {
	return err != nil && !errors.Is(err, labgob.ErrNotRegistered) && !errors.Is(err, errPanic)
}

func (fs *formats[Result]) checkSnapshot(b []byte) error {
	h, f, snap, err := fs.readSnapshot(b, ownDisk)
	fs.unnamed = err == nil && h.envelope < firstNamed
	sameHash := snap.Type == 0 || snap.Type == fs.machine.hash
	sameFields := snap.Fields == nil || reflect.DeepEqual(snap.Fields, fs.machine.fields)
	if err != nil || (sameHash && sameFields) {
		return err
	}
	return catchPanic(func() error { return f.restore(bytes.Clone(snap.Machine)) })
}

func (fs *formats[Result]) checkCommand(b raft.Raw) error {
	c, _, err := commandOf(b)
	if err != nil {
		return err
	}
	fs.unnamed = fs.unnamed || c.header.envelope < firstNamed
	f, err := fs.of(c.header)
	if err == nil && c.hasOperation() {
		_, err = f.decode(c.op)
	}
	return err
}
