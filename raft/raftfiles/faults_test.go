package raftfiles

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal"
	"6.824/labgob/wal/files"
)

var errDisk = errors.New("input/output error")

// memFS is a file system in memory, of which one call fails.
type memFS struct {
	mu            sync.Mutex
	files         map[string]*memFile
	calls, failAt int // failAt counts from 1
	locks         int
}

type memFile struct {
	fs   *memFS
	data []byte
}

func newFS() *memFS { return &memFS{files: map[string]*memFile{}} }

func (m *memFS) do(f func()) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.calls++; m.calls == m.failAt {
		return errDisk
	}
	f()
	return nil
}

func (m *memFS) Mkdir(string) error       { return nil }
func (m *memFS) SyncDir(string) error     { return m.do(func() {}) }
func (m *memFS) Remove(path string) error { return m.do(func() { delete(m.files, path) }) }
func (m *memFS) Close() error             { m.locks--; return nil }

func (m *memFS) Lock(string) (io.Closer, error) { return m, m.do(func() { m.locks++ }) }

func (m *memFS) Rename(from, to string) error {
	return m.do(func() { m.files[to] = m.files[from]; delete(m.files, from) })
}

func (m *memFS) Create(path string) (files.File, error) {
	f := &memFile{fs: m}
	return f, m.do(func() { m.files[path] = f })
}

func (m *memFS) Open(path string) (_ files.File, size int64, err error) {
	var f *memFile
	if err := m.do(func() { f = m.files[path] }); err != nil {
		return nil, 0, err
	} else if f == nil {
		return nil, 0, fs.ErrNotExist
	}
	return f, int64(len(f.data)), nil
}

func (m *memFS) List(dir string) (names []string, err error) {
	err = m.do(func() {
		for _, path := range slices.Sorted(maps.Keys(m.files)) {
			if filepath.Dir(path) == dir {
				names = append(names, filepath.Base(path))
			}
		}
	})
	return names, err
}

func (f *memFile) Close() error    { return nil }
func (f *memFile) SyncData() error { return f.fs.do(func() {}) }

func (f *memFile) ReadAt(p []byte, at int64) (n int, err error) {
	err = f.fs.do(func() { n = copy(p, f.data[min(int(at), len(f.data)):]) })
	if err == nil && n < len(p) {
		err = io.EOF
	}
	return n, err
}

func (f *memFile) WriteAt(p []byte, at int64) (n int, err error) {
	err = f.fs.do(func() {
		f.data = append(f.data, make([]byte, max(int(at)+len(p)-len(f.data), 0))...)
		n = copy(f.data[at:], p)
	})
	return n, err
}

// history has each kind of write, and the state and the snapshot after it.
var history = []struct {
	write func(*Storage) error
	want  string
}{
	{func(s *Storage) error { return s.Replace([]byte("a"), []byte("one")) }, "a one"},
	{func(s *Storage) error { return cmp.Or(s.Append([]byte("b")), s.Sync()) }, "ab one"},
	{func(s *Storage) error { return s.Replace([]byte("c"), nil) }, "c one"},
	{func(s *Storage) error { return spooled(s, "dropped", discard) }, "c one"},
	{func(s *Storage) error { return spooled(s, "two", promote("d")) }, "d two"},
	{func(s *Storage) error { return spooled(s, "", promote("e")) }, "e "},
	{func(s *Storage) error { return s.Replace([]byte("f"), []byte("three")) }, "f three"},
	{func(s *Storage) error { return s.Replace([]byte("g"), []byte{}) }, "g "},
}

// spooled writes a spool, and passes it to end.
func spooled(s *Storage, data string, end func(*spool) error) error {
	next := s.newSpool()
	if _, err := next.Write([]byte(data)); err != nil {
		return err
	}
	return end(next)
}

func discard(s *spool) error {
	s.Discard()
	return nil
}

func promote(state string) func(*spool) error {
	return func(s *spool) error { return s.Promote([]byte(state)) }
}

func contents(s *Storage) string { return string(s.State()) + " " + string(s.Snapshot()) }

// Whichever call of the file system fails, the error is reported, no lock stays, and the next Open
// finds the last write or the failed one, with no other snapshot.
func TestFailureOfAnyCallIsReportedAndLosesNothing(t *testing.T) {
	for failAt, failed := 1, true; failed; failAt++ {
		disk := newFS()
		disk.failAt = failAt
		possible, err := replay(t, disk)
		failed, disk.failAt = disk.calls >= failAt, 0
		require.Equal(t, failed, errors.Is(err, errDisk), "call %d: %v", failAt, err)
		require.Zero(t, disk.locks, "call %d", failAt)

		s, err := OpenFS(disk, "dir")
		require.NoError(t, err, "call %d", failAt)
		require.Contains(t, possible, contents(s), "call %d", failAt)
		require.Len(t, s.snapshots.Names(), min(s.SnapshotSize(), 1), "call %d", failAt)
		require.NoError(t, s.Close())
	}
}

// replay runs history up to the first error, and returns what the disk may have afterwards.
func replay(t *testing.T, disk *memFS) (possible []string, err error) {
	possible = []string{" "}
	s, err := OpenFS(disk, "dir")
	if err != nil {
		return possible, err
	}
	defer func() { require.NoError(t, s.Close()) }()
	for _, step := range history {
		if err := step.write(s); err != nil {
			return append(possible, step.want), err
		}
		possible = []string{step.want}
		s.removing.Wait()
		if _, err := s.Spool(); err != nil {
			return possible, err
		}
		got := contents(s)
		if err := s.ReadErr(); err != nil {
			return possible, err
		}
		require.NoError(t, s.Err(), "a write has hidden its error")
		require.Equal(t, step.want, got)
		require.Equal(t, len(got)-1, s.StateSize()+s.SnapshotSize())
		require.LessOrEqual(t, len(s.snapshots.Names()), 1)
	}
	require.Empty(t, s.snapshots.Names())
	require.NotNil(t, s.Snapshot(), "nil is a failed read")
	return possible, nil
}

func TestOpenReportsAnyFailureAndReusesNoName(t *testing.T) {
	for failAt, failed := 1, true; failed; failAt++ {
		disk := newFS()
		s, err := OpenFS(disk, "dir")
		require.NoError(t, err)
		require.NoError(t, errors.Join(s.Replace([]byte("a"), []byte("one")),
			spooled(s, "unused", (*spool).Sync), s.Close()))
		disk.calls, disk.failAt = 0, failAt
		s, err = OpenFS(disk, "dir")
		failed, disk.failAt = disk.calls >= failAt, 0
		if failed {
			require.ErrorIs(t, err, errDisk, "call %d", failAt)
			require.Zero(t, disk.locks)
			continue
		}
		require.Equal(t, 1, s.StateSize())
		require.NoError(t, spooled(s, "two", (*spool).Sync))
		require.Equal(t, "a one", contents(s))
		require.NoError(t, s.Close())
	}
}

// A sync of the state may have to wait for all that is written, but for no more than syncEvery.
func TestSpoolIsSyncedAsItGrowsAndBeforeItIsUsed(t *testing.T) {
	disk := newFS()
	s, err := OpenFS(disk, "dir")
	require.NoError(t, err)
	defer s.Close()
	next, written := s.newSpool(), 0
	for _, size := range []int{1, syncEvery - 2, 1, syncEvery + 5} {
		n, err := next.Write(make([]byte, size))
		require.NoError(t, err)
		written += n
		require.Equal(t, written/syncEvery*syncEvery, s.snapshots.DurableSize(next.name()))
	}
	require.NoError(t, next.Promote(nil))
	require.Equal(t, 2*syncEvery+5, s.snapshots.DurableSize(next.name()))

	// The last call for a full piece is its sync.
	calls := disk.calls
	_, err = s.newSpool().Write(make([]byte, syncEvery))
	require.NoError(t, err)
	disk.failAt = 2*disk.calls - calls
	_, err = s.newSpool().Write(make([]byte, syncEvery))
	require.ErrorIs(t, err, errDisk)
}

func TestOnlyAWholeManifestIsParsed(t *testing.T) {
	want := manifest{part{0, 2, 3}, part{4, math.MaxInt, 6}}
	got, err := parseManifest(want.append(nil))
	require.NoError(t, err)
	require.Equal(t, want, got)
	body, err := wal.First(want.append(nil))
	require.NoError(t, err)
	bad := []string{string(body) + "x", string(body[len(magic):]),
		string(body[:len(body)-5]) + "\x80...."}
	for size := 1; size < len(body); size++ {
		bad = append(bad, string(body[:size]))
	}
	for _, text := range bad {
		head, err := wal.End(append(wal.Begin(nil), text...), 0)
		require.NoError(t, err)
		_, err = parseManifest(head)
		require.Error(t, err, "%q", text)
	}
	_, err = parseManifest(want.append(nil)[1:])
	require.ErrorContains(t, err, "manifest: ")
}

func TestFilesMustHaveTheSizesInTheManifest(t *testing.T) {
	for _, snapshot := range []string{"on", "one!"} {
		disk := newFS()
		s, err := OpenFS(disk, "dir")
		require.NoError(t, err)
		require.NoError(t, s.Replace([]byte("state"), []byte("one")))
		whole, _ := s.state.Read(stateFile)
		for _, size := range []int{manifestSize - 1, len(whole) - 1, len(whole)} {
			require.NoError(t, s.state.Replace(map[string][]byte{stateFile: whole[:size]}))
			require.Equal(t, size == len(whole), s.State() != nil)
		}
		require.NoError(t, s.snapshots.Replace(map[string][]byte{"1": []byte(snapshot)}))
		require.NoError(t, s.Close())
		_, err = OpenFS(disk, "dir")
		require.ErrorAs(t, err, new(*wal.CorruptError))
	}
}

// The next Sync would fail, too, but a caller may not get that far.
func TestFailedAppendIsReportedAtOnce(t *testing.T) {
	disk := newFS()
	s, err := OpenFS(disk, "raft")
	require.NoError(t, err)
	spool, err := s.Spool()
	require.NoError(t, err)
	disk.failAt = disk.calls + 1
	n, err := spool.Write([]byte("snapshot"))
	require.ErrorIs(t, err, errDisk)
	require.Zero(t, n)

	_ = s.Close()
	require.Error(t, s.Append([]byte("record")))
	require.Zero(t, s.StateSize())
}
