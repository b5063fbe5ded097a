package ledger

import (
	"encoding/binary"
	"fmt"
	"io"

	"6.824/labgob/format"
	"6.824/pow/consensus"
)

// storeVersion is the version of both files. From version 2 on, it follows the hash in the network
// record, in 2 bytes, little-endian.
const storeVersion = 1

// checkVersion returns an error if a later release has written a file. It leaves damage to those
// who read the rest.
func checkVersion(name string, file []byte) error {
	const hashSize = len(consensus.Hash{})
	version := 1
	_, _ = readRecords(file, func(kind byte, payload []byte) error {
		if kind == networkRecord && len(payload) >= hashSize+2 {
			version = int(binary.LittleEndian.Uint16(payload[hashSize:]))
		}
		return io.EOF // only the first record
	})
	if err := format.Check("ledger", version, storeVersion); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}
