package disk

import "math/rand/v2"

// file holds a file's contents in chunks, so that an append does not copy the rest.
type file struct {
	chunks  [][]byte // only the last has room
	size    int      // bytes of all chunks
	durable int      // bytes that survive any crash
	created bool     // the file itself survives any crash, even if it is empty
	last    int      // bytes of the last append
}

// Chunks grow with the file, so that small files stay small and large ones have few chunks. The
// race detector maps new shadow memory for each allocation of more than 64 KiB, which is slow.
const minChunk, maxChunk = 256, 64 << 10

func (f *file) append(b []byte) {
	f.last = len(b)
	f.size += len(b)
	if n := len(f.chunks); n > 0 {
		c := f.chunks[n-1]
		room := min(cap(c)-len(c), len(b))
		f.chunks[n-1] = append(c, b[:room]...)
		b = b[room:]
	}
	for len(b) > 0 {
		c := make([]byte, 0, min(max(f.size, minChunk), maxChunk))
		n := min(cap(c), len(b))
		f.chunks = append(f.chunks, append(c, b[:n]...))
		b = b[n:]
	}
}

// sync makes the first size bytes durable. It returns how many of them were not yet.
func (f *file) sync(size int) int {
	more := max(0, size-f.durable)
	f.durable += more
	f.created = true
	return more
}

// cut shortens f to size bytes.
func (f *file) cut(size int) {
	if size >= f.size {
		return
	}
	f.last = 0
	for f.size > size {
		n := len(f.chunks) - 1
		c := f.chunks[n]
		if drop := f.size - size; drop < len(c) {
			f.chunks[n] = c[:len(c)-drop]
			f.size = size
			return
		}
		f.chunks = f.chunks[:n]
		f.size -= len(c)
	}
}

// tear draws how many bytes survive a torn crash: half of the time all but a part of the last
// append, where a reader most easily goes wrong, otherwise any prefix of what was not synced.
func (f *file) tear(r *rand.Rand) (size int) {
	from := f.durable
	if r.IntN(2) == 0 {
		from = max(from, f.size-f.last)
	}
	return from + r.IntN(f.size-from+1)
}
