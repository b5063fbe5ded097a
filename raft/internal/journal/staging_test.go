package journal

import (
	"bytes"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft/consensus"
)

// While a snapshot is written, the log grows, and a restart finds the previous snapshot and all
// entries after it.
func TestJournalStagesSnapshots(t *testing.T) {
	t.Parallel()
	for seed := range uint64(10) {
		r := rand.New(rand.NewPCG(seed, 0))
		store := &memory{}
		d := openDisk(t, store)
		hard := consensus.HardState{Term: 1}
		require.NoError(t, d.change(consensus.Output{HardState: &hard}))
		var next *consensus.Snapshot
		for range 200 {
			last := d.SnapshotIndex + len(d.Entries)
			out := consensus.Output{First: last + 1,
				Entries: consensus.EntriesOf(
					consensus.Entry{Term: 1, Data: make([]byte, r.IntN(1000))})}
			switch {
			case r.IntN(40) == 0:
				requireSame(t, d.Restored, store)
				d, next = openDisk(t, store), nil
			case next == nil && len(d.Entries) > 0:
				next = &consensus.Snapshot{Index: last, Term: 1,
					Data: bytes.Repeat([]byte{byte(r.Uint32())}, r.IntN(6*firstChunk))}
			case next != nil && d.Stage(next.Data):
				small := len(next.Data) <= firstChunk
				require.True(t, small || bytes.Equal(next.Data, store.staged),
					"a large snapshot is ready only when all its chunks are written")
				out, next = consensus.Output{Snapshot: next}, nil
			}
			require.NoError(t, d.change(out))
		}
		requireSame(t, d.Restored, store)
		require.Positive(t, d.SnapshotIndex)
	}
}

// A chunk delays the log by about chunkTime on any disk, and is not much smaller than it could be.
func TestChunksFitTheDisk(t *testing.T) {
	for _, latency := range []time.Duration{0, time.Millisecond, 100 * time.Millisecond} {
		for _, rate := range []int{2 << 20, 10 << 20, 100 << 20, 1 << 30} { // bytes per second
			j := Journal{staging: staging{snapshot: []byte{0}, chunk: firstChunk},
				plainWrite: latency}
			s := &j.staging
			takes := func() time.Duration {
				return time.Duration(s.chunk) * time.Second / time.Duration(rate)
			}
			for i := range 100 {
				j.measureAppend(latency + takes())
				if i > 5 {
					require.LessOrEqual(t, takes(), 2*chunkTime, "%v %d", latency, rate)
					require.True(t, s.chunk == maxChunk || takes() >= chunkTime/8, "%v %d",
						latency, rate)
				}
			}
		}
	}
}

// ratedStorage takes a latency for each Sync, and time for each byte since the last one.
type ratedStorage struct {
	memory
	latency  time.Duration
	rate     int // bytes per second
	unsynced int
}

func (s *ratedStorage) takes(bytes int) time.Duration {
	return time.Duration(bytes) * time.Second / time.Duration(s.rate)
}

func (s *ratedStorage) Append(b []byte) error {
	s.unsynced += len(b)
	return s.memory.Append(b)
}

func (s *ratedStorage) Stage(offset int, b []byte) error {
	s.unsynced += len(b)
	return s.memory.Stage(offset, b)
}

func (s *ratedStorage) Sync() error {
	time.Sleep(s.latency + s.takes(s.unsynced))
	s.unsynced = 0
	return nil
}

// The last write before a snapshot may be slow for a reason that later ones don't share.
func TestChunksFitTheDiskAfterASlowWrite(t *testing.T) {
	for name, c := range map[string]struct {
		entry          int // bytes
		stall, latency time.Duration
	}{
		"LargeEntry":         {entry: 256 << 10},
		"LargeEntryLongSync": {entry: 256 << 10, latency: 100 * time.Millisecond},
		"EntryLikeAChunk":    {entry: firstChunk},
		"Stall":              {stall: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				storage := &ratedStorage{latency: c.latency + c.stall, rate: 2 << 20}
				d := openDisk(t, storage)
				write := func(size int) {
					require.NoError(t, d.change(consensus.Output{First: len(d.Entries) + 1,
						Entries: consensus.EntriesOf(
							consensus.Entry{Term: 1, Data: make([]byte, size)})}))
				}
				require.NoError(t, d.change(consensus.Output{
					HardState: &consensus.HardState{Term: 1}}))
				write(c.entry)
				storage.latency = c.latency
				snapshot := make([]byte, 2<<20)
				for i := 0; !d.Stage(snapshot); i++ {
					before := d.staging.sum.size
					write(10)
					takes := storage.takes(d.staging.sum.size - before)
					require.LessOrEqual(t, takes, 2*chunkTime, "chunk %d delays the log", i)
					if i > 5 && d.HasChunk() {
						require.GreaterOrEqual(t, takes, chunkTime/2, "chunk %d is tiny", i)
					}
				}
			})
		})
	}
}
