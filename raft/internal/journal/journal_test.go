package journal

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/raft/consensus"
)

// A testDisk is a journal, with the state that consensus has in memory.
type testDisk struct {
	*Journal
	consensus.Restored
	torn bool
}

func openDisk(t testing.TB, store Storage) *testDisk {
	t.Helper()
	j, got, err := Open(diskOn(store))
	require.NoError(t, err)
	return &testDisk{j, got.Restored, got.Torn()}
}

func (d *testDisk) Log() iter.Seq[consensus.Entries] {
	return func(yield func(consensus.Entries) bool) { yield(consensus.EntriesOf(d.Entries...)) }
}

func (d *testDisk) LogSize() (count, bytes int) {
	for _, e := range d.Entries {
		bytes += e.Size()
	}
	return len(d.Entries), bytes
}

// change applies out to the state in memory, and then saves it.
func (d *testDisk) change(out consensus.Output) error {
	if out.HardState != nil {
		d.HardState = *out.HardState
	}
	if out.Entries.Count > 0 {
		d.Entries = append(slices.Clip(d.Entries[:out.First-d.SnapshotIndex-1]),
			out.Entries.List()...)
	}
	if s := out.Snapshot; s != nil {
		d.Entries = d.Entries[min(s.Index-d.SnapshotIndex, len(d.Entries)):]
		d.SnapshotIndex, d.SnapshotTerm, d.Snapshot = s.Index, s.Term, s.Data
	}
	if out.HardState == nil && out.Snapshot == nil && out.First == 0 {
		return nil
	}
	if _, err := d.Prepare(&out, d); err != nil {
		return err
	}
	if err := d.Begin(); err != nil {
		return err
	}
	return d.End()
}

// requireSame fails the test unless the state that is recovered from store is the one that was
// saved.
func requireSame(t testing.TB, want consensus.Restored, store Storage) {
	t.Helper()
	got, err := recoverState(store.State(), store.Snapshot())
	require.NoError(t, err)
	require.False(t, got.Torn())
	requireRestored(t, want, got.Restored)
}

func requireRestored(t testing.TB, want, got consensus.Restored) {
	t.Helper()
	require.Equal(t, len(want.Entries), len(got.Entries))
	for i := range want.Entries {
		w, g := want.Entries[i], got.Entries[i]
		if w.Term != g.Term || w.NoOp != g.NoOp || !bytes.Equal(w.Data, g.Data) {
			t.Fatalf("entry %d behind the snapshot: want %v, got %v", i, w, g)
		}
	}
	require.True(t, bytes.Equal(want.Snapshot, got.Snapshot))
	want.Entries, got.Entries, want.Snapshot, got.Snapshot = nil, nil, nil, nil
	require.Equal(t, want, got)
}

// After any sequence of changes and restarts, the disk matches the state in memory, and at most
// about half of it is garbage.
func TestJournalRandomly(t *testing.T) {
	t.Parallel()
	for seed := range uint64(60) {
		r := rand.New(rand.NewPCG(seed, 0))
		store := &memory{}
		d := openDisk(t, store)
		for range 150 {
			var out consensus.Output
			last := d.SnapshotIndex + len(d.Entries)
			if r.IntN(3) == 0 {
				out.HardState = &consensus.HardState{Term: d.Term + 1 + r.IntN(2),
					VotedFor: r.IntN(4) - 1}
			}
			term := d.Term
			if out.HardState != nil {
				term = out.HardState.Term
			}
			if r.IntN(3) > 0 {
				out.First = last + 1
				if r.IntN(4) == 0 && last > d.SnapshotIndex {
					out.First -= r.IntN(min(5, last-d.SnapshotIndex) + 1)
				}
				for range 1 + r.IntN(4) {
					out.Entries.Add(
						consensus.Entry{Term: term, Data: make([]byte, r.IntN(1<<r.IntN(9))),
							NoOp: r.IntN(9) == 0})
				}
			}
			if r.IntN(20) == 0 { // compaction, or an install from far ahead
				last = d.SnapshotIndex + len(d.Entries)
				out.First, out.Entries = 0, consensus.Entries{}
				index := d.SnapshotIndex + 1 + r.IntN(last-d.SnapshotIndex+5)
				if index <= last {
					term = d.Entries[index-d.SnapshotIndex-1].Term
				}
				out.Snapshot = &consensus.Snapshot{Index: index, Term: term,
					Data: fmt.Append(nil, "snapshot ", index)}
			}
			require.NoError(t, d.change(out))
			require.Equal(t, store.StateSize(), d.size)
			count, live := d.LogSize()
			live += count * recordOverhead
			require.LessOrEqual(t, d.size-live, max(d.size/2, minGarbage)+2048, "garbage")
			if r.IntN(10) == 0 {
				requireSame(t, d.Restored, store)
				d = openDisk(t, store)
			}
		}
		requireSame(t, d.Restored, store)
	}
}

// The changes of one batch to term, vote and entries are one write.
func TestJournalWritesBatchAtOnce(t *testing.T) {
	s := &countingStorage{}
	d := openDisk(t, s)
	require.NoError(t,
		d.change(consensus.Output{HardState: &consensus.HardState{Term: 1, VotedFor: 2}}))
	require.Equal(t, []int32{0, 0, 1}, s.counts(), "the first write is a base")
	entries := []consensus.Entry{{Term: 2, Data: []byte("a")}, {Term: 2, Data: []byte("b")}}
	require.NoError(t,
		d.change(consensus.Output{HardState: &consensus.HardState{Term: 2, VotedFor: -1}, First: 1,
			Entries: consensus.EntriesOf(entries...)}))
	require.Equal(t, []int32{1, 1, 1}, s.counts())
	require.NoError(t,
		d.change(consensus.Output{Snapshot: &consensus.Snapshot{Index: 1, Term: 2}}))
	require.Equal(t, []int32{1, 1, 2}, s.counts())
	requireSame(t, d.Restored, d.disk.Storage)
}

func TestJournalReportsWriteErrors(t *testing.T) {
	full := errors.New("disk full")
	s := &countingStorage{}
	d := openDisk(t, s)
	s.fail = full
	hard := consensus.Output{HardState: &consensus.HardState{Term: 1, VotedFor: 2}}
	require.ErrorIs(t, d.change(hard), full, "of Replace")
	s.fail = nil
	require.NoError(t, d.change(hard))
	s.fail = full
	require.ErrorIs(t,
		d.change(consensus.Output{First: 1,
			Entries: consensus.EntriesOf(make([]consensus.Entry, 1)...)}),
		full, "of Append")
}

// Entries and terms that are overwritten repeatedly do not accumulate.
func TestJournalCollectsGarbage(t *testing.T) {
	s := &countingStorage{}
	d := openDisk(t, s)
	entries := func(n, term int) (list []consensus.Entry) {
		for range n {
			list = append(list, consensus.Entry{Term: term, Data: make([]byte, 100)})
		}
		return list
	}
	require.NoError(t, d.change(consensus.Output{HardState: &consensus.HardState{Term: 1},
		First: 1, Entries: consensus.EntriesOf(entries(50, 1)...)}))
	live := d.size
	for i := range 2000 {
		out := consensus.Output{HardState: &consensus.HardState{Term: i + 2}, First: 41,
			Entries: consensus.EntriesOf(entries(10, i+2)...)}
		require.NoError(t, d.change(out))
		require.LessOrEqual(t, d.disk.Storage.StateSize(), 2*live+2000)
		require.NoError(t,
			d.change(consensus.Output{HardState: &consensus.HardState{Term: i + 2, VotedFor: 1}}))
	}
	requireSame(t, d.Restored, d.disk.Storage)
	require.Less(t, s.replaces.Load(), int32(600), "live data is not copied every time")
}

// The size of a small state is within the course's limits.
func TestStateIsCompact(t *testing.T) {
	store := &memory{}
	d := openDisk(t, store)
	require.NoError(t,
		d.change(consensus.Output{HardState: &consensus.HardState{Term: 3, VotedFor: 1}}))
	const n = 100
	for i := range n {
		require.NoError(t, d.change(consensus.Output{First: i + 1,
			Entries: consensus.EntriesOf(consensus.Entry{Term: 3, Data: make([]byte, 20)})}))
	}
	require.LessOrEqual(t, store.StateSize(), 40+n*(20+17))
}

func diskOn(s Storage) Disk {
	return Disk{Storage: s, BeginWrite: func() error { return nil }, EndWrite: func() {}}
}

// memory is the simplest Storage.
type memory struct{ state, snapshot []byte }

func (m *memory) Sync() error       { return nil }
func (m *memory) State() []byte     { return bytes.Clone(m.state) }
func (m *memory) Snapshot() []byte  { return bytes.Clone(m.snapshot) }
func (m *memory) StateSize() int    { return len(m.state) }
func (m *memory) SnapshotSize() int { return len(m.snapshot) }

func (m *memory) Append(b []byte) error {
	m.state = append(m.state, b...)
	return nil
}

func (m *memory) Replace(state, snapshot []byte) error {
	m.state = bytes.Clone(state)
	if snapshot != nil {
		m.snapshot = bytes.Clone(snapshot)
	}
	return nil
}

// A countingStorage counts writes, and can fail them.
type countingStorage struct {
	memory
	appends, syncs, replaces atomic.Int32
	fail                     error
}

func (s *countingStorage) counts() []int32 {
	return []int32{s.appends.Load(), s.syncs.Load(), s.replaces.Load()}
}

func (s *countingStorage) Append(b []byte) error {
	s.appends.Add(1)
	return errors.Join(s.fail, s.memory.Append(b))
}

func (s *countingStorage) Sync() error {
	s.syncs.Add(1)
	return s.fail
}

func (s *countingStorage) Replace(state, snapshot []byte) error {
	s.replaces.Add(1)
	return errors.Join(s.fail, s.memory.Replace(state, snapshot))
}
