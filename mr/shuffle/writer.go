package shuffle

import (
	"bufio"
	"encoding/binary"
	"errors"
	"hash/crc32"

	"6.824/mr/store"
)

const (
	// If the format changes, raise the version of mr's journal too. Otherwise an older worker
	// would mistake the new output for a torn file.
	magic     = "6.824mr2"
	entrySize = 8 + 8 + 4
	tailSize  = 4 + 4 + len(magic)
	blockHead = 4 + 4
	blockSize = 32 << 10 // maximum bytes of records in a block
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// entry is the position of a region in the file.
type entry struct {
	offset, length uint64
	sum            uint32 // of its records
	v1             bool   // the file is of version 1
}

// writer writes an output file, region by region.
type writer struct {
	f       store.Sink
	buf     *bufio.Writer
	block   []byte  // space for a block's header, then unwritten records
	n       uint64  // bytes written
	current int     // the region that is being written
	regions []entry // the index
	closed  bool
}

func newWriter(f store.Sink, regions int) *writer {
	return &writer{
		f: f, buf: bufio.NewWriterSize(f, 64<<10), regions: make([]entry, regions),
		block: make([]byte, blockHead, 4<<10),
	}
}

// region begins a region. Regions must be written in order.
func (w *writer) region(p int) {
	for ; w.current < p; w.current++ {
		w.flush()
		w.regions[w.current+1].offset = w.n
	}
}

// record writes a key with some of its values.
func (w *writer) record(key string, runs []run) {
	w.text(key)
	w.block = binary.AppendUvarint(w.block, uint64(len(runs)))
	for _, r := range runs {
		w.block = binary.AppendUvarint(w.block, uint64(r.n))
		w.text(r.value)
	}
}

// text writes a string after its length, and each block as soon as it is full.
func (w *writer) text(s string) {
	w.block = binary.AppendUvarint(w.block, uint64(len(s)))
	for len(w.block)+len(s) >= blockHead+blockSize {
		n := max(0, blockHead+blockSize-len(w.block))
		w.block, s = append(w.block, s[:n]...), s[n:]
		w.writeBlock(blockSize)
	}
	w.block = append(w.block, s...)
}

// flush writes the last, incomplete block of a region.
func (w *writer) flush() {
	if n := len(w.block) - blockHead; n > 0 {
		w.writeBlock(n)
	}
}

// writeBlock writes the first n bytes of the unwritten records as a block.
func (w *writer) writeBlock(n int) {
	s, b := &w.regions[w.current], w.block[:blockHead+n]
	s.sum = crc32.Update(s.sum, castagnoli, b[blockHead:])
	s.length += uint64(len(b))
	binary.LittleEndian.PutUint32(b, uint32(n))
	binary.LittleEndian.PutUint32(b[4:], s.sum)
	w.put(b)
	w.block = append(w.block[:blockHead], w.block[blockHead+n:]...)
}

func (w *writer) put(b []byte) {
	w.n += uint64(len(b))
	w.buf.Write(b) // it keeps its first error, for Flush
}

// close writes the index and closes the file. It returns the file's size.
func (w *writer) close() (int64, error) {
	w.region(len(w.regions) - 1)
	w.flush()
	var index []byte
	for _, s := range w.regions {
		index = binary.LittleEndian.AppendUint64(index, s.offset)
		index = binary.LittleEndian.AppendUint64(index, s.length)
		index = binary.LittleEndian.AppendUint32(index, s.sum)
	}
	sum := crc32.Checksum(index, castagnoli)
	index = binary.LittleEndian.AppendUint32(index, uint32(len(w.regions)))
	index = binary.LittleEndian.AppendUint32(index, sum)
	w.put(append(index, magic...))
	w.closed = true
	return int64(w.n), errors.Join(w.buf.Flush(), w.f.Close())
}

// abandon closes the file of an output that was not completed, unless it is closed already.
func (w *writer) abandon() {
	if !w.closed {
		w.closed = true
		w.f.Close()
	}
}
