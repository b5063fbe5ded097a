package rsm

import (
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob/format"
	"6.824/labrpc"
	"6.824/raft"
)

func TestStoredLayout(t *testing.T) {
	require.NoError(t, format.CheckLayout(1, commandV1{}, snapshotV1[int]{}))
	require.NoError(t, format.CheckLayout(2, snapshot[int]{}))
	require.NoError(t, format.CheckLayout(envelopeVersion, snapshot[int]{}))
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

func TestNewerEnvelopeIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := raft.MakePersister()
		s := alone(t, &sumV1{}, disk, -1)
		s.Raft().Start(raft.Raw(header{envelopeVersion + 1, 1}.append(nil)))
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
