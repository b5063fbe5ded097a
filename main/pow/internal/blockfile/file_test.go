package blockfile

import (
	"bytes"
	"encoding/binary"
	"io"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
)

var magic = consensus.BitcoinRegTest().Magic

func frame(b []byte) []byte {
	return append(binary.LittleEndian.AppendUint32(magic[:4:4], uint32(len(b))), b...)
}

func readAll(r io.Reader, key Key) (blocks [][]byte, offsets []int64, skipped int64, err error) {
	f := NewFile(r, magic, key)
	for {
		b, at, err := f.Next()
		if err == io.EOF {
			return blocks, offsets, f.Skipped(), nil
		}
		if err != nil {
			return blocks, offsets, f.Skipped(), err
		}
		blocks, offsets = append(blocks, bytes.Clone(b)), append(offsets, at)
	}
}

// TestFrames skips everything that real files contain between blocks, obfuscated or not.
func TestFrames(t *testing.T) {
	a, b := bytes.Repeat([]byte{1}, 100), bytes.Repeat([]byte{2}, 333)
	for _, key := range []Key{{}, {0xde, 0xad, 0xbe, 0xef, 1, 2, 3, 4}} {
		hide := func(parts ...[]byte) []byte {
			all := bytes.Join(parts, nil)
			key.apply(all, 0)
			return all
		}
		file := append(hide(frame(a), frame(b)), make([]byte, 5000)...) // zeros are not obfuscated
		blocks, offsets, skipped, err := readAll(bytes.NewReader(file), key)
		require.NoError(t, err)
		require.Equal(t, [][]byte{a, b}, blocks)
		require.Equal(t, []int64{8, 116}, offsets)
		require.Zero(t, skipped)

		// The rest of an overwritten block, which contains a false magic.
		junk := append(bytes.Repeat([]byte{9}, 50), magic[:]...)
		file = hide(frame(a), junk, frame(b), []byte("end"))
		blocks, offsets, skipped, err = readAll(iotest.HalfReader(bytes.NewReader(file)), key)
		require.NoError(t, err)
		require.Equal(t, [][]byte{a, b}, blocks)
		require.Equal(t, []int64{8, 108 + 54 + 8}, offsets)
		require.EqualValues(t, 57, skipped)

		blocks, _, _, err = readAll(bytes.NewReader(file[:108+54+100]), key)
		require.ErrorIs(t, err, ErrTruncated)
		require.ErrorContains(t, err, "after 92 of 333 bytes")
		require.Len(t, blocks, 1)
	}
	_, _, _, err := readAll(iotest.ErrReader(io.ErrClosedPipe), Key{})
	require.ErrorIs(t, err, io.ErrClosedPipe)
	blocks, _, _, err := readAll(bytes.NewReader(make([]byte, 1<<20)), Key{})
	require.NoError(t, err)
	require.Empty(t, blocks)
}
