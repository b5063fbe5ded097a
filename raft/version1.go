package raft

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"6.824/labgob/wal"
	"6.824/raft/consensus"
)

// layoutOf returns the framing of a state and the decoder of its records. A state of an earlier
// version is replaced as a whole by the first write. Version 3 differs from record.go only in its
// framing. Version 2 also has no members, and version 1 has these rules, too:
//
//	body    = 'B' version base hard entries
//	        | 'A' hard [first entries]       hard is 0 0 if it did not change
//	entries = count, and that many of: term 2*length+noOp data
func layoutOf(state []byte) (wal.Framing, func(body []byte) (record, error)) {
	hasBase := func(offset int, version byte) bool {
		return len(state) > offset+1 && state[offset] == kindBase && state[offset+1] == version
	}
	switch {
	case hasBase(8, 1) && // which in later versions may be a checksum
		crc32.Checksum(state[:4], castagnoli) != binary.LittleEndian.Uint32(state[4:]):
		return wal.Raft1, readBodyV1
	case hasBase(12, 2), hasBase(12, 3):
		return wal.Raft2, readBody
	case len(state) > 13 && state[13] > formatVersion: // assume no more than the checksums
		return wal.Raft2, readBody
	}
	return wal.Binary, readBody
}

func readBodyV1(b []byte) (r record, err error) {
	in := reader{b: b}
	switch r.kind = in.byte(); r.kind {
	case kindBase:
		r.version = int(in.byte())
		r.base = base{index: in.int(), term: in.int(), size: in.int(), sum: in.uint32()}
		r.first = r.base.index + 1
	case kindAppend:
	default:
		return r, fmt.Errorf("unknown kind of record %q", r.kind)
	}
	if term, vote := in.int(), in.int(); r.kind == kindBase || term != 0 || vote != 0 {
		r.hard = &consensus.HardState{Term: term, VotedFor: vote - 1}
	}
	if r.kind == kindAppend && len(in.b) > 0 {
		r.first = in.int()
	}
	count := 0
	if r.first > 0 {
		count, r.entries = in.int(), in.entries()
	}
	if in.bad || len(in.b) > 0 || count != len(r.entries) {
		return r, fmt.Errorf("malformed body, %d bytes before its end", len(in.b))
	}
	return r, nil
}
