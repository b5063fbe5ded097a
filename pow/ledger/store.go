package ledger

import (
	"cmp"
	"fmt"

	"6.824/pow/consensus"
	"6.824/pow/headers"
)

// Disk stores the state of a [Chain]: files that can be appended to, and replaced atomically.
type Disk interface {
	// Append appends b to a file. A crash before the next Sync returns may keep any prefix of what
	// was appended, and even nothing or all of it.
	Append(file string, b []byte) error
	// Sync makes all appends durable.
	Sync() error
	// Replace replaces the contents of files, all or none. They are durable when it returns.
	Replace(files map[string][]byte) error
	// Read returns the contents of a file; ok is false if there is none.
	Read(file string) (b []byte, ok bool)
}

// The files. The log contains all events in order; a tip record commits everything before it. The
// second file is a snapshot of the coins at an earlier tip, from which a restart continues. Losing
// it would cost time and nothing else.
const (
	logFile   = "ledger.log"
	coinsFile = "ledger.coins"
)

// The kinds of records.
const (
	networkRecord = 'N' // the hash of genesis, at the beginning of either file
	headerRecord  = 'H' // a header
	blockRecord   = 'B' // a block, with its header
	undoRecord    = 'U' // a block's hash, and its undo record
	tipRecord     = 'T' // the hash of the new tip
	coinsRecord   = 'C' // the hash of a tip, and the set of coins there
)

// store records what a chain does. Each method is atomic, whenever the node crashes: records in
// the log without a tip record after them are only things that the node has heard of.
type store struct {
	disk Disk // nil: nothing is kept
}

func (s store) append(record []byte) error {
	if s.disk == nil {
		return nil
	}
	return s.disk.Append(logFile, record)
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
	return s.append(appendRecord(make([]byte, 0, recordHead+len(k.raw)+recordTail), blockRecord,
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
	return s.disk.Sync()
}

// snapshot writes the coins at a committed tip.
func (s store) snapshot(p *consensus.Params, tip consensus.Hash, u *UTXO) error {
	if s.disk == nil {
		return nil
	}
	file := appendRecord(networkHead(p), coinsRecord, u.append(tip[:]))
	return s.disk.Replace(map[string][]byte{coinsFile: file})
}

func networkHead(p *consensus.Params) []byte {
	genesis := p.Genesis.Hash()
	return appendRecord(nil, networkRecord, genesis[:])
}

// loaded is the state on a disk.
type loaded struct {
	tip   consensus.Hash // zero: none was committed
	base  consensus.Hash // the tip that the coins are of; zero: genesis
	coins *UTXO
}

// load reads the disk, and calls the given functions with headers, blocks and undo records in the
// order in which they were written. It removes a record that was cut off by a crash, since the
// next ones are appended there.
func (s store) load(p *consensus.Params, header func(*consensus.Header) error,
	block func(*Block) error,
	undo func(consensus.Hash, *Undo) error) (l loaded, err error) {
	l.coins = newUTXO()
	if s.disk == nil {
		return l, nil
	}
	log, ok := s.disk.Read(logFile)
	coins, hasCoins := s.disk.Read(coinsFile)
	if err := cmp.Or(checkVersion(logFile, log), checkVersion(coinsFile, coins)); err != nil {
		return l, err
	}
	if !ok {
		return l, s.disk.Replace(map[string][]byte{logFile: networkHead(p)})
	}
	first := true
	whole, err := readRecords(log, func(kind byte, payload []byte) error {
		if first {
			first = false
			return checkNetwork(p, kind, payload)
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
	if err == nil && first {
		err = fmt.Errorf("%w: it does not begin with a network", ErrCorrupt)
	}
	if err != nil {
		return l, fmt.Errorf("%s: %w", logFile, err)
	}
	if whole < len(log) {
		if err := s.disk.Replace(map[string][]byte{logFile: log[:whole]}); err != nil {
			return l, err
		}
	}
	if !hasCoins {
		return l, nil
	}
	return l, loadCoins(p, coins, &l)
}

func loadCoins(p *consensus.Params, file []byte, l *loaded) error {
	n := 0
	whole, err := readRecords(file, func(kind byte, payload []byte) error {
		n++
		switch {
		case n == 1:
			return checkNetwork(p, kind, payload)
		case n == 2 && kind == coinsRecord:
			r := &reader{b: payload}
			l.base, l.coins = r.hash("tip's hash"), r.utxo()
			return r.end("coins")
		}
		return fmt.Errorf("unexpected record of kind %q", kind)
	})
	if err == nil && (n != 2 || whole != len(file)) {
		err = fmt.Errorf("%w: incomplete, though it is replaced atomically", ErrCorrupt)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", coinsFile, err)
	}
	return nil
}

func checkNetwork(p *consensus.Params, kind byte, payload []byte) error {
	if genesis := p.Genesis.Hash(); kind != networkRecord ||
		string(payload) != string(genesis[:]) {
		return fmt.Errorf("it belongs to another network than %s", p.Name)
	}
	return nil
}
