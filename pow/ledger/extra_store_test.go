package ledger

import (
	"fmt"
	"log/slog"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal"
	"6.824/labgob/wal/waltest"
	"6.824/pow/consensus"
)

// TestCrashAtEveryWrite: the power fails in each write of the story, at its beginning, in its
// middle or at its end, and the disk keeps nothing, a part or all of the data that was not synced.
// The node restarts at the tip before or after that step, with exactly the coins of that tip, and
// completes the story.
func TestCrashAtEveryWrite(t *testing.T) {
	s := newStory(t)
	end := s.tips[len(s.tips)-1]
	count := newDisk()
	c, err := s.open(count)
	require.NoError(t, err)
	require.Equal(t, len(s.steps), s.run(c))
	require.Equal(t, end, c.Tip().Hash)
	require.Greater(t, count.writes, 40)
	require.Contains(t, count.files, coinsFile)

	again := 0
	for at := 1; at <= count.writes; at++ {
		for _, torn := range []int{0, 300, 700, 999, 1000} {
			for _, keep := range []int{0, 400, 1000} {
				what := fmt.Sprintf("crash in write %d, %d‰ of it done, %d‰ of the rest kept", at,
					torn, keep)
				d := newDisk()
				d.crashAt, d.torn = at, torn
				done := 0
				if c, err := s.open(d); err == nil {
					done = s.run(c)
					require.ErrorIs(t, c.Err(), errPower, what)
					_, err = c.AddBlock(&Block{}, late)
					require.ErrorIs(t, err, errPower, "%s: and after that nothing more", what)
				}
				after := d.restart(keep)
				c, err := s.open(after)
				require.NoError(t, err, what)
				tip := c.Tip().Hash
				allowed := s.tips[done : done+2]
				if !slices.Contains(allowed, tip) {
					t.Fatalf("%s: in step %d the tip is neither the old %v nor the new %v but %v",
						what, done, allowed[0], allowed[1], tip)
				}
				if tip != allowed[0] {
					again++
				}
				require.Equal(t, s.digests[tip], c.UTXO().Digest(), what)
				require.Equal(t, len(s.steps), s.run(c), what)
				require.Equal(t, end, c.Tip().Hash, what)
				require.Equal(t, s.digests[end], c.UTXO().Digest(), what)
			}
		}
	}
	require.Greater(t, again, 0, "some steps were completed")
}

// TestCrashWhileRecovering: the power fails again during recovery.
func TestCrashWhileRecovering(t *testing.T) {
	s := newStory(t)
	end := s.tips[len(s.tips)-1]
	for at := 10; at <= 40; at += 3 {
		for second := 1; second <= 4; second++ {
			d := newDisk()
			d.crashAt, d.torn = at, 600
			c, err := s.open(d)
			require.NoError(t, err)
			done := s.run(c)
			d = d.restart(700)
			d.crashAt, d.torn = second, 600
			if c, err := s.open(d); err == nil {
				s.run(c)
			} else {
				require.ErrorIs(t, err, errPower)
				d = d.restart(300)
				c, err := s.open(d)
				require.NoError(t, err)
				require.Contains(t, s.tips[done:done+2], c.Tip().Hash)
			}
			c, err = s.open(d.restart(500))
			require.NoError(t, err)
			require.Equal(t, s.digests[c.Tip().Hash], c.UTXO().Digest())
			require.Equal(t, len(s.steps), s.run(c))
			require.Equal(t, end, c.Tip().Hash)
		}
	}
}

// TestDurableOnReturn: a tip survives a crash once AddBlock has returned, even if the disk loses
// everything that was not synced.
func TestDurableOnReturn(t *testing.T) {
	s := newStory(t)
	d := newDisk()
	c, err := s.open(d)
	require.NoError(t, err)
	for i, step := range s.steps {
		_ = step(c)
		back, err := s.open(d.restart(0))
		require.NoError(t, err)
		require.Equal(t, s.tips[i+1], back.Tip().Hash, "step %d", i)
		require.Equal(t, s.digests[s.tips[i+1]], back.UTXO().Digest())
	}
	// If nothing is lost, side branches and headers survive, too.
	back, err := s.open(d.restart(1000))
	require.NoError(t, err)
	require.Equal(t, c.Tree().Best().Hash, back.Tree().Best().Hash)
	require.Len(t, back.archive.txs, len(c.archive.txs))
	for e, b := range c.archive.blocks {
		if !e.Failed() {
			require.Equal(t, b.block, back.Block(e.Hash))
		}
	}
}

// TestDamageIsSeen: any flipped bit causes an error with its position.
func TestDamageIsSeen(t *testing.T) {
	s := newStory(t)
	d := newDisk()
	c, err := s.open(d)
	require.NoError(t, err)
	s.run(c)
	for name, b := range d.files {
		seen := 0
		for i := 0; i < len(b); i += 7 {
			after := d.restart(1000)
			after.files[name][i] ^= 4
			c, err := s.open(after)
			require.Error(t, err, "%s, byte %d", name, i)
			require.Nil(t, c)
			require.ErrorIs(t, err, ErrCorrupt)
			require.ErrorContains(t, err, name)
			require.ErrorContains(t, err, "offset")
			seen++
		}
		require.Greater(t, seen, 100)
	}
	cut := d.restart(1000)
	cut.files[coinsFile] = cut.files[coinsFile][:len(cut.files[coinsFile])-1]
	_, err = s.open(cut)
	require.ErrorIs(t, err, ErrCorrupt, "the coins are replaced atomically")

	_, err = Open(Config{Params: consensus.Lab(), Disk: d.restart(1000)})
	require.ErrorIs(t, err, ErrCorrupt)
	require.ErrorContains(t, err, "another network than lab")

	// Without the snapshot a node starts at genesis, and gets to the same state.
	lost := d.restart(1000)
	delete(lost.files, coinsFile)
	c, err = s.open(lost)
	require.NoError(t, err)
	require.Equal(t, s.tips[len(s.tips)-1], c.Tip().Hash)
	require.Equal(t, s.digests[c.Tip().Hash], c.UTXO().Digest())
}

func TestLogTellsTornFromDamaged(t *testing.T) {
	w := newWorld(t)
	header := w.build(w.chain.Tip(), 0).Header.Bytes()
	log := appendRecord(networkHead(w.p), headerRecord, header[:])
	waltest.Check(t, wal.Scanner{Atomic: 1}, log, func(damaged []byte) (int, error) {
		d := newDisk()
		d.files[logFile] = damaged
		c, err := Open(Config{Params: w.p, Disk: d, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			require.ErrorIs(t, err, ErrCorrupt)
			require.Zero(t, d.writes)
			return 0, err
		}
		require.Contains(t, [][]byte{networkHead(w.p), log}, d.files[logFile], "the tail is cut")
		return c.Tree().Len(), nil
	})
}

type unreadable struct{ *disk }

func (unreadable) Read(string) ([]byte, bool) { return nil, false }

func TestFailedReadKeepsTheLog(t *testing.T) {
	d := newDisk()
	w := openWorld(t, smallNet(), d)
	tip := w.grow(w.chain.Tip(), 2)
	_, err := Open(Config{Params: w.p, Disk: unreadable{d}})
	require.ErrorIs(t, err, wal.ErrRead)
	require.Equal(t, tip.Hash, openWorld(t, w.p, d).chain.Tip().Hash)
}

func TestLostLogIsRefusedEveryTime(t *testing.T) {
	d := releasedDisk(t)
	delete(d.files, logFile)
	for range 2 {
		_, err := Open(Config{Params: smallNet(), Disk: d})
		require.ErrorContains(t, err, "but no ledger.log")
	}
}

func TestDiskWithOtherRulesIsRefused(t *testing.T) {
	d, p := newDisk(), smallNet()
	openWorld(t, p, d)
	p.Name, p.BIP54Height = "renamed", 1000
	openWorld(t, p, d)
	was := fmt.Sprint("InitialSubsidy=", p.InitialSubsidy)
	p.InitialSubsidy++
	_, err := Open(Config{Params: p, Disk: d})
	require.ErrorContains(t, err, was)
}

// TestUndoOfAnotherBlock: the undo record is complete, but belongs to another block.
func TestUndoOfAnotherBlock(t *testing.T) {
	w := newWorld(t)
	b := w.build(w.chain.Tip(), 0)
	hash := b.Hash()
	log := appendRecord(networkHead(w.p), blockRecord, b.Append(nil))
	for _, v := range []struct {
		undo Undo
		good bool
	}{{Undo{}, true}, {Undo{[]Coin{{Value: 1}}}, false}} {
		d := newDisk()
		d.files[logFile] = appendRecord(appendRecord(log, undoRecord, v.undo.Append(hash[:])),
			tipRecord, hash[:])
		_, err := Open(Config{Params: w.p, Disk: d})
		if v.good {
			require.NoError(t, err)
		} else {
			require.ErrorIs(t, err, ErrCorrupt)
		}
	}
}

// FuzzOpen opens a disk with arbitrary contents, with and without correct checksums.
func FuzzOpen(f *testing.F) {
	p := smallNet()
	w := newWorld(f)
	b := w.build(w.chain.Tip(), 0)
	raw := b.Append(nil)
	hash := b.Hash()
	head := b.Header.Bytes()
	f.Add(byte(blockRecord), raw, byte(tipRecord), hash[:])
	f.Add(byte(headerRecord), head[:], byte(undoRecord), append(hash[:], 0))
	f.Add(byte(blockRecord), raw, byte(undoRecord), append(hash[:], 0))
	f.Add(byte(coinsRecord), append(hash[:], 0), byte(9), []byte{})
	f.Fuzz(func(t *testing.T, kind1 byte, one []byte, kind2 byte, two []byte) {
		records := appendRecord(appendRecord(networkHead(p), kind1, one), kind2, two)
		for _, files := range []map[string][]byte{{logFile: records},
			{logFile: networkHead(p), coinsFile: appendRecord(networkHead(p), kind1, one)},
			{logFile: one}} {
			d := newDisk()
			d.files = files
			c, err := Open(Config{Params: p, Disk: d})
			if err != nil {
				require.ErrorIs(t, err, ErrCorrupt)
				continue
			}
			require.LessOrEqual(t, c.Height(), 1)
		}
	})
}

// The process is killed in each write, the next one shows a tip, and then the power fails.
func TestRecoveredTipSurvivesPowerFailure(t *testing.T) {
	s := newStory(t)
	for at := 4; at <= 40; at++ { // the first three create the log
		d := newDisk()
		d.crashAt, d.torn = at, 1000
		c, err := s.open(d)
		require.NoError(t, err)
		s.run(c)
		d.down = false
		shown, err := s.open(d)
		require.NoError(t, err)
		c, err = s.open(d.restart(0))
		require.NoError(t, err)
		require.Equal(t, shown.Tip().Hash, c.Tip().Hash, "killed in write %d", at)
	}
}

func TestChainThatCatchesUpWritesASnapshotOnlyNearTheEnd(t *testing.T) {
	source, d := newWorld(t), newDisk()
	tip := source.grow(source.chain.Tip(), 20)
	w := openWorld(t, source.p, d)
	for height := 1; height <= tip.Height; height++ {
		_, err := w.chain.AddHeader(&tip.Ancestor(height).Header, late)
		require.NoError(t, err)
	}
	for height := 1; height <= tip.Height; height++ {
		w.add(source.chain.Block(tip.Ancestor(height).Hash))
		nearTheEnd := tip.Height-height < w.chain.cfg.SnapshotEvery
		require.Equal(t, nearTheEnd, d.files[coinsFile] != nil, "at height %d", height)
	}
}
