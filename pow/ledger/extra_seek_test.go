package ledger

import (
	"errors"
	"io"
	"log/slog"
	"os"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal"
	"6.824/labgob/wal/files"
	"6.824/pow/consensus"
)

// seeking makes a disk a Seeker.
type seeking struct {
	*disk
	broken error
}

func (s *seeking) Size(file string) int { return len(s.files[file]) }

func (s *seeking) ReadAt(file string, b []byte, offset int64) error {
	if copy(b, s.files[file][offset:]) < len(b) {
		return io.ErrUnexpectedEOF
	}
	return s.broken
}

// openSeeking opens a chain that holds few blocks or none, and reads its log in small windows.
func openSeeking(d Disk, cacheBytes int) (*Chain, error) {
	defer func(was int) { scanWindow = was }(scanWindow)
	scanWindow = 300
	return Open(Config{Params: smallNet(), Disk: d, SnapshotEvery: 4, CacheBytes: cacheBytes,
		Sigs: NewSigCache(1000), Logger: slog.New(slog.DiscardHandler)})
}

// requireSame compares all that two chains can be asked.
func requireSame(t *testing.T, want, got *Chain) {
	t.Helper()
	require.Equal(t, want.Tip().Hash, got.Tip().Hash)
	require.Equal(t, want.UTXO().Digest(), got.UTXO().Digest())
	require.Equal(t, want.History(alice.key), got.History(alice.key))
	for e, b := range want.archive.blocks {
		if !e.Failed() {
			require.Equal(t, b.block, got.Block(e.Hash))
			for _, id := range b.ids {
				require.Equal(t, want.Confirmations(id), got.Confirmations(id))
			}
		}
	}
	require.NoError(t, got.Err())
}

func TestEvictionChangesNoAnswer(t *testing.T) {
	s := newStory(t)
	for _, cacheBytes := range []int{-1, 600} {
		plain, d := newDisk(), &seeking{disk: newDisk()}
		want, err := s.open(plain)
		require.NoError(t, err)
		got, err := openSeeking(d, cacheBytes)
		require.NoError(t, err)
		for _, step := range s.steps {
			require.Equal(t, step(want), step(got))
			requireSame(t, want, got)
			require.LessOrEqual(t, got.archive.cachedBytes, max(0, cacheBytes))
			torn := d.restart(1000)
			torn.files[logFile] = append(torn.files[logFile], make([]byte, 1000)...)
			back, err := openSeeking(&seeking{disk: torn}, cacheBytes)
			require.NoError(t, err)
			requireSame(t, want, back)
		}
		require.Less(t, len(got.archive.txs), len(want.archive.txs)/2)
		require.Equal(t, plain.files[logFile], d.files[logFile])
	}
}

func TestStoredLogsOpenOnASeeker(t *testing.T) {
	for _, version := range []string{"stored", "stored/2"} {
		stored := newDisk()
		for _, name := range []string{logFile, coinsFile} {
			b, err := os.ReadFile("testdata/" + version + "/" + name)
			require.NoError(t, err)
			require.NoError(t, stored.Replace(map[string][]byte{name: b}))
		}
		got, err := openSeeking(&seeking{disk: stored.restart(0)}, -1)
		require.NoError(t, err)
		w := openWorld(t, smallNet(), stored)
		require.Greater(t, w.chain.Height(), 5)
		requireSame(t, w.chain, got)
		w.salt = 100
		for e := w.chain.At(0); !w.chain.Active(e) || e.Height == 0; { // needs every undo record
			e = w.grow(e, 1)
			_, err := got.AddBlock(w.chain.Block(e.Hash), late)
			require.NoError(t, err)
		}
		requireSame(t, w.chain, got)
	}
}

func TestDamageHasTheSamePlaceInAnyWindow(t *testing.T) {
	s, d := newStory(t), newDisk()
	c, err := s.open(d)
	require.NoError(t, err)
	s.run(c)
	for i := 0; i < len(d.files[logFile]); i += 97 {
		damaged := d.restart(1000)
		damaged.files[logFile][i] ^= 4
		_, want := s.open(damaged)
		_, got := openSeeking(&seeking{disk: damaged}, -1)
		require.EqualError(t, got, want.Error())
	}
}

func TestFailedReadStopsTheChain(t *testing.T) {
	for want, breakIt := range map[error]func(*seeking, span){
		wal.ErrRead: func(d *seeking, _ span) { d.broken = errors.New("bad sector") },
		ErrCorrupt:  func(d *seeking, at span) { d.files[logFile][at.offset+at.size/2] ^= 1 },
	} {
		d := &seeking{disk: newDisk()}
		c, err := openSeeking(d, -1)
		require.NoError(t, err)
		w := &world{TB: t, p: smallNet(), chain: c}
		tip, rival := w.grow(c.At(0), 2), w.grow(c.At(0), 2)
		breakIt(d, c.archive.blocks[tip].blockAt)
		better := w.build(rival, 0)
		_, err = c.AddBlock(better, late)
		require.ErrorIs(t, err, want)
		require.ErrorIs(t, c.Err(), want)
		require.False(t, c.Tree().Get(better.Hash()).Failed(), "a block is blamed for the disk")
		require.Nil(t, c.Block(tip.Hash))
	}
}

func TestPoolKnowsEvictedPaymentsByTheirCoins(t *testing.T) {
	c, err := openSeeking(&seeking{disk: newDisk()}, -1)
	require.NoError(t, err)
	w := &world{TB: t, p: smallNet(), chain: c}
	w.grow(c.Tip(), 4)
	paid := w.pay(alice, outs(w.coinbase(c.At(1))), Output{50 * coin, bob.key})
	w.add(w.build(c.Tip(), 0, paid))
	p := NewPool(c, PoolConfig{})
	require.ErrorIs(t, p.Add(paid), ErrKnown)
	unknown := OutPoint{Tx: consensus.Hash{1}}
	missing, _ := p.Missing(w.pay(bob, outs(OutPoint{Tx: paid.ID()}, unknown), Output{1, bob.key}))
	require.Equal(t, unknown.Tx, missing)
}

// heapPerBlock returns by how many bytes the heap grows with each block of a chain on real files,
// while it runs and after a restart. Each block passes one coin on through many payments, so the
// unspent outputs grow only by the coinbase.
func heapPerBlock(t testing.TB, blocks, payments int, seek bool) (running, restarted float64) {
	dir, err := files.Open(t.TempDir())
	require.NoError(t, err)
	defer dir.Close()
	cfg := Config{Params: smallNet(), Disk: dir, CacheBytes: 20_000, SnapshotEvery: 50}
	if !seek {
		cfg.Disk = struct{ Disk }{dir}
	}
	heap := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc)
	}
	w := &world{TB: t, p: cfg.Params}
	empty := heap()
	w.chain, err = Open(cfg)
	require.NoError(t, err)
	w.grow(w.chain.Tip(), 4)
	from := w.coinbase(w.chain.At(1))
	for range blocks {
		txs := make([]*Tx, payments)
		for i := range txs {
			txs[i] = w.pay(alice, outs(from), Output{50 * coin, alice.key})
			from = OutPoint{Tx: txs[i].ID()}
		}
		w.add(w.build(w.chain.Tip(), 0, txs...))
	}
	running = heap() - empty
	w.chain, err = Open(cfg)
	require.NoError(t, err)
	restarted = heap() - empty
	runtime.KeepAlive(w)
	return running / float64(blocks), restarted / float64(blocks)
}

func TestMemoryDoesNotFollowPayments(t *testing.T) {
	const payments, few, many = 30, 5, 60 // few blocks fill the cache
	heap := func(blocks int) float64 {
		running, restarted := heapPerBlock(t, blocks, payments, true)
		return max(running, restarted) * float64(blocks)
	}
	// The runtime's threads and goroutines are on the heap, too. Keep them few, and have them made
	// before the measurement.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	heap(few)
	const encoded = payments * (2 + inputSize + outputSize)
	require.Less(t, (heap(many)-heap(few))/(many-few), encoded/3.0, "bytes per further block")
}

// BenchmarkMemory reports the heap per block of 100 payments.
func BenchmarkMemory(b *testing.B) {
	for _, disk := range []string{"seeker", "other"} {
		b.Run(disk, func(b *testing.B) {
			for b.Loop() {
				running, restarted := heapPerBlock(b, 500, 100, disk == "seeker")
				b.ReportMetric(running, "B/block")
				b.ReportMetric(restarted, "B/block-restarted")
			}
		})
	}
}
