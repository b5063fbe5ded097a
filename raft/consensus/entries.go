package consensus

import (
	"encoding/binary"
	"iter"
	"math/bits"
	"slices"

	"6.824/raft/internal/codec"
)

// Entry is a log entry: a command and the term in which a leader received it. Data is immutable.
type Entry struct {
	Term int
	Data []byte
	// NoOp says that a leader has appended the entry itself, and that the service ignores it. With
	// data, the entry is a new [Configuration]. Without, it only gives the leader an entry of its
	// own term to commit (§8).
	NoOp bool
}

// Entries is Figure 2's entries[]. The entries are encoded in the same way in the log, in messages
// and on the disk, so a batch moves from place to place with one copy. Each has three parts:
//
//   - Term, as a varint;
//   - twice the length of Data, plus 1 for a no-op, as a varint;
//   - Data.
type Entries struct {
	Count   int
	Encoded []byte
}

// EntriesOf returns the sequence of these entries.
func EntriesOf(list ...Entry) (es Entries) {
	for _, e := range list {
		es.Encoded = slices.Grow(es.Encoded, e.Size())
		es.Add(e)
	}
	return es
}

// ParseEntries returns the entries that are encoded in b, and whether b is well-formed.
func ParseEntries(b []byte) (es Entries, ok bool) {
	es.Encoded = b
	for len(b) > 0 {
		end := headOf(b).end
		if end == 0 {
			return Entries{}, false
		}
		es.Count, b = es.Count+1, b[end:]
	}
	return es, true
}

// Add appends an entry.
func (es *Entries) Add(e Entry) {
	es.Count++
	es.Encoded = append(e.appendHead(es.Encoded, len(e.Data)), e.Data...)
}

// appendHead appends what precedes the data of e, if those have size bytes.
func (e *Entry) appendHead(b []byte, size int) []byte {
	length := uint64(size) << 1
	if e.NoOp {
		length |= 1
	}
	return binary.AppendUvarint(binary.AppendUvarint(b, uint64(e.Term)), length)
}

// Size returns the number of bytes that e adds to [Entries].
func (e Entry) Size() int { return varintSize(e.Term) + varintSize(2*len(e.Data)) + len(e.Data) }

func varintSize(v int) int { return (bits.Len64(uint64(v)|1) + 6) / 7 }

// Size returns the number of bytes of the encoding.
func (es Entries) Size() int { return len(es.Encoded) }

// PopFirst removes the first entry and returns it. Its data alias the encoding. If that is empty or
// malformed, the entry is zero.
func (es *Entries) PopFirst() Entry {
	h := headOf(es.Encoded)
	e := h.entry(es.Encoded)
	es.Count, es.Encoded = es.Count-1, es.Encoded[h.end:]
	return e
}

// First returns the first entry.
func (es Entries) First() Entry { return es.PopFirst() }

// All yields the entries with their positions, from 0.
func (es Entries) All() iter.Seq2[int, Entry] {
	return func(yield func(int, Entry) bool) {
		b := es.Encoded
		for i := range es.Count {
			h := headOf(b)
			if !yield(i, h.entry(b)) {
				return
			}
			b = b[h.end:]
		}
	}
}

// List returns the entries as a slice.
func (es Entries) List() (list []Entry) {
	parsed, _ := ParseEntries(es.Encoded) // a message may be malformed
	for _, e := range parsed.All() {
		list = append(list, e)
	}
	return list
}

// TraceValue returns what the traces of a simulation show in place of the encoding.
func (es Entries) TraceValue() any { return es.List() }

// SetTraceValue is the inverse of TraceValue, for a simulated server that lies.
func (es *Entries) SetTraceValue(list any) { *es = EntriesOf(list.([]Entry)...) }

// after returns the entries that follow the first n, and does not keep the memory of those alive.
func (es Entries) after(n int) Entries {
	for range min(n, es.Count) {
		es.PopFirst()
	}
	if n > 0 {
		es.Encoded = slices.Clone(es.Encoded)
	}
	return es
}

// appendStarts appends to starts where each entry begins, if the first begins at offset.
func (es Entries) appendStarts(starts []int, offset int) []int {
	starts = slices.Grow(starts, es.Count)
	for at := 0; at < len(es.Encoded); at += headOf(es.Encoded[at:]).end {
		starts = append(starts, offset+at)
	}
	return starts
}

// A head is the decoded numbers of an entry.
type head struct {
	term       int
	noOp       bool
	start, end int // of the data, from the beginning of the entry
}

// headOf decodes the head of the entry at the beginning of b. It is zero if b has no whole entry.
func headOf(b []byte) head {
	var term, length uint64
	var start int
	switch {
	case len(b) >= 2 && b[0]|b[1] < 0x80: // these two cases are the usual ones, and only save time
		term, length, start = uint64(b[0]), uint64(b[1]), 2
	case len(b) >= 3 && b[0]|b[2] < 0x80:
		term, length, start = uint64(b[0]), uint64(b[1]&0x7f)|uint64(b[2])<<7, 3
	default:
		in := codec.NewReader(b)
		term, length = in.Uvarint(), in.Uvarint()
		if start = len(b) - in.Len(); in.Failed() {
			return head{}
		}
	}
	if length>>1 > uint64(len(b)-start) {
		return head{}
	}
	return head{int(term), length&1 != 0, start, start + int(length>>1)}
}

// entry returns the entry at the beginning of b, whose head is h.
func (h head) entry(b []byte) Entry {
	if h.start == h.end {
		return Entry{Term: h.term, NoOp: h.noOp}
	}
	return Entry{h.term, b[h.start:h.end:h.end], h.noOp}
}
