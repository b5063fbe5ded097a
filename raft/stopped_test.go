package raft_test

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft"
	"6.824/raft/raftfiles"
)

// hookedDisk calls a hook before it begins a snapshot.
type hookedDisk struct {
	*raftfiles.Storage
	hook func() error
}

func (d hookedDisk) Spool() (raft.Spool, error) {
	if err := d.hook(); err != nil {
		return nil, err
	}
	return d.Storage.Spool()
}

// startSpooling returns a leader that may take a snapshot at index 1.
func startSpooling(t *testing.T, hook func() error, change ...func(*raft.Config)) *raft.Raft {
	files, err := raftfiles.Open(t.TempDir())
	require.NoError(t, err)
	t.Cleanup(func() { files.Close() })
	rf := startAlone(t, raft.NewPersister(hookedDisk{files, hook}), nil, change...)
	rf.Start("a")
	time.Sleep(time.Second)
	rf.Next()
	return rf
}

func TestKilledPeerBeginsNoSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		spools := 0
		rf := startSpooling(t, func() error {
			spools++
			return nil
		})
		rf.Kill()
		rf.Snapshot(1, []byte("state"))
		require.Zero(t, spools)
	})
}

func TestErrDeadIsNotLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var text strings.Builder
		logTo := func(c *raft.Config) { c.Logger = slog.New(slog.NewTextHandler(&text, nil)) }
		rf := startSpooling(t, func() error { return raft.ErrDead }, logTo)
		rf.Snapshot(1, []byte("state"))
		require.ErrorIs(t, rf.Err(), raft.ErrDead)
		require.Empty(t, text.String())
	})
}
