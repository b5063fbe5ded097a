package files

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"6.824/labgob/wal"
)

// newMemoryFile returns a file after a sync of some appends.
func newMemoryFile(t *testing.T, appends ...[]byte) (*file, *memoryFile) {
	disk := &memoryFile{bytes: make([]byte, contentsAt)}
	new(batch).header(disk.bytes, nil)
	f, _, err := reopen(disk)
	require.NoError(t, err)
	write(t, f, appends...)
	return f, disk
}

// write appends and syncs.
func write(t *testing.T, f *file, appends ...[]byte) {
	t.Helper()
	for _, b := range appends {
		require.NoError(t, f.append(b))
	}
	require.NoError(t, f.sync())
}

func sevens(n int) []byte { return bytes.Repeat([]byte{7}, n) }

func TestBatchThatFitsIntoTheHeaderIsOneWrite(t *testing.T) {
	f, disk := newMemoryFile(t, sevens(1))
	var writes []int
	for _, size := range []int{200, maxCarried - 200, 1, maxCarried, 1, maxCarried + 1} {
		disk.writes = 0
		write(t, f, sevens(size))
		writes = append(writes, disk.writes)
	}
	require.Equal(t, []int{1, 1, 3, 1, 3, 2}, writes)
}

// A power failure keeps any of the sectors that a sync changes. The history goes on from one of
// these crashes now and then.
func TestAnySectorsOfASyncLeaveTheOldOrTheNewContents(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	f, disk := newMemoryFile(t, sevens(1))
	contents := sevens(1)
	for round := range 200 {
		before, next := slices.Clone(disk.bytes), slices.Clone(contents)
		for range 1 + r.IntN(2) {
			b := make([]byte, 1+r.IntN([]int{100, 100, 200, 800}[r.IntN(4)]))
			for i := range b {
				b[i] = byte(r.IntN(4))
			}
			require.NoError(t, f.append(b))
			next = append(next, b...)
		}
		require.NoError(t, f.sync())
		crashes := mixSectors(before, disk.bytes)
		for i, crash := range crashes {
			_, got, err := reopen(&memoryFile{bytes: slices.Clone(crash)})
			require.NoError(t, err, "round %d, sectors %b", round, i)
			mayBeLost := i < len(crashes)-1
			require.True(t, bytes.Equal(got, next) || mayBeLost && bytes.Equal(got, contents),
				"round %d, sectors %b", round, i)
		}
		if contents = next; r.IntN(4) == 0 {
			var err error
			disk = &memoryFile{bytes: crashes[r.IntN(len(crashes))]}
			f, contents, err = reopen(disk)
			require.NoError(t, err)
		}
	}
}

// mixSectors returns every file that has each sector of either before or after. The last is after.
func mixSectors(before, after []byte) [][]byte {
	before = append(before, make([]byte, len(after)-len(before))...)
	mixes := [][]byte{before}
	for at := 0; at < len(after); at += sectorSize {
		sector := after[at:][:sectorSize]
		if bytes.Equal(sector, before[at:][:sectorSize]) {
			continue
		}
		for _, mix := range mixes {
			mix = slices.Clone(mix)
			copy(mix[at:], sector)
			mixes = append(mixes, mix)
		}
	}
	return mixes
}

func TestDamageToCarriedBytesIsNoticed(t *testing.T) {
	f, disk := newMemoryFile(t, sevens(700))
	write(t, f, sevens(maxCarried))
	b := disk.bytes
	for at := range sectorSize {
		for bit := range 8 {
			b[at] ^= 1 << bit
			_, err := inspect(b)
			require.ErrorAs(t, err, new(*wal.CorruptError), "byte %d", at)
			b[at] ^= 1 << bit
		}
		_, err := inspect(slices.Concat(b[:at], zeros[at:sectorSize], b[sectorSize:]))
		require.ErrorAs(t, err, new(*wal.CorruptError), "zeros from byte %d", at)
	}
	_, err := inspect(b[:contentsAt+700+maxCarried-1])
	require.ErrorIs(t, err, wal.ErrIncomplete)
}

func TestImpossibleHeaderIsDamage(t *testing.T) {
	b := emptyBatch(1)
	plain, _ := wal.First(b.header(nil, nil))
	carrying, _ := wal.First(b.header(nil, sevens(2)))
	for what, body := range map[string][]byte{
		"too short":                  plain[:headerBody-1],
		"version 1 that carries":     append(plain, 7),
		"version 2 that does not":    carrying[:headerBody],
		"carries more than there is": carrying,
	} {
		header, _ := wal.End(append(wal.Begin(nil), body...), 0)
		_, err := inspect(append(header, zeros[:2*contentsAt]...))
		require.ErrorAs(t, err, new(*wal.CorruptError), what)
	}
}

func TestReadsDuringSmallAppends(t *testing.T) {
	d := open(t, t.TempDir())
	want := make([]byte, 20_000)
	rand.NewChaCha8([32]byte{}).Read(want)
	require.NoError(t, d.Append("a", nil))
	var writer errgroup.Group
	writer.Go(func() error {
		for i, piece := range slices.Collect(slices.Chunk(want, 100)) {
			if err := d.Append("a", piece); err != nil {
				return err
			}
			if i%2 == 0 {
				if err := d.Sync(); err != nil {
					return err
				}
			}
		}
		return nil
	})
	for size := 0; size < len(want) && d.Err() == nil; {
		size = d.Size("a")
		from := max(size-1000, 0)
		got := make([]byte, size-from)
		require.NoError(t, d.ReadAt("a", got, int64(from)))
		require.Equal(t, want[from:size], got)
	}
	require.NoError(t, writer.Wait())
}

func TestAnyRangeIsReadAroundTheTail(t *testing.T) {
	const want = "placed,carried"
	f, _ := newMemoryFile(t, []byte("placed,"))
	write(t, f, []byte("carried"))
	for to := range len(want) + 1 {
		for from := range to + 1 {
			got := make([]byte, to-from)
			require.NoError(t, f.read(got, int64(from)))
			require.Equal(t, want[from:to], string(got))
		}
	}
}

// Both files were given "replaced", two syncs, and an append without one. Release 9 wrote v1.
func TestStoredFilesOpenAndGrow(t *testing.T) {
	for _, version := range []string{"v1", "v2"} {
		path, stored := t.TempDir(), filepath.Join("testdata", version)
		require.NoError(t, os.CopyFS(path, os.DirFS(stored)))
		header := func(dir string) []byte {
			b, err := os.ReadFile(filepath.Join(dir, "a.wal"))
			require.NoError(t, err)
			return b[:sectorSize]
		}
		d := open(t, path)
		require.Equal(t, "replaced, first, second", read(t, d, "a"), version)
		require.Equal(t, header(stored), header(path), "opening has converted %s", version)
		require.NoError(t, d.Append("a", []byte(", third")))
		require.NoError(t, d.Sync())
		require.NoError(t, d.Close())
		require.Equal(t, "replaced, first, second, third", read(t, open(t, path), "a"), version)
	}
}
