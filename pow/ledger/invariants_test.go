package ledger

import (
	"bytes"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal"
	"6.824/pow/consensus"
	"6.824/pow/headers"
)

// check compares all that a chain keeps in memory with its definition, and with the log.
func (c *Chain) check(t *testing.T, log []byte) {
	t.Helper()
	require.Len(t, log, c.archive.store.size)
	require.Nil(t, c.archive.store.whole)
	require.Empty(t, c.candidates)

	arrived := slices.SortedFunc(maps.Keys(c.bodies),
		func(a, b *headers.Entry) int { return c.bodies[a].arrival - c.bodies[b].arrival })[1:]
	txs, newest, cached := map[consensus.Hash]*headers.Entry{}, 0, 0
	highestEvicted := 0
	for i, e := range slices.Backward(arrived) {
		b := c.archive.blocks[e]
		require.Equal(t, i+1, c.bodies[e].arrival)
		require.Equal(t, c.Complete(e.Parent()), c.Complete(e))
		require.Equal(t, c.Active(e), b.active)
		require.Equal(t, b.undoAt.size > 0, c.Validated(e))
		newest += b.blockAt.size
		if c.archive.store.seeker != nil && newest > c.cfg.CacheBytes {
			require.Zero(t, b.contents, "an old block is in memory")
			require.True(t, !c.Active(e) || e.Height <= c.archive.unindexed)
			highestEvicted = max(highestEvicted, e.Height)
			continue
		}
		require.Equal(t, appendRecord(nil, blockRecord, b.block.Append(nil)),
			log[b.blockAt.offset:][:b.blockAt.size])
		require.Equal(t, c.Validated(e), b.undo != nil)
		if c.archive.store.seeker != nil {
			cached += b.blockAt.size
		}
		for _, id := range b.ids {
			if c.Active(e) {
				txs[id] = e
			}
		}
	}
	require.True(t, maps.Equal(txs, c.archive.txs), "the index of transactions")
	require.Equal(t, cached, c.archive.cachedBytes)
	require.LessOrEqual(t, c.archive.unindexed, highestEvicted)

	written := map[string]bool{}
	for _, record := range recordsOf(log) {
		require.False(t, written[string(record)], "a record is written twice")
		written[string(record)] = true
	}
}

// The invariants hold after each step, and after a restart there. No step writes anything when it
// is repeated, and a restart only syncs the log.
func TestInvariantsAfterEachStep(t *testing.T) {
	s := newStory(t)
	w := newWorld(t)
	twoBlocks := 2 * recordSize(w.build(w.chain.Tip(), 0).Append(nil))
	for _, cacheBytes := range []int{0, twoBlocks - 1, twoBlocks} {
		open := func(d *disk) *Chain {
			cfg := Config{Params: s.p, Disk: d, SnapshotEvery: 4, Sigs: s.sigs,
				CacheBytes: cacheBytes}
			if cacheBytes > 0 {
				cfg.Disk = &seeking{disk: d}
			}
			c, err := Open(cfg)
			require.NoError(t, err)
			return c
		}
		d := newDisk()
		c := open(d)
		for _, step := range s.steps {
			_ = step(c)
			c.check(t, d.files[logFile])
			writes := d.writes
			_ = step(c)
			require.Equal(t, writes, d.writes)

			again := d.restart(1000)
			back := open(again)
			back.check(t, d.files[logFile])
			require.Equal(t, d.files, again.files)
			require.Equal(t, 2, again.writes, "an empty append and a sync")
			require.Equal(t, c.Tree().Len(), back.Tree().Len())
		}
	}
}

// A snapshot is written whenever enough blocks have been connected, across restarts, too.
func TestWhenSnapshotsAreWritten(t *testing.T) {
	for _, every := range []int{-1, 1, 3, 35} {
		w, d := newWorld(t), newDisk()
		for height := 1; height <= 40; height++ {
			if height%17 == 1 {
				c, err := Open(Config{Params: w.p, Disk: d, SnapshotEvery: every})
				require.NoError(t, err)
				require.Equal(t, w.chain.UTXO().Digest(), c.UTXO().Digest())
				w.chain = c
			}
			before := d.files[coinsFile]
			w.grow(w.chain.Tip(), 1)
			require.Equal(t, every > 0 && height%every == 0,
				!bytes.Equal(before, d.files[coinsFile]), "every %d, at height %d", every, height)
		}
	}
}

func TestChainDefaults(t *testing.T) {
	c, err := Open(Config{Params: smallNet()})
	require.NoError(t, err)
	require.Equal(t, []int{1000, 8_000_000}, []int{c.cfg.SnapshotEvery, c.cfg.CacheBytes})
	require.True(t, c.Validated(c.Tip()) && c.Complete(c.Tip()))
	require.False(t, c.Has(c.Tip()) || c.Has(nil) || c.Validated(nil) || c.Complete(nil))
}

func TestOnlyATornTailIsWarnedOf(t *testing.T) {
	for _, torn := range []int{0, 5} {
		d := newDisk()
		openWorld(t, smallNet(), d)
		size := len(d.files[logFile])
		d.files[logFile] = append(d.files[logFile], appendRecord(nil, tipRecord, nil)[:torn]...)
		var log bytes.Buffer
		_, err := Open(Config{Params: smallNet(), Disk: d,
			Logger: slog.New(slog.NewTextHandler(&log, nil))})
		require.NoError(t, err)
		if torn == 0 {
			require.Empty(t, log.String())
		} else {
			require.Contains(t, log.String(), fmt.Sprintf("offset=%d bytes=%d", size, torn))
		}
	}
}

// Each of these disks has only correct checksums, and one fault.
func TestRecordsThatMakeNoSense(t *testing.T) {
	w := newWorld(t)
	first := w.add(w.build(w.chain.Tip(), 0))
	b, orphan := w.chain.Block(first.Hash), w.build(first, 0)
	genesis, hash, orphanHash := w.p.Genesis.Hash(), b.Hash(), orphan.Hash()
	record := func(kind byte, payload ...[]byte) []byte {
		return appendRecord(nil, kind, slices.Concat(payload...))
	}
	empty, err := wal.End(wal.Begin(nil), 0)
	require.NoError(t, err)
	head, zero := networkHead(w.p), []byte{0}
	block, header := record(blockRecord, b.Append(nil)), record(headerRecord, b.Header.Append(nil))
	undo, tip := record(undoRecord, hash[:], zero), record(tipRecord, hash[:])
	coins := record(coinsRecord, hash[:], w.chain.utxo.append(nil))
	good := [][]byte{head, block, undo, tip}
	wrongBody := &Block{b.Header, orphan.Txs}
	greedy := w.build(w.chain.At(0), 1)
	greedyHash := greedy.Hash()

	open := func(log, snapshot [][]byte) error {
		d := newDisk()
		if d.files[logFile] = slices.Concat(log...); snapshot != nil {
			d.files[coinsFile] = slices.Concat(snapshot...)
		}
		_, err := Open(Config{Params: w.p, Disk: d})
		return err
	}
	require.NoError(t, open(good, [][]byte{head, coins}))
	for name, log := range map[string][][]byte{
		"no network":       {record(tipRecord, genesis[:])},
		"a short network":  {record(networkRecord, genesis[1:])},
		"a second network": {head, head},
		"an empty record":  {head, empty, header},
		"coins in the log": {head, coins},
		"a long header":    {head, record(headerRecord, b.Header.Append(nil), zero)},
		"an orphan header": {head, record(headerRecord, orphan.Header.Append(nil))},
		"a long block":     {head, record(blockRecord, b.Append(nil), zero)},
		"an orphan block":  {head, record(blockRecord, orphan.Append(nil))},
		"a wrong body":     {head, record(blockRecord, wrongBody.Append(nil))},
		"a long undo":      {head, block, record(undoRecord, hash[:], zero, zero)},
		"undo of a header": {head, header, undo},
		"undo of genesis":  {head, record(undoRecord, genesis[:], zero)},
		"a long tip":       {head, block, undo, record(tipRecord, hash[:], zero)},
		"tip at a header":  {head, header, tip},
		"tip above a gap": {head, header, record(blockRecord, orphan.Append(nil)),
			record(undoRecord, orphanHash[:], zero), record(tipRecord, orphanHash[:])},
		"tip at an invalid block": {head, record(blockRecord, greedy.Append(nil)),
			record(undoRecord, greedyHash[:], zero), record(tipRecord, greedyHash[:])},
	} {
		require.ErrorIs(t, open(log, nil), ErrCorrupt, name)
	}
	for name, snapshot := range map[string][][]byte{
		"no coins":      {head},
		"two snapshots": {head, coins, coins},
		"another kind":  {head, record(undoRecord, hash[:], w.chain.utxo.append(nil))},
		"long coins":    {head, record(coinsRecord, hash[:], w.chain.utxo.append(nil), zero)},
		"unknown tip":   {head, record(coinsRecord, orphanHash[:], zero)},
	} {
		require.ErrorIs(t, open(good, snapshot), ErrCorrupt, name)
	}
	require.ErrorIs(t, open([][]byte{head, block, undo}, [][]byte{head,
		record(coinsRecord, hash[:], zero)}), ErrCorrupt, "the coins lack the block's reward")
	require.ErrorIs(t, open([][]byte{head, block, tip}, [][]byte{head, coins}), ErrCorrupt,
		"the undo record is missing, and can't be computed")

	// A few zeros are a log that was only just created. Anything else is not ours to overwrite.
	require.NoError(t, open([][]byte{make([]byte, wal.Overhead-1)}, nil))
	require.ErrorIs(t, open([][]byte{make([]byte, wal.Overhead)}, nil), ErrCorrupt)
	require.ErrorIs(t, open([][]byte{{1}}, nil), ErrCorrupt)
}

// A file may state fewer rules than the network has, down to none.
func TestRulesThatAFileOmitsAreNotChecked(t *testing.T) {
	p := smallNet()
	genesis := p.Genesis.Hash()
	for _, rest := range []string{"", "\x02\x00", "\x02\x00" + p.Rules()[3]} {
		require.NoError(t, checkNetwork(p, networkRecord, append(genesis[:], rest...)))
	}
}

// fallible is a disk that loses a file in a failed read, and says so.
type fallible struct {
	*seeking
	lost  string
	found bool // what Read says of the lost file
	err   error
}

func (f *fallible) ReadErr() error { return f.err }

func (f *fallible) fails(file string) bool {
	if file == f.lost {
		f.err = errSector
	}
	return file == f.lost
}

func (f *fallible) Size(file string) int {
	if f.fails(file) {
		return 0
	}
	return f.seeking.Size(file)
}

func (f *fallible) Read(file string) ([]byte, bool) {
	if f.fails(file) {
		return nil, f.found
	}
	return f.seeking.Read(file)
}

func TestUnreadableFileIsNotTakenForAMissingOne(t *testing.T) {
	whole := diskAfter(t, newStory(t))
	for _, d := range []*fallible{
		{lost: logFile}, {lost: coinsFile}, {lost: coinsFile, found: true},
	} {
		d.seeking = &seeking{disk: whole.restart(0)}
		_, err := openSeeking(d, -1)
		require.ErrorIs(t, err, errSector)
		require.ErrorContains(t, err, d.lost)
		require.Zero(t, d.writes)
	}
}

// The error of a chain stays that of the first failure.
func TestFirstFailedReadIsKept(t *testing.T) {
	d := &seeking{disk: diskAfter(t, newStory(t))}
	c, err := openSeeking(d, -1)
	require.NoError(t, err)
	for _, d.broken = range []error{errSector, errPower} {
		require.Nil(t, c.Block(c.Tip().Hash))
		require.ErrorIs(t, c.Err(), errSector)
	}
}

// A transaction is looked for on the disk only among the blocks that have left the memory.
func TestConfirmationsReadOnlyOldBlocks(t *testing.T) {
	d := &flaky{seeking: &seeking{disk: newDisk()}}
	w := newWorld(t)
	var err error
	w.chain, err = openSeeking(d, 2*recordSize(w.build(w.chain.Tip(), 0).Append(nil)))
	require.NoError(t, err)
	w.grow(w.chain.Tip(), 5)
	for height, blocksRead := range map[int]int{5: 0, 4: 0, 3: 1, 1: 3} {
		id := w.ripe(height).Tx
		d.reads = 0
		require.Equal(t, 6-height, w.chain.Confirmations(id))
		require.Equal(t, 2*blocksRead, d.reads)
		require.Equal(t, blocksRead == 0, w.chain.Recent(id))
	}
}

func TestOnlyAChainsOwnBlockHasItsIDsAtHand(t *testing.T) {
	w := newWorld(t)
	b := w.build(w.chain.Tip(), 0)
	require.Equal(t, b.TxIDs(), w.chain.TxIDs(b))
	e := w.add(b)
	require.Same(t, &w.chain.archive.blocks[e].ids[0], &w.chain.TxIDs(b)[0])
	require.Empty(t, w.chain.TxIDs(&Block{Header: b.Header}))
}

type knownDurable struct{ *disk }

func (d knownDurable) DurableSize(file string) int { return len(d.durable[file]) }

func TestDurableLogOpensWithoutAWrite(t *testing.T) {
	d := diskAfter(t, newStory(t))
	openWorld(t, smallNet(), knownDurable{d})
	require.Zero(t, d.writes)
}

// recovering is a disk that works again right after a failed append.
type recovering struct{ *disk }

func (d recovering) Append(file string, b []byte) error {
	defer func() { d.down = false }()
	return d.disk.Append(file, b)
}

func TestFailedWriteIsReturnedByItsCall(t *testing.T) {
	s := newStory(t)
	d := newDisk()
	c, err := s.open(d)
	require.NoError(t, err)
	for _, step := range s.steps {
		for write := 1; ; write++ {
			failing := d.restart(1000)
			back, err := Open(Config{Params: s.p, Disk: recovering{failing}, SnapshotEvery: 3,
				Sigs: s.sigs})
			require.NoError(t, err)
			failing.crashAt = failing.writes + write
			if err = step(back); failing.writes < failing.crashAt {
				break
			}
			require.ErrorIs(t, err, errPower)
			require.Equal(t, back.Err(), err)
		}
		_ = step(c)
	}
}

// A record that has changed on the disk, checksum and all, is not held against a block.
func TestChangedRecordBlamesNoBlock(t *testing.T) {
	for _, change := range []func(block []byte) []byte{
		func(b []byte) []byte { return appendRecord(nil, blockRecord, make([]byte, len(b))) },
		func(b []byte) []byte { return appendRecord(nil, undoRecord, b) },
	} {
		d := &seeking{disk: newDisk()}
		c, err := openSeeking(d, -1)
		require.NoError(t, err)
		w := &world{TB: t, p: smallNet(), chain: c}
		tip, rival := w.grow(c.At(0), 1), w.grow(c.At(0), 1)
		copy(d.files[logFile][c.archive.blocks[rival].blockAt.offset:],
			change(c.Block(rival.Hash).Append(nil)))
		_, err = c.AddBlock(w.build(rival, 0), late)
		require.ErrorIs(t, err, ErrCorrupt)
		require.False(t, rival.Failed())
		require.Same(t, tip, c.Tip())
	}
}

// An undo record that a restart had to compute stays in memory, since the log lacks it.
func TestComputedUndoRecordOutlastsItsBlock(t *testing.T) {
	w := newWorld(t)
	b := w.build(w.chain.Tip(), 0)
	hash, raw, d := b.Hash(), b.Append(nil), newDisk()
	d.files[logFile] = appendRecord(appendRecord(networkHead(w.p), blockRecord, raw),
		tipRecord, hash[:])
	for _, cacheBytes := range []int{-1, recordSize(raw)} {
		var err error
		w.chain, err = openSeeking(&seeking{disk: d.restart(1000)}, cacheBytes)
		require.NoError(t, err)
		require.Same(t, w.grow(w.chain.At(0), 2), w.chain.Tip())
	}
}

func TestDiskWithAnotherGenesisIsRefused(t *testing.T) {
	d, p := newDisk(), smallNet()
	openWorld(t, p, d)
	_, err := Open(Config{Params: p.WithGenesis(p.Genesis.Time+1, p.Genesis.Bits), Disk: d})
	require.ErrorContains(t, err, "another network")
}
