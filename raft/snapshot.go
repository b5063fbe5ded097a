package raft

import (
	"context"

	"6.824/raft/consensus"
)

// Snapshot compacts the log: snapshot is the service's state after the command at index, and
// replaces the log up to there. It returns once both are saved. The goroutine that reads applyCh
// may call it. Snapshot ignores an index that has not been sent on applyCh yet, or that an earlier
// snapshot covers. It refuses a snapshot that is too large, and logs the reason. If the disk
// hangs in a write of the log, it returns although the snapshot may not be saved. On a
// [Spooler], the caller writes the snapshot itself, and not even Kill ends that wait.
func (rf *Raft) Snapshot(index int, snapshot []byte) {
	if index > rf.applier.sent() {
		return
	}
	if handled := rf.spoolOrRefuse(index, snapshot); !handled {
		rf.compact(index, append([]byte{}, snapshot...))
	}
}

// compact passes a snapshot to the node, which keeps it. It waits until the log is compacted, since
// the service may check the size of the state next, or until the peer refuses calls.
func (rf *Raft) compact(index int, snapshot []byte) {
	_, _ = rf.submit(context.Background(), consensus.Compact{Index: index, Snapshot: snapshot})
}
