package ledger

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"6.824/labgob/format"
	"6.824/pow/consensus"
)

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
