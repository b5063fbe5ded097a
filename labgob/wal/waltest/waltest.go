// Package waltest checks that the reader of a log keeps the rule of package wal. This package is
// not a stable API.
package waltest

import (
	"errors"
	"slices"
	"testing"

	"6.824/labgob/wal"
)

// Check damages a whole log in many ways, and passes each result to open, which returns the number
// of records that it has recovered. s describes the log.
//
// Each flipped bit, and each zeroed record before the last, must be a [wal.CorruptError] with the
// offset of its record. Every truncation, with and without zeros after it, must keep exactly the
// whole records.
func Check(t testing.TB, s wal.Scanner, log []byte, open func(log []byte) (int, error)) {
	t.Helper()
	starts := boundaries(t, s, log)
	for n, start := range starts[:len(starts)-1] {
		end := starts[n+1]
		refuses := func(bad []byte, what string, at int) {
			t.Helper()
			got, err := open(bad)
			if e, ok := errors.AsType[*wal.CorruptError](err); !ok || e.Offset != start {
				t.Fatalf("%s at byte %d: %d records, error %v; want damage at offset %d",
					what, at, got, err, start)
			}
		}
		keeps := func(records, size, zeros int) {
			t.Helper()
			got, err := open(slices.Concat(log[:size], make([]byte, zeros)))
			if err != nil || got != records {
				t.Fatalf("%d bytes and %d zeros: %d records, error %v; want %d records",
					size, zeros, got, err, records)
			}
		}
		for at := start; at < end; at++ {
			for bit := range 8 {
				bad := slices.Clone(log)
				bad[at] ^= 1 << bit
				refuses(slices.Clone(bad[:end]), "flip in the last record", at)
				refuses(slices.Concat(bad[:end], make([]byte, 20)), "flip before zeros", at)
				refuses(bad, "flip", at)
			}
			switch {
			case n < s.Atomic:
				if at > 0 {
					refuses(slices.Clone(log[:at]), "truncation", at)
				}
			case s.Framing == wal.Binary || s.Framing == wal.Lines:
				for _, zeros := range []int{0, 1, end - at, 512} {
					keeps(n, at, zeros)
				}
			default: // without an end mark, zeros may equal the record or a flipped bit
				keeps(n, at, 0)
			}
		}
		if end < len(log) {
			refuses(slices.Concat(log[:start], make([]byte, end-start), log[end:]), "zeros", start)
		}
		for zeros := 0; n+1 >= s.Atomic && zeros < 30; zeros++ {
			keeps(n+1, end, zeros)
		}
	}
}

// boundaries returns the offset of each record, and then the size of the log.
func boundaries(t testing.TB, s wal.Scanner, log []byte) []int {
	t.Helper()
	var starts []int
	for stop := errors.New("stop"); ; {
		left := len(starts)
		size, err := s.Scan(log, func([]byte) error {
			if left--; left < 0 {
				return stop
			}
			return nil
		})
		if starts = append(starts, size); errors.Is(err, stop) {
			continue
		}
		if err != nil || size < len(log) || len(starts) < 3 {
			t.Fatalf("want a whole log of several records, got offsets %v, error %v", starts, err)
		}
		return starts
	}
}
