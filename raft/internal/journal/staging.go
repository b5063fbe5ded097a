package journal

import (
	"time"

	"6.824/raft/consensus"
)

// Writing a large snapshot in one piece would keep a server from answering heartbeats. So the data
// of such a snapshot are put on the disk first, while the log goes on growing, and the node
// compacts its log only afterwards. Until then, a crash leaves the previous snapshot and all
// entries after it. The data get to the disk in one of two ways:
//
//   - Staging: the journal writes one chunk with each write of the log.
//   - Spooling: on a storage that allows it, another goroutine writes the data, and the journal
//     only switches to them.

// staging is a snapshot that the journal writes in chunks.
type staging struct {
	snapshot []byte   // nil if there is none
	sum      Checksum // of the part that the storage has been given
	chunk    int      // size of the next chunk
}

// Sizes of chunks, in bytes. A snapshot that fits into the first chunk is not staged: it is
// written together with the state.
const (
	firstChunk         = 64 << 10
	minChunk, maxChunk = 16 << 10, 1 << 20
)

// chunkTime is how much longer a write may take because of its chunk. It is a fraction of a
// heartbeat interval.
const chunkTime = consensus.DefaultHeartbeat / 5

// Stage makes the following writes include the chunks of a snapshot, and reports whether the node
// may compact its log with that snapshot. Call it with the same slice until it returns true.
func (j *Journal) Stage(snapshot []byte) (ready bool) {
	if len(snapshot) <= firstChunk {
		return true
	}
	if !j.staging.isOf(snapshot) {
		j.staging = staging{snapshot: snapshot, chunk: firstChunk}
	}
	return !j.HasChunk()
}

// HasChunk reports whether a chunk waits for the next write. The caller should then write even if
// the state has not changed.
func (j *Journal) HasChunk() bool { return j.staging.sum.size < len(j.staging.snapshot) }

// stageChunk writes the next chunk.
func (j *Journal) stageChunk() error {
	s := &j.staging
	offset := s.sum.size
	if offset == 0 && j.plainWrite > chunkTime {
		// The last append was slow. Only a small chunk shows whether the reason is the disk's
		// latency or its bandwidth.
		s.chunk = minChunk
	}
	chunk := j.nextChunk()
	if err := j.disk.Storage.Stage(offset, chunk); err != nil {
		return err
	}
	s.sum.Add(chunk)
	return nil
}

// nextChunk returns the chunk for the prepared write. It is at least as large as the record, or
// else the log would outgrow the snapshot under load.
func (j *Journal) nextChunk() []byte {
	rest := j.staging.snapshot[j.staging.sum.size:]
	return rest[:min(max(j.staging.chunk, len(j.write.record)), len(rest))]
}

// isOf reports whether a snapshot, which must not be empty, is the very slice that is being
// staged.
func (s *staging) isOf(snapshot []byte) bool {
	return s.snapshot != nil && &s.snapshot[0] == &snapshot[0]
}

// isComplete reports whether all of a snapshot has been staged.
func (s *staging) isComplete(snapshot []byte) bool {
	return s.sum.size > 0 && s.sum.size == len(snapshot) && s.isOf(snapshot)
}

// measureAppend records how long an append took, and adapts the size of the chunks to that.
func (j *Journal) measureAppend(took time.Duration) {
	if j.staging.snapshot == nil {
		j.plainWrite = took
		return
	}
	// The last append without a chunk may have been large, or may have stalled. Compared with such
	// an append, any chunk would look cheap.
	j.plainWrite = min(j.plainWrite, took)
	j.staging.adapt(took - j.plainWrite)
}

// adapt adapts the size of the chunks to the delay that the last chunk has added to its write.
func (s *staging) adapt(delay time.Duration) {
	switch {
	case delay > chunkTime:
		s.chunk = max(s.chunk/2, minChunk)
	case delay < chunkTime/4:
		s.chunk = min(s.chunk*2, maxChunk)
	}
}

// A Spool is a snapshot that is durable, but is not the present one yet. See raft.Spool.
type Spool interface {
	Promote(state []byte) error
	Discard()
}

type spooled struct {
	spool Spool // nil if there is none
	sum   Checksum
}

// UseSpool tells the journal that the data of the snapshot in the node's next output are in a
// spool. The journal promotes the spool with that write, or discards it if another spool comes
// first.
func (j *Journal) UseSpool(s Spool, sum Checksum) {
	if j.spooled.spool != nil {
		j.spooled.spool.Discard()
	}
	j.spooled = spooled{s, sum}
}

// MigrateSnapshot replaces the data of the snapshot that Open has read with a copy of the same
// state in another format. The next write stores the data, atomically with Raft's state.
func (j *Journal) MigrateSnapshot(data []byte) {
	j.migrated, j.base.sum, j.mustRewrite = append([]byte{}, data...), checksumOf(data), true
}
