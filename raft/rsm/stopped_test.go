package rsm_test

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft/rsm"
)

func TestMachineIsNeitherReadNorCapturedAfterKill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var calls []string
		slow := func(name string) func() error {
			return func() error {
				calls = append(calls, name)
				time.Sleep(time.Second)
				return nil
			}
		}
		s := startLeader(t, hooked{"Apply": slow("Apply"), "Capture": slow("Capture")})
		proposeInBackground(s)
		query := slow("query")
		for range 2 {
			go s.Read(t.Context(), func() { _ = query() })
		}
		time.Sleep(1500 * time.Millisecond) // the first query runs
		s.Kill()
		time.Sleep(time.Minute)
		synctest.Wait()
		require.Equal(t, []string{"Apply", "query"}, calls)
	})
}

func TestFirstCallAfterAFailedStartGetsErrStopped(t *testing.T) {
	s := rsm.Start(hooked{}, rsm.Config{Logger: slog.New(slog.DiscardHandler)})
	_, err := s.Propose(t.Context(), 1)
	require.ErrorIs(t, err, rsm.ErrStopped)
}

func TestKillKeepsTheReasonOfItsRaft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := startLeader(t, hooked{})
		s.Raft().KillWithError(errGaveUp)
		s.Kill()
		require.Equal(t, errGaveUp, s.Err())
	})
}

func TestFirstCallAfterItsRaftWasKilledGetsErrStopped(t *testing.T) {
	for range 20 { // the replica may or may not have noticed by then
		synctest.Test(t, func(t *testing.T) {
			s := startLeader(t, hooked{})
			s.Raft().Kill()
			_, err := s.Propose(t.Context(), 1)
			require.ErrorIs(t, err, rsm.ErrStopped)
		})
	}
}

type shrinking struct{ hooked }

func (m shrinking) Shrunk() bool { return m.call("Shrunk") != nil }

func TestPanicInShrunkStopsOnlyTheReplica(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := startLeader(t, shrinking{hooked{"Shrunk": func() error { panic("oops") }}})
		_, err := s.Propose(t.Context(), 1)
		require.ErrorIs(t, err, rsm.ErrStopped)
		require.ErrorContains(t, s.Err(), "oops")
	})
}

func TestShrunkIsNotCalledAfterKill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := hooked{}
		s := startLeader(t, shrinking{m})
		synctest.Wait()
		m["Apply"] = func() error { s.Kill(); return nil }
		m["Shrunk"] = func() error { t.Error("Shrunk was called"); return nil }
		_, err := s.Propose(t.Context(), 1)
		require.ErrorIs(t, err, rsm.ErrStopped)
	})
}
