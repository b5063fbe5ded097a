package rsm

import (
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob"
	"6.824/labgob/format"
	"6.824/labrpc"
	"6.824/raft"
)

func TestStoredLayout(t *testing.T) {
	require.NoError(t, format.CheckLayout(1, commandV1{}, snapshotV1[int]{}))
	require.NoError(t, format.CheckLayout(2, snapshotV3[int]{}))
	require.NoError(t, format.CheckLayout(3, snapshotV3[int]{}))
	require.NoError(t, format.CheckLayout(envelopeWithFields, snapshot[int]{}))
}

// Version 2 of a machine inserts a field into its operations and its results.
type (
	amountV1 struct{ N int }
	amountV2 struct{ Fee, N int }
	sumV1    struct{ total int }
	sumV2    struct{ sumV1 }
)

func (m *sumV1) Apply(a amountV1) amountV1 {
	m.total += a.N
	return amountV1{m.total}
}

func (m *sumV1) Capture() func() ([]byte, error) {
	b := fmt.Append(nil, m.total)
	return func() ([]byte, error) { return b, nil }
}

func (m *sumV1) Restore(b []byte) error {
	_, err := fmt.Sscan(string(b), &m.total)
	return err
}

func (m *sumV2) Apply(a amountV2) amountV2 {
	m.total += a.N - a.Fee
	return amountV2{N: m.total}
}

func (m *sumV2) Formats() (int, map[int]Format[amountV2]) {
	apply := func(a amountV1) amountV2 { return m.Apply(amountV2{N: a.N}) }
	return 2, map[int]Format[amountV2]{1: NewFormat[amountV1, amountV1](apply, m.Restore)}
}

// sumV3 has dropped its earlier formats.
type sumV3 struct{ sumV2 }

func (*sumV3) Formats() (int, map[int]Format[amountV2]) { return 3, nil }

// alone starts the only replica of a service, and gives it time to lead.
func alone[Op, Result any](t *testing.T, m Machine[Op, Result], disk *raft.Persister,
	limit int) *Server[Op, Result] {
	s := Start(m, Config{Servers: []*labrpc.ClientEnd{nil}, Persister: disk, MaxRaftState: limit,
		MaxSessions: 2, Logger: slog.New(slog.DiscardHandler)})
	t.Cleanup(s.Kill)
	time.Sleep(time.Second)
	return s
}

func TestMachineChangesItsFormat(t *testing.T) {
	for _, limit := range []int{-1, 1} { // only a log, only a snapshot
		synctest.Test(t, func(t *testing.T) {
			disk := raft.MakePersister()
			v1 := alone(t, &sumV1{}, disk, limit)
			id, err := v1.Open(t.Context(), 0)
			require.NoError(t, err)
			_, err = v1.Submit(t.Context(), Request{id, 1}, amountV1{5})
			require.NoError(t, err)
			synctest.Wait()
			v1.Kill()

			v2 := alone(t, &sumV2{}, disk, limit)
			for i, want := range []int{5, 7} { // a repetition, and a new operation
				got, err := v2.Submit(t.Context(), Request{id, int64(1 + i)}, amountV2{1, 3})
				require.NoError(t, err)
				require.Equal(t, amountV2{N: want}, got)
			}
			synctest.Wait()
			v2.Kill()

			before := disk.Copy()
			require.ErrorIs(t, alone(t, &sumV1{}, disk, limit).Err(), format.ErrNewer)
			require.ErrorContains(t, alone(t, &sumV3{}, disk, limit).Err(), "no format")
			require.Equal(t, before.ReadRaftState(), disk.ReadRaftState())
			require.Equal(t, before.ReadSnapshot(), disk.ReadSnapshot())
		})
	}
}

// Data of envelope 3 has no names, so the types must not change until a snapshot has replaced it.
func TestDataWithoutNamesIsReported(t *testing.T) {
	for name, write := range map[string]func(*raft.Raft, int){
		"an entry": func(*raft.Raft, int) {},
		"a snapshot": func(rf *raft.Raft, index int) {
			rf.Snapshot(index, append(header{3, 1}.append(nil), 2, 1, '5', 0))
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			disk := raft.MakePersister()
			old := alone(t, &sumV1{}, disk, -1)
			add5 := append(header{3, 1}.append(nil), 1, 2, 0, 1, 10, 0)
			index, _, _ := old.Raft().Start(raft.Raw(add5))
			synctest.Wait()
			write(old.Raft(), index)
			synctest.Wait()
			old.Kill()
			s := alone(t, &sumV1{}, disk, 1)
			require.True(t, s.formats.unnamed, name)
			_, err := s.Open(t.Context(), 0)
			require.NoError(t, err)
			synctest.Wait()
			s.Kill()
			h, _, _ := cutHeader(disk.ReadSnapshot())
			require.Equal(t, envelopeVersion, h.envelope, name)

			unversioned := struct{ Machine[amountV2, amountV2] }{&sumV2{}}
			changed := alone(t, unversioned, disk, 1<<20)
			require.False(t, changed.formats.unnamed, name)
			got, err := changed.Propose(t.Context(), amountV2{})
			require.NoError(t, err)
			require.Equal(t, 5, got.N, name)
		})
	}
}

// storedResult returns a snapshot of an envelope, without its header, whose only session has the
// result last.
func storedResult[Result any](t *testing.T, envelope int, last Result) []byte {
	sessions := []Session[Result]{{ID: 1, Used: 1, Seq: 1, Last: last}}
	var v any = snapshotV3[Result]{Sessions: sessions}
	encode := (*labgob.Codec).Append
	if envelope >= firstNamed {
		v, encode = snapshot[Result]{Sessions: sessions}, (*labgob.Codec).AppendNamed
	}
	codec, err := labgob.CodecFor(reflect.TypeOf(v))
	require.NoError(t, err)
	b, err := encode(codec, nil, v)
	require.NoError(t, err)
	return b
}

// A receipt is a result that has changed in each way since receiptV1.
type (
	receiptV1 struct {
		Removed, Renamed string
		Retyped          int
		Widened          int8
		Parts            []amountV2
	}
	receipt struct {
		Added, NewName string
		Retyped        string
		Widened        int
		Parts          []amountV1
	}
)

func TestFormatLetsAResultChangeItsZeroFields(t *testing.T) {
	for _, envelope := range []int{firstNamed - 1, envelopeVersion} {
		b := storedResult(t, envelope, receiptV1{Widened: 2, Parts: []amountV2{{N: 4}}})
		snap, err := decodeSnapshot[receiptV1, receipt](envelope, b)
		require.NoError(t, err, "envelope %d", envelope)
		require.Equal(t, receipt{Widened: 2, Parts: []amountV1{{4}}}, snap.Sessions[0].Last)
		require.Empty(t, snap.Unsaved)
	}
}

// requireLeftOut checks that the session of an old result stays, but without that result.
func requireLeftOut[Result, Old any](t *testing.T, old Old) {
	for _, envelope := range []int{firstNamed - 1, envelopeVersion} {
		snap, err := decodeSnapshot[Old, Result](envelope, storedResult(t, envelope, old))
		require.NoError(t, err, "%+v, envelope %d", old, envelope)
		require.Equal(t, []Session[Result]{{ID: 1, Used: 1, Seq: 1}}, snap.Sessions)
		require.Equal(t, []Request{{1, 1}}, snap.Unsaved, "%+v, envelope %d", old, envelope)
	}
}

func TestResultThatWouldLoseAFieldIsLeftOut(t *testing.T) {
	for _, old := range []receiptV1{
		{Removed: "a", Widened: 1}, {Renamed: "b"}, {Retyped: 1}, {Parts: []amountV2{{3, 4}}},
	} {
		requireLeftOut[receipt](t, old)
	}
	requireLeftOut[amountV1](t, 5)
	requireLeftOut[uint](t, 5)
	requireLeftOut[int8](t, 500)
	requireLeftOut[amountV1](t, time.Unix(1, 0))
	requireLeftOut[time.Time](t, amountV1{1})
}

func TestResultLosesNoFieldThatItsFormatLacks(t *testing.T) {
	b := storedResult(t, envelopeVersion, amountV2{Fee: 1, N: 5})
	snap, err := decodeSnapshot[amountV1, amountV2](envelopeVersion, b)
	require.NoError(t, err)
	require.Equal(t, amountV2{Fee: 1, N: 5}, snap.Sessions[0].Last)
	_, err = decodeSnapshot[amountV1, amountV1](envelopeVersion, b)
	require.ErrorContains(t, err, `field "Fee"`)
	_, err = decodeSnapshot[amountV1, receipt](envelopeVersion, b)
	require.ErrorContains(t, err, `field "Fee"`)
}

// feeless is version 3 of the machine, whose operations and results have lost the fee again.
type feeless struct{ sumV1 }

func (m *feeless) Formats() (int, map[int]Format[amountV1]) {
	apply := func(a amountV2) amountV1 { return m.Apply(amountV1{a.N - a.Fee}) }
	return 3, map[int]Format[amountV1]{2: NewFormat[amountV2, amountV2](apply, m.Restore)}
}

// charging is a sumV2 whose results have the fee.
type charging struct{ sumV2 }

func (m *charging) Apply(a amountV2) amountV2 { return amountV2{a.Fee, m.sumV2.Apply(a).N} }

func TestMachineRemovesAField(t *testing.T) {
	for _, limit := range []int{-1, 1} { // only a log, only a snapshot
		synctest.Test(t, func(t *testing.T) {
			disk := raft.MakePersister()
			old := alone(t, &charging{}, disk, limit)
			id, err := old.Open(t.Context(), 0)
			require.NoError(t, err)
			_, err = old.Submit(t.Context(), Request{id, 1}, amountV2{Fee: 1, N: 5})
			require.NoError(t, err)
			synctest.Wait()
			old.Kill()

			s := alone(t, &feeless{}, disk, limit)
			got, err := s.Submit(t.Context(), Request{id, 1}, amountV1{5}) // a repetition
			if fromLog := limit < 0; fromLog {
				require.NoError(t, err)
				require.Equal(t, amountV1{4}, got)
			} else {
				require.ErrorIs(t, err, ErrStale, "the stored result has a fee")
			}
			got, err = s.Submit(t.Context(), Request{id, 2}, amountV1{1})
			require.NoError(t, err)
			require.Equal(t, amountV1{5}, got)
		})
	}
}

func TestNewerEnvelopeIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := raft.MakePersister()
		s := alone(t, &sumV1{}, disk, -1)
		s.Raft().Start(raft.Raw(header{envelopeWithFields + 1, 1}.append(nil)))
		synctest.Wait()
		require.ErrorIs(t, s.Err(), format.ErrNewer)
		require.ErrorIs(t, alone(t, &sumV1{}, disk, -1).Raft().OpenErr(), format.ErrNewer)
	})
}

func TestSessionsOfVersion1(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := raft.MakePersister()
		s := alone(t, &sumV1{}, disk, 1)
		log := func(session, seq int64) int64 {
			index, _, _ := s.Raft().Start(commandV1{session, seq, []byte{1, 2, 0}}) // adds 1
			synctest.Wait()
			return int64(index)
		}
		a, b := log(0, 0), log(0, 0)
		log(a, 1)
		log(a, 1)
		c := log(0, 0) // drops b
		log(b, 1)
		log(c, 1)
		require.Zero(t, disk.SnapshotSize(), "a snapshot before the sessions were renumbered")
		_, err := s.Propose(t.Context(), amountV1{})
		require.NoError(t, err)
		synctest.Wait()
		require.NotZero(t, disk.SnapshotSize())
		require.Equal(t, []Session[amountV1]{{a, c, 1, amountV1{1}}, {c, c + 1, 1, amountV1{2}}},
			slices.Collect(s.sessions.Since(0)))
	})
}

func TestEachVersionHasItsOwnFormat(t *testing.T) {
	of := func(version int) Format[int] {
		return Format[int]{apply: func() int { return version }}
	}
	const none = -1
	for _, tc := range []struct {
		version int
		earlier []int
		want    [5]int // for data of each version
	}{
		{0, nil, [5]int{none, none, none, none, none}},
		{1, nil, [5]int{1, 1, none, none, none}},
		{1, []int{0}, [5]int{0, 1, none, none, none}},
		{3, []int{1}, [5]int{1, 1, none, 3, none}},
		{3, []int{0, 2, 4}, [5]int{0, none, 2, 3, none}},
	} {
		fs := formats[int]{version: tc.version, current: of(tc.version),
			earlier: map[int]Format[int]{}}
		for _, version := range tc.earlier {
			fs.earlier[version] = of(version)
		}
		for version, want := range tc.want {
			got := none
			f, err := fs.of(header{envelopeVersion, version})
			if err == nil {
				got = f.apply()
			}
			require.Equal(t, want, got, "%+v, version %d", tc, version)
			require.Equal(t, tc.version > 0 && version > tc.version,
				errors.Is(err, format.ErrNewer))
		}
	}
	require.Equal(t, []int{1, 2}, []int{VersionOf(&sumV1{}), VersionOf(&sumV2{})})
}

func TestOnlyAWholeHeaderIsCut(t *testing.T) {
	whole := header{envelopeVersion, math.MaxInt32}
	b := whole.append(nil)
	h, rest, err := cutHeader(append(b, 'x'))
	require.Equal(t, []any{whole, "x", nil}, []any{h, string(rest), err})
	for size := 1; size < len(b); size++ {
		_, _, err := cutHeader(b[:size])
		require.Error(t, err, "%d bytes", size)
	}
	_, _, err = cutHeader(binary.AppendUvarint(b[:2], math.MaxInt32+1))
	require.Error(t, err)
	for _, old := range []string{"", "\x02x", "\x04x"} {
		h, rest, err := cutHeader([]byte(old))
		require.Equal(t, []any{header{2, 1}, old, nil}, []any{h, string(rest), err})
	}
}

// Raft changes nothing on a disk that has anything unreadable, wherever that is.
func TestDiskIsCheckedAsAWhole(t *testing.T) {
	fs := newFormats(&sumV1{})
	good := append(header{envelopeVersion, 1}.append(nil), 0, 0, 0) // opens a session
	newer := append(header{envelopeVersion, 2}.append(nil), 0, 0, 0)
	state, _, err := envelope(header{envelopeVersion, 1}, machineType{},
		NewSessions[amountV1](0), 0)
	require.NoError(t, err)
	for bad := range 4 {
		for _, unreadable := range [][]byte{newer, good[:1]} {
			data := [][]byte{state, good, good, nil}
			data[bad] = unreadable
			_, err := fs.recover(raft.Stored{Version: 4, Snapshot: data[0],
				Commands: func(yield func(int, raft.Raw) bool) {
					_ = yield(1, data[1]) && yield(2, data[2])
				}})
			require.Equal(t, bad < 3, err != nil, "%d: %v", bad, err)
		}
	}
	for version, want := range map[int]string{0: "\x00", 1: "\x03\x01\x00\x00", 2: "\x00"} {
		disk := raft.Stored{Version: version, Commands: func(func(int, raft.Raw) bool) {}}
		got, err := fs.recover(disk)
		require.NoError(t, err)
		require.Nil(t, got, "there is no snapshot")
		disk.Snapshot = []byte{0} // of an empty state
		got, err = fs.recover(disk)
		require.NoError(t, err)
		require.Equal(t, want, string(got))
	}
}

// Replicas that start from a snapshot of version 1 agree on the sessions with those that have
// applied its entries, and entries of version 2 open sessions as they did then.
func TestSnapshotOfVersion1AndEntriesOfVersion2(t *testing.T) {
	codec, err := labgob.CodecFor(reflect.TypeFor[snapshotV1[int]]())
	require.NoError(t, err)
	old, err := codec.Append(headerV1.append(nil),
		snapshotV1[int]{[]sessionV1[int]{{7, 1, 10}, {3, 2, 20}}, []byte("a")})
	require.NoError(t, err)
	withLoner(t, Config{MaxSessions: 2}, func(l *loner) {
		apply := func(command any) {
			require.NoError(t, l.applyMsg(raft.ApplyMsg{CommandValid: true,
				CommandIndex: l.applied + 1,
				Command:      command}))
		}
		sessions := func() []Session[int] { return slices.Collect(l.sessions.Since(0)) }
		require.NoError(t, l.applyMsg(raft.ApplyMsg{SnapshotValid: true, SnapshotIndex: 20,
			Snapshot: old}))
		require.True(t, l.formats.inV1)
		require.Equal(t, []Session[int]{{7, 7, 1, 10}, {3, 8, 2, 20}}, sessions())
		apply(commandV1{})
		apply(commandV1{})
		require.Equal(t, []Session[int]{{21, 9, 0, 0}, {22, 10, 0, 0}}, sessions())
		apply(raft.Raw{0, 10, 2 * 22}) // opens with the nonce 5, and closes session 22
		apply(raft.Raw{1, 2, 0, 0, 1, 'b'})
		require.Equal(t, []Session[int]{{21, 22, 0, 0}, {24, 24, 0, 0}}, sessions())
		require.Equal(t, []string{"a", "b"}, l.journal.done)

		for _, bad := range [][]byte{old[:2], old[:len(old)-1],
			{headerMark, envelopeVersion, 2, 0}} {
			require.Error(t, l.restore(bad), "%q", bad)
		}
	})
}
