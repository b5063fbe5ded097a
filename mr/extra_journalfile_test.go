package mr

import (
	"os"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/mr/store"
)

func TestJournalThatWasThereBeforeStays(t *testing.T) {
	s := newSite(t, "")
	j, err := OpenJournal(s.files[0])
	require.NoError(t, err)
	require.NoError(t, j.Close())
	require.FileExists(t, s.files[0])
}

func TestMissingJournalIsEmptyButAnUnusableOneIsAnError(t *testing.T) {
	j := newSite(t).journal()
	require.NoError(t, j.Remove())
	b, err := j.Load()
	require.NoError(t, err)
	require.Empty(t, b)
	require.Error(t, j.Remove())

	require.NoError(t, os.Mkdir(j.path, 0o755))
	_, err = j.Load()
	require.ErrorContains(t, err, "a directory")
	require.ErrorContains(t, j.Append([]byte("a")), "open ")
	require.Error(t, j.Reset([]byte("a")))
	require.NoError(t, os.Remove(j.path))
	require.NoError(t, j.Reset(nil), "the failed Reset has kept a lock")
	b, err = j.Load()
	require.NoError(t, err)
	require.Empty(t, b)
}

func TestJournalHoldsOneLockAtATime(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("locks may be on names, or missing")
	}
	s := newSite(t)
	j := s.journal()
	require.NoError(t, os.Link(j.path, s.dir.Path("old")))
	unlock, err := store.LockFile(j.tempPath())
	require.NoError(t, err)
	require.ErrorIs(t, j.Reset([]byte("a")), store.ErrLocked)
	unlock()
	require.NoError(t, j.Reset([]byte("a")))
	unlock, err = store.LockFile(s.dir.Path("old"))
	require.NoError(t, err)
	unlock()
}
