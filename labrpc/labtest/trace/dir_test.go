package trace

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Only the directories of old processes are removed, and nothing that is not a process's.
func TestOldTracesAreRemoved(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	all := userDir(os.Getuid())
	old, recent := time.Now().Add(-2*maxAge), time.Now().Add(-maxAge/2)
	for name, at := range map[string]time.Time{
		"0102-030405-67": old, "0203-040506-78": recent, "mine": old,
	} {
		require.NoError(t, os.MkdirAll(filepath.Join(all, name, "raft"), 0o777))
		require.NoError(t, os.Chtimes(filepath.Join(all, name), at, at))
	}
	dir := NewDir()
	require.Equal(t, all, filepath.Dir(dir))
	require.Regexp(t, processDirName, filepath.Base(dir))
	left, err := os.ReadDir(all)
	require.NoError(t, err)
	require.Len(t, left, 2)
	require.Equal(t, "0203-040506-78", left[0].Name())
	require.Equal(t, "mine", left[1].Name())
}

func TestAnOldDirectoryWithAnInputIsKept(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	all, old := userDir(os.Getuid()), time.Now().Add(-2*maxAge)
	named, current := filepath.Join(all, "0102-030405-1"), filepath.Join(all, "0102-030405-2")
	for _, dir := range []string{named, current} {
		require.NoError(t, os.MkdirAll(dir, 0o777))
		require.NoError(t, os.Chtimes(dir, old, old))
	}
	args := os.Args
	t.Run("in use", func(t *testing.T) {
		t.Cleanup(func() { os.Args = args })
		os.Args = []string{"lab", "-lab.replay=" + filepath.Join(named, "a.case")}
		t.Chdir(current)
		NewDir()
	})
	NewDir() // as in a process that the first has started
	require.DirExists(t, named)
	require.DirExists(t, current)
}

func TestTracesAreBoundedInBytes(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	const ended = "999999996" // no process has this ID
	files := []struct {       // the newest first
		name string
		size int64
		kept bool
	}{
		{"0101-000002-" + ended + "/a.jsonl", 300 << 20, true}, // of a moment ago
		{"0101-000001-" + ended + "/a.jsonl", 300 << 20, true}, // the newest before that
		{"1231-000004-" + ended + "/raft/a.jsonl", 200 << 20, true},
		{"1231-000003-" + ended + "/raft/a.jsonl", 200 << 20, false},
		{"1231-000003-" + ended + "/raft/b.html", 1 << 20, false},
		{"1231-000003-" + ended + "/raft/a.case", 1 << 20, true},
		{"1231-000003-" + ended + "/raft/edited.jsonl", 1 << 10, true},
		{fmt.Sprint("1231-000002-", os.Getpid(), "/a.jsonl"), 1 << 20, true},
		{"mine/a.jsonl", 1 << 20, true},
	}
	all := userDir(os.Getuid())
	for i, f := range files {
		path, at := filepath.Join(all, f.name), time.Now().Add(-time.Duration(i)*time.Hour)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o777))
		require.NoError(t, os.WriteFile(path, nil, 0o666))
		require.NoError(t, os.Truncate(path, f.size))
		require.NoError(t, os.Chtimes(filepath.Join(all, strings.Split(f.name, "/")[0]), at, at))
	}
	NewDir()
	for _, f := range files {
		_, err := os.Stat(filepath.Join(all, f.name))
		require.Equal(t, f.kept, err == nil, f.name)
	}
}
