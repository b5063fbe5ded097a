package ledger

import (
	"fmt"
	"log/slog"

	"6.824/labgob/wal"
	"6.824/pow/consensus"
)

// Disk stores the state of a [Chain]: files that can be appended to, and replaced atomically.
type Disk wal.Disk

// The files. The log contains all events in order; a tip record commits everything before it. The
// second file is a snapshot of the coins at an earlier tip, from which a restart continues. Losing
// it would cost time and nothing else.
const (
	logFile   = "ledger.log"
	coinsFile = "ledger.coins"
)

// The kinds of records.
const (
	networkRecord = 'N' // at the beginning of either file; see storeVersion
	headerRecord  = 'H' // a header
	blockRecord   = 'B' // a block, with its header
	undoRecord    = 'U' // a block's hash, and its undo record
	tipRecord     = 'T' // the hash of the new tip
	coinsRecord   = 'C' // the hash of a tip, and the set of coins there
)

// store writes a chain to its disk. Each method is atomic, whenever the node crashes: only a tip
// record moves the tip, and records after the last tip record just add known headers and blocks.
type store struct {
	disk   Disk   // nil: nothing is kept
	seeker Seeker // the same disk, or nil if the disk is no Seeker
	logger *slog.Logger
	size   int    // of the log
	whole  []byte // during Open, the whole log, if parts of it can't be read from the disk
}

func newStore(disk Disk, logger *slog.Logger) *store {
	seeker, _ := disk.(Seeker)
	return &store{disk: disk, seeker: seeker, logger: logger}
}

func (s *store) append(record []byte) error {
	if s.disk == nil {
		return nil
	}
	s.size += len(record)
	return wal.Await(len(record), func() error { return s.disk.Append(logFile, record) })
}

func (s *store) replace(file string, b []byte) error {
	return wal.Await(len(b), func() error { return s.disk.Replace(map[string][]byte{file: b}) })
}

func (s *store) header(h *consensus.Header) error {
	b := h.Bytes()
	return s.append(appendRecord(nil, headerRecord, b[:]))
}

// block appends a block to the log, and returns its place there. It does not sync the disk: commit
// does when the tip comes to depend on the block. Until then, a lost block can be downloaded
// again.
func (s *store) block(k *CheckedBlock) (at span, err error) {
	if s.disk == nil {
		return at, nil
	}
	if k.raw == nil {
		k.raw = k.block.Append(make([]byte, 0, k.block.Size()))
	}
	at = span{s.size, recordSize(k.raw)}
	return at, s.append(appendRecord(make([]byte, 0, at.size), blockRecord, k.raw))
}

// commit makes a new tip durable. The log has the blocks first, then their undo records, and the
// tip record last. So if the tip record survives a crash, all that the tip needs survives, too.
// It returns the places of the undo records, which are zero if there is no disk.
func (s *store) commit(undos []newUndo, tip consensus.Hash) (places []span, err error) {
	places = make([]span, len(undos))
	if s.disk == nil {
		return places, nil
	}
	var b []byte
	for i, n := range undos {
		start, hash := len(b), n.entry.Hash
		b = appendRecord(b, undoRecord, n.undo.Append(hash[:]))
		places[i] = span{s.size + start, len(b) - start}
	}
	if err := s.append(appendRecord(b, tipRecord, tip[:])); err != nil {
		return nil, err
	}
	return places, wal.Await(len(b), s.disk.Sync)
}

// snapshot writes the coins at a committed tip.
func (s *store) snapshot(p *consensus.Params, tip consensus.Hash, u *UTXO) error {
	if s.disk == nil {
		return nil
	}
	head := networkHead(p)
	file := append(append(wal.Begin(head), coinsRecord), tip[:]...)
	file, err := wal.End(u.append(file), len(head))
	if err != nil {
		return fmt.Errorf("%s: %w", coinsFile, err)
	}
	return s.replace(coinsFile, file)
}
