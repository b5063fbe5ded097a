//go:build unix

package trace

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEachUserHasADirectory(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	me, other := os.Getuid(), os.Getuid()+1
	mine, theirs := userDir(me), userDir(other) // both belong to this process's user
	require.NotEqual(t, mine, theirs)
	require.Equal(t, mine, userDir(me))
	require.Equal(t, theirs+"-2", userDir(other), "a directory of another owner was used")
}

func TestTracesAreClosedToOtherUsers(t *testing.T) {
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "missing"))
	requireMode := func(want fs.FileMode, dir string) {
		t.Helper()
		info, err := os.Lstat(dir)
		require.NoError(t, err)
		require.Equal(t, fs.ModeDir|want, info.Mode()&^fs.ModeSetgid)
	}
	root := filepath.Dir(NewDir())
	requireMode(0o700, root)

	require.NoError(t, os.Chmod(root, 0o755))
	require.Equal(t, root, filepath.Dir(NewDir()))
	requireMode(0o700, root)

	target := t.TempDir()
	require.NoError(t, os.Chmod(target, 0o755))
	require.NoError(t, os.Remove(root))
	require.NoError(t, os.Symlink(target, root))
	require.Equal(t, root+"-2", filepath.Dir(NewDir()), "a link was followed")
	requireMode(0o700, root+"-2")
	requireMode(0o755, target)
}
