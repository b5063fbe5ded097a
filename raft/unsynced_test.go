package raft

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft/consensus"
)

// cachingStorage remembers the state at its last Sync, which fails if err is set.
type cachingStorage struct {
	memory
	synced []byte
	err    error
}

func (s *cachingStorage) Sync() error {
	if s.err == nil {
		s.synced = s.State()
	}
	return s.err
}

// A follower dies between the append of an entry and its sync. The next one finds the entry and
// acknowledges it, and then the power fails.
func TestRecoveredEntrySurvivesPowerFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := &cachingStorage{}
		entries := []consensus.Entry{{Term: 1, Data: []byte("a")}, {Term: 1, Data: []byte("b")}}
		restartAndAppend := func(count int) (acknowledged int) {
			rf := Make(make([]*labrpc.ClientEnd, 3), 0, NewPersister(disk), make(chan ApplyMsg),
				quiet)
			defer synctest.Wait()
			defer rf.Kill()
			var reply consensus.AppendEntriesReply
			args := consensus.AppendEntriesArgs{Term: 1, LeaderID: 1, Entries: entries[:count]}
			rf.AppendEntries(&args, &reply)
			return reply.Match
		}
		require.Equal(t, 1, restartAndAppend(1))
		disk.synced, disk.err = disk.State(), ErrDead
		require.Zero(t, restartAndAppend(2))
		require.Greater(t, disk.StateSize(), len(disk.synced), "the entry was appended")
		require.Zero(t, restartAndAppend(2), "it is still not durable")
		disk.err = nil
		require.Equal(t, 2, restartAndAppend(2))
		survived, err := recoverState(disk.synced, nil)
		require.NoError(t, err)
		require.Len(t, survived.Entries, 2)
	})
}
