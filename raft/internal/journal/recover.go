package journal

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"6.824/labgob/format"
	"6.824/labgob/wal"
	"6.824/raft/consensus"
	"6.824/raft/internal/identity"
)

// A CorruptError reports a stored state with damage that a crash can't explain. Package raft
// converts it to its own CorruptError, which has the same fields.
type CorruptError struct {
	Record int   // index of the damaged record, from 0
	Offset int   // its offset in the state, in bytes
	Size   int   // size of the state in bytes
	Err    error // the damage
}

func (e *CorruptError) Error() string {
	return fmt.Sprintf("raft: corrupt state: record %d at byte %d of %d: %v",
		e.Record, e.Offset, e.Size, e.Err)
}

func (e *CorruptError) Unwrap() error { return e.Err }

// Recovered is the state that was read from a disk.
type Recovered struct {
	consensus.Restored
	Identity *identity.Record // nil if the disk has none
	Version  int              // of the state's format

	Size       int // of the complete records, in bytes; 0 if the disk is empty
	StoredSize int // the same with a torn record at the end, if there is one

	base    Base
	appends int // see Journal
}

// Torn reports whether the state ends with a record that a crash has left incomplete. Such a
// record is ignored: its write never ended, so nothing that depends on it has left the peer.
func (got *Recovered) Torn() bool { return got.Size < got.StoredSize }

// recoverDisk reads and decodes the state on a disk.
func recoverDisk(disk Storage) (Recovered, error) {
	state, snapshot := disk.State(), disk.Snapshot()
	err := cmp.Or(wal.CheckRead(disk, "the state", state, disk.StateSize()),
		wal.CheckRead(disk, "the snapshot", snapshot, disk.SnapshotSize()))
	if err != nil {
		return Recovered{}, fmt.Errorf("raft: %w", err)
	}
	return recoverState(state, snapshot)
}

// recoverState decodes a persisted state. It drops a torn tail, and returns a
// *CorruptError for any other damage. The state of a later release is format.ErrNewer.
func recoverState(state, snapshot []byte) (Recovered, error) {
	got := Recovered{StoredSize: len(state)}
	got.VotedFor = -1
	framing, decode := layoutOf(state)
	scanner := wal.Scanner{Framing: framing, Atomic: min(len(state), 1)}
	n := 0
	size, err := scanner.Scan(state, func(body []byte) error {
		rec, err := decode(body)
		if err == nil {
			err = got.add(n, rec)
		}
		if err == nil && n == 0 {
			err = got.base.Check(snapshot)
		}
		n++
		return err
	})
	if e, ok := errors.AsType[*wal.CorruptError](err); ok {
		if errors.Is(e, format.ErrNewer) {
			return Recovered{}, fmt.Errorf("raft: %w", e.Err)
		}
		return Recovered{}, &CorruptError{e.Record, e.Offset, len(state), e.Err}
	}
	if len(state) == 0 && len(snapshot) > 0 {
		return Recovered{},
			&CorruptError{Err: fmt.Errorf("empty, but there is a snapshot of %d bytes",
				len(snapshot))}
	}
	got.Size = size
	if got.base.Index > 0 {
		got.Snapshot = snapshot
	}
	return got, nil
}

// add applies record n. It returns an error if the record is inconsistent with the previous ones.
func (got *Recovered) add(n int, rec record) error {
	if (n == 0) != (rec.kind == kindBase) {
		return fmt.Errorf("unexpected record of kind %q", rec.kind)
	}
	if n == 0 {
		got.base, got.Version = rec.base, rec.version
		got.SnapshotIndex, got.SnapshotTerm = rec.base.Index, rec.base.term
		got.Members = rec.base.members
	}
	if len(rec.identity) > 0 {
		var err error
		if got.Identity, err = identity.Decode(rec.identity); err != nil {
			return err
		}
	}
	if rec.hard != nil {
		if rec.hard.Term < got.Term {
			return fmt.Errorf("term %d after term %d", rec.hard.Term, got.Term)
		}
		got.HardState = *rec.hard
	}
	if rec.first == 0 {
		return nil
	}
	if rec.kind != kindBase {
		got.appends++
	}
	last := got.SnapshotIndex + len(got.Entries)
	if rec.first <= got.SnapshotIndex || rec.first > last+1 {
		return fmt.Errorf("entries from index %d, but the log spans %d to %d", rec.first,
			got.SnapshotIndex+1, last)
	}
	kept := slices.Grow(got.Entries[:rec.first-got.SnapshotIndex-1], rec.entries.Count)
	term := got.SnapshotTerm
	if len(kept) > 0 {
		term = kept[len(kept)-1].Term
	}
	for i, e := range rec.entries.All() {
		if e.Term < term || e.Term > got.Term {
			return fmt.Errorf("entry %d has term %d, between term %d and the current term %d",
				rec.first+i, e.Term, term, got.Term)
		}
		term, kept = e.Term, append(kept, e)
	}
	got.Entries = kept
	return nil
}
