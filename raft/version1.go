package raft

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"6.824/raft/consensus"
)

// Version 1 of the state is read, and replaced as a whole by the first write. It differs from
// record.go in these rules:
//
//	record  = length of the body | checksum of length and body | body
//	body    = 'B' version base hard entries
//	        | 'A' hard [first entries]       hard is 0 0 if it did not change
//	entries = count, and that many of: term 2*length+noOp data
const headerSizeV1 = 8

// isVersion1 reports whether a state begins like one of version 1, and not like a later one.
func isVersion1(state []byte) bool {
	return len(state) > headerSizeV1+1 &&
		state[headerSizeV1] == kindBase && state[headerSizeV1+1] == 1 &&
		crc32.Checksum(state[:4], castagnoli) != binary.LittleEndian.Uint32(state[4:])
}

// readRecordV1 is readRecord for version 1.
func readRecordV1(b []byte) (r record, size int, err error) {
	size, err = frameV1(b)
	if err == nil {
		r, err = readBodyV1(b[headerSizeV1:size])
		return r, size, err
	}
	// The length has no checksum of its own. If it is damaged, a record in the middle can look
	// like a torn last one, but valid records follow it.
	if errors.Is(err, errIncomplete) || size == len(b) {
		for rest := b[1:]; len(rest) > headerSizeV1; rest = rest[1:] {
			if rest[headerSizeV1] != kindAppend {
				continue
			}
			if _, err := frameV1(rest); err == nil {
				return r, 0, errLength
			}
		}
	}
	return r, size, err
}

// frameV1 returns the size of the first record of b, and verifies its checksum.
func frameV1(b []byte) (size int, err error) {
	if len(b) < headerSizeV1 || int64(binary.LittleEndian.Uint32(b)) > int64(len(b)-headerSizeV1) {
		return 0, errIncomplete
	}
	size = headerSizeV1 + int(binary.LittleEndian.Uint32(b))
	sum := crc32.Update(crc32.Checksum(b[:4], castagnoli), castagnoli, b[headerSizeV1:size])
	if sum != binary.LittleEndian.Uint32(b[4:]) {
		return size, errChecksum
	}
	return size, nil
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
