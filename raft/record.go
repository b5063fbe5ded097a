package raft

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"iter"
	"math"

	"6.824/labgob/format"
	"6.824/labgob/wal"
	"6.824/raft/consensus"
)

// The state on disk is a log of package wal. Each record has the changes of one batch of events,
// so that a crash preserves either all of them or none: there is never a term without its vote, or
// an entry without its term.
//
//	body    = 'B' version base hard entries                 the base: only the first record
//	        | 'A' first entries | 'H' hard [first entries]  an append
//	        | 'L' length label append                       an append with a new label
//	base    = snapshotIndex snapshotTerm snapshotSize checksum  of the snapshot (4 bytes)
//	          length members                                empty unless they have changed
//	          length label                                  whose disk this is: see label.encode
//	hard    = term votedFor+1
//	entries = any number, up to the end of the body: term 2*length+noOp data
//
// The checksum (CRC-32C) is little-endian; all other numbers are varints.
//
// The base is a complete state, whose entries start after the snapshot. It is written with
// Storage.Replace, and so can't be torn. All other records are appended. Their entries replace
// those from index first on.
//
// Later versions must keep the base record up to its version, so that this one can refuse them.

const (
	kindBase      = 'B'
	kindAppend    = 'A'
	kindHard      = 'H'
	kindLabel     = 'L'
	formatVersion = 4
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// A base identifies the snapshot that precedes the log.
type base struct {
	index, term int
	size        int    // of the snapshot, in bytes
	sum         uint32 // its CRC-32C
	members     []byte // see consensus.Snapshot
	label       []byte // the latest one, encoded
}

// openRecord starts a record, reusing the memory of buf.
func openRecord(buf []byte, kind byte) []byte {
	return append(wal.Begin(buf[:0]), kind)
}

// closeRecord completes rec.
func closeRecord(rec []byte) ([]byte, error) { return wal.End(rec, 0) }

func appendBase(rec []byte, b base) []byte {
	rec = append(rec, formatVersion)
	rec = binary.AppendUvarint(rec, uint64(b.index))
	rec = binary.AppendUvarint(rec, uint64(b.term))
	rec = binary.AppendUvarint(rec, uint64(b.size))
	rec = binary.LittleEndian.AppendUint32(rec, b.sum)
	return appendBytes(appendBytes(rec, b.members), b.label)
}

func appendBytes(rec, b []byte) []byte { return append(appendInts(rec, len(b)), b...) }

func appendHard(rec []byte, h consensus.HardState) []byte {
	rec = binary.AppendUvarint(rec, uint64(h.Term))
	return binary.AppendUvarint(rec, uint64(h.VotedFor+1))
}

func appendEntry(rec []byte, e consensus.Entry) []byte {
	rec = binary.AppendUvarint(rec, uint64(e.Term))
	n := uint64(len(e.Data)) << 1
	if e.NoOp {
		n |= 1
	}
	rec = binary.AppendUvarint(rec, n)
	return append(rec, e.Data...)
}

// baseRecord returns the record of a complete state, reusing the memory of buf.
func baseRecord(buf []byte, b base, h consensus.HardState,
	entries iter.Seq[consensus.Entry],
) ([]byte, error) {
	rec := appendHard(appendBase(openRecord(buf, kindBase), b), h)
	for e := range entries {
		rec = appendEntry(rec, e)
	}
	return closeRecord(rec)
}

// appendRecord returns the record of a change, reusing the memory of buf. h is nil if term and
// vote did not change, and label if that did not.
func appendRecord(buf, label []byte, h *consensus.HardState, first int,
	entries []consensus.Entry) ([]byte, error) {
	rec := wal.Begin(buf[:0])
	if label != nil {
		rec = appendBytes(append(rec, kindLabel), label)
	}
	if h != nil {
		rec = appendHard(append(rec, kindHard), *h)
	} else {
		rec = append(rec, kindAppend)
	}
	if len(entries) > 0 {
		rec = binary.AppendUvarint(rec, uint64(first))
		for _, e := range entries {
			rec = appendEntry(rec, e)
		}
	}
	return closeRecord(rec)
}

// A record is a decoded record.
type record struct {
	kind    byte
	version int                  // of a base record
	base    base                 // of a base record
	hard    *consensus.HardState // nil if unchanged
	label   []byte               // empty if unchanged
	first   int                  // index of the first entry
	entries []consensus.Entry    // their data aliases the encoded record
}

func readBody(b []byte) (r record, err error) {
	in := reader{b: b}
	if r.kind = in.byte(); r.kind == kindLabel {
		r.label, r.kind = in.take(in.int()), in.byte()
	}
	switch r.kind {
	case kindBase:
		r.version = int(in.byte())
		if err := format.Check("Raft state", r.version, formatVersion); err != nil {
			return r, err
		}
		if r.version < 2 {
			return r, fmt.Errorf("format version %d in a record of a later one", r.version)
		}
		r.base = base{index: in.int(), term: in.int(), size: in.int(), sum: in.uint32()}
		if r.version > 2 {
			if n := in.int(); n > 0 {
				r.base.members = in.take(n)
			}
		}
		if r.version > 3 {
			r.label = in.take(in.int())
		}
		r.first = r.base.index + 1
	case kindAppend, kindHard:
	default:
		return r, fmt.Errorf("unknown kind of record %q", r.kind)
	}
	if r.kind != kindAppend {
		r.hard = &consensus.HardState{Term: in.int(), VotedFor: in.int() - 1}
	}
	if r.kind != kindBase && len(in.b) > 0 {
		r.first = in.int()
	}
	if r.first > 0 {
		r.entries = in.entries()
	}
	if in.bad || len(in.b) > 0 {
		return r, fmt.Errorf("malformed body, %d bytes before its end", len(in.b))
	}
	return r, nil
}

// A reader decodes the body of a record. After an error, bad is set and it returns zeros.
type reader struct {
	b   []byte
	bad bool
}

func (in *reader) take(n int) []byte {
	if in.bad || n > len(in.b) {
		in.bad = true
		return nil
	}
	b := in.b[:n:n]
	in.b = in.b[n:]
	return b
}

func (in *reader) byte() byte {
	if b := in.take(1); b != nil {
		return b[0]
	}
	return 0
}

func (in *reader) uint32() uint32 {
	if b := in.take(4); b != nil {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

func (in *reader) uvarint() uint64 {
	v, n := binary.Uvarint(in.b)
	if in.bad || n <= 0 {
		in.bad = true
		return 0
	}
	in.b = in.b[n:]
	return v
}

func (in *reader) int() int {
	v := in.uvarint()
	if v > math.MaxInt {
		in.bad = true
		return 0
	}
	return int(v)
}

func (in *reader) entries() (entries []consensus.Entry) {
	for len(in.b) > 0 && !in.bad {
		term, size := in.int(), in.int()
		entries = append(entries,
			consensus.Entry{Term: term, Data: in.take(size >> 1), NoOp: size&1 != 0})
	}
	return entries
}
