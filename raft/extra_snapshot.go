package raft

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"6.824/raft/consensus"
)

// spoolOrRefuse does the work of [Raft.Snapshot] if the disk is a [Spooler], or the snapshot is too
// large. It reports whether it has.
func (rf *Raft) spoolOrRefuse(index int, snapshot []byte) (handled bool) {
	if rf.spooler == nil && rf.checkSnapshotSize(len(snapshot)) == nil {
		return false
	}
	// This write function fails only if the disk does, and then the peer stops.
	_ = rf.WriteSnapshot(index, len(snapshot), func(w io.Writer) error {
		_, err := w.Write(snapshot)
		return err
	})
	return true
}

// WriteSnapshot is [Raft.Snapshot] for a snapshot of about size bytes that write produces, in
// pieces that should not be tiny. On a [Spooler], it is never in memory as a whole. WriteSnapshot
// returns the error of write, unless the peer has stopped. It only logs [ErrTooLarge].
func (rf *Raft) WriteSnapshot(index, size int, write func(io.Writer) error) error {
	if rf.stopping() {
		return nil
	}
	if index > rf.applier.sent() {
		return nil
	}
	var writeErr error
	err := rf.saveSnapshot(index, size, func(w io.Writer) error {
		writeErr = write(w)
		return writeErr
	})
	if errors.Is(err, ErrTooLarge) { // the log is not compacted, but the service can go on
		rf.logger.Error("raft: refused a snapshot", "index", index, "err", err)
		return nil
	}
	if rf.stopping() { // write may have failed only because the peer has stopped
		return nil
	}
	return writeErr
}

// saveSnapshot passes the service's snapshot to the driver, and waits until it is saved.
func (rf *Raft) saveSnapshot(index, size int, write func(io.Writer) error) error {
	if err := rf.checkSnapshotSize(size); err != nil {
		return err
	}
	if rf.spooler != nil {
		return rf.spool(write, func(size int) consensus.Event {
			return consensus.CompactSaved{Index: index, Size: size}
		})
	}
	snapshot := bytes.NewBuffer(make([]byte, 0, max(size, 0)))
	if err := write(snapshot); err != nil {
		return err
	}
	if err := rf.checkSnapshotSize(snapshot.Len()); err != nil {
		return err
	}
	rf.compact(index, snapshot.Bytes())
	return nil
}

func (rf *Raft) checkSnapshotSize(size int) error {
	if limit := rf.config.MaxSnapshotBytes; size > limit {
		return fmt.Errorf("%w: its size of %d bytes exceeds MaxSnapshotBytes, %d", ErrTooLarge,
			size, limit)
	}
	return nil
}
