package blockfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

func TestWhichSizesBeginABlock(t *testing.T) {
	for size, want := range map[uint32]error{
		80: nil, 81: ErrTruncated, MaxBlock: ErrTruncated, MaxBlock + 1: nil,
	} {
		head := binary.LittleEndian.AppendUint32(magic[:4:4], size)
		_, _, _, err := readAll(bytes.NewReader(head), Key{})
		require.ErrorIs(t, err, want, size)
		head[0]++
		_, _, _, err = readAll(bytes.NewReader(head), Key{})
		require.NoError(t, err)
	}
}

func TestFailedReadInAFrameOrABlockIsReported(t *testing.T) {
	file := frame(make([]byte, 81))
	for _, n := range []int{7, 8, len(file) - 1} {
		broken := io.MultiReader(bytes.NewReader(file[:n]), iotest.ErrReader(io.ErrClosedPipe))
		block, _, err := NewFile(broken, magic, Key{}).Next()
		require.Nil(t, block)
		require.ErrorIs(t, err, io.ErrClosedPipe, n)
	}
}

// Byte i of a file is XORed with byte i modulo 8 of the key, in blocks and in padding.
func TestKeyAppliesAtEveryOffset(t *testing.T) {
	key := Key{1, 2, 3, 4, 5, 6, 7, 8}
	var file []byte
	var want [][]byte
	for size := 81; size < 90; size++ {
		want = append(want, bytes.Repeat([]byte{byte(size)}, size))
		file = slices.Concat(file, frame(want[len(want)-1]), make([]byte, 3))
	}
	for i := range file {
		file[i] ^= key[i%8]
	}
	blocks, _, skipped, err := readAll(bytes.NewReader(file), key)
	require.NoError(t, err)
	require.Equal(t, want, blocks)
	require.Zero(t, skipped)
}

func TestBufferIsReused(t *testing.T) {
	f := NewFile(bytes.NewReader(bytes.Repeat(frame(make([]byte, 81)), 2)), magic, Key{})
	first, _, _ := f.Next()
	second, _, _ := f.Next()
	require.Same(t, &first[0], &second[0])
}

func TestEveryPrefixOfABlockIsRefused(t *testing.T) {
	raw := chain(t, 1)[1]
	for n := range raw {
		_, err := Decode(raw[:n:n])
		require.ErrorIs(t, err, ledger.ErrDecode, n)
		require.ErrorContains(t, err, "the block ends after", n)
		if n >= consensus.HeaderSize {
			require.ErrorContains(t, err, hashOf(raw).String())
		}
	}
}

func TestCountsOfEveryWidth(t *testing.T) {
	for _, count := range [][]byte{{0xfc}, {0xfd, 0xfc, 0}, {0xfe, 0xfc, 0, 0, 0},
		{0xff, 0xfc, 0, 0, 0, 0, 0, 0, 0}} {
		b := slices.Concat(count, make([]byte, 2*0xfc))
		r := &reader{b: b}
		require.Equal(t, 0xfc, r.count(2))
		require.Len(t, r.b, 2*0xfc)
		r = &reader{b: b[:len(b)-1]}
		require.Zero(t, r.count(2))
		require.Nil(t, r.take(1), "a bad reader goes on")
	}
}

func TestPartsOfATransaction(t *testing.T) {
	input := func(spent []byte, script byte) []byte {
		return slices.Concat(spent, []byte{1, script}, make([]byte, 4))
	}
	decode := func(middle ...[]byte) tx {
		r := &reader{b: slices.Concat(make([]byte, 4), slices.Concat(middle...), make([]byte, 4))}
		got := r.tx()
		require.False(t, r.bad)
		require.Empty(t, r.b)
		return got
	}
	two := decode([]byte{2}, input(nullOutPoint, 7), input(nullOutPoint, 8), []byte{0})
	require.False(t, two.coinbase)
	require.Equal(t, []byte{7}, two.script)
	require.Nil(t, decode([]byte{1}, input(bytes.Repeat([]byte{1}, 36), 7), []byte{0}).witness)
	require.Nil(t, decode([]byte{0, 0}).witness, "no inputs and no outputs are no marker")

	full := slices.Concat(commitmentHead, make([]byte, 32))
	for i, script := range [][]byte{full, append(full[:38:38], 1), full[:37], spoil(full, 5)} {
		got := decode([]byte{1}, input(nullOutPoint, 7), []byte{1}, make([]byte, 8),
			[]byte{byte(len(script))}, script)
		require.Equal(t, i < 2, got.commitment != nil, i)
	}
}

func TestWitnessOfACoinbaseIsOneItemOf32Bytes(t *testing.T) {
	good := append([]byte{1, 32}, make([]byte, 32)...)
	for i, witness := range [][]byte{good, good[:33], append(good[:34:34], 0), spoil(good, 0),
		spoil(good, 1), append([]byte{0}, good[1:]...), append([]byte{1, 31}, good[2:]...)} {
		err := new(Block).checkWitness(&tx{witness: witness, commitment: []byte{1}}, nil)
		require.Equal(t, i > 0, errors.Is(err, ErrWitnessNonce), i)
	}
}

func TestSoftForksBeginAtTheirHeights(t *testing.T) {
	p := &consensus.Params{BIP34Height: 10, SegwitHeight: 5}
	require.NoError(t, (&Block{}).Check(p, 9))
	require.ErrorIs(t, (&Block{}).Check(p, 10), ledger.ErrCoinbaseHeight)
	require.ErrorIs(t, (&Block{witnesses: true}).Check(p, 4), ErrWitness)
	require.NoError(t, (&Block{witnesses: true}).Check(p, 5))
	require.NoError(t, (&Block{witness: ErrWitnessNonce}).Check(p, 4))
	require.ErrorIs(t, (&Block{witness: ErrWitnessNonce}).Check(p, 5), ErrWitnessNonce)
}

// A coinbase states a height only in the shortest form, and only where BIP 34 applies.
func TestClaimedHeights(t *testing.T) {
	claimed := func(script []byte, version int32, bip34 int) int {
		b := Block{Header: consensus.Header{Version: version}}
		b.scriptSize = copy(b.script[:], script)
		return b.ClaimedHeight(&consensus.Params{BIP34Height: bip34})
	}
	for _, height := range []int{1, 16, 17, 127, 128, 32768, 1 << 23, 1<<31 - 2} {
		script := pushHeight(height)
		require.Equal(t, height, claimed(script, 2, height))
		require.Equal(t, -1, claimed(script, 1, height))
		require.Equal(t, -1, claimed(script, 2, height+1))
		require.Equal(t, -1, claimed(script[:len(script)-1], 2, 0))
	}
	for _, script := range [][]byte{{0}, {0x50}, {0x61}, {1, 16}, {5, 0, 0, 0, 0, 1}, {0x4c}} {
		require.Equal(t, -1, claimed(script, 2, 0), "%x", script)
	}
}

// lineOf returns a line from one height to another.
func lineOf(t *testing.T, from, to int) *Line {
	p := consensus.BitcoinRegTest()
	h := p.Genesis
	c := headers.NewChainFrom(p, 1<<40, from, &h)
	for c.Height() < to {
		h.Version, h.Prev, h.Time = 4, h.Hash(), h.Time+1
		for p.CheckWork(&h, h.Hash()) != nil {
			h.Nonce++
		}
		require.NoError(t, c.Append(&h))
	}
	return &Line{Best: *c}
}

// A gap is explained by the order of storage if it is within the window of either end.
func TestGapsAtTheirBounds(t *testing.T) {
	const far = 9000
	for i, c := range []struct {
		lines   [][2]int
		noPlace int
		want    []Gap
	}{
		{},
		{lines: [][2]int{{5, 9}, {6, 9}, {7, 8}}},
		{lines: [][2]int{{0, 0}, {2, 2}}, want: []Gap{{From: 1, To: 1, AtEnd: true}}},
		{lines: [][2]int{{5, 5}, {window + 6, window + 6}},
			want: []Gap{{From: 6, To: window + 5, AtStart: true, AtEnd: true}}},
		{lines: [][2]int{{5, 5}, {window + 7, window + 7}},
			want: []Gap{{From: 6, To: window + 6}}},
		{lines: [][2]int{{5, 5}, {6, 7}}, want: []Gap{{5, 5, true, false, true}}},
		{lines: [][2]int{{5, 6}, {7, 7}}, want: []Gap{{6, 6, false, false, true}}},
		{lines: [][2]int{{5, 7}, {5, 8}}, want: []Gap{{4, 4, false, false, true}}},
		{lines: [][2]int{{5, 5}, {7, 8}, {far, far}},
			want: []Gap{{From: 6, To: 6, AtStart: true}, {From: 9, To: far - 1}}},
		{[][2]int{{5, 6}}, window, []Gap{{From: 7, To: -1, AtEnd: true}}},
		{[][2]int{{5, 6}}, window + 1, []Gap{{From: 7, To: -1}}},
	} {
		s := Summary{NoPlace: c.noPlace}
		for _, l := range c.lines {
			s.Lines = append(s.Lines, lineOf(t, l[0], l[1]))
		}
		require.Equal(t, c.want, s.gaps(), i)
	}
	for want, g := range map[string]Gap{
		"missing block at height 0":                   {},
		"missing blocks at heights 1 to 2":            {From: 1, To: 2},
		"missing block at height 1, and perhaps more": {From: 1, To: -1},
		"missing block at height 1: the block there is not the parent of the next one": {
			From: 1, To: 1, unlinked: true},
	} {
		require.EqualError(t, g.Err(), want)
	}
}

func TestFirstOfEqualForksIsTheBest(t *testing.T) {
	p := consensus.BitcoinRegTest()
	blocks := chain(t, 2)
	rival := newDraft(2).on(t, p, hashOf(blocks[1]), p.Genesis.Time+1201)
	s, err := sum(t, headers.Start{}, append(blocks, rival)...)
	require.NoError(t, err)
	_, tip := s.Main().Best.Tip()
	require.Equal(t, hashOf(blocks[2]), tip)

	// Without their parent, they are two lines, whose order does not depend on the input's.
	s, err = sum(t, headers.Start{}, blocks[2], rival)
	require.NoError(t, err)
	require.Same(t, s.Lines[0], s.Main())
	other, err := sum(t, headers.Start{}, rival, blocks[2])
	require.NoError(t, err)
	require.Equal(t, s, other)

	s, err = sum(t, headers.Start{})
	require.NoError(t, err)
	require.Nil(t, s.Main())
}

// The hash of a block does not cover its witnesses, so each copy is checked.
func TestSecondCopyOfABlockIsChecked(t *testing.T) {
	blocks := chain(t, 1)
	_, err := sum(t, headers.Start{}, append(blocks, spoil(blocks[1], len(blocks[1])-20))...)
	require.ErrorIs(t, err, ErrWitnessRoot)
}

// Blocks that state no height get theirs from a checkpoint on their chain, or else are counted.
func TestCheckpointPlacesItsAncestors(t *testing.T) {
	blocks := chain(t, 12)
	p := consensus.BitcoinRegTest()
	p.BIP34Height = 100
	c := NewChains(p, 1<<40, headers.Start{Height: 5, Hash: hashOf(blocks[5])})
	for _, raw := range shuffled(slices.Concat(blocks[2:8], blocks[10:]), 1) {
		b, err := Decode(raw)
		require.NoError(t, err)
		require.NoError(t, c.Add(b))
	}
	s, err := c.Finish()
	require.NoError(t, err)
	best := s.Main().Best
	require.Equal(t, []int{2, 7, 3}, []int{best.From(), best.Height(), s.NoPlace})
}

func TestOnlySomeBlocksKeepTheirChains(t *testing.T) {
	c := NewChains(consensus.BitcoinRegTest(), 1<<40, headers.Start{})
	for height, raw := range chain(t, 2*stride+1) {
		b, err := Decode(raw)
		require.NoError(t, err)
		require.NoError(t, c.Add(b))
		require.Equal(t, height%stride == 0, c.known[b.Hash].saved != nil)
		require.Empty(t, c.waiting)
	}
}

func TestLongerOfTwoLinesFromOneHeightComesFirst(t *testing.T) {
	p := consensus.BitcoinRegTest()
	blocks := chain(t, 3)
	for later := range uint32(6) { // so that the rival's hash is lower, too
		rival := newDraft(2).on(t, p, hashOf(blocks[1]), p.Genesis.Time+1201+later)
		s, err := sum(t, headers.Start{}, rival, blocks[2], blocks[3])
		require.NoError(t, err)
		require.Equal(t, 3, s.Lines[0].Best.Height())
		require.Empty(t, s.Gaps)
	}
}

func TestCheckpointIsAtExactlyItsHeight(t *testing.T) {
	blocks := chain(t, 3)
	for height := 1; height <= 3; height++ {
		_, err := sum(t, headers.Start{Height: height, Hash: hashOf(blocks[2])}, blocks...)
		require.Equal(t, height != 2, errors.Is(err, headers.ErrCheckpoint))
	}
	_, err := sum(t, headers.Start{Height: 2})
	require.NoError(t, err, "without a hash, no block is required")
}
