package raft

import (
	"errors"
	"fmt"
	"hash/crc32"
	"math/bits"
	"time"

	"6.824/labgob/wal"
	"6.824/raft/consensus"
)

// A journal writes the changes of the consensus state to disk, as records. Each write begins with
// begin, and is durable when end returns.
type journal struct {
	ps     *Persister
	owner  int
	hard   consensus.HardState
	base   base
	size   int   // of the state on disk, in bytes
	sizes  sizes // of the log's entries on disk; almost everything else is garbage
	rebase bool  // the next write must replace the state
	buf    []byte
	label  []byte // for the next write; nil if unchanged

	unsynced bool   // the state that was recovered may not be durable
	outdated bool   // the state has a format that can't be appended to
	migrated []byte // if not nil, the next write must replace the snapshot with it

	staging staging       // the next snapshot
	spooled *spooled      // the same on a Spooler, once the node has taken it
	took    time.Duration // by the last write
	plain   time.Duration // by the last append without a chunk, or a faster one since

	// The write in progress:
	rec       []byte
	replacing bool   // all that is on disk
	snapshot  []byte // if replacing; nil keeps the present one
	promoting bool   // if replacing: the staged snapshot becomes the present one
	spool     Spool  // if replacing: this one does
}

// Garbage is data that later records supersede: truncated entries, and earlier terms and votes. If
// it exceeds both minGarbage bytes and half of the state, the state is rewritten.
const minGarbage = 512

// openJournal recovers the state from disk, and makes the caller the only writer from now on.
func openJournal(ps *Persister) (*journal, recovered, error) {
	j := &journal{ps: ps, owner: ps.own()}
	got, err := recoverDisk(ps.storage())
	if err != nil {
		return nil, got, err
	}
	j.hard, j.base, j.size = got.HardState, got.base, got.size
	j.outdated = got.version < formatVersion
	j.unsynced = ps.disk != nil && !wal.DurableState(ps.disk, got.size)
	j.sizes.reset(got.base.index + 1)
	for _, e := range got.Entries {
		j.sizes.push(entrySize(e))
	}
	// A torn record must be removed before another one follows it.
	j.rebase = got.size == 0 || got.torn
	return j, got, nil
}

// syncRecovered makes the state that openJournal has read durable.
func (j *journal) syncRecovered() error {
	if err := j.ps.hold(j.owner); err != nil {
		return err
	}
	defer j.ps.release()
	j.unsynced = false // if this fails, the peer stops
	return errors.Join(j.ps.disk.Append([]byte{}), j.ps.disk.Sync())
}

// relabel sets the label that the next write saves. nil keeps the present one. A peer's first
// write must have one.
func (j *journal) relabel(label []byte) {
	if j.label = label; label != nil {
		j.base.label = label
	}
}

// saveLabel saves a label and nothing else, as the journal's last write. It leaves alone a state
// that is empty or has an earlier format.
func (j *journal) saveLabel(label []byte) error {
	rec, err := appendRecord(nil, label, nil, 0, nil)
	if err != nil || j.outdated {
		return err
	}
	if err := j.ps.hold(j.owner); err != nil {
		return err
	}
	defer j.ps.release()
	state := j.ps.ReadRaftState() // it may still end in a torn tail
	if len(state) < j.size {
		return fmt.Errorf("raft: read %d bytes of the state, want %d", len(state), j.size)
	}
	return j.ps.storage().Replace(append(state[:j.size], rec...), nil)
}

// begin begins to write the changes of out, all at once, and the next chunk of a snapshot. Without
// an error, the caller must call end, perhaps on another goroutine, before it uses the journal
// again. log returns the entry at an index, up to last, after the change.
func (j *journal) begin(out *consensus.Output, last int,
	log func(index int) consensus.Entry) error {
	j.unsynced = false // any write syncs or replaces all of the state
	if out.HardState != nil {
		j.hard = *out.HardState
	}
	var err error
	if j.replacing = out.Snapshot != nil || j.rebase || j.outdated; j.replacing {
		err = j.replace(out.Snapshot, last, log)
	} else {
		err = j.append(out)
	}
	if err != nil {
		return err
	}
	if err := j.ps.hold(j.owner); err != nil {
		return err
	}
	if !j.replacing {
		if len(j.rec) > 0 {
			err = j.ps.storage().Append(j.rec)
		}
		if err == nil && j.mustStage() {
			err = j.stageChunk()
		}
		if err != nil {
			j.ps.release()
			return err
		}
	}
	return nil
}

// end returns once the write in progress is durable.
func (j *journal) end() (err error) {
	defer j.ps.release()
	began := time.Now()
	switch disk := j.ps.storage(); {
	case !j.replacing:
		err = disk.Sync()
	case j.spool != nil:
		err = j.spool.Promote(j.rec)
	case j.promoting:
		err = disk.Promote(j.rec)
	default:
		err = disk.Replace(j.rec, j.snapshot)
	}
	switch j.took = time.Since(began); {
	case j.replacing:
	case j.staging.snapshot != nil:
		// An append that was large or stalled must not excuse slow chunks.
		j.plain = min(j.plain, j.took)
		j.staging.adapt(j.took, j.plain)
	default:
		j.plain = j.took
	}
	return err
}

// append prepares a record to be appended, at a cost that does not depend on the size of the
// state. There is none if nothing has changed.
func (j *journal) append(out *consensus.Output) error {
	if out.HardState == nil && out.First == 0 && j.label == nil {
		j.rec = nil
		return nil
	}
	rec, err := appendRecord(j.buf, j.label, out.HardState, out.First, out.Entries)
	if err != nil {
		return err
	}
	j.keep(rec)
	j.size += len(rec)
	if len(out.Entries) > 0 {
		j.sizes.cut(out.First)
		rest := len(rec) // the overhead of the record counts for the first entry
		for i := len(out.Entries) - 1; i > 0; i-- {
			rest -= entrySize(out.Entries[i])
		}
		j.sizes.push(rest)
		for _, e := range out.Entries[1:] {
			j.sizes.push(entrySize(e))
		}
	}
	garbage := j.size - j.sizes.total - len(j.base.label)
	j.rebase = garbage > minGarbage && garbage > j.size/2
	return nil
}

// replace prepares to rewrite the state and, if snap is not nil, the snapshot.
func (j *journal) replace(snap *consensus.Snapshot, last int,
	log func(index int) consensus.Entry) error {
	j.snapshot, j.promoting, j.spool = j.migrated, false, nil
	j.migrated, j.outdated = nil, false
	if snap != nil {
		j.base = base{index: snap.Index, term: snap.Term, size: len(snap.Data),
			members: snap.Members, label: j.base.label}
		if s := j.spooled; s != nil {
			j.base.size, j.base.sum, j.spool, j.spooled = s.size, s.sum, s.Spool, nil
		} else if j.base.sum, j.promoting = j.staging.all(snap.Data); !j.promoting {
			j.base.sum = crc32.Checksum(snap.Data, castagnoli)
			if j.snapshot = snap.Data; j.snapshot == nil {
				j.snapshot = []byte{}
			}
		}
		j.staging = staging{}
	}
	j.sizes.reset(j.base.index + 1)
	rec, err := baseRecord(j.buf, j.base, j.hard, func(yield func(consensus.Entry) bool) {
		for i := j.base.index + 1; i <= last; i++ {
			e := log(i)
			j.sizes.push(entrySize(e))
			if !yield(e) {
				return
			}
		}
	})
	if err != nil {
		return err
	}
	j.keep(rec)
	j.size, j.rebase = len(rec), false
	return nil
}

// keep sets the record to be written, and reuses its memory for the next one, unless it is far
// larger than usual.
func (j *journal) keep(rec []byte) {
	j.rec = rec
	if j.buf = rec; cap(rec) > 1<<20 {
		j.buf = nil
	}
}

// sizes has the on-disk sizes of the log's entries, which tell how much garbage a truncation
// makes. They are stored in chunks, so that the cost of push does not depend on their number.
type sizes struct {
	first, next int // the entries with first ≤ index < next
	total       int
	chunks      []*[sizesPerChunk]int32 // by index/sizesPerChunk - first/sizesPerChunk
}

const sizesPerChunk = 1024

func (s *sizes) reset(first int) { *s = sizes{first: first, next: first} }

func (s *sizes) at(index int) *int32 {
	return &s.chunks[index/sizesPerChunk-s.first/sizesPerChunk][index%sizesPerChunk]
}

func (s *sizes) push(size int) {
	if s.next/sizesPerChunk-s.first/sizesPerChunk == len(s.chunks) {
		s.chunks = append(s.chunks, new([sizesPerChunk]int32))
	}
	*s.at(s.next) = int32(size)
	s.next++
	s.total += size
}

// cut removes the entries from index on.
func (s *sizes) cut(index int) {
	for ; s.next > index; s.next-- {
		s.total -= int(*s.at(s.next - 1))
	}
}

// entrySize returns the size of e in a record.
func entrySize(e consensus.Entry) int {
	return uvarintSize(uint64(e.Term)) + uvarintSize(uint64(len(e.Data))<<1) + len(e.Data)
}

func uvarintSize(v uint64) int { return (bits.Len64(v|1) + 6) / 7 }
