package shuffle

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/mr/store"
)

// These tests write files as the package's documentation describes them, without its writer.

var littleEndian = binary.LittleEndian

func checksum(b []byte) uint32 { return crc32.Checksum(b, castagnoli) }

func encodeRecord(key string, runs ...run) []byte {
	text := func(b []byte, s string) []byte {
		return append(binary.AppendUvarint(b, uint64(len(s))), s...)
	}
	b := binary.AppendUvarint(text(nil, key), uint64(len(runs)))
	for _, r := range runs {
		b = text(binary.AppendUvarint(b, uint64(r.n)), r.value)
	}
	return b
}

// encodeFile returns a file with the records of each region in blocks of a size. With size 0, the
// file is of version 1.
func encodeFile(size int, regions ...[]byte) []byte {
	var body []byte
	var index []entry
	for _, records := range regions {
		start := len(body)
		if size == 0 {
			body = append(body, records...)
		}
		for from := 0; size > 0 && from < len(records); from += size {
			to := min(from+size, len(records))
			body = littleEndian.AppendUint32(body, uint32(to-from))
			body = littleEndian.AppendUint32(body, checksum(records[:to]))
			body = append(body, records[from:to]...)
		}
		index = append(index, entry{offset: uint64(start), length: uint64(len(body) - start),
			sum: checksum(records)})
	}
	return appendIndex(body, min(size+1, 2), index...)
}

func appendIndex(body []byte, version int, index ...entry) []byte {
	b := slices.Clone(body)
	for _, e := range index {
		b = littleEndian.AppendUint64(littleEndian.AppendUint64(b, e.offset), e.length)
		b = littleEndian.AppendUint32(b, e.sum)
	}
	sum := checksum(b[len(body):])
	b = littleEndian.AppendUint32(littleEndian.AppendUint32(b, uint32(len(index))), sum)
	return fmt.Appendf(b, "6.824mr%d", version)
}

// readPairs returns the pairs that a reduce function is given, up to the first error.
func readPairs(t *testing.T, s store.Store, names []string, region int) (pairs []pair, err error) {
	m, err := Merge(s, "temp", names, region)
	if err != nil {
		return nil, err
	}
	for m.Next() {
		func() {
			defer func() {
				if p := recover(); p != nil || m.Err() != nil {
					require.Equal(t, m.Err(), p, "Values must not return after an error")
				}
			}()
			for value := range m.Values() {
				pairs = append(pairs, pair{m.Key(), value})
			}
		}()
	}
	if m.Err() != nil {
		m.Close()
		return pairs, m.Err()
	}
	if err := m.Close(); err != nil {
		return pairs, err
	}
	return pairs, m.Close() // which does nothing
}

func readFile(t *testing.T, file []byte, region int) ([]pair, error) {
	s := newMemory(map[string][]byte{"f": file})
	pairs, err := readPairs(t, s, []string{"f"}, region)
	require.Zero(t, s.open, "open files")
	return pairs, err
}

func isPrefix(part, whole []pair) bool {
	return len(part) <= len(whole) && slices.Equal(part, whole[:len(part)])
}

// sample has numbers of several bytes, and empty strings.
func sample() (records [][]byte, pairs []pair) {
	long := strings.Repeat("k", 128)
	return [][]byte{encodeRecord("", run{"", 1}), encodeRecord("a", run{"x", 128}, run{"yz", 1}),
			encodeRecord(long, run{long + "v", 1})},
		slices.Concat([]pair{{}}, slices.Repeat([]pair{{"a", "x"}}, 128),
			[]pair{{"a", "yz"}, {long, long + "v"}})
}

// The records of a region are one byte short of whole blocks, fill them, and exceed them.
func TestFilesHaveTheDocumentedFormat(t *testing.T) {
	cfg := Config{Reduces: 5, Partition: func(key string, _ int) int { return int(key[0] - '0') }}
	overhead := len(encodeRecord("1", run{strings.Repeat("v", blockSize), 1})) - blockSize
	for _, size := range []int{blockSize - 1, blockSize, blockSize + 1, 3 * blockSize} {
		value := strings.Repeat("v", size-overhead)
		s := newMemory(nil)
		collect(t, s, cfg, []pair{{"3b", "x"}, {"1", value}, {"3b", "x"}, {"3a", ""}, {"3b", "y"}})
		regions := [][]byte{nil, encodeRecord("1", run{value, 1}), nil,
			append(encodeRecord("3a", run{"", 1}),
				encodeRecord("3b", run{"x", 2}, run{"y", 1})...), nil}
		require.Zero(t, bytes.Compare(encodeFile(blockSize, regions...), s.files["m0"]), size)
		for _, file := range [][]byte{s.files["m0"], encodeFile(0, regions...)} {
			pairs, err := readFile(t, file, 1)
			require.NoError(t, err)
			require.Equal(t, []pair{{"1", value}}, pairs)
			pairs, err = readFile(t, file, 4)
			require.NoError(t, err)
			require.Empty(t, pairs)
		}
	}
}

func TestBlocksMayEndAtAnyByte(t *testing.T) {
	records, want := sample()
	region := slices.Concat(records...)
	for size := range len(region) + 1 {
		got, err := readFile(t, encodeFile(size, nil, region), 1)
		require.NoError(t, err, size)
		require.True(t, slices.Equal(want, got), "blocks of %d bytes: %q", size, got)
	}
}

// The checksums are right, so only the reader of records can notice.
func TestRegionThatEndsInARecordIsTorn(t *testing.T) {
	records, all := sample()
	var before []byte
	for _, record := range records {
		for n := 1; n < len(record); n++ {
			for _, size := range []int{0, 3, blockSize} {
				got, err := readFile(t, encodeFile(size, slices.Concat(before, record[:n])), 0)
				require.ErrorIs(t, err, ErrTorn, "%d bytes of %q", n, record)
				require.True(t, isPrefix(got, all), "%q", got)
			}
		}
		before = append(before, record...)
	}
}

func TestNoCorruptByteReachesReduce(t *testing.T) {
	region := append(encodeRecord("a", run{"1", 2}, run{"22", 1}),
		encodeRecord("b", run{"3", 1})...)
	all := []pair{{"a", "1"}, {"a", "1"}, {"a", "22"}, {"b", "3"}}
	for _, size := range []int{0, 1, 5} {
		file := encodeFile(size, region)
		for i := range file {
			corrupt := slices.Clone(file)
			corrupt[i] ^= 1 << (i % 8)
			for _, b := range [][]byte{corrupt, file[:i], file[i+1:]} {
				got, err := readFile(t, b, 0)
				require.ErrorIs(t, err, ErrTorn, "byte %d with blocks of %d", i, size)
				require.True(t, isPrefix(got, all), "%q", got)
			}
		}
	}
}

// The reader must not allocate, or read, what such a file asks for.
func TestImpossibleSizesAreTorn(t *testing.T) {
	record := encodeRecord("a", run{"1", 1})
	block := encodeFile(blockSize, record)[:blockHead+len(record)]
	size, sum := uint64(len(block)), checksum(record)
	large := encodeRecord("a", run{strings.Repeat("v", blockSize), 1})
	for _, test := range []struct {
		reason string
		file   []byte
	}{
		{"only 15 bytes", make([]byte, tailSize-1)},
		{"no valid trailer", appendIndex(nil, 2)},
		{"no valid trailer", appendIndex(block, 3, entry{length: size, sum: sum})},
		{"beyond the end", appendIndex(block, 2, entry{offset: size + 1})},
		{"beyond the end", appendIndex(block, 2, entry{offset: 1, length: size})},
		{"invalid block size 6", appendIndex(block, 2, entry{length: size - 1, sum: sum})},
		{"invalid block size 0",
			appendIndex(append(make([]byte, blockHead), block...), 2,
				entry{length: blockHead + size, sum: sum})},
		{"invalid block size 32769", encodeFile(blockSize+1, large)},
		{"blocks are missing", appendIndex(block, 2, entry{length: size, sum: sum + 1})},
		{"blocks are missing", appendIndex(block, 2, entry{length: size, sum: sum - 1})},
		{"invalid number", encodeFile(4, append(bytes.Repeat([]byte{0x80}, 10), 0, 0))},
		{"unexpected EOF", encodeFile(4, binary.AppendUvarint(nil, 1<<60))},
	} {
		_, err := readFile(t, test.file, 0)
		require.ErrorIs(t, err, ErrTorn, test.reason)
		require.ErrorContains(t, err, test.reason)
	}
}
