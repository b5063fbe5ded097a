package files

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"6.824/labgob/format"
	"6.824/labgob/wal"
)

// Power failures and failing disks are tested in main/verify/crash.

var _ interface {
	wal.Disk
	wal.Fallible
} = (*Dir)(nil)

func open(t testing.TB, path string) *Dir {
	t.Helper()
	d, err := Open(path)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, d.Close()) })
	return d
}

func read(t *testing.T, d *Dir, name string) string {
	t.Helper()
	b, err := wal.Read(d, name)
	require.NoError(t, err)
	return string(b)
}

func TestOnlyWhatWasSyncedOpensAgain(t *testing.T) {
	path := filepath.Join(t.TempDir(), "new", "folder")
	d := open(t, path)
	require.NoError(t, d.Replace(map[string][]byte{"a": []byte("one "), "gone": {1}}))
	require.NoError(t, d.Append("a", []byte("two")))
	require.NoError(t, d.Remove("gone"))
	require.NoError(t, d.WriteFile("plain.json", []byte("{}")))
	require.NoError(t, d.Sync())
	require.NoError(t, d.Append("a", []byte(" three")))
	require.Equal(t, "one two three", read(t, d, "a"))
	require.Equal(t, [2]int{13, 7}, [2]int{d.Size("a"), d.DurableSize("a")})

	p := make([]byte, 3)
	require.NoError(t, d.ReadAt("a", p, 4))
	require.Equal(t, "two", string(p))
	require.ErrorIs(t, d.ReadAt("a", p, 11), io.ErrUnexpectedEOF)
	require.ErrorIs(t, d.ReadAt("a", p, -1), io.ErrUnexpectedEOF)
	require.ErrorIs(t, d.ReadAt("gone", p, 0), fs.ErrNotExist)
	require.NoError(t, d.ReadErr(), "the caller's mistakes are no failures of the disk")

	require.NoError(t, d.Close())
	require.ErrorIs(t, d.Sync(), fs.ErrClosed)
	d = open(t, path)
	require.Equal(t, []string{"a"}, d.Names())
	require.Equal(t, "one two", read(t, d, "a"))
	plain, err := os.ReadFile(filepath.Join(path, "plain.json"))
	require.NoError(t, err)
	require.Equal(t, "{}", string(plain))
}

func TestBadNamesAreRefused(t *testing.T) {
	d := open(t, t.TempDir())
	for _, name := range []string{"", ".", "..", "../a", "a/b", `a\b`, "a\nb"} {
		require.ErrorIs(t, d.Append(name, nil), fs.ErrInvalid, name)
		require.ErrorIs(t, d.Replace(map[string][]byte{name: nil}), fs.ErrInvalid, name)
		require.ErrorIs(t, d.WriteFile(name, nil), fs.ErrInvalid, name)
	}
	for _, name := range []string{"lock", "REPLACING", "a.wal", "a.wal-new"} {
		require.ErrorIs(t, d.WriteFile(name, nil), fs.ErrInvalid, name)
	}
	require.NoError(t, d.Err())
}

func TestLockEndsWithItsProcess(t *testing.T) {
	const variable = "FILES_TEST_HOLD"
	if path := os.Getenv(variable); path != "" {
		open(t, path)
		os.Stdout.WriteString("locked\n")
		io.Copy(io.Discard, os.Stdin)
		return
	}
	path := t.TempDir()
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), variable+"="+path)
	stdin, err := child.StdinPipe()
	require.NoError(t, err)
	defer stdin.Close()
	stdout, err := child.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, child.Start())
	line, _ := bufio.NewReader(stdout).ReadString('\n')
	require.Equal(t, "locked\n", line)

	_, err = Open(path)
	require.ErrorIs(t, err, ErrLocked)
	require.NoError(t, child.Process.Kill())
	require.Error(t, child.Wait())
	open(t, path)
	_, err = Open(path)
	require.ErrorIs(t, err, ErrLocked, "within a process, too")
}

// A memoryFile is a File that counts its writes.
type memoryFile struct {
	bytes  []byte
	writes int
}

func (m *memoryFile) ReadAt(p []byte, at int64) (int, error) {
	return bytes.NewReader(m.bytes).ReadAt(p, at)
}

func (m *memoryFile) WriteAt(p []byte, at int64) (int, error) {
	m.writes++
	m.bytes = append(m.bytes, make([]byte, max(int(at)+len(p)-len(m.bytes), 0))...)
	return copy(m.bytes[at:], p), nil
}

func (*memoryFile) SyncData() error { return nil }
func (*memoryFile) Close() error    { return nil }

// reopen recovers a file as Open does, and returns it with its contents.
func reopen(disk *memoryFile) (f *file, contents []byte, err error) {
	f = &file{File: disk, length: int64(len(disk.bytes))}
	if err := f.inspect(); err != nil {
		return nil, nil, err
	}
	if err := f.repair(); err != nil {
		return nil, nil, err
	}
	contents = make([]byte, f.size.Load())
	return f, contents, f.read(contents, 0)
}

func inspect(b []byte) (size int, err error) {
	f := &file{File: &memoryFile{bytes: b}, length: int64(len(b))}
	err = f.inspect()
	return int(f.batch.end), err
}

// twoBatches returns a file with batches of 700 and 2,000 bytes. The second has a sector of zeros.
func twoBatches(t *testing.T) []byte {
	path := t.TempDir()
	d := open(t, path)
	for _, batch := range [][]byte{bytes.Repeat([]byte{7}, 700), slices.Concat(
		bytes.Repeat([]byte{7}, 400), make([]byte, 1200), bytes.Repeat([]byte{7}, 400))} {
		require.NoError(t, d.Append("a", batch[:100]))
		require.NoError(t, d.Append("a", batch[100:]))
		require.NoError(t, d.Sync())
	}
	b, err := os.ReadFile(filepath.Join(path, "a.wal"))
	require.NoError(t, err)
	return b
}

func TestFlippedBitIsDamage(t *testing.T) {
	b := twoBatches(t)
	for at := range contentsAt + 2700 {
		if at >= wal.Overhead+headerBody && at < contentsAt+700 {
			continue // unused, or left to the checksums of the records
		}
		for bit := range 8 {
			b[at] ^= 1 << bit
			_, err := inspect(b)
			require.ErrorAs(t, err, new(*wal.CorruptError), "byte %d", at)
			b[at] ^= 1 << bit
		}
	}
}

// A sector may be on the disk as it was after any earlier append, whatever the others are.
func TestStaleSectorDropsItsBatch(t *testing.T) {
	whole := twoBatches(t)
	for at := contentsAt + 700; at < contentsAt+2700; at++ {
		b := slices.Clone(whole)
		clear(b[at : at+sectorSize-at%sectorSize])
		want := 700
		if bytes.Equal(b, whole) {
			want = 2700
		}
		size, err := inspect(b)
		require.NoError(t, err, "zeros from byte %d", at)
		require.Equal(t, want, size, "zeros from byte %d", at)
	}
}

func TestLostEndIsDamage(t *testing.T) {
	b := twoBatches(t)
	for _, size := range []int{0, 20, contentsAt, contentsAt + 699} {
		_, err := inspect(b[:size])
		require.ErrorAs(t, err, new(*wal.CorruptError), "%d bytes", size)
	}
}

func TestNewerFileIsLeftAlone(t *testing.T) {
	path := t.TempDir()
	newer, err := wal.End(append(wal.Begin(nil), magic+"\x03 and more"...), 0)
	require.NoError(t, err)
	names := []string{"a.wal", "a.wal-new"}
	for _, name := range names {
		require.NoError(t, os.WriteFile(filepath.Join(path, name), newer, 0o600))
	}
	for range 2 { // it is not locked afterwards
		_, err = Open(path)
		require.ErrorIs(t, err, format.ErrNewer)
	}
	for _, name := range names {
		b, err := os.ReadFile(filepath.Join(path, name))
		require.NoError(t, err)
		require.Equal(t, newer, b)
	}
}

func TestFailedReadIsNoEmptyFile(t *testing.T) {
	path := t.TempDir()
	d := open(t, path)
	require.NoError(t, d.Append("a", []byte("something")))
	require.NoError(t, os.Truncate(filepath.Join(path, "a.wal"), 0))
	_, err := wal.Read(d, "a")
	require.ErrorIs(t, err, wal.ErrRead)
}

func TestReadsDuringReplacements(t *testing.T) {
	d := open(t, t.TempDir())
	require.NoError(t, d.Append("a", []byte{0}))
	var writer errgroup.Group
	const last = 20
	writer.Go(func() (err error) {
		for i := 1; i <= last && err == nil; i++ {
			err = d.Replace(map[string][]byte{"a": bytes.Repeat([]byte{byte(i)}, i+1)})
		}
		return err
	})
	for i := 0; i < last && d.Err() == nil; {
		b, ok := d.Read("a")
		require.True(t, ok, d.ReadErr())
		i = int(b[0])
		require.Equal(t, bytes.Repeat(b[:1], i+1), b)
	}
	require.NoError(t, writer.Wait())
}

func FuzzInspect(f *testing.F) {
	b := emptyBatch(1)
	b.add([]byte("bc"))
	for _, carried := range []string{"", "a"} {
		body, _ := wal.First(b.header(nil, []byte(carried)))
		f.Add(body, []byte("abc"))
	}
	f.Fuzz(func(t *testing.T, body, contents []byte) {
		file, _ := wal.End(append(wal.Begin(nil), body...), 0)
		file = append(append(file, zeros[:contentsAt]...)[:contentsAt], contents...)
		disk := &memoryFile{bytes: file}
		_, first, err := reopen(disk)
		if err != nil {
			require.Zero(t, disk.writes)
			return
		}
		require.LessOrEqual(t, len(first), len(contents))
		require.Len(t, disk.bytes, len(file))
		_, second, err := reopen(disk)
		require.NoError(t, err)
		require.Equal(t, first, second)
	})
}

// BenchmarkSync appends a batch and syncs, beside a plain file with fsync. A log is replaced after
// every 500 batches, as by a compaction.
func BenchmarkSync(b *testing.B) {
	for _, size := range []int{120, 7 << 10, 110 << 10} {
		batch := bytes.Repeat([]byte{7}, size)
		b.Run(fmt.Sprint("files/bytes=", size), func(b *testing.B) {
			d := open(b, b.TempDir())
			for n := 0; b.Loop(); n++ {
				if n%500 == 0 {
					require.NoError(b, d.Replace(map[string][]byte{"a": nil}))
				}
				require.NoError(b, d.Append("a", batch))
				require.NoError(b, d.Sync())
			}
		})
		b.Run(fmt.Sprint("plain/bytes=", size), func(b *testing.B) {
			f, err := os.OpenFile(filepath.Join(b.TempDir(), "a"),
				os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
			require.NoError(b, err)
			defer f.Close()
			for n := 0; b.Loop(); n++ {
				if n%500 == 0 {
					require.NoError(b, os.Truncate(f.Name(), 0))
				}
				_, err := f.Write(batch)
				require.NoError(b, err)
				require.NoError(b, f.Sync())
			}
		})
	}
}
