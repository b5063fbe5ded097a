package disk

// A file holds the contents of a simulated file. The contents are stored in chunks, so that an
// append does not copy the existing data.
type file struct {
	chunks         [][]byte // only the last chunk has spare capacity
	size           int      // total length of the chunks
	durableSize    int      // length of the prefix that survives any crash
	existsDurably  bool     // whether the file survives a crash even if it is empty
	lastAppendSize int      // length of the most recent append
}

// Chunks grow with the file, so that small files stay small and large files have few chunks.
const (
	minChunkBytes = 256
	// Larger allocations are slow under the race detector, which maps shadow memory for each.
	maxChunkBytes = 64 << 10
)

// newDurableFile returns a synced file that contains a copy of data.
func newDurableFile(data []byte) *file {
	f := &file{}
	f.append(data)
	f.sync(f.size)
	return f
}

// append adds a copy of data to the end of f.
func (f *file) append(data []byte) {
	f.lastAppendSize = len(data)
	f.size += len(data)
	if n := len(f.chunks); n > 0 {
		chunk := f.chunks[n-1]
		room := min(cap(chunk)-len(chunk), len(data))
		f.chunks[n-1] = append(chunk, data[:room]...)
		data = data[room:]
	}
	for len(data) > 0 {
		chunk := make([]byte, 0, min(max(f.size, minChunkBytes), maxChunkBytes))
		n := min(cap(chunk), len(data))
		f.chunks = append(f.chunks, append(chunk, data[:n]...))
		data = data[n:]
	}
}

// sync makes the first size bytes durable, and returns how many of them were not durable before.
func (f *file) sync(size int) int {
	flushed := max(0, size-f.durableSize)
	f.durableSize += flushed
	f.existsDurably = true
	return flushed
}

// truncate shortens f to at most size bytes.
func (f *file) truncate(size int) {
	if size >= f.size {
		return
	}
	f.lastAppendSize = 0
	for f.size > size {
		last := len(f.chunks) - 1
		chunk := f.chunks[last]
		if excess := f.size - size; excess < len(chunk) {
			f.chunks[last] = chunk[:len(chunk)-excess]
			f.size = size
			return
		}
		f.chunks = f.chunks[:last]
		f.size -= len(chunk)
	}
}
