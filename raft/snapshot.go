package raft

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"6.824/raft/consensus"
)

// Snapshot compacts the log: snapshot is the service's state after the command at index, and
// replaces the log up to there. It returns once both are saved. The goroutine that reads applyCh
// may call it. Snapshot ignores an index that has not been sent on applyCh yet, or that an earlier
// snapshot covers. It refuses a snapshot that is too large, and logs the reason. If the disk
// hangs in a write of the log, it returns although the snapshot may not be saved. On a
// [Spooler], the caller writes the snapshot itself, and not even Kill ends that wait.
func (rf *Raft) Snapshot(index int, snapshot []byte) {
	// This write function fails only if the disk does, and then the peer stops.
	_ = rf.WriteSnapshot(index, len(snapshot), func(w io.Writer) error {
		_, err := w.Write(snapshot)
		return err
	})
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
		rf.config.Logger.Error("raft: refused a snapshot", "index", index, "err", err)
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
	// Wait until the log is compacted, since the service may check the size of the state next.
	w, err := rf.submit(context.Background(),
		consensus.Compact{Index: index, Snapshot: snapshot.Bytes()})
	if err == nil {
		w.recycle()
	}
	return err
}

func (rf *Raft) checkSnapshotSize(size int) error {
	if limit := rf.config.MaxSnapshotBytes; size > limit {
		return fmt.Errorf("%w: its size of %d bytes exceeds MaxSnapshotBytes, %d", ErrTooLarge,
			size, limit)
	}
	return nil
}
