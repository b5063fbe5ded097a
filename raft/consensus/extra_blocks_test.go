package consensus

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// memory returns the bytes that the blocks keep alive, as far as their capacities show that.
func (bs *blocks) memory() (bytes int) {
	for _, b := range bs.list {
		bytes += cap(b.encoded)
	}
	return bytes
}

// Blocks behave like a list, whatever the sizes of the batches, and never change what they have
// handed out.
func TestBlocksAreAList(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	data := make([]byte, 2*fullBlock)
	for i := range data {
		data[i] = byte(i % 251)
	}
	var bs blocks
	var list []Entry
	mostBlocks := 0
	for range 600 {
		from := r.IntN(len(list) + 1)
		to := min(from+r.IntN(8), len(list))
		shared, want := sliceOf(bs, from, to), EntriesOf(list[from:to]...)
		require.Equal(t, want.Size(), bs.size(from, to))
		switch r.IntN(12) {
		case 0:
			bs.truncate(from)
			list = list[:from]
		case 1:
			bs, list = bs.from(from), list[from:]
		default:
			var batch Entries
			for range r.IntN(4) {
				e := Entry{Term: r.IntN(300),
					Data: data[r.IntN(9):][:1+r.IntN(fullBlock>>r.IntN(12))]}
				batch.Add(e)
				list = append(list, e)
			}
			if bs.append(batch); batch.Size() < largeBatch {
				clear(batch.Encoded) // the caller may reuse it
			}
		}
		require.Equal(t, want.Count, shared.Count)
		require.True(t, bytes.Equal(want.Encoded, shared.Encoded))
		require.Equal(t, len(list), bs.count)
		for i, e := range list {
			got := bs.at(i)
			require.True(t, got.Term == e.Term && bs.term(i) == e.Term &&
				bytes.Equal(got.Data, e.Data))
		}
		require.LessOrEqual(t, bs.memory(), 2*bs.bytes)
		mostBlocks = max(mostBlocks, len(bs.list))
	}
	require.Greater(t, mostBlocks, 4)
}

// However long the log is, an append copies at most one small block.
func TestALongLogIsNotCopiedToGrow(t *testing.T) {
	var bs blocks
	batch := EntriesOf(Entry{Term: 1, Data: make([]byte, 1000)})
	for bs.bytes < 10*fullBlock {
		before := slices.Clone(bs.list)
		bs.append(batch)
		for i, b := range before {
			moved := &b.encoded[0] != &bs.list[i].encoded[0]
			require.True(t, !moved || i == len(before)-1 && len(b.encoded) < fullBlock)
		}
	}
	require.LessOrEqual(t, len(bs.list), 11)
}

func TestCompactionFreesALargeBlock(t *testing.T) {
	var bs blocks
	large := Entry{Term: 1, Data: make([]byte, largeBatch)}
	bs.append(EntriesOf(large, large, Entry{Term: 2}))
	for position := 1; position <= 2; position++ {
		rest := bs.from(position)
		require.NotSame(t, &sliceOf(bs, position, 3).Encoded[0], &rest.list[0].encoded[0])
	}
}

func TestSmallBatchesBetweenLargeOnesWasteLittleMemory(t *testing.T) {
	var bs blocks
	for range 100 {
		bs.append(EntriesOf(Entry{Term: 1, Data: make([]byte, largeBatch)}))
		bs.append(EntriesOf(Entry{Term: 1, Data: make([]byte, 10)}))
	}
	require.Less(t, bs.memory(), bs.bytes*11/10)
}

func sliceOf(bs blocks, from, to int) Entries { return (&log{entries: bs}).slice(from+1, to) }
