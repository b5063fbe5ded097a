package wine_test

import (
	"io/fs"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal/files"
	"6.824/main/internal/atomicfile"
	"6.824/mr"
	"6.824/mr/store"
)

// holdOpen keeps a file open for reading, for a second of a synctest bubble's time.
func holdOpen(t *testing.T, name string) {
	f, err := os.Open(name)
	require.NoError(t, err)
	time.AfterFunc(time.Second, func() { f.Close() })
	t.Cleanup(func() { f.Close() })
}

func requireText(t *testing.T, name, want string) {
	t.Helper()
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	require.Equal(t, want, string(text))
}

func TestChangesWaitForReaders(t *testing.T) {
	run := func(name string, test func(*testing.T, *files.Dir)) {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			require.NoError(t, os.WriteFile("file", []byte("old"), 0o600))
			synctest.Test(t, func(t *testing.T) {
				dir, err := files.Open(".")
				require.NoError(t, err)
				defer dir.Close()
				test(t, dir)
			})
		})
	}
	run("WriteFile", func(t *testing.T, dir *files.Dir) {
		holdOpen(t, "file")
		require.NoError(t, dir.WriteFile("file", []byte("new")))
		requireText(t, "file", "new")
	})
	run("Remove", func(t *testing.T, dir *files.Dir) {
		require.NoError(t, dir.Append("log", []byte("old")))
		holdOpen(t, "log.wal")
		require.NoError(t, dir.Remove("log"))
		require.NoFileExists(t, "log.wal")
	})
	run("atomicfile", func(t *testing.T, _ *files.Dir) {
		holdOpen(t, "file")
		private := atomicfile.Options{Mode: 0o600}
		require.NoError(t, atomicfile.Write("file", []byte("new"), private))
		requireText(t, "file", "new")
	})
	run("journal", func(t *testing.T, _ *files.Dir) {
		journal, err := mr.OpenJournal("journal")
		require.NoError(t, err)
		defer journal.Close()
		require.NoError(t, journal.Reset([]byte("old")))
		holdOpen(t, "journal")
		require.NoError(t, journal.Reset([]byte("new")))
		requireText(t, "journal", "new")
		holdOpen(t, "journal")
		require.NoError(t, journal.Remove())
		require.NoFileExists(t, "journal")
	})
	run("store", func(t *testing.T, _ *files.Dir) {
		dir, err := store.NewDir(".")
		require.NoError(t, err)
		holdOpen(t, "file")
		require.NoError(t, dir.Remove("file"))
		require.NoFileExists(t, "file")
	})
	run("but not forever", func(t *testing.T, dir *files.Dir) {
		f, err := os.Open("file")
		require.NoError(t, err)
		defer f.Close()
		require.ErrorIs(t, dir.WriteFile("file", []byte("new")), fs.ErrPermission)
		requireText(t, "file", "old")
	})
}
