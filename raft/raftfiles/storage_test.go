package raftfiles

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/format"
	"6.824/labgob/wal"
	"6.824/labgob/wal/files"
)

// Power failures, failing disks and Raft on these files are tested in main/verify/crash.

func mustOpen(t *testing.T, path string) *Storage {
	t.Helper()
	s, err := Open(path)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, s.Close()) })
	return s
}

// stored returns a copy of a directory that version 1 has written.
func stored(t *testing.T) string {
	path := t.TempDir()
	require.NoError(t, os.CopyFS(path, os.DirFS("testdata/v1")))
	return path
}

func TestVersion1Opens(t *testing.T) {
	s := mustOpen(t, stored(t))
	require.Equal(t, "replaced, appended", string(s.State()))
	require.Equal(t, "a snapshot", string(s.Snapshot()))
	require.Equal(t, s.StateSize(), s.DurableStateSize())
	_, err := Open(s.path)
	require.ErrorIs(t, err, files.ErrLocked)
}

func TestOnlyThePresentSnapshotIsKept(t *testing.T) {
	s := mustOpen(t, t.TempDir())
	large := bytes.Repeat([]byte("snapshot"), syncEvery/3)
	require.NoError(t, s.Replace([]byte("1"), []byte("small")))
	require.NoError(t, s.Replace([]byte("2"), large))
	require.NoError(t, s.Replace([]byte("3"), nil))
	for _, discard := range []bool{true, false} {
		spool, err := s.Spool()
		require.NoError(t, err)
		_, err = spool.Write([]byte("unused"))
		require.NoError(t, err)
		if discard {
			spool.Discard()
		}
	}
	require.NoError(t, s.Close())
	require.Equal(t, []string{"2", "4"}, s.snapshots.Names())

	s = mustOpen(t, s.path)
	require.Equal(t, []string{"2"}, s.snapshots.Names())
	require.Equal(t, "3", string(s.State()))
	require.True(t, bytes.Equal(large, s.Snapshot()))
}

func TestDamageIsNoticed(t *testing.T) {
	for file, text := range map[string]string{
		"state.wal": "replaced", "snapshots/1.wal": "a snapshot",
	} {
		name := func(path string) string { return filepath.Join(path, filepath.FromSlash(file)) }
		path := stored(t)
		require.NoError(t, os.Remove(name(path)))
		_, err := Open(path)
		require.ErrorAs(t, err, new(*wal.CorruptError), "without %s", file)

		s := mustOpen(t, stored(t))
		b, err := os.ReadFile(name(s.path))
		require.NoError(t, err)
		b[bytes.Index(b, []byte(text))] ^= 1
		require.NoError(t, os.WriteFile(name(s.path), b, 0o600))
		require.True(t, s.State() == nil || s.Snapshot() == nil, "flipped in %s", file)
		require.ErrorIs(t, s.ReadErr(), wal.ErrChecksum)
	}
}

func TestNewerManifestIsRefused(t *testing.T) {
	path := stored(t)
	dir, err := files.Open(path)
	require.NoError(t, err)
	newer, err := wal.End(append(wal.Begin(nil), magic+"\x02 and more"...), 0)
	require.NoError(t, err)
	require.NoError(t, dir.Replace(map[string][]byte{stateFile: newer}))
	require.NoError(t, dir.Close())
	_, err = Open(path)
	require.ErrorIs(t, err, format.ErrNewer)
	require.FileExists(t, filepath.Join(path, "snapshots", "1.wal"))
}
