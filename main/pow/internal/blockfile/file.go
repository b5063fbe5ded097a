package blockfile

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// MaxBlock is the maximal size of a block in bytes, witnesses included (MAX_BLOCK_SERIALIZED_SIZE
// in Bitcoin Core).
const MaxBlock = 4_000_000

// Key obfuscates the files of Bitcoin Core since version 28: byte i of a file is XORed with byte i
// modulo 8 of the key, which is in xor.dat beside them. The zero Key changes nothing.
type Key [8]byte

// ErrTruncated means that a file ends within a block.
var ErrTruncated = errors.New("the file ends within a block")

// File reads the blocks of one file, in the order in which a node has received them, which is not
// that of the chain. Use [NewFile].
type File struct {
	in      *bufio.Reader
	magic   [4]byte
	key     Key
	at      int64
	skipped int64
	block   []byte
}

// NewFile returns a reader for a file of the network with the given magic.
func NewFile(r io.Reader, magic [4]byte, key Key) *File {
	return &File{in: bufio.NewReaderSize(r, 1<<20), magic: magic, key: key}
}

// Next returns the next block and its offset, or io.EOF after the last one. The bytes are valid
// until the next call. The error is [ErrTruncated] if the file ends within a block.
//
// There may be other bytes between blocks: a file grows in steps of 16 MB of zeros, and after a
// crash a node overwrites its last blocks with others. Like Bitcoin Core when it reindexes, Next
// skips to the next magic.
func (f *File) Next() (block []byte, offset int64, err error) {
	for {
		raw, err := f.in.Peek(8)
		if len(raw) < 8 {
			if err != io.EOF {
				return nil, f.at, err
			}
			f.skip(raw)
			return nil, f.at, io.EOF
		}
		head := [8]byte(raw)
		f.key.apply(head[:], f.at)
		size := binary.LittleEndian.Uint32(head[4:])
		if [4]byte(head[:4]) == f.magic && size > 80 && size <= MaxBlock {
			f.in.Discard(8)
			f.at += 8
			return f.take(int(size))
		}
		f.skip(raw[:1])
	}
}

// skip skips bytes between blocks. Zeros are padding, obfuscated or not.
func (f *File) skip(raw []byte) {
	for _, b := range raw {
		if b != 0 && b != f.key[f.at%8] {
			f.skipped++
		}
		f.at++
	}
	f.in.Discard(len(raw))
}

func (f *File) take(size int) (block []byte, offset int64, err error) {
	offset = f.at
	if cap(f.block) < size {
		f.block = make([]byte, size, max(size, 1<<20))
	}
	block = f.block[:size]
	n, err := io.ReadFull(f.in, block)
	f.at += int64(n)
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return nil, offset, fmt.Errorf("%w, after %d of %d bytes", ErrTruncated, n, size)
	}
	if err != nil {
		return nil, offset, err
	}
	f.key.apply(block, offset)
	return block, offset, nil
}

// Skipped returns the number of bytes so far that were neither blocks nor padding.
func (f *File) Skipped() int64 { return f.skipped }

// apply obfuscates b or restores it: it is its own inverse. offset is that of b in its file.
func (k Key) apply(b []byte, offset int64) {
	if k == (Key{}) {
		return
	}
	var turned Key
	for i := range turned {
		turned[i] = k[(offset+int64(i))%8]
	}
	word := binary.LittleEndian.Uint64(turned[:])
	for ; len(b) >= 8; b = b[8:] {
		binary.LittleEndian.PutUint64(b, binary.LittleEndian.Uint64(b)^word)
	}
	for i := range b {
		b[i] ^= turned[i]
	}
}
