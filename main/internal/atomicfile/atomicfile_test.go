package atomicfile_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/atomicfile"
)

func TestFileIsOldOrNewAndKeepsItsMode(t *testing.T) {
	dir := t.TempDir()
	name, then := filepath.Join(dir, "file"), time.Unix(1e9, 0)
	stat := func(content string) os.FileInfo {
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		require.Equal(t, content, string(text))
		entries, _ := os.ReadDir(dir)
		require.Len(t, entries, 1, "a temporary file is left")
		info, err := os.Stat(name)
		require.NoError(t, err)
		return info
	}
	replace := func(result error) error {
		return atomicfile.Replace(name, func(w io.Writer) error {
			_, err := io.WriteString(w, "new")
			return errors.Join(err, result)
		})
	}
	opt := atomicfile.Options{Mode: 0o600, ModTime: then}
	require.NoError(t, atomicfile.Write(name, []byte("old"), opt))
	require.ErrorIs(t, replace(io.ErrShortWrite), io.ErrShortWrite)
	old := stat("old")
	require.True(t, old.ModTime().Equal(then))
	require.NoError(t, replace(nil))
	require.Equal(t, old.Mode(), stat("new").Mode())
}

func TestReplaceWritesWhereSymbolicLinksLead(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	require.NoError(t, os.MkdirAll("real/below", 0o700))
	require.NoError(t, os.Mkdir("real/out", 0o700))
	if err := os.Symlink(filepath.Join(dir, "real/below"), "folder"); err != nil {
		t.Skip(err)
	}
	if _, err := os.Stat("folder/../out"); err != nil {
		t.Skip("this system resolves .. before symbolic links")
	}
	require.NoError(t, os.Symlink("real/out/file", "file"))
	for _, name := range []string{"folder/../out/file", "file"} { // a new file, then an old one
		require.NoError(t, atomicfile.Replace(name, func(w io.Writer) error {
			_, err := io.WriteString(w, name)
			return err
		}))
		text, err := os.ReadFile("real/out/file")
		require.NoError(t, err)
		require.Equal(t, name, string(text))
	}
}

func TestSaveKeepsADanglingLink(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.Symlink("file", "link"); err != nil {
		t.Skip(err)
	}
	require.NoError(t, atomicfile.Save("link", []byte("new")))
	require.FileExists(t, "file")
}

func TestSaveKeepsAModeThatTheUmaskWouldNarrow(t *testing.T) {
	name := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(name, []byte("older"), 0o666))
	require.NoError(t, os.Chmod(name, 0o666))
	before, err := os.Stat(name)
	require.NoError(t, err)
	require.NoError(t, atomicfile.Save(name, []byte("new")))
	after, err := os.Stat(name)
	require.NoError(t, err)
	require.Equal(t, before.Mode(), after.Mode())
}
