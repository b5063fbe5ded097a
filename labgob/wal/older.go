package wal

import (
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
)

// The framings of earlier releases:
//
//	Raft1    length | CRC-32C of length and body | body
//	Raft2    length | CRC-32C of the length | CRC-32C of the body | body
//	Ledger1  kind (1 byte) | length | CRC-32C of both | payload | CRC-32C of the payload
//	Plain    length | CRC-32 (IEEE) of the body | body
//
// They have no end mark, so a damaged last record that ends in a zero looks torn. It counts as
// damaged if one flipped bit explains it.
var errFlipped = fmt.Errorf("%w: one bit is flipped", ErrChecksum)

// verify compares two checksums of size bytes. A CRC is linear: the difference that a flipped bit
// makes depends only on its distance from the end.
func verify(got, want, polynomial uint32, size int) error {
	if got == want {
		return nil
	}
	difference := uint32(1) << 31
	for range 32 + 8*int64(size) { // the bits of the checksum, and then those of the data
		if difference == got^want {
			return errFlipped
		}
		difference = difference>>1 ^ polynomial*(difference&1)
	}
	return ErrChecksum
}

func verifyCastagnoli(b, sum []byte) error {
	return verify(crc32.Checksum(b, castagnoli), le.Uint32(sum), crc32.Castagnoli, len(b))
}

func cutRaft2(b []byte) (body []byte, size int, err error) {
	if body, err = afterHeader(b); err != nil {
		return nil, 0, err
	}
	return body, headerSize + len(body), verifyCastagnoli(body, b[8:])
}

func cutLedger1(b []byte) (body []byte, size int, err error) {
	const header = 9
	if len(b) < header {
		return nil, 0, ErrIncomplete
	}
	if crc32.Checksum(b[:5], castagnoli) != le.Uint32(b[5:]) {
		return nil, 0, ErrLength
	}
	rest, err := take(b[header:], uint64(le.Uint32(b[1:]))+4)
	if err != nil {
		return nil, 0, err
	}
	payload, sum := rest[:len(rest)-4], rest[len(rest)-4:]
	return slices.Concat(b[:1], payload), header + len(rest), verifyCastagnoli(payload, sum)
}

const unguardedHeader = 8

// cutUnguarded cuts a record whose length has no checksum of its own. The length is damaged if the
// record is whole with another one, or if a whole record follows one that seems incomplete.
func (f Framing) cutUnguarded(b []byte) (body []byte, size int, err error) {
	if len(b) < unguardedHeader {
		return nil, 0, ErrIncomplete
	}
	length := le.Uint32(b)
	body, err = take(b[unguardedHeader:], uint64(length))
	if f.wholeWith(b, length) {
		return body, unguardedHeader + len(body), nil
	}
	for bit := range 32 {
		if f.wholeWith(b, length^1<<bit) {
			return nil, 0, errFlipped
		}
	}
	if errors.Is(err, ErrIncomplete) {
		if f.wholeWith(b, uint32(len(b)-unguardedHeader)) {
			return nil, 0, ErrLength
		}
		for rest := b[1:]; len(rest) > unguardedHeader; rest = rest[1:] {
			if f.wholeWith(rest, le.Uint32(rest)) {
				return nil, 0, ErrLength
			}
		}
		return nil, 0, err
	}
	if length == 0 {
		return nil, 0, ErrLength
	}
	sum, polynomial := f.checksum(body)
	return nil, 0, verify(sum, le.Uint32(b[4:]), polynomial, len(body))
}

// wholeWith reports whether b begins with a whole record if its length is the given one. No record
// is empty: zeros would pass for one. Raft's begin with their kind, which spares most checksums.
func (f Framing) wholeWith(b []byte, length uint32) bool {
	body, err := take(b[unguardedHeader:], uint64(length))
	if err != nil || length == 0 || f == Raft1 && body[0] != 'A' && body[0] != 'B' {
		return false
	}
	sum, _ := f.checksum(body)
	return sum == le.Uint32(b[4:])
}

func (f Framing) checksum(body []byte) (sum, polynomial uint32) {
	if f == Plain {
		return crc32.ChecksumIEEE(body), crc32.IEEE
	}
	sum = crc32.Checksum(le.AppendUint32(nil, uint32(len(body))), castagnoli)
	return crc32.Update(sum, castagnoli, body), crc32.Castagnoli
}

// maxTornPlain bounds the length of a torn first record. Nothing else tells one from garbage,
// which must not pass for an empty log.
const maxTornPlain = 1 << 20

// tornPlain reports whether log is a torn first record of [Plain]. A [Binary] log whose first
// length is damaged begins like one, but has a whole body or a whole later record.
func tornPlain(log []byte) bool {
	if len(log) < unguardedHeader || le.Uint32(log) > maxTornPlain {
		return false
	}
	if _, _, err := Plain.cut(log); !(Scanner{Framing: Plain}).torn(log, err) {
		return false
	}
	var sum uint32
	for i := headerSize; i < len(log); i++ {
		sum = crc32.Update(sum, castagnoli, log[i:i+1])
		_, _, err := cutBinary(log[i:])
		if err == nil || log[i] == endMark && sum == le.Uint32(log[8:]) {
			return false
		}
	}
	return true
}
