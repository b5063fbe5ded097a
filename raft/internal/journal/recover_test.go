package journal

import (
	"bytes"
	"errors"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal"
	"6.824/labgob/wal/waltest"
	"6.824/raft/consensus"
)

// aState returns a persisted state with a snapshot, its content, and the offset of each record,
// followed by the total size.
func aState(t *testing.T) (store *memory, steps []consensus.Restored, starts []int) {
	store = &memory{}
	d := openDisk(t, store)
	entry := func(term int, s string) consensus.Entry {
		return consensus.Entry{Term: term,
			Data: []byte(s)}
	}
	starts = []int{0}
	for _, out := range []consensus.Output{
		{HardState: &consensus.HardState{Term: 1, VotedFor: 0}},
		{First: 1, Entries: consensus.EntriesOf(entry(1, "one"), entry(1, "two"),
			entry(1, "three"))},
		{Snapshot: &consensus.Snapshot{Index: 2, Term: 1, Data: []byte("one and two")}},
		{HardState: &consensus.HardState{Term: 2, VotedFor: -1}, First: 3,
			Entries: consensus.EntriesOf(entry(2, "drei"), consensus.Entry{Term: 2, NoOp: true})},
		{HardState: &consensus.HardState{Term: 3, VotedFor: 2}},
		{First: 5, Entries: consensus.EntriesOf(entry(3, "five"))},
	} {
		require.NoError(t, d.change(out))
		if out.Snapshot != nil {
			starts, steps = []int{0}, nil
		}
		starts = append(starts, store.StateSize())
		steps = append(steps, d.Restored)
	}
	return store, steps, starts
}

// If a state is truncated at any byte, all complete records are recovered, and an incomplete one
// is torn. The first record is written atomically, and so can't be torn.
func TestRecoverTruncatedAtEveryByte(t *testing.T) {
	store, steps, starts := aState(t)
	state, snapshot := store.State(), store.Snapshot()
	for size := 1; size <= len(state); size++ {
		whole := 0
		for whole < len(steps) && starts[whole+1] <= size {
			whole++
		}
		got, err := recoverState(state[:size], snapshot)
		if whole == 0 {
			var corrupt *CorruptError
			require.ErrorAs(t, err, &corrupt, "%d bytes", size)
			require.ErrorIs(t, err, wal.ErrIncomplete)
			continue
		}
		require.NoError(t, err, "%d bytes", size)
		require.Equal(t, starts[whole] != size, got.Torn(), "%d bytes", size)
		require.Equal(t, starts[whole], got.Size)
		requireRestored(t, steps[whole-1], got.Restored)
	}
}

// checkDamage checks that the recovery of a state keeps the rule of package wal.
func checkDamage(t *testing.T, state, snapshot []byte) {
	framing, _ := layoutOf(state)
	s := wal.Scanner{Framing: framing, Atomic: 1}
	waltest.Check(t, s, state, func(state []byte) (records int, err error) {
		got, err := recoverState(state, snapshot)
		if e, ok := errors.AsType[*CorruptError](err); ok {
			return 0, &wal.CorruptError{Offset: e.Offset}
		}
		require.NoError(t, err)
		require.Equal(t, got.Size < len(state), got.Torn())
		_, err = s.Scan(state[:got.Size], func([]byte) error { records++; return nil })
		return records, err
	})
}

func TestRecoverTellsTornFromDamaged(t *testing.T) {
	store, _, _ := aState(t)
	checkDamage(t, store.State(), store.Snapshot())
}

type unreadable struct{ Storage }

func (unreadable) State() []byte    { return nil }
func (unreadable) Snapshot() []byte { return nil }

func TestFailedReadIsNoEmptyState(t *testing.T) {
	store, _, _ := aState(t)
	_, _, err := Open(diskOn(unreadable{store}))
	require.ErrorIs(t, err, wal.ErrRead)
}

// Two damaged records are not a torn write.
func TestRecoverTwoBadRecords(t *testing.T) {
	store, _, starts := aState(t)
	state := store.State()
	n := len(starts)
	state[starts[n-1]-1] ^= 1
	state[starts[n-2]-1] ^= 1
	_, err := recoverState(state, store.Snapshot())
	var corrupt *CorruptError
	require.ErrorAs(t, err, &corrupt)
	require.ErrorIs(t, err, wal.ErrChecksum)
	require.Equal(t, starts[n-3], corrupt.Offset)
}

// A state with missing, duplicated or reordered records is corrupt.
func TestRecoverRecordsOutOfPlace(t *testing.T) {
	store, _, starts := aState(t)
	state, snapshot := store.State(), store.Snapshot()
	rec := func(i int) []byte { return state[starts[i]:starts[i+1]] }
	later := &memory{}
	d := openDisk(t, later)
	require.NoError(t,
		d.change(consensus.Output{HardState: &consensus.HardState{Term: 9, VotedFor: 0}}))
	for name, c := range map[string]struct {
		records  [][]byte
		snapshot []byte
		want     string
	}{
		"no base": {[][]byte{rec(1)}, snapshot,
			`record 0 at byte 0 of 25: unexpected record of kind 'H'`},
		"two bases": {[][]byte{rec(0), rec(0)}, snapshot,
			"unexpected record of kind 'B'"},
		"a term that goes back": {[][]byte{rec(0), rec(2), rec(1)}, snapshot,
			"term 2 after term 3"},
		"entries beyond the end": {[][]byte{rec(0), rec(2), rec(3)}, snapshot,
			"entries from index 5, but the log spans 3 to 3"},
		"entries of a later term": {[][]byte{rec(0), rec(1), rec(3)}, snapshot,
			"entry 5 has term 3, between term 2 and the current term 2"},
		"no snapshot": {[][]byte{state}, nil,
			"snapshot at index 2 has 0 bytes, want 11"},
		"a rotten snapshot": {[][]byte{state}, []byte("one and twO"),
			"snapshot at index 2: checksum mismatch"},
		"a snapshot of nothing": {[][]byte{later.State()}, snapshot,
			"snapshot at index 0 has 11 bytes, want 0"},
		"no state": {nil, snapshot,
			"empty, but there is a snapshot of 11 bytes"},
		"not a state": {[][]byte{[]byte("the bytes of somebody else's Raft")}, nil,
			"record 0 at byte 0 of 33: checksum mismatch in the record's length"},
		"damaged version 1": {[][]byte{[]byte("\x09\x00\x00\x00sum.B\x01state")}, nil,
			"record 0 at byte 0 of 15: incomplete record"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := recoverState(bytes.Join(c.records, nil), c.snapshot)
			var corrupt *CorruptError
			require.ErrorAs(t, err, &corrupt)
			require.ErrorContains(t, err, c.want)
		})
	}
}

func TestRecoverNothing(t *testing.T) {
	got, err := recoverState(nil, nil)
	require.NoError(t, err)
	require.Equal(t, consensus.Restored{HardState: consensus.HardState{VotedFor: -1}},
		got.Restored)
}

// A torn record is removed before another one is written.
func TestTornRecordIsCut(t *testing.T) {
	store, steps, _ := aState(t)
	state := store.State()
	store.state = state[:len(state)-1]
	d := openDisk(t, store)
	require.True(t, d.torn)
	requireRestored(t, steps[len(steps)-2], d.Restored)
	require.NoError(t, d.change(consensus.Output{First: 5,
		Entries: consensus.EntriesOf(consensus.Entry{Term: 3, Data: []byte("another five")})}))
	requireSame(t, d.Restored, store)
	require.NoError(t,
		d.change(consensus.Output{HardState: &consensus.HardState{Term: 4, VotedFor: 1}}))
	requireSame(t, d.Restored, store)
}

// Clients choose the content of records, so a torn one may contain valid records. They are
// ignored, and do not slow down recovery.
func TestTornRecordOfRecords(t *testing.T) {
	t.Parallel()
	inner, err := changeRecord(nil, nil,
		&consensus.Output{First: 1,
			Entries: consensus.EntriesOf(consensus.Entry{Term: 1, Data: []byte("x")})})
	require.NoError(t, err)
	for name, data := range map[string][]byte{
		"records":      bytes.Repeat(inner, 1000),
		"long lengths": bytes.Repeat([]byte{0, 0, 128, 0, 'x', 'x', 'x', 'x', 'A'}, 2<<20),
	} {
		store := &memory{}
		d := openDisk(t, store)
		hard := consensus.HardState{Term: 1, VotedFor: 0}
		require.NoError(t, d.change(consensus.Output{HardState: &hard}))
		entries := []consensus.Entry{{Term: 1, Data: data}}
		require.NoError(t,
			d.change(consensus.Output{First: 1, Entries: consensus.EntriesOf(entries...)}))
		state := store.State()
		got, err := recoverState(state[:len(state)-1], nil)
		require.NoError(t, err, name)
		require.True(t, got.Torn(), name)
		require.Empty(t, got.Entries, name)
	}
}

// No input makes recovery panic, hang, or allocate far more than its size.
func FuzzRecover(f *testing.F) {
	store := &memory{}
	d := openDisk(f, store)
	for i := range 4 {
		if err := d.change(consensus.Output{HardState: &consensus.HardState{Term: i, VotedFor: i},
			First: i + 1,
			Entries: consensus.EntriesOf(
				consensus.Entry{Term: i, Data: []byte("data")})}); err != nil {
			f.Fatal(err)
		}
	}
	f.Add(store.State())
	f.Add([]byte{3, 0, 0, 0, 0, 0, 0, 0, 'A', 0, 0})
	f.Fuzz(func(t *testing.T, state []byte) {
		for _, fix := range []bool{false, true} {
			if fix && len(state) >= wal.Overhead { // get past the checksum
				var err error
				if state, err = wal.End(bytes.Clone(state[:len(state)-1]), 0); err != nil {
					t.Fatal(err)
				}
			}
			got, err := recoverState(state, nil)
			if err == nil && (got.Size > len(state) || len(got.Entries) > len(state)) {
				t.Fatalf("%d entries of %d bytes", len(got.Entries), len(state))
			}
		}
	})
}

func TestOlderVersionsTellTornFromDamaged(t *testing.T) {
	for _, version := range []string{"v1", "v2", "v3"} {
		t.Run(version, func(t *testing.T) {
			state, err := os.ReadFile("../../testdata/stored/" + version + ".state")
			require.NoError(t, err)
			checkDamage(t, state, []byte("snapshot"))
		})
	}
}

// SampleState is aState for make_test.go.
func SampleState(t *testing.T) (state, snapshot []byte, starts []int) {
	store, _, starts := aState(t)
	return store.state, store.snapshot, starts
}
