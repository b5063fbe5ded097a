package ledger

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"6.824/labgob/format"
	"6.824/labgob/wal"
	"6.824/pow/consensus"
)

// Both files are logs of package wal. A record is a kind (1 byte) and a payload.

func appendRecord(b []byte, kind byte, payload []byte) []byte {
	b, err := wal.End(append(append(wal.Begin(b), kind), payload...), len(b))
	if err != nil {
		panic(err) // no payload is much larger than a block
	}
	return b
}

func recordSize(payload []byte) int { return wal.Overhead + 1 + len(payload) }

// source is a file that is read piece by piece.
type source struct {
	name string
	size int
	read func(span) ([]byte, error)
}

func inMemory(name string, b []byte) source {
	return source{name, len(b), func(at span) ([]byte, error) {
		return b[at.offset:][:at.size], nil
	}}
}

// scanWindow is how many bytes of a file are read at once, unless a record is larger.
var scanWindow = 1 << 20

// head returns the beginning of the file, which has its first record.
func (s source) head() ([]byte, error) { return s.read(span{0, min(s.size, 4096)}) }

// readRecords checks the network of a file, and calls f with each later record. It returns the
// file's size without a torn tail. atomic is the number of records at the beginning that were
// written atomically, and so can't be torn.
func readRecords(p *consensus.Params, file source, atomic int,
	f func(kind byte, payload []byte) error) (size int, err error) {
	head, err := file.head()
	if err != nil {
		return 0, err
	}
	framing, records := wal.Detect(head, wal.Ledger1), 0
	each := func(body []byte) error {
		records++
		switch {
		case len(body) == 0:
			return errors.New("empty record")
		case records == 1:
			return checkNetwork(p, body[0], body[1:])
		}
		return f(body[0], body[1:])
	}
	for window := scanWindow; ; {
		b, err := file.read(span{size, min(window, file.size-size)})
		if err != nil {
			return 0, err
		}
		scanner, before := wal.Scanner{Framing: framing}, records
		last := size+len(b) == file.size
		// Only the last window can have a torn tail. An earlier window may end within a record,
		// which is then read again as the beginning of the next window.
		if last {
			scanner.Atomic = atomic - records
		}
		n, err := scanner.Scan(b, each)
		if damage, ok := errors.AsType[*wal.CorruptError](err); ok {
			damage.Record, damage.Offset = damage.Record+before, damage.Offset+size
		}
		size += n
		switch {
		case errors.Is(err, format.ErrNewer):
			return 0, fmt.Errorf("%s: %w", file.name, errors.Unwrap(err))
		case err != nil:
			return 0, fmt.Errorf("%s: %w: %w", file.name, ErrCorrupt, err)
		case last:
			return size, nil
		case n == 0:
			window *= 2
		}
	}
}

// storeVersion is the version of both files. Their first record has the hash of genesis, the
// version (2 bytes, little-endian) and the [consensus.Params.Rules], one per line. In version 1 it
// has only the hash, and the framing is wal.Ledger1.
const storeVersion = 2

func networkHead(p *consensus.Params) []byte {
	genesis := p.Genesis.Hash()
	b := binary.LittleEndian.AppendUint16(genesis[:], storeVersion)
	return appendRecord(nil, networkRecord, append(b, strings.Join(p.Rules(), "\n")...))
}

// checkNetwork returns an error unless a file that begins with this record belongs to p. Blocks
// below a snapshot are not connected again, so nothing else would notice that rules have changed.
func checkNetwork(p *consensus.Params, kind byte, payload []byte) error {
	genesis := p.Genesis.Hash()
	if kind != networkRecord || len(payload) < len(genesis) {
		return errors.New("it does not begin with a network")
	}
	version, rest := 1, payload[len(genesis):]
	if len(rest) >= 2 {
		version, rest = int(binary.LittleEndian.Uint16(rest)), rest[2:]
	}
	if err := format.Check("ledger", version, storeVersion); err != nil {
		return err
	}
	if consensus.Hash(payload) != genesis {
		return fmt.Errorf("it belongs to another network than %s", p.Name)
	}
	for rule := range strings.FieldsSeq(string(rest)) {
		if !slices.Contains(p.Rules(), rule) {
			return fmt.Errorf("it belongs to another network than %s, with %s", p.Name, rule)
		}
	}
	return nil
}
