package store

import (
	"errors"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEveryOperationReportsAMissingFolder(t *testing.T) {
	d := dir(t)
	require.NoError(t, d.Writable())
	require.NoError(t, os.Remove(d.Path(".")), "the probe has left a file")
	_, create := d.Create("a")
	_, list := d.List("")
	_, read := ReadFile(d, "a")
	errs := []error{create, list, read, d.Writable(), d.CheckInputs(nil, nil)}
	if runtime.GOOS == "linux" {
		_, lock := d.Lock()
		_, lockFile := LockFile(d.Path("a"))
		errs = append(errs, lock, lockFile, SyncDir(d.Path(".")))
	}
	for i, err := range errs {
		require.ErrorIs(t, err, ErrNotExist, i)
	}
}

func TestFilesAndFoldersAreNotMistakenForEachOther(t *testing.T) {
	d := dir(t)
	write(t, d, "file", "x")
	_, err := NewDir(d.Path("file"))
	require.ErrorContains(t, err, "can't make the output directory")
	_, err = NewDir(d.Path("out/sub"))
	require.NoError(t, err)
	require.Error(t, d.Remove("out"))
	require.NoError(t, d.CheckInputs(nil, func(name string) bool { return name == "file" }))
	require.ErrorContains(t, d.CheckInputs(nil, func(name string) bool { return name == "out" }),
		"is a directory")
}

func TestInputErrorNamesBothSpellings(t *testing.T) {
	require.ErrorContains(t, &InputError{"link", "out"}, "reads, link, which is out: ")
	require.ErrorContains(t, &InputError{"out", "out"}, "reads, out: ")
}

func TestOnlyTheVeryFileIsAnInputThatWouldBeReplaced(t *testing.T) {
	d, all := dir(t), func(name string) bool { return name == "out" }
	write(t, d, "out", "x")
	require.NoError(t, d.CheckInputs([]string{d.Path("missing/out"), d.Path("other")}, all))
	// That is another file, unless the file system ignores case.
	f, err := d.Create("OUT")
	if err == nil {
		require.NoError(t, f.Close())
	}
	require.Equal(t, err == nil, d.CheckInputs([]string{d.Path("OUT")}, all) == nil)

	if errors.Join(os.Symlink(d.Path("out"), d.Path("link")),
		os.Symlink(d.Path("link"), d.Path("first"))) != nil {
		t.Skip("no symbolic links on this system")
	}
	require.ErrorAs(t,
		d.CheckInputs([]string{d.Path("first")}, func(name string) bool { return name == "link" }),
		new(*InputError))
}

func TestOnlyFoldersMayBeImpossibleToSync(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("folders can't be synced")
	}
	defer func() { fsync = (*os.File).Sync }()
	d := dir(t)
	write(t, d, "a", "x")
	for _, errno := range []error{syscall.EINVAL, syscall.ENOTSUP, syscall.EIO} {
		for _, failing := range []string{d.Path("a"), d.Path(".")} {
			fsync = func(f *os.File) error { return map[string]error{failing: errno}[f.Name()] }
			harmless := failing == d.Path(".") && errno != syscall.EIO
			require.Equal(t, harmless, d.Sync("a") == nil, "%s: %v", failing, errno)
		}
	}
}

// shortFile is a store with one file, whose reads end with an error.
type shortFile struct {
	Store
	io.Closer
	size int64
	err  error
}

func (f shortFile) Open(string) (Source, error)           { return f, nil }
func (f shortFile) Size() int64                           { return f.size }
func (f shortFile) ReadAt(b []byte, _ int64) (int, error) { return copy(b, "ab"), f.err }

func TestReadFileReturnsAllOrAnError(t *testing.T) {
	for f, want := range map[shortFile]error{{size: 2, err: io.EOF}: nil,
		{size: 3, err: io.EOF}: io.EOF, {size: 2, err: syscall.EIO}: syscall.EIO} {
		f.Closer = io.NopCloser(nil)
		b, err := ReadFile(f, "f")
		require.Equal(t, want, err)
		require.Equal(t, "ab", string(b))
	}
}

func TestNoOperationLeavesAFileOpen(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("open files can't be listed on this system")
	}
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // the collector closes forgotten files
	d := dir(t)
	write(t, d, "a", "x")
	require.NoError(t, d.Writable())
	_, err := ReadFile(d, "a")
	require.NoError(t, err)
	_, err = d.Open(".")
	require.Error(t, err)
	unlock, err := LockFile(d.Path("a"))
	require.NoError(t, err)
	_, err = LockFile(d.Path("a"))
	require.ErrorIs(t, err, ErrLocked)
	unlock()
	open, err := os.ReadDir("/proc/self/fd")
	require.NoError(t, err)
	for _, fd := range open {
		path, _ := os.Readlink("/proc/self/fd/" + fd.Name())
		require.False(t, strings.HasPrefix(path, d.Path(".")), "%s is open", path)
	}
}

func TestSpecialFilesAreCalledByTheirKind(t *testing.T) {
	require.Equal(t, "a socket", kindOf(os.ModeSocket))
	require.Equal(t, "a special file", kindOf(os.ModeIrregular))
}
