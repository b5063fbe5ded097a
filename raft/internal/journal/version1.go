package journal

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"6.824/labgob/wal"
	"6.824/raft/consensus"
	"6.824/raft/internal/codec"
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
	case hasBase(8, 1) && // in later versions, these two bytes may be a part of a checksum
		crc32.Checksum(state[:4], castagnoli) != binary.LittleEndian.Uint32(state[4:]):
		return wal.Raft1, readBodyV1
	case hasBase(12, 2), hasBase(12, 3):
		return wal.Raft2, readBody
	case len(state) > 13 && state[13] > formatVersion: // a later release: readBody refuses it
		return wal.Raft2, readBody
	}
	return wal.Binary, readBody
}

func readBodyV1(b []byte) (r record, err error) {
	in := codec.NewReader(b)
	switch r.kind = in.Byte(); r.kind {
	case kindBase:
		r.version = int(in.Byte())
		r.base = readBase(in)
		r.first = r.base.Index + 1
	case kindAppend:
	default:
		return r, fmt.Errorf("unknown kind of record %q", r.kind)
	}
	if term, vote := in.Int(), in.Int(); r.kind == kindBase || term != 0 || vote != 0 {
		r.hard = &consensus.HardState{Term: term, VotedFor: vote - 1}
	}
	if r.kind == kindAppend && in.Len() > 0 {
		r.first = in.Int()
	}
	count := 0
	if r.first > 0 {
		count, r.entries = in.Int(), readEntries(in)
	}
	if in.Failed() || in.Len() > 0 || count != r.entries.Count {
		return r, fmt.Errorf("malformed body, %d bytes before its end", in.Len())
	}
	return r, nil
}
