package consensus

import (
	"bytes"
	"iter"
	"slices"
	"sort"
)

// blocks is to the log what a []Entry would be, with positions from 0. But it keeps the entries
// encoded, many in each block of memory. So the garbage collector has no pointer to follow for each
// entry, and a long log is never copied to make room.
//
// Bytes that were appended never change, since messages and pending writes may alias them.
type blocks struct {
	list  []block // none is empty
	count int     // of all entries
	bytes int     // of all entries
}

type block struct {
	first   int // the position of its first entry
	offset  int // the bytes of all earlier blocks
	encoded []byte
	starts  []int // of its entries, in encoded
	isBatch bool  // it is one large batch, and takes no other
}

const (
	// largeBatch is the size from which appended entries become a block of their own, uncopied.
	largeBatch = 2 << 10
	// fullBlock is the size up to which a block takes small batches.
	fullBlock = 16 << 10
)

// append appends entries. Only if they are a large batch does it keep their memory.
func (bs *blocks) append(entries Entries) {
	if entries.Count == 0 {
		return
	}
	isLarge, last := entries.Size() >= largeBatch, len(bs.list)-1
	if isLarge || last < 0 || !bs.list[last].hasRoom(entries.Size()) {
		next := block{first: bs.count, offset: bs.bytes, isBatch: isLarge}
		bs.list, last = append(bs.list, next), last+1
	}
	b := &bs.list[last]
	b.starts = entries.appendStarts(b.starts, len(b.encoded))
	if isLarge {
		b.encoded = slices.Clip(entries.Encoded)
	} else {
		b.add(entries.Encoded)
	}
	bs.count += entries.Count
	bs.bytes += entries.Size()
}

// truncate keeps the first count entries.
func (bs *blocks) truncate(count int) {
	if count == bs.count {
		return
	}
	i := bs.find(count)
	b := &bs.list[i]
	end := b.start(count)
	bs.count, bs.bytes = count, b.offset+end
	if count > b.first {
		b.encoded, b.starts = slices.Clip(b.encoded[:end]), slices.Clip(b.starts[:count-b.first])
		i++
	}
	clear(bs.list[i:])
	bs.list = bs.list[:i]
}

// from returns the entries from a position on, without the memory of the others.
func (bs *blocks) from(position int) (rest blocks) {
	for part := range bs.parts(position, bs.count) {
		if rest.count == 0 && part.Size() >= largeBatch { // append would keep all of its block
			part.Encoded = bytes.Clone(part.Encoded)
		}
		rest.append(part)
	}
	return rest
}

// at returns the entry at a position.
func (bs *blocks) at(position int) Entry {
	b := &bs.list[bs.find(position)]
	return b.slice(position, position+1).First()
}

// term returns the term of the entry at a position, faster than at.
func (bs *blocks) term(position int) int {
	b := &bs.list[bs.find(position)]
	return headOf(b.encoded[b.starts[position-b.first]:]).term
}

// size returns the bytes of the entries with from ≤ position < to.
func (bs *blocks) size(from, to int) int { return bs.offset(to) - bs.offset(from) }

// parts yields the entries with from ≤ position < to, one block at a time.
func (bs *blocks) parts(from, to int) iter.Seq[Entries] {
	return func(yield func(Entries) bool) {
		for next := from; next < to; {
			b := &bs.list[bs.find(next)]
			part := b.slice(next, min(to, b.first+len(b.starts)))
			if !yield(part) {
				return
			}
			next += part.Count
		}
	}
}

// find returns the number of the block that has a position.
func (bs *blocks) find(position int) int {
	if last := len(bs.list) - 1; position >= bs.list[last].first { // the usual case
		return last
	}
	return sort.Search(len(bs.list), func(i int) bool { return bs.list[i].first > position }) - 1
}

// offset returns the bytes of all entries before a position.
func (bs *blocks) offset(position int) int {
	if position == bs.count {
		return bs.bytes
	}
	b := &bs.list[bs.find(position)]
	return b.offset + b.start(position)
}

func (b *block) hasRoom(size int) bool { return !b.isBatch && len(b.encoded)+size <= fullBlock }

// add copies a small batch into b, which grows faster than it would by append.
func (b *block) add(encoded []byte) {
	if size := len(b.encoded) + len(encoded); size > cap(b.encoded) {
		b.encoded = append(make([]byte, 0, min(2*size, fullBlock)), b.encoded...)
	}
	b.encoded = append(b.encoded, encoded...)
}

// start returns where in b the entry at a position begins, or would begin.
func (b *block) start(position int) int {
	if i := position - b.first; i < len(b.starts) {
		return b.starts[i]
	}
	return len(b.encoded)
}

func (b *block) slice(from, to int) Entries {
	end := b.start(to)
	return Entries{to - from, b.encoded[b.start(from):end:end]}
}

// entry returns the entry at index i.
func (l *log) entry(i int) Entry { return l.entries.at(l.position(i)) }

// size returns the bytes of the entries from index i to j, inclusive.
func (l *log) size(i, j int) int { return l.entries.size(l.position(i), l.position(j+1)) }

// lastWithin returns the last index up to j such that the entries from i on have at most size
// bytes, or else i.
func (l *log) lastWithin(i, j, size int) int {
	others := min(j, l.lastIndex()) - i
	return i + sort.Search(others, func(k int) bool { return l.size(i, i+k+1) > size })
}
