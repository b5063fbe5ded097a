package ledger

import (
	"bytes"
	"errors"
	"fmt"

	"6.824/labgob/wal"
	"6.824/pow/consensus"
)

// This file reads single records of the log.

// Seeker is a [Disk] that can read parts of a file. A [Chain] leaves old blocks on such a disk; on
// any other it keeps all of them in memory.
type Seeker interface {
	// Size returns the size of a file, 0 if there is none.
	Size(file string) int
	// ReadAt fills b from an offset of a file, or returns an error.
	ReadAt(file string, b []byte, offset int64) error
}

// span is the place of a record in the log.
type span struct{ offset, size int }

// read returns a part of the log.
func (s *store) read(at span) ([]byte, error) {
	if s.whole != nil || at.size == 0 {
		return s.whole[at.offset:][:at.size], nil
	}
	b := make([]byte, at.size)
	err := wal.Await(at.size, func() error {
		return s.seeker.ReadAt(logFile, b, int64(at.offset))
	})
	if err != nil {
		return nil, fmt.Errorf("%w of %s: %w", wal.ErrRead, logFile, err)
	}
	return b, nil
}

// readRecord calls decode with the payload of a record. The disk may have changed since it was
// written, so the checksum is verified again.
func (s *store) readRecord(at span, kind byte, decode func(payload []byte) error) error {
	b, err := s.read(at)
	if err != nil {
		return err
	}
	_, err = wal.Scanner{Atomic: 1}.Scan(b, func(body []byte) error {
		if !bytes.HasPrefix(body, []byte{kind}) {
			return errMisplaced
		}
		return decode(body[1:])
	})
	if err != nil {
		return fmt.Errorf("%s: %w: record at offset %d: %w", logFile, ErrCorrupt, at.offset,
			errors.Unwrap(err))
	}
	return nil
}

var errMisplaced = errors.New("another record was written there")

func (s *store) readBlock(at span, hash consensus.Hash) (b *Block, err error) {
	err = s.readRecord(at, blockRecord, func(payload []byte) (err error) {
		if b, err = DecodeBlock(payload); err == nil && b.Hash() != hash {
			return errMisplaced
		}
		return err
	})
	return b, err
}

func (s *store) readUndo(at span, hash consensus.Hash) (u *Undo, err error) {
	err = s.readRecord(at, undoRecord, func(payload []byte) (err error) {
		rest, ok := bytes.CutPrefix(payload, hash[:])
		if !ok {
			return errMisplaced
		}
		u, err = DecodeUndo(rest)
		return err
	})
	return u, err
}
