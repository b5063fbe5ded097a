package rsm

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft"
	"6.824/raft/raftfiles"
)

// A replica that skipped an entry would differ from the replicas that can read it.
func TestReplicaStopsAtAnEntryThatItCannotRead(t *testing.T) {
	entry := func(h header, c command) raft.Raw {
		c.header = h
		b, err := operationsOf[string]().encode(c, nil)
		require.NoError(t, err)
		return b
	}
	today := header{envelopeVersion, 1}
	for name, bad := range map[string]any{
		"another type":             7,
		"no command":               raft.Raw(today.append(nil)),
		"no operation":             entry(today, proposalCommand(1)),
		"an opening with no limit": entry(today, command{}),
		"a newer machine":          entry(header{envelopeVersion, 2}, uniqueIDCommand(1)),
		"its operation":            entry(header{envelopeVersion, 2}, proposalCommand(1)),
	} {
		inBubble(t, 1, nil, func(c *cluster) {
			s := c.servers[c.leader()]
			s.Raft().Start(bad)
			_, err := s.Propose(c.t.Context(), "later")
			require.Error(t, err, name)
			time.Sleep(time.Second)
			require.ErrorContains(t, s.Err(), "rsm: entry", name)
			require.Empty(t, c.machines[0].done, name)
		})
	}
}

// flaky is a journal whose snapshots fail in one step, as long as it is broken.
type flaky struct {
	journal
	broken string // the step
	panics bool   // instead of returning an error
}

func (f *flaky) Apply(op string) int {
	if op == "repair" {
		f.broken = ""
	}
	return f.journal.Apply(op)
}

// failure returns a function that fails at the step that is broken now.
func (f *flaky) failure() func(step string) error {
	broken := f.broken
	return func(step string) error {
		if step == broken && f.panics {
			panic("flaky")
		} else if step == broken {
			return errors.New("flaky")
		}
		return nil
	}
}

func (f *flaky) Stream() func(io.Writer) error {
	text, fail, steps := strings.Join(f.done, "\n"), f.failure(), []string{"measure", "write"}
	_ = fail("capture") // which can only panic
	return func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		step := steps[0]
		steps = steps[1:]
		return errors.Join(err, fail(step))
	}
}

func (f *flaky) Restore(b []byte) error {
	return errors.Join(f.failure()("restore"), f.journal.Restore(b))
}

func TestFailedSnapshotLosesNothing(t *testing.T) {
	for _, m := range []*flaky{{broken: "measure"}, {broken: "measure", panics: true},
		{broken: "write"}, {broken: "write", panics: true}} {
		synctest.Test(t, func(t *testing.T) {
			disk := raft.MakePersister()
			s := alone(t, m, disk, 1)
			for i, op := range []string{"a", "b", "repair"} {
				require.Zero(t, disk.SnapshotSize(), "%+v", m)
				n, err := s.Propose(t.Context(), op)
				require.NoError(t, err, "%+v", m)
				require.Equal(t, i+1, n)
				time.Sleep(time.Second)
				n, err = alone(t, new(flaky), disk.Copy(), 1).Propose(t.Context(), "restarted")
				require.NoError(t, err, "%+v", m)
				require.Equal(t, i+2, n)
			}
			require.Positive(t, disk.SnapshotSize(), "the next snapshot is taken")
		})
	}
}

func TestReplicaStopsIfItsStateIsInDoubt(t *testing.T) {
	for _, m := range []*flaky{{broken: "restore"}, {broken: "restore", panics: true},
		{broken: "capture", panics: true}} {
		synctest.Test(t, func(t *testing.T) {
			disk := raft.MakePersister()
			s := alone(t, new(flaky), disk, 1)
			_, err := s.Propose(t.Context(), "a")
			require.NoError(t, err)
			synctest.Wait()
			s.Kill()

			snapshot := disk.ReadSnapshot()
			s = alone(t, m, disk, 1)
			_, _ = s.Propose(t.Context(), "b") // a snapshot is captured after its answer
			synctest.Wait()
			require.ErrorContains(t, s.Err(), "flaky", "%+v", m)
			require.Error(t, s.Read(t.Context(), func() { t.Errorf("%+v is read", m) }))
			require.Equal(t, snapshot, disk.ReadSnapshot())
		})
	}
}

func TestSnapshotWithABadHeaderIsRefusedForThatReason(t *testing.T) {
	withLoner(t, Config{}, func(l *loner) {
		require.ErrorContains(t, l.restore([]byte{headerMark}), "malformed header")
	})
}

func TestOperationIsRefusedWithTheEncodersReason(t *testing.T) {
	type unregistered struct{ N int }
	var op any = unregistered{}
	_, err := operationsOf[any]().encode(proposalCommand(1), &op)
	_, reason := operationsOf[any]().codec.Append(nil, &op)
	require.ErrorIs(t, err, ErrBadOp)
	require.ErrorContains(t, err, reason.Error())
}

// A fullDisk has no room for a snapshot.
type fullDisk struct{ *raftfiles.Storage }

type fullSpool struct{ raft.Spool }

var errFull = errors.New("no space left on device")

func (fullDisk) Spool() (raft.Spool, error) { return fullSpool{}, nil }
func (fullSpool) Write([]byte) (int, error) { return 0, errFull }
func (fullSpool) Discard()                  {}

func TestStateIsNotEncodedForAFailedDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		storage, err := raftfiles.Open(t.TempDir())
		require.NoError(t, err)
		defer storage.Close()
		s := alone(t, new(journal), raft.NewPersister(fullDisk{storage}), -1)
		_ = s.save(0, NewSessions[int](Unlimited), func() (int, func(io.Writer) error, error) {
			return 1, func(io.Writer) error { t.Error("the state is encoded"); return nil }, nil
		})
		synctest.Wait()
		require.ErrorIs(t, s.Err(), errFull)
	})
}
