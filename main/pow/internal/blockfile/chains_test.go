package blockfile

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// sum adds blocks and returns the summary.
func sum(t testing.TB, start headers.Start, blocks ...[]byte) (Summary, error) {
	c := NewChains(consensus.BitcoinRegTest(), 1<<40, start)
	for _, raw := range blocks {
		b, err := Decode(raw)
		require.NoError(t, err)
		b.Where = "here"
		if err := c.Add(b); err != nil {
			s, _ := c.Finish()
			return s, err
		}
	}
	return c.Finish()
}

func shuffled(blocks [][]byte, seed uint64) [][]byte {
	blocks = append([][]byte{}, blocks...)
	rand.New(rand.NewPCG(seed, 1)).Shuffle(len(blocks), func(i, j int) {
		blocks[i], blocks[j] = blocks[j], blocks[i]
	})
	return blocks
}

// TestAnyOrder checks that the order of blocks, forks included, does not affect the chains.
func TestAnyOrder(t *testing.T) {
	p := consensus.BitcoinRegTest()
	blocks := chain(t, 60)
	stale := newDraft(31)
	stale.salt = 1
	fork := stale.on(t, p, hashOf(blocks[30]), p.Genesis.Time+31*600+1)
	all := append(blocks, fork, blocks[7])
	for seed := range uint64(20) {
		s, err := sum(t, headers.Start{}, shuffled(all, seed)...)
		require.NoError(t, err)
		require.Len(t, s.Lines, 1)
		require.Equal(t, 60, s.Main().Best.Height())
		_, tip := s.Main().Best.Tip()
		require.Equal(t, hashOf(blocks[60]), tip)
		require.Equal(t, 62, s.Main().Blocks)
		require.Equal(t, 63, s.Blocks)
		require.Equal(t, 1, s.Again)
	}
}

// TestMiddleOfAChain adds blocks of a file from the middle of a chain, whose neighbours are in
// other files. Their coinbases contain their heights.
func TestMiddleOfAChain(t *testing.T) {
	blocks := chain(t, 60)
	part := append(append([][]byte{blocks[20], blocks[22]}, blocks[24:50]...), blocks[52])
	for seed := range uint64(10) {
		s, err := sum(t, headers.Start{}, shuffled(part, seed)...)
		require.NoError(t, err)
		require.Len(t, s.Lines, 4)
		require.Equal(t, 24, s.Lines[2].Best.From())
		require.Equal(t, 49, s.Lines[2].Best.Height())
		require.Zero(t, s.NoPlace)
	}
	// A checkpoint starts a line at its own height, and only there.
	s, err := sum(t, headers.Start{Height: 24, Hash: hashOf(blocks[24])}, part...)
	require.NoError(t, err)
	require.Len(t, s.Lines, 4)
	_, err = sum(t, headers.Start{Height: 25, Hash: hashOf(blocks[24])}, part...)
	require.ErrorIs(t, err, ledger.ErrCoinbaseHeight)
}

// TestMissingBlock refuses the gaps that no storage order explains, and lists the others.
func TestMissingBlock(t *testing.T) {
	blocks := chain(t, 2*window+20)
	for _, c := range []struct {
		first int
		gap   Gap
		err   string
	}{
		{0, Gap{From: 500, To: 999}, "missing blocks at heights 500 to 999"},
		{1, Gap{From: 500, To: 999, AtStart: true}, ""},
		{1, Gap{From: 1029, To: 1029}, "missing block at height 1029"},
		{1, Gap{From: 10, To: 2060}, "missing blocks at heights 10 to 2060"},
		{0, Gap{From: 1044, To: 1044, AtEnd: true}, ""},
	} {
		s, err := sum(t, headers.Start{},
			slices.Concat(blocks[c.first:c.gap.From], blocks[c.gap.To+1:])...)
		require.Equal(t, []Gap{c.gap}, s.Gaps)
		if c.err == "" {
			require.NoError(t, err)
		} else {
			require.ErrorIs(t, err, ErrMissing)
			require.EqualError(t, err, c.err)
		}
	}
}

// On regtest, half of all damaged headers still have their proof of work.
func TestDamageToAnyByteOfAHeader(t *testing.T) {
	blocks := chain(t, 12)
	for i := range consensus.HeaderSize {
		blocks[9][i] ^= 1
		if _, err := Decode(blocks[9]); err == nil {
			_, err = sum(t, headers.Start{}, blocks...)
			require.Error(t, err, "byte %d", i)
			_, err = sum(t, headers.Start{}, shuffled(blocks[3:], uint64(i))...)
			require.Error(t, err, "byte %d, pruned", i)
		}
		blocks[9][i] ^= 1
	}
}

func TestFirstBlockNeedsWork(t *testing.T) {
	b := chain(t, 5)[5]
	for hashOf(b)[31] < 0x80 {
		b[10]++
	}
	for _, start := range []headers.Start{{}, {Height: 5}} {
		_, err := sum(t, start, b)
		require.ErrorContains(t, err, "at height 5: high-hash")
	}
}

func TestNodeThatBeganFromASnapshot(t *testing.T) {
	p := consensus.BitcoinRegTest()
	blocks := chain(t, 21*window)
	stale := newDraft(31).on(t, p, hashOf(blocks[30]), p.Genesis.Time+31*600+1)
	s, err := sum(t, headers.Start{},
		slices.Concat(blocks[:1], blocks[100:], blocks[1:100], [][]byte{stale, blocks[7]})...)
	require.NoError(t, err)
	require.Len(t, s.Lines, 1)
	require.Equal(t, len(blocks)+1, s.Main().Blocks)
	require.Equal(t, 1, s.Again)
}

func TestCheckpointMustBeThere(t *testing.T) {
	blocks := chain(t, 10)
	s, err := sum(t, headers.Start{Height: 7, Hash: hashOf(blocks[7])}, shuffled(blocks[3:], 1)...)
	require.NoError(t, err)
	require.Len(t, s.Lines, 1)
	for _, hash := range []consensus.Hash{{1}, hashOf(blocks[6])} {
		_, err = sum(t, headers.Start{Height: 7, Hash: hash}, blocks...)
		require.ErrorIs(t, err, headers.ErrCheckpoint)
	}
}

// TestBadBlockAnywhere finds an invalid block in any order, and reports its position and height.
func TestBadBlockAnywhere(t *testing.T) {
	p := consensus.BitcoinRegTest()
	blocks := chain(t, 20)
	bad := map[*consensus.Rule][]byte{
		consensus.ErrTimeTooOld:  newDraft(11).on(t, p, hashOf(blocks[10]), p.Genesis.Time),
		ledger.ErrCoinbaseHeight: newDraft(99).on(t, p, hashOf(blocks[10]), p.Genesis.Time+11*600),
	}
	for seed := range uint64(10) {
		for rule, block := range bad {
			all := append([][]byte{block}, blocks[:11]...)
			_, err := sum(t, headers.Start{}, shuffled(all, seed)...)
			require.ErrorIs(t, err, rule)
			require.ErrorContains(t, err, "here: ")
			var e *consensus.RuleError
			require.True(t, errors.As(err, &e))
			require.Equal(t, 11, e.Height)
		}
	}
}

// TestOldBlocksSayNoHeight: before BIP 34, the height must come from the caller.
func TestOldBlocksSayNoHeight(t *testing.T) {
	blocks := chain(t, 20)
	p := consensus.BitcoinRegTest()
	p.BIP34Height = 100
	try := func(start headers.Start) (Summary, error) {
		c := NewChains(p, 1<<40, start)
		for _, raw := range blocks[5:] {
			b, err := Decode(raw)
			require.NoError(t, err)
			require.NoError(t, c.Add(b))
		}
		return c.Finish()
	}
	_, err := try(headers.Start{})
	require.ErrorIs(t, err, ErrNoPlace)
	s, err := try(headers.Start{Height: 5})
	require.NoError(t, err)
	require.Equal(t, 20, s.Main().Best.Height())
}

// TestMemoryIsBounded: an endless stream of blocks is refused.
func TestMemoryIsBounded(t *testing.T) {
	c := NewChains(consensus.BitcoinRegTest(), 1<<40, headers.Start{})
	c.blocks = maxBlocks - 1
	b, err := Decode(chain(t, 2)[2])
	require.NoError(t, err)
	require.NoError(t, c.Add(b))
	require.ErrorContains(t, c.Add(b), "more than the limit of 10000000 blocks")
}
