package ledger

import (
	"errors"
	"fmt"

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

// readRecords checks the network of a file, and calls f with each later record. It returns the
// file's size without a torn tail. The first atomic records can't be torn.
func readRecords(p *consensus.Params, name string, file []byte, atomic int,
	f func(kind byte, payload []byte) error) (size int, err error) {
	scanner := wal.Scanner{Framing: wal.Detect(file, wal.Ledger1), Atomic: atomic}
	first := true
	size, err = scanner.Scan(file, func(body []byte) error {
		switch {
		case len(body) == 0:
			return errors.New("empty record")
		case first:
			first = false
			return checkNetwork(p, body[0], body[1:])
		}
		return f(body[0], body[1:])
	})
	switch {
	case errors.Is(err, format.ErrNewer):
		return 0, fmt.Errorf("%s: %w", name, errors.Unwrap(err))
	case err != nil:
		return 0, fmt.Errorf("%s: %w: %w", name, ErrCorrupt, err)
	}
	return size, nil
}
