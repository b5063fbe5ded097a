package rsm_test

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm"
)

var errGaveUp = errors.New("the service gave up")

// hooked is a machine without a state. Each of its methods calls the hook of that name, if any.
type hooked map[string]func() error

func (m hooked) call(method string) error {
	if hook := m[method]; hook != nil {
		return hook()
	}
	return nil
}

func (m hooked) Apply(n int) int {
	_ = m.call("Apply")
	return n
}

func (m hooked) Capture() func() ([]byte, error) {
	_ = m.call("Capture")
	return func() ([]byte, error) { return []byte("state"), nil }
}

func (m hooked) Restore([]byte) error { return m.call("Restore") }

type replica = rsm.Server[int, int]

// startOn starts the only replica of a service, which takes a snapshot after every entry.
func startOn(t *testing.T, m rsm.Machine[int, int], disk *raft.Persister) *replica {
	s := rsm.Start(m, rsm.Config{Servers: make([]*labrpc.ClientEnd, 1), Persister: disk,
		MaxRaftState: 1, Logger: slog.New(slog.DiscardHandler)})
	t.Cleanup(s.Kill)
	return s
}

func startLeader(t *testing.T, m rsm.Machine[int, int]) *replica {
	s := startOn(t, m, raft.MakePersister())
	time.Sleep(time.Second)
	return s
}

func diskWithSnapshot(t *testing.T) *raft.Persister {
	disk := raft.MakePersister()
	s := startOn(t, hooked{}, disk)
	time.Sleep(time.Second)
	_, err := s.Propose(t.Context(), 1)
	require.NoError(t, err)
	synctest.Wait()
	s.Kill()
	require.Positive(t, disk.SnapshotSize())
	return disk
}

// proposeInBackground returns once an operation is answered or waits. Its error is sent later.
func proposeInBackground(s *replica) <-chan error {
	answer := make(chan error, 1)
	go func() {
		_, err := s.Propose(context.Background(), 1)
		answer <- err
	}()
	synctest.Wait()
	return answer
}

// requireAllCallsFail checks that every operation fails at once, with an error that is no refusal.
func requireAllCallsFail(ctx context.Context, t *testing.T, s *replica, want error) {
	t.Helper()
	began := time.Now()
	errs := map[string]error{}
	_, errs["Open"] = s.Open(ctx, 0)
	_, errs["Submit"] = s.Submit(ctx, rsm.Request{Session: 1, Seq: 1}, 1)
	_, errs["Propose"] = s.Propose(ctx, 1)
	_, errs["UniqueID"] = s.UniqueID(ctx)
	errs["Read"] = s.Read(ctx, func() { t.Error("the machine is read") })
	for method, err := range errs {
		require.ErrorIs(t, err, want, method)
		require.False(t, rsm.Refused(err), method)
	}
	require.NotZero(t, s.Opening(0))
	require.Zero(t, time.Since(began))
}

func TestRaftHasTheMachinesFailureAsSoonAsItIsDone(t *testing.T) {
	panics := func() error { panic(errGaveUp) }
	refuses := func() error { return errGaveUp }
	exits := func() error {
		runtime.Goexit()
		return nil
	}
	for name, test := range map[string]struct {
		machine hooked
		reason  string
	}{
		"Apply panics":    {hooked{"Apply": panics}, "gave up"},
		"Apply exits":     {hooked{"Apply": exits}, "Goexit"},
		"Capture panics":  {hooked{"Capture": panics}, "gave up"},
		"Restore panics":  {hooked{"Restore": panics}, "gave up"},
		"Restore refuses": {hooked{"Restore": refuses}, "gave up"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := startOn(t, test.machine, diskWithSnapshot(t))
				write := time.AfterFunc(time.Second, func() { _, _ = s.Propose(t.Context(), 1) })
				defer write.Stop()
				select {
				case <-s.Raft().Done():
				case <-time.After(2 * time.Second):
					t.Fatal("the replica goes on")
				}
				reason := s.Raft().Err()
				require.ErrorContains(t, reason, test.reason)
				require.Equal(t, reason, s.Err())
				requireAllCallsFail(t.Context(), t, s, rsm.ErrStopped)

				s.Kill()
				require.Equal(t, reason, s.Raft().Err())
				require.Equal(t, reason, s.Err())
			})
		})
	}
}

func TestReplicaHasAnErrorAsSoonAsItsRaftIsDone(t *testing.T) {
	giveUp := func(s *replica) { s.Raft().KillWithError(errGaveUp) }
	for name, test := range map[string]struct {
		stop              func(*replica)
		ofRaft, ofReplica error
	}{
		"Kill":               {(*replica).Kill, nil, rsm.ErrStopped},
		"Raft.Kill":          {func(s *replica) { s.Raft().Kill() }, nil, rsm.ErrStopped},
		"Raft.KillWithError": {giveUp, errGaveUp, errGaveUp},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := startLeader(t, hooked{})
				require.NoError(t, s.Err())
				test.stop(s)
				<-s.Raft().Done()
				require.Equal(t, test.ofReplica, s.Err())
				require.Equal(t, test.ofRaft, s.Raft().Err())
				requireAllCallsFail(t.Context(), t, s, rsm.ErrStopped)
			})
		})
	}
}

func TestReplicaWithAZeroConfigHasStoppedAndSaysWhy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// There is no Kill, so a goroutine that was left would fail the test.
		s := rsm.Start(hooked{}, rsm.Config{})
		require.ErrorContains(t, s.Err(), "no peer 0 in a cluster of 0")
		requireAllCallsFail(t.Context(), t, s, rsm.ErrStopped)
	})
}

func TestChangedMachineThatRefusesItsSnapshotLeavesTheDiskUntouched(t *testing.T) {
	type changed struct {
		hooked
		Added int
	}
	synctest.Test(t, func(t *testing.T) {
		disk := diskWithSnapshot(t)
		before := disk.Copy()
		refusing := hooked{"Restore": func() error { return errGaveUp }}
		s := startOn(t, changed{hooked: refusing}, disk)
		require.ErrorIs(t, s.Raft().OpenErr(), errGaveUp)
		require.ErrorIs(t, s.Err(), errGaveUp)
		requireAllCallsFail(t.Context(), t, s, rsm.ErrStopped)

		time.Sleep(time.Second)
		require.Equal(t, before.ReadRaftState(), disk.ReadRaftState())
		require.Equal(t, before.ReadSnapshot(), disk.ReadSnapshot())
	})
}

func TestSlowApplyDelaysNoStopAndIsTheLast(t *testing.T) {
	for name, stop := range map[string]func(*replica){
		"Kill":      (*replica).Kill,
		"Raft.Kill": func(s *replica) { s.Raft().Kill() },
	} {
		t.Run(name, func(t *testing.T) {
			completed := make(chan struct{}, 4)
			slow := func() error {
				time.Sleep(time.Second)
				completed <- struct{}{}
				return nil
			}
			synctest.Test(t, func(t *testing.T) {
				s := startLeader(t, hooked{"Apply": slow, "Capture": slow})
				defer time.Sleep(time.Minute) // for the machine
				running := proposeInBackground(s)
				queued := proposeInBackground(s)
				began := time.Now()
				stop(s)
				require.ErrorIs(t, <-running, rsm.ErrStopped)
				require.ErrorIs(t, <-queued, rsm.ErrStopped)
				require.Zero(t, time.Since(began))
			})
			require.Len(t, completed, 1)
		})
	}
}

func TestCallWithAnEndedContextDoesNotWaitForTheMachine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := startLeader(t, hooked{"Apply": func() error {
			select {
			case <-time.After(time.Second):
			case <-t.Context().Done():
			}
			return nil
		}})
		running := proposeInBackground(s)
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		requireAllCallsFail(ctx, t, s, context.Canceled)

		require.NoError(t, <-running)
		_, err := s.Propose(t.Context(), 1)
		require.NoError(t, err)
	})
}
