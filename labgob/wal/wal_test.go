package wal_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal"
	"6.824/labgob/wal/waltest"
)

func frame(t testing.TB, f wal.Framing, bodies ...string) (log []byte) {
	number := func(n uint32) []byte { return binary.LittleEndian.AppendUint32(nil, n) }
	sum := func(b ...[]byte) []byte {
		return number(crc32.Checksum(slices.Concat(b...), crc32.MakeTable(crc32.Castagnoli)))
	}
	for _, body := range bodies {
		b, length := []byte(body), number(uint32(len(body)))
		switch f {
		case wal.Binary:
			var err error
			log, err = wal.End(append(wal.Begin(log), b...), len(log))
			require.NoError(t, err)
		case wal.Lines:
			log = wal.AppendLine(log, b)
		case wal.Raft1:
			log = slices.Concat(log, length, sum(length, b), b)
		case wal.Raft2:
			log = slices.Concat(log, length, sum(length), sum(b), b)
		case wal.Ledger1:
			length = number(uint32(len(b) - 1))
			log = slices.Concat(log, b[:1], length, sum(b[:1], length), b[1:], sum(b[1:]))
		case wal.Plain:
			log = slices.Concat(log, length, number(crc32.ChecksumIEEE(b)), b)
		}
	}
	return log
}

func scan(s wal.Scanner, log []byte) (bodies []string, size int, err error) {
	size, err = s.Scan(log, func(body []byte) error {
		bodies = append(bodies, string(body))
		return nil
	})
	return bodies, size, err
}

// Some of these end in zeros, or one flipped bit away from that.
var bodies = []string{"Base", "A\x00\x00\x00\x00\x00\x00", "A\x01", "A\xa5\x00", "A last one"}

func TestEveryFramingKeepsTheRule(t *testing.T) {
	for f := range wal.Plain + 1 {
		for atomic := range 3 {
			t.Run(fmt.Sprint(f, atomic), func(t *testing.T) {
				s, log := wal.Scanner{Framing: f, Atomic: atomic}, frame(t, f, bodies...)
				open := func(log []byte) (int, error) {
					got, _, err := scan(s, log)
					require.True(t, slices.Equal(bodies[:len(got)], got), got)
					return len(got), err
				}
				waltest.Check(t, s, log, open)

				clear(log[len(log)-7:])
				n, err := open(log)
				require.NoError(t, err, "half of the last record is zeros")
				require.Equal(t, len(bodies)-1, n)

				copy(log, "overwritten")
				_, err = open(log)
				require.Error(t, err, "a length and its checksum are garbage")
			})
		}
	}
}

func TestDetectKeepsTheRule(t *testing.T) {
	open := func(log []byte) (int, error) {
		got, _, err := scan(wal.Scanner{Framing: wal.Detect(log, wal.Plain)}, log)
		return len(got), err
	}
	const first = "a first record \xa5 that is longer than a header"
	for _, f := range []wal.Framing{wal.Binary, wal.Plain} {
		one, two := frame(t, f, first), frame(t, f, first, "next")
		waltest.Check(t, wal.Scanner{Framing: f}, two, open)
		for size := range one {
			n, err := open(slices.Concat(one[:size], make([]byte, 100)))
			require.NoError(t, err, "%d bytes and zeros", size)
			require.Zero(t, n)
		}
		for garbage, log := range map[string][]byte{
			"\xff\xff": one, "\xff\xff\x00\x00 and both sums": two, "overwritten header": one,
		} {
			_, err := open(slices.Concat([]byte(garbage), log[len(garbage):]))
			require.Error(t, err, "%q", garbage)
		}
	}
}

func TestRefusedRecordIsNotTorn(t *testing.T) {
	_, err := wal.Scanner{}.Scan(frame(t, wal.Binary, ""),
		func([]byte) error { return wal.ErrIncomplete })
	require.EqualError(t, err, "record 0 at offset 0: incomplete record")
}

func TestOnlyCutsAreLogged(t *testing.T) {
	var out bytes.Buffer
	logger := slog.New(slog.NewTextHandler(&out, nil))
	wal.LogCut(logger, "f", 7, 7)
	require.Empty(t, out.String())
	wal.LogCut(logger, "f", 7, 10)
	require.Contains(t, out.String(), `end of f" offset=7 bytes=3`)
}

// oneFile is a disk that can't report errors and has no empty files.
type oneFile struct {
	wal.Disk
	contents []byte
	failures int // reads that will fail
}

func (d *oneFile) Sync() error { return nil }

func (d *oneFile) Append(_ string, b []byte) error {
	d.contents = append(d.contents, b...)
	return nil
}

func (d *oneFile) Read(string) ([]byte, bool) {
	if d.failures--; d.failures >= 0 {
		return nil, false
	}
	return d.contents, len(d.contents) > 0
}

type sized struct{ *oneFile }

func (d sized) Size(string) int { return len(d.contents) }

type fallible struct{ *oneFile }

func (fallible) ReadErr() error { return errors.New("input/output error") }

func TestFailedReadIsNoEmptyLog(t *testing.T) {
	d := &oneFile{contents: frame(t, wal.Binary, bodies...), failures: 100}
	for _, disk := range []wal.Disk{d, sized{d}, fallible{d}} {
		_, err := wal.Read(disk, "f")
		require.ErrorIs(t, err, wal.ErrRead, "%T", disk)
	}
	d.failures = 1
	for disk, want := range map[*oneFile][]string{d: bodies, {}: nil} {
		log, err := wal.Read(disk, "f")
		require.NoError(t, err)
		got, _, err := scan(wal.Scanner{}, log)
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
}

// Whatever a log holds, the records that are read are exactly its first bytes.
func FuzzScan(f *testing.F) {
	for framing := range wal.Plain + 1 {
		f.Add(uint8(framing), frame(f, framing, bodies...))
	}
	f.Fuzz(func(t *testing.T, n uint8, log []byte) {
		framing := wal.Framing(n) % (wal.Plain + 1)
		got, size, _ := scan(wal.Scanner{Framing: framing}, log)
		require.Equal(t, string(log[:size]), string(frame(t, framing, got...)))
	})
}
