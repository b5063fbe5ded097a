package raft

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"strconv"
	"time"

	"6.824/labgob"
	"6.824/labgob/wal"
	"6.824/raft/consensus"
	"6.824/raft/internal/identity"
	"6.824/raft/internal/journal"
	"6.824/raft/internal/sizelimit"
)

// This file has the checks with which Make refuses a disk that is hung, damaged or not this peer's.

// awaitPreviousPeer returns an error if the peer that has used ps before hangs in a write.
func (rf *Raft) awaitPreviousPeer(ps *Persister) error {
	if rf.inMemory {
		return nil
	}
	if idle := ps.awaitIdle(rf.config.DiskTimeout); !idle {
		return fmt.Errorf("%w in a write of the previous peer", ErrDiskHung)
	}
	return nil
}

// awaitIdle waits up to limit for the write in progress, and reports whether none is left.
func (ps *Persister) awaitIdle(limit time.Duration) bool {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.idle.L = &ps.mu
	late := false
	defer time.AfterFunc(limit, func() {
		ps.mu.Lock()
		defer ps.mu.Unlock()
		late = true
		ps.idle.Broadcast()
	}).Stop()
	for ps.busy && !late {
		ps.idle.Wait()
	}
	return !ps.busy
}

// checkStored returns the disk's identity, or an error if the peer must not continue from what it
// has found there.
func (rf *Raft) checkStored(ps *Persister, j *journal.Journal,
	found *journal.Recovered) (identity.Record, error) {
	record, err := identity.Resolve(found.Identity, rf.identityConfig(ps))
	if err == nil {
		err = checkCommands(found)
	}
	if err == nil {
		err = rf.callRecover(j, found)
	}
	if err == nil && found.Torn() {
		wal.LogCut(rf.logger, "the state", found.Size, found.StoredSize)
	}
	return record, err
}

// cannotOpen notes that the disk is refused because of err, and returns the error for [Raft.Err].
func (rf *Raft) cannotOpen(err error) error {
	rf.openFailed = true
	if corrupt, ok := errors.AsType[*journal.CorruptError](err); ok {
		return (*CorruptError)(corrupt)
	}
	return err
}

// nodeConfig returns the settings of the node. The disk's identity has the number of first members.
func (rf *Raft) nodeConfig(record identity.Record) consensus.Config {
	config := &rf.config
	nodeConfig := consensus.Config{
		ID: rf.me, Members: consensus.Servers(record.InitialSize()),
		ElectionTimeout: config.ElectionTimeout, Heartbeat: config.Heartbeat,
		SnapshotChunk: config.SnapshotChunk, SnapshotRate: config.SnapshotRate,
		MaxTransferBytes: sizelimit.WithNames(config.MaxTransferBytes),
		MaxSnapshotBytes: config.MaxSnapshotBytes, LeaseDrift: config.LeaseDrift, Rand: config.Rand,
		SnapshotsOnDisk: rf.spooler != nil, MaxBacklogBytes: config.MaxBacklogBytes,
	}
	if p, ok := config.Host.(probe); ok {
		p.Tune(&nodeConfig)
	}
	return nodeConfig
}

func (rf *Raft) identityConfig(ps *Persister) identity.Config {
	c := &rf.config
	return identity.Config{
		Server: rf.me, Peers: len(rf.peers), Cluster: c.Cluster, Join: c.Join,
		ElectionTimeout: c.ElectionTimeout, Heartbeat: c.Heartbeat, LeaseDrift: c.LeaseDrift,
		MaxTransferBytes: sizelimit.WithNames(c.MaxTransferBytes),
		MaxSnapshotBytes: c.MaxSnapshotBytes, Logger: rf.logger,
		MajorityFounds: !ps.allFound, NameOf: rf.nameOf,
	}
}

// nameOf returns a server's name on a real network, or else its ID.
func (rf *Raft) nameOf(id int) string {
	if end := rf.knownEnd(id); end != nil && end.RemoteName() != "" {
		return end.RemoteName()
	}
	return strconv.Itoa(id)
}

// OpenErr returns the reason that Make could not open the peer's disk, or nil if it could. Unlike
// other failures, this one recurs at every restart.
func (rf *Raft) OpenErr() error {
	if !rf.openFailed {
		return nil
	}
	return rf.Err()
}

// A CorruptError reports a persisted state with damage that a crash can't explain. The peer may
// have made promises to others that are now lost, so a Raft with such a state does not start.
type CorruptError struct {
	Record int   // index of the damaged record, from 0
	Offset int   // its offset in the state, in bytes
	Size   int   // size of the state in bytes
	Err    error // the damage
}

func (e *CorruptError) Error() string { return (*journal.CorruptError)(e).Error() }

func (e *CorruptError) Unwrap() error { return e.Err }

// Stored is what a peer has found on its disk, as far as it concerns the service. See
// Config.Recover. None of its bytes may be modified.
type Stored struct {
	Version  int                 // of the format of Raft's state
	Snapshot []byte              // nil if there is none
	Commands iter.Seq2[int, Raw] // the log's commands of type Raw, by index, committed or not
}

// checkCommands returns an error if a command's type has changed so that the log can't be applied.
// A type that is not registered yet may still be in time.
func checkCommands(found *journal.Recovered) error {
	for i, e := range found.Entries {
		if e.NoOp || len(e.Data) == 0 || e.Data[0] != namedTag {
			continue
		}
		_, err := decodeCommand(e.Data)
		if err != nil && !errors.Is(err, labgob.ErrNotRegistered) {
			return fmt.Errorf("raft: entry %d: %w", found.SnapshotIndex+1+i, err)
		}
	}
	return nil
}

// callRecover calls Config.Recover, with which the service may refuse the stored state, or migrate
// the snapshot to another format.
func (rf *Raft) callRecover(j *journal.Journal, found *journal.Recovered) error {
	if rf.config.Recover == nil || found.Size == 0 {
		return nil
	}
	commands := func(yield func(int, Raw) bool) {
		for i, e := range found.Entries {
			if raw := rawOf(e); raw != nil && !yield(found.SnapshotIndex+1+i, raw) {
				return
			}
		}
	}
	snapshot, err := rf.config.Recover(Stored{found.Version, found.Snapshot, commands})
	if err != nil || found.SnapshotIndex == 0 || bytes.Equal(snapshot, found.Snapshot) {
		return err
	}
	found.Snapshot = append([]byte{}, snapshot...)
	j.MigrateSnapshot(snapshot)
	return nil
}
