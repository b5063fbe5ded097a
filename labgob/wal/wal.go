// Package wal is a checksummed write-ahead log for data that must survive a crash. Frame each
// record with [Begin] and [End], and read the log with a [Scanner]. You decide what the records
// mean and when to sync. After a crash, a log is read by this rule:
//
//   - A torn tail is cut and logged. It is what a crash leaves of appends that were not synced: a
//     part of a record, zeros, or a part of a record and then zeros.
//   - Any other damage is a [CorruptError] with its offset, in the last record too. That record
//     may have been acknowledged.
//   - A failed read is an error, never an empty log. See [Read].
//
// A disk that loses the end of a log after it was synced looks like one that crashed earlier. Only
// the protocol above can notice that.
package wal

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
)

// The kinds of damage, for errors.Is.
var (
	ErrIncomplete = errors.New("incomplete record")
	ErrLength     = errors.New("checksum mismatch in the record's length")
	ErrChecksum   = errors.New("checksum mismatch")
)

// A CorruptError reports damage that a crash can't explain, or a record that its reader refuses.
type CorruptError struct {
	Record int // index of the record, from 0
	Offset int // where it begins, in bytes
	Err    error
}

func (e *CorruptError) Error() string {
	return fmt.Sprintf("record %d at offset %d: %v", e.Record, e.Offset, e.Err)
}

func (e *CorruptError) Unwrap() error { return e.Err }

// A Scanner reads logs.
type Scanner struct {
	Framing Framing
	// Atomic is the number of records at the start that are written by an atomic replacement of
	// the file. They can't be torn or missing.
	Atomic int
}

// Scan calls each with the body of every whole record, which may alias log, and returns their
// total size. The rest of log is a torn tail, which the caller must report with [LogCut] and
// remove before it appends. Every error, including one of each, is wrapped in a *[CorruptError].
func (s Scanner) Scan(log []byte, each func(body []byte) error) (size int, err error) {
	for n := 0; size < len(log) || n < s.Atomic; n++ {
		body, length, err := s.Framing.cut(log[size:])
		if err == nil {
			err = each(body)
		} else if n >= s.Atomic && s.torn(log[size:], err) {
			break
		}
		if err != nil {
			return size, &CorruptError{Record: n, Offset: size, Err: err}
		}
		size += length
	}
	return size, nil
}

// torn reports whether a crash explains the tail of a log, whose first record has the given
// damage. A file system may make a file's size durable before its data, which then reads as zeros.
func (s Scanner) torn(tail []byte, damage error) bool {
	if errors.Is(damage, errFlipped) {
		return false
	}
	_, _, err := s.Framing.cut(bytes.TrimRight(tail, "\x00"))
	return errors.Is(err, ErrIncomplete)
}

// LogCut warns that a log of the given size is cut at an offset, unless that is its end. A nil
// logger stands for [slog.Default].
func LogCut(logger *slog.Logger, name string, offset, size int) {
	if offset == size {
		return
	}
	if logger == nil {
		logger = slog.Default()
	}
	logger.Warn("dropped a torn write at the end of "+name, "offset", offset, "bytes", size-offset)
}
