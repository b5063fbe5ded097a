package raft

import (
	"hash/crc32"
	"slices"
	"time"

	"6.824/raft/consensus"
)

// A server goes on while it saves a large snapshot: the snapshot is written in chunks, each with
// the next write of the log, so that nothing waits for more than a chunk. The node compacts its
// log only when the whole snapshot is on disk. Until then, a crash leaves the previous snapshot
// and all entries after it.

// A compaction waits until its snapshot is on disk.
type compaction struct {
	consensus.Compact
	waiter *waiter
}

// queue adds a compaction. Behind the oldest, whose snapshot is being written, comes the one with
// the highest index. That makes all others superfluous, so they wait for it without their
// snapshots: a service may take them faster than the disk can write.
func (l *driver) queue(c compaction) {
	if len(l.compactions) > 1 {
		if next := &l.compactions[1]; c.Index > next.Index {
			*next, c = c, *next
		}
		c.Snapshot = nil
	}
	l.compactions = append(l.compactions, c)
}

// compact passes the oldest compaction on to the node if its snapshot is on disk.
func (l *driver) compact(now time.Duration) {
	if len(l.compactions) == 0 || l.writing != nil {
		return
	}
	c := l.compactions[0]
	superseded := c.Index <= l.node.Status().SnapshotIndex
	if superseded || l.journal.stage(c.Snapshot) {
		l.compactions = slices.Delete(l.compactions, 0, 1)
		l.snapshots = append(l.snapshots, c.waiter)
		l.node.Step(now, c.Compact)
	}
}

// staging is the snapshot that a journal writes in chunks.
type staging struct {
	snapshot []byte // nil if there is none
	written  int    // its first bytes, which the storage was given
	sum      uint32 // CRC-32C of these
	chunk    int    // size of the next chunk
}

// Sizes of chunks, in bytes. A snapshot that fits into the first one is written with the state.
const (
	firstChunk  = 64 << 10
	least, most = 16 << 10, 1 << 20
)

// chunkTime is how much longer a write may take because of its chunk. It is a fraction of a
// heartbeat interval.
const chunkTime = consensus.DefaultHeartbeat / 5

// stage reports whether the node may compact its log with a snapshot. If not, the next writes will
// write its chunks.
func (j *journal) stage(snapshot []byte) (ready bool) {
	if len(snapshot) <= firstChunk {
		return true
	}
	if s := &j.staging; s.snapshot == nil || &s.snapshot[0] != &snapshot[0] {
		*s = staging{snapshot: snapshot, chunk: firstChunk}
	}
	return !j.mustStage()
}

// mustStage reports whether there is a chunk to write.
func (j *journal) mustStage() bool { return j.staging.written < len(j.staging.snapshot) }

// stageChunk writes the next chunk.
func (j *journal) stageChunk() error {
	s := &j.staging
	if s.written == 0 && j.plain > chunkTime {
		s.chunk = least // only a small write shows how much of that time is the disk's latency
	}
	chunk := s.snapshot[s.written:min(s.written+s.chunk, len(s.snapshot))]
	if err := j.ps.storage().Stage(s.written, chunk); err != nil {
		return err
	}
	s.written += len(chunk)
	s.sum = crc32.Update(s.sum, castagnoli, chunk)
	return nil
}

// all returns the checksum of a snapshot, if it is the one that was written, and all of it was.
func (s *staging) all(snapshot []byte) (sum uint32, ok bool) {
	ok = s.written > 0 && s.written == len(snapshot) && &s.snapshot[0] == &snapshot[0]
	return s.sum, ok
}

// adapt adapts the size of chunks to the time that a write took with a chunk and without.
func (s *staging) adapt(with, without time.Duration) {
	switch more := with - without; {
	case more > chunkTime:
		s.chunk = max(s.chunk/2, least)
	case more < chunkTime/4:
		s.chunk = min(s.chunk*2, most)
	}
}
