package raft_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/consensus"
)

var errGaveUp = errors.New("the service gave up")

func withoutLog(c *raft.Config) { c.Logger = slog.New(slog.DiscardHandler) }

// startAlone starts the only peer of a cluster, and gives it the time to elect itself.
func startAlone(t *testing.T, disk *raft.Persister, applyCh chan raft.ApplyMsg,
	change ...func(*raft.Config)) *raft.Raft {
	rf := raft.Make(make([]*labrpc.ClientEnd, 1), 0, disk, applyCh, change...)
	t.Cleanup(rf.Kill)
	time.Sleep(time.Second)
	return rf
}

func commitAlone(t *testing.T, rf *raft.Raft, command string) {
	t.Helper()
	index, _, err := rf.Propose(command)
	require.NoError(t, err)
	synctest.Wait()
	require.Equal(t, index, rf.Status().CommitIndex)
}

func isDone(rf *raft.Raft) bool {
	select {
	case <-rf.Done():
		return true
	default:
		return false
	}
}

// requireStopped checks that a peer refuses all calls at once, and leaves its disk alone.
func requireStopped(t *testing.T, rf *raft.Raft, disk *raft.Persister, want error) {
	t.Helper()
	began := time.Now()
	state := disk.ReadRaftState()
	require.True(t, isDone(rf))
	requireNoLeadership(t, rf, want)
	requireNoReplies(t, rf)

	_, ok := rf.Next()
	require.False(t, ok)
	rf.Snapshot(1, []byte("state"))
	err := rf.WriteSnapshot(1, 0, func(io.Writer) error { return io.ErrShortWrite })
	require.NoError(t, err)
	require.True(t, rf.CondInstallSnapshot(1, 1, nil))
	require.NotPanics(t, func() {
		rf.Members()
		rf.Identity()
		rf.Backlog()
		rf.Ready()
	})

	synctest.Wait()
	require.Zero(t, time.Since(began))
	require.Equal(t, state, disk.ReadRaftState())
	require.Zero(t, disk.SnapshotSize())
}

func requireNoLeadership(t *testing.T, rf *raft.Raft, want error) {
	t.Helper()
	_, leads := rf.GetState()
	require.False(t, leads)
	require.Equal(t, -1, rf.Status().Leader)
	_, _, leads = rf.Start("late")
	require.False(t, leads)
	_, _, err := rf.Propose("late")
	require.ErrorIs(t, err, want)
	err = rf.Offer(raft.Raw("late"))
	require.ErrorIs(t, err, want)
	_, err = rf.ReadIndex(t.Context())
	require.ErrorIs(t, err, want)
	err = rf.TransferLeadership(t.Context(), 0)
	require.ErrorIs(t, err, want)
	err = rf.Change(t.Context(), raft.Members{Voters: []int{0}})
	require.ErrorIs(t, err, want)
}

func requireNoReplies(t *testing.T, rf *raft.Raft) {
	t.Helper()
	require.Zero(t, replyOf(rf.RequestVote, consensus.RequestVoteArgs{Term: 9, CandidateID: 1}))
	require.Zero(t, replyOf(rf.AppendEntries, consensus.AppendEntriesArgs{Term: 9, LeaderID: 1}))
	require.Zero(t, replyOf(rf.TimeoutNow, consensus.TimeoutNowArgs{Term: 9, LeaderID: 1}))
	chunk := consensus.InstallSnapshotArgs{Term: 9, LeaderID: 1}
	require.Zero(t, replyOf(rf.InstallSnapshot, chunk))
}

func replyOf[Args, Reply any](handler func(*Args, *Reply), args Args) (reply Reply) {
	handler(&args, &reply)
	return reply
}

func TestPeerWithAZeroConfigRunsAndHasNoError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reset := func(c *raft.Config) { *c = raft.Config{} }
		join := func(c *raft.Config) { c.Join = true }
		rf := startAlone(t, new(raft.Persister), nil, join, reset) // the later change counts
		commitAlone(t, rf, "a")
		require.False(t, isDone(rf))
		require.NoError(t, rf.Err())
		require.NoError(t, rf.OpenErr())
	})
}

func TestStoppedPeerRefusesAllCallsForItsFirstReason(t *testing.T) {
	withError := func(reason error) func(*raft.Raft) {
		return func(rf *raft.Raft) { rf.KillWithError(reason) }
	}
	for name, test := range map[string]struct {
		stop            func(*raft.Raft)
		reason, refusal error
	}{
		"Kill":                 {(*raft.Raft).Kill, nil, raft.ErrKilled},
		"KillWithError":        {withError(errGaveUp), errGaveUp, errGaveUp},
		"KillWithError of nil": {withError(nil), nil, raft.ErrKilled},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				disk := raft.MakePersister()
				rf := startAlone(t, disk, nil)
				commitAlone(t, rf, "taken")
				commitAlone(t, rf, "left for Next")
				_, ok := rf.Next()
				require.True(t, ok)

				test.stop(rf)
				require.Equal(t, test.reason, rf.Err())
				requireStopped(t, rf, disk, test.refusal)

				rf.Kill()
				rf.KillWithError(errors.New("too late"))
				require.Equal(t, test.reason, rf.Err())
				require.NoError(t, rf.OpenErr())
			})
		})
	}
}

func TestPeerThatCouldNotStartRefusesAllCallsForThatReason(t *testing.T) {
	for reason, test := range map[string]struct {
		peers, me int
		state     string
		heartbeat time.Duration
	}{
		"no peer 0": {},
		"no peer 3": {peers: 3, me: 3},
		"corrupt":   {peers: 3, state: "this is no state that a peer has written"},
		"Heartbeat": {peers: 3, heartbeat: consensus.DefaultElectionTimeout},
	} {
		t.Run(reason, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				disk := raft.MakePersister()
				disk.SaveRaftState([]byte(test.state))
				peers := make([]*labrpc.ClientEnd, test.peers)
				timing := func(c *raft.Config) { c.Heartbeat = test.heartbeat }

				// There is no Kill, so a goroutine that was left would fail the test.
				rf := raft.Make(peers, test.me, disk, nil, withoutLog, timing)
				require.ErrorContains(t, rf.Err(), reason)
				requireStopped(t, rf, disk, rf.Err())
				require.Equal(t, test.state, string(disk.ReadRaftState()))
			})
		})
	}
}

func TestWaitingChangeGetsTheReasonOfTheStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rf := startAlone(t, raft.MakePersister(), nil)
		began := time.Now()
		time.AfterFunc(time.Millisecond, func() { rf.KillWithError(errGaveUp) })
		err := rf.Change(t.Context(), raft.Members{Voters: []int{0, 1}}) // 1 does not exist
		require.ErrorIs(t, err, errGaveUp)
		require.Equal(t, time.Millisecond, time.Since(began))
	})
}

func TestObserverMayKillItsPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		self := make(chan *raft.Raft, 1)
		killAtFirstEntry := func(change raft.Transition) {
			if len(change.Log) > 0 {
				rf := <-self
				rf.Kill()
			}
		}
		disk := raft.MakePersister()
		rf := startAlone(t, disk, nil, func(c *raft.Config) { c.Observe = killAtFirstEntry })
		self <- rf
		rf.Start("a")
		synctest.Wait()
		requireStopped(t, rf, disk, raft.ErrKilled)
	})
}

func TestKillLeavesApplyChOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		applyCh := make(chan raft.ApplyMsg)
		rf := startAlone(t, raft.MakePersister(), applyCh)
		rf.Kill()
		synctest.Wait()
		require.NotPanics(t, func() { close(applyCh) })
	})
}

func TestCallWithAnEndedContextChangesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rf := startAlone(t, raft.MakePersister(), nil)
		before := rf.Status()
		ctx, cancel := context.WithCancel(t.Context())
		cancel()

		_, err := rf.ReadIndex(ctx)
		require.ErrorIs(t, err, context.Canceled)
		err = rf.TransferLeadership(ctx, 0)
		require.ErrorIs(t, err, context.Canceled)
		err = rf.Change(ctx, raft.Members{Voters: []int{0}, Learners: []int{1}})
		require.ErrorIs(t, err, context.Canceled)

		synctest.Wait()
		require.Equal(t, before, rf.Status())
		commitAlone(t, rf, "a")
	})
}
