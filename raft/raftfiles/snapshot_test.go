package raftfiles

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"os"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft"
)

// alone starts the only peer of a cluster, and returns it with the index of a command.
func alone(t *testing.T, s *Storage, limit int) (*raft.Raft, int) {
	applyCh := make(chan raft.ApplyMsg)
	rf := raft.Make(make([]*labrpc.ClientEnd, 1), 0, raft.NewPersister(s), applyCh,
		func(c *raft.Config) {
			c.MaxSnapshotBytes, c.Logger = limit, slog.New(slog.DiscardHandler)
			c.DiskTimeout = time.Hour // the disk of a busy machine is slow, but does not hang
		})
	t.Cleanup(rf.Kill)
	require.Eventually(t, func() bool { _, _, leads := rf.Start(1); return leads },
		time.Minute, 10*time.Millisecond)
	for {
		if m := <-applyCh; m.Command != nil {
			return rf, m.CommandIndex
		}
	}
}

// pieces returns a function that writes a number of MiB.
func pieces(n int) func(io.Writer) error {
	piece := bytes.Repeat([]byte{7}, 1<<20)
	return func(w io.Writer) (err error) {
		for i := 0; i < n && err == nil; i++ {
			_, err = w.Write(piece)
		}
		return err
	}
}

func TestSnapshotIsNeverInMemory(t *testing.T) {
	s := mustOpen(t, t.TempDir())
	rf, index := alone(t, s, 0)
	const mib = 16
	write := pieces(mib)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	require.NoError(t, rf.WriteSnapshot(index, mib<<20, write))
	runtime.ReadMemStats(&after)
	require.Equal(t, index, rf.Status().SnapshotIndex)
	require.Equal(t, mib<<20, s.SnapshotSize())
	require.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(1<<20))
}

func TestRefusedSnapshotsLeaveNothing(t *testing.T) {
	s := mustOpen(t, t.TempDir())
	rf, index := alone(t, s, 1<<20)
	require.NoError(t, rf.WriteSnapshot(index, 0, pieces(2)), "too large a one is only logged")
	failure := errors.New("the service can't encode its state")
	require.ErrorIs(t, rf.WriteSnapshot(index, 0, func(w io.Writer) error {
		return errors.Join(pieces(1)(w), failure)
	}), failure)
	require.Zero(t, rf.Status().SnapshotIndex)
	rf.Snapshot(index, []byte("the first"))
	rf.Snapshot(index, []byte("superseded"))
	require.NoError(t, rf.Err())
	require.Equal(t, "the first", string(s.Snapshot()))
	rf.Kill()
	require.NoError(t, s.Close())
	require.Len(t, s.snapshots.Names(), 1)
}

// Earlier releases could write a snapshot in chunks between the records. The process that wrote
// this directory was killed after the first chunk of its second snapshot.
func TestCrashBetweenTheChunksOfASnapshotLosesNothing(t *testing.T) {
	path := t.TempDir()
	require.NoError(t, os.CopyFS(path, os.DirFS("testdata/half-a-snapshot")))
	s := mustOpen(t, path)
	require.Len(t, s.snapshots.Names(), 1)
	applyCh := make(chan raft.ApplyMsg)
	rf := raft.Make(make([]*labrpc.ClientEnd, 1), 0, raft.NewPersister(s), applyCh,
		func(c *raft.Config) { c.DiskTimeout = time.Hour })
	t.Cleanup(rf.Kill)
	require.NoError(t, rf.Err())
	require.Equal(t, "after the first", string((<-applyCh).Snapshot))
	require.Eventually(t, func() bool { _, _, leads := rf.Start(1); return leads },
		time.Minute, 10*time.Millisecond)
	require.Equal(t, "second", (<-applyCh).Command)
}
