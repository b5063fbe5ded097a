package files

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"math"

	"6.824/labgob/format"
	"6.824/labgob/wal"
)

// A file on disk is a header, the contents from byte 4096 on, and zeros. Appends overwrite the
// zeros, so most syncs keep the file's size, and need not wait for the file system's journal.
//
// The price is that a power failure may keep any of the sectors of a sync, and not only a prefix.
// So each sync also rewrites the header, which describes the batch of appends that it makes
// durable. If the header survives and sectors of the batch still end in zeros where it has data,
// the sync has not returned, and the whole batch is dropped. Any other mismatch is damage.
//
// The header is one record of package wal, and lies within one sector, which a disk writes whole
// or not at all:
//
//	"6.824wal" version (1 byte) start end filled (8 bytes each) checksum (4 bytes) carried
//
// While the last appends fit into that sector, the header carries them, and a sync writes nothing
// else. Its batch is then empty, and the carried bytes are the contents just before start. The
// first append that does not fit writes them to their place. The header of that sync still carries
// them, since it may survive without the other sectors.
//
// Numbers are little-endian. The version is 1 if nothing is carried, and otherwise 2. Later
// versions must keep the record up to its version.
const (
	magic         = "6.824wal"
	formatVersion = 2
	headerBody    = len(magic) + 1 + 3*8 + 4 // without the carried bytes
	maxCarried    = sectorSize - wal.Overhead - headerBody
	sectorSize    = 512
	contentsAt    = 4096 // so that the header has a page of its own
)

var (
	castagnoli = crc32.MakeTable(crc32.Castagnoli)
	le         = binary.LittleEndian
	zeros      [256 << 10]byte
)

// A batch is the appends of one sync. All contents before it were durable when it began.
type batch struct {
	start, end int64  // offsets in the contents
	filled     int64  // its bytes, except the zeros with which it ends in each sector
	sum        uint32 // its CRC-32C
	filledTo   int64  // where the last of those bytes ends; not stored
}

func emptyBatch(at int64) batch { return batch{start: at, end: at} }

func (b *batch) add(p []byte) {
	b.sum = crc32.Update(b.sum, castagnoli, p)
	for len(p) > 0 {
		sector := b.end - b.end%sectorSize
		n := min(int(sector+sectorSize-b.end), len(p))
		if data := bytes.TrimRight(p[:n], "\x00"); len(data) > 0 {
			to := b.end + int64(len(data))
			b.filled, b.filledTo = b.filled+to-max(b.filledTo, sector, b.start), to
		}
		b.end, p = b.end+int64(n), p[n:]
	}
}

// header returns the header of a file whose last batch is b, reusing the memory of buf.
func (b *batch) header(buf, carried []byte) []byte {
	buf = append(append(wal.Begin(buf[:0]), magic...), versionFor(carried))
	for _, n := range [...]int64{b.start, b.end, b.filled} {
		buf = le.AppendUint64(buf, uint64(n))
	}
	buf = append(le.AppendUint32(buf, b.sum), carried...)
	buf, _ = wal.End(buf, 0) // End fails only for a record that is far larger than a header
	return buf
}

func versionFor(carried []byte) byte {
	if len(carried) == 0 {
		return 1
	}
	return formatVersion
}

// parseHeader parses the first sector of a file.
func parseHeader(sector []byte) (b batch, carried []byte, err error) {
	body, err := wal.First(sector)
	if err != nil {
		return b, nil, fmt.Errorf("header: %w", err)
	}
	rest, ok := bytes.CutPrefix(body, []byte(magic))
	if !ok || len(rest) == 0 {
		return b, nil, damage(0, errors.New("not a header"))
	}
	if err := format.Check("log file", int(rest[0]), formatVersion); err != nil {
		return b, nil, err
	}
	carried = body[min(headerBody, len(body)):]
	if len(body) < headerBody || rest[0] != versionFor(carried) {
		return b, nil, damage(0, fmt.Errorf("header v%d of %d bytes", rest[0], len(body)))
	}
	number := func(i int) int64 { return int64(le.Uint64(rest[1+8*i:])) }
	b = batch{start: number(0), end: number(1), filled: number(2), sum: le.Uint32(rest[25:])}
	if b.start < int64(len(carried)) || b.end < b.start || b.end > math.MaxInt-contentsAt {
		return b, nil, damage(0, fmt.Errorf("header with a batch from %d to %d", b.start, b.end))
	}
	return b, carried, nil
}

func damage(offset int64, err error) error {
	return &wal.CorruptError{Offset: int(offset), Err: err}
}
