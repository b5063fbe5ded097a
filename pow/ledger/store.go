package ledger

import (
	"bytes"
	"fmt"
	"log/slog"

	"6.824/labgob/wal"
	"6.824/pow/consensus"
	"6.824/pow/headers"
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

// store records what a chain does. Each method is atomic, whenever the node crashes: records in
// the log without a tip record after them are only things that the node has heard of.
type store struct {
	disk   Disk // nil: nothing is kept
	logger *slog.Logger
}

func (s store) append(record []byte) error {
	if s.disk == nil {
		return nil
	}
	return wal.Await(len(record), func() error { return s.disk.Append(logFile, record) })
}

func (s store) replace(file string, b []byte) error {
	return wal.Await(len(b), func() error { return s.disk.Replace(map[string][]byte{file: b}) })
}

func (s store) header(h *consensus.Header) error {
	b := h.Bytes()
	return s.append(appendRecord(nil, headerRecord, b[:]))
}

// block does not sync: commit does that for a tip that needs the block, and until then a lost
// block can be fetched again.
func (s store) block(k *CheckedBlock) error {
	if s.disk == nil {
		return nil
	}
	if k.raw == nil {
		k.raw = k.block.Append(make([]byte, 0, k.block.Size()))
	}
	return s.append(appendRecord(make([]byte, 0, wal.Overhead+1+len(k.raw)), blockRecord,
		k.raw))
}

// connected is a block that was connected for the first time, and its undo record.
type connected struct {
	entry *headers.Entry
	undo  *Undo
}

// commit moves the tip. The undo records of newly connected blocks come first, after the blocks
// themselves: if the tip record survives a crash, so do they.
func (s store) commit(newly []connected, tip consensus.Hash) error {
	if s.disk == nil {
		return nil
	}
	var b []byte
	for _, c := range newly {
		b = appendRecord(b, undoRecord,
			c.undo.Append(c.entry.Hash[:len(c.entry.Hash):len(c.entry.Hash)]))
	}
	if err := s.append(appendRecord(b, tipRecord, tip[:])); err != nil {
		return err
	}
	return wal.Await(len(b), s.disk.Sync)
}

// snapshot writes the coins at a committed tip.
func (s store) snapshot(p *consensus.Params, tip consensus.Hash, u *UTXO) error {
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

// loaded is the state on a disk.
type loaded struct {
	tip   consensus.Hash // zero: none was committed
	base  consensus.Hash // the tip that the coins are of; zero: genesis
	coins *UTXO

	found, kept int    // size of the log, with and without a torn tail
	repaired    []byte // if not nil, it must replace the log before anything is appended
}

// load reads the disk, and calls the given functions with headers, blocks and undo records in the
// order in which they were written. The caller checks the result, and then calls repair.
func (s store) load(p *consensus.Params, header func(*consensus.Header) error,
	block func(*Block) error,
	undo func(consensus.Hash, *Undo) error) (l loaded, err error) {
	l.coins = newUTXO()
	if s.disk == nil {
		return l, nil
	}
	log, err := wal.Read(s.disk, logFile)
	if err != nil {
		return l, err
	}
	if err := s.loadCoins(p, &l); err != nil {
		return l, err
	}
	if len(log) < wal.Overhead && len(bytes.Trim(log, "\x00")) == 0 { // as wal.Read creates it
		if !l.base.IsZero() {
			return l, fmt.Errorf("%w: there is %s, but no %s", ErrCorrupt, coinsFile, logFile)
		}
		l.repaired = networkHead(p)
		return l, nil
	}
	outdated := wal.Detect(log, wal.Ledger1) == wal.Ledger1
	if outdated {
		l.repaired = networkHead(p)
	}
	l.found = len(log)
	l.kept, err = readRecords(p, logFile, log, 1, func(kind byte, payload []byte) error {
		if outdated {
			l.repaired = appendRecord(l.repaired, kind, payload)
		}
		r := &reader{b: payload}
		switch kind {
		case headerRecord:
			h, err := consensus.DecodeHeader(payload)
			if err != nil {
				return err
			}
			return header(&h)
		case blockRecord:
			b, err := DecodeBlock(payload)
			if err != nil {
				return err
			}
			return block(b)
		case undoRecord:
			hash, u := r.hash("block's hash"), r.undo()
			if err := r.end("undo record"); err != nil {
				return err
			}
			return undo(hash, u)
		case tipRecord:
			l.tip = r.hash("tip's hash")
			return r.end("tip's hash")
		}
		return fmt.Errorf("unexpected record of kind %q", kind)
	})
	if l.kept < l.found && !outdated {
		l.repaired = log[:l.kept]
	}
	return l, err
}

// repair creates the log, cuts its torn tail, or converts it to today's version, if need be.
// Afterwards, all that was loaded is durable.
func (s store) repair(l loaded) error {
	if l.repaired == nil {
		if wal.Durable(s.disk, logFile, l.kept) {
			return nil
		}
		return wal.SyncFile(s.disk, logFile)
	}
	wal.LogCut(s.logger, logFile, l.kept, l.found)
	return s.replace(logFile, l.repaired)
}

func (s store) loadCoins(p *consensus.Params, l *loaded) error {
	file, ok := s.disk.Read(coinsFile)
	if err := wal.CheckRead(s.disk, coinsFile, file, 0); err != nil || !ok {
		return err
	}
	_, err := readRecords(p, coinsFile, file, 2, func(kind byte, payload []byte) error {
		if kind != coinsRecord || !l.base.IsZero() {
			return fmt.Errorf("unexpected record of kind %q", kind)
		}
		r := &reader{b: payload}
		l.base, l.coins = r.hash("tip's hash"), r.utxo()
		return r.end("coins")
	})
	return err
}
