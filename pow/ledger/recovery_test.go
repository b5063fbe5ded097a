package ledger

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal"
)

// diskAfter returns the disk of a chain that has heard a whole story.
func diskAfter(t *testing.T, s *story) *disk {
	d := newDisk()
	c, err := s.open(d)
	require.NoError(t, err)
	require.Equal(t, len(s.steps), s.run(c))
	return d.restart(1000)
}

// recordsOf splits a log into its records, each with its framing.
func recordsOf(log []byte) (records [][]byte) {
	for len(log) > 0 {
		size := firstRecordSize(log)
		records, log = append(records, log[:size]), log[size:]
	}
	return records
}

// A log in which a record is missing, repeated or out of order has only correct checksums. It is
// refused, or else the chain has the right coins, and can undo all its blocks.
func TestWholeRecordsOutOfPlace(t *testing.T) {
	s := newStory(t)
	whole := diskAfter(t, s)
	records := recordsOf(whole.files[logFile])
	w := newWorld(t)
	w.salt = 100
	rival := w.grow(w.chain.Tip(), 14)

	opened, refused := 0, 0
	for i := range len(records) - 1 {
		swapped := slices.Clone(records)
		swapped[i], swapped[i+1] = swapped[i+1], swapped[i]
		for how, changed := range map[string][][]byte{
			"missing":  slices.Delete(slices.Clone(records), i, i+1),
			"repeated": slices.Insert(slices.Clone(records), i, records[i]),
			"swapped":  swapped,
		} {
			for _, snapshot := range []bool{true, false} {
				what := fmt.Sprintf("record %d is %s; with a snapshot: %t", i, how, snapshot)
				d := whole.restart(1000)
				d.files[logFile] = bytes.Join(changed, nil)
				if !snapshot {
					delete(d.files, coinsFile)
				}
				c, err := s.open(d)
				if err != nil {
					require.ErrorIs(t, err, ErrCorrupt, what)
					require.Zero(t, d.writes, what)
					refused++
					continue
				}
				opened++
				require.Equal(t, s.digests[c.Tip().Hash], c.UTXO().Digest(), what)
				for h := 1; h <= rival.Height; h++ {
					_, err := c.AddBlock(w.chain.Block(rival.Ancestor(h).Hash), late)
					require.NoError(t, err, what)
				}
				require.Equal(t, w.chain.UTXO().Digest(), c.UTXO().Digest(), what)
			}
		}
	}
	require.Greater(t, min(opened, refused), 50)
}

// flaky is a Seeker on which one read fails.
type flaky struct {
	*seeking
	reads, failAt int
}

var errSector = errors.New("bad sector")

func (f *flaky) ReadAt(file string, b []byte, offset int64) error {
	if f.reads++; f.reads == f.failAt {
		return errSector
	}
	return f.seeking.ReadAt(file, b, offset)
}

// A failed read is not taken for damage, for a torn tail or for an invalid block.
func TestFailedReadWhileOpening(t *testing.T) {
	s := newStory(t)
	whole := diskAfter(t, s)
	records := recordsOf(whole.files[logFile])
	// Without its last tip records, the chain must find the best blocks again.
	for tips := 0; tips < 2; records = records[:len(records)-1] {
		if last := records[len(records)-1]; bytes.Equal(last,
			appendRecord(nil, tipRecord, s.tips[len(s.tips)-1][:])) || tips > 0 {
			tips++
		}
	}
	whole.files[logFile] = append(bytes.Join(records, nil), make([]byte, 20)...)
	delete(whole.files, coinsFile)
	whole.durable = maps.Clone(whole.files)

	for at := 1; ; at++ {
		d := &flaky{seeking: &seeking{disk: whole.restart(0)}, failAt: at}
		c, err := openSeeking(d, -1)
		if d.reads < at {
			require.NoError(t, err)
			require.Greater(t, at, 30)
			return
		}
		require.ErrorIs(t, err, wal.ErrRead, "read %d", at)
		require.NotErrorIs(t, err, ErrCorrupt, "read %d", at)
		require.Nil(t, c)
		c, err = openSeeking(d, -1)
		require.NoError(t, err, "after read %d", at)
		require.Equal(t, s.tips[len(s.tips)-1], c.Tip().Hash, "after read %d", at)
	}
}

// Whichever read fails, the chain stops at a right tip, and blames no block.
func TestFailedReadWhileRunning(t *testing.T) {
	s := newStory(t)
	for at := 1; ; at++ {
		d := &flaky{seeking: &seeking{disk: newDisk()}, failAt: at}
		c, err := openSeeking(d, -1)
		require.NoError(t, err)
		done := s.run(c)
		if d.reads < at {
			require.Greater(t, at, 20)
			return
		}
		require.ErrorIs(t, c.Err(), errSector, "read %d", at)
		require.Equal(t, s.tips[done], c.Tip().Hash, "read %d", at)
		require.Equal(t, s.digests[c.Tip().Hash], c.UTXO().Digest(), "read %d", at)
	}
}

func TestFailedReadInAQueryStopsTheChain(t *testing.T) {
	s := newStory(t)
	whole := diskAfter(t, s)
	for name, ask := range map[string]func(*Chain) any{
		"Block":         func(c *Chain) any { return c.Block(c.Tip().Hash) },
		"Spent":         func(c *Chain) any { return c.Spent(c.Tip().Hash) },
		"History":       func(c *Chain) any { return c.History(alice.key) },
		"Confirmations": func(c *Chain) any { return c.Confirmations(c.Coins(carol.key)[0].Tx) },
	} {
		for k := 1; k <= 2; k++ { // the block, and its undo record
			d := &flaky{seeking: &seeking{disk: whole.restart(0)}}
			c, err := openSeeking(d, -1)
			require.NoError(t, err)
			require.NotZero(t, ask(c), name)
			d.failAt = d.reads + k
			require.Zero(t, ask(c), name)
			require.ErrorIs(t, c.Err(), errSector, name)
		}
	}
}

// A disk may return a whole record, but that of another place.
func TestMisplacedRecordStopsTheChain(t *testing.T) {
	for name, place := range map[string]func(*archivedBlock) span{
		"another block":       func(b *archivedBlock) span { return b.blockAt },
		"another undo record": func(b *archivedBlock) span { return b.undoAt },
	} {
		d := &seeking{disk: newDisk()}
		c, err := openSeeking(d, -1)
		require.NoError(t, err)
		w := &world{TB: t, p: smallNet(), chain: c}
		tip := w.grow(c.Tip(), 2)
		to, from := place(c.archive.blocks[tip]), place(c.archive.blocks[tip.Parent()])
		require.Equal(t, to.size, from.size)
		copy(d.files[logFile][to.offset:], d.files[logFile][from.offset:][:from.size])
		require.Nil(t, c.Block(tip.Hash), name)
		require.ErrorIs(t, c.Err(), ErrCorrupt, name)
	}
}

// After a failed write the log may end in a part of a record, so nothing may follow it.
func TestNothingIsWrittenAfterAFailedWrite(t *testing.T) {
	s := newStory(t)
	for at := 4; at <= 40; at++ { // the first three create the log
		d := newDisk()
		d.crashAt, d.torn = at, 400
		c, err := s.open(d)
		require.NoError(t, err)
		done := s.run(c)
		d.down = false
		for _, step := range s.steps[done:] {
			require.ErrorIs(t, step(c), errPower, "write %d", at)
		}
		require.Equal(t, at, d.writes)
	}
}

func TestCrashWhileConvertingAnOldDisk(t *testing.T) {
	s := &story{p: smallNet(), sigs: NewSigCache(1000)}
	count := releasedDisk(t).restart(0)
	want, err := s.open(count)
	require.NoError(t, err)
	require.Positive(t, count.writes)
	require.True(t, bytes.HasPrefix(count.files[logFile], networkHead(s.p)), "it is converted")
	for at := 1; at <= count.writes; at++ {
		for _, torn := range []int{0, 1000} {
			d := releasedDisk(t).restart(0)
			d.crashAt, d.torn = at, torn
			_, err := s.open(d)
			require.ErrorIs(t, err, errPower)
			got, err := s.open(d.restart(0))
			require.NoError(t, err)
			requireSame(t, want, got)
		}
	}
}

// A node of an old release may have crashed in the middle of a record.
func TestOldDiskWithATornTail(t *testing.T) {
	s := &story{p: smallNet(), sigs: NewSigCache(1000)}
	size := len(releasedDisk(t).files[logFile])
	for cut := 1; cut < 300; cut += 23 {
		d := releasedDisk(t)
		delete(d.files, coinsFile)
		d.files[logFile] = d.files[logFile][:size-cut]
		c, err := s.open(d)
		require.NoError(t, err, "%d bytes are missing", cut)
		w := &world{TB: t, p: s.p, chain: c, salt: 100}
		tip := w.grow(c.Tip(), 1)
		require.Greater(t, tip.Height, 10)
		c, err = s.open(d.restart(0))
		require.NoError(t, err)
		require.Equal(t, tip.Hash, c.Tip().Hash)
	}
}
