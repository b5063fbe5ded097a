package ledger

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"

	"6.824/labgob/wal"
	"6.824/pow/consensus"
	"6.824/pow/headers"
)

// Open restores a chain from its disk: at the last committed tip, or at a better one whose blocks
// had arrived. If the disk holds anything else, the error is [ErrCorrupt], with file and offset.
func Open(cfg Config) (*Chain, error) {
	if cfg.SnapshotEvery == 0 {
		cfg.SnapshotEvery = 1000
	}
	cfg.CacheBytes = max(0, cmp.Or(cfg.CacheBytes, 8_000_000))
	c := newChain(cfg)
	c.archive = newArchive(cfg)
	l, err := c.archive.store.load(cfg.Params, replay{c.reloadHeader, c.reloadBlock, c.reloadUndo})
	if err != nil {
		return nil, err
	}
	c.utxo = l.coins
	if err := c.resume(l.base, l.tip); err != nil {
		return nil, err
	}
	if err := c.archive.store.repair(l); err != nil {
		return nil, err
	}
	if _, err := c.activateBestChain(); err != nil {
		return nil, err
	}
	return c, nil
}

// distantFuture is a time at which no header is too new. The headers on the disk have passed that
// check when they arrived.
const distantFuture = math.MaxInt64 / 2

func (c *Chain) reloadHeader(h *consensus.Header) error {
	_, err := c.tree.Add(h, distantFuture)
	return err
}

func (c *Chain) reloadBlock(b *Block, at span) error {
	e, err := c.tree.Add(&b.Header, distantFuture)
	if err != nil {
		return err
	}
	ids, err := checkBlock(c.cfg.Params, b)
	if err != nil {
		return err
	}
	if !c.isKnown(e) {
		c.archive.keep(e, b, ids, at)
		c.addBody(e)
	}
	c.archive.evict()
	return nil
}

func (c *Chain) reloadUndo(hash consensus.Hash, u *Undo, at span) error {
	b := c.archive.blocks[c.tree.Get(hash)]
	if b == nil {
		return fmt.Errorf("undo record of block %v, which is missing", hash)
	}
	if len(u.Spent) != b.inputs {
		return fmt.Errorf("undo record of block %v has %d coins for %d inputs", hash, len(u.Spent),
			b.inputs)
	}
	b.setUndo(u, at)
	return nil
}

// resume sets the tip to base, the block at which the snapshot of the coins was taken, and moves
// it from there to tip. Each of the two hashes is that of a committed block, or zero for genesis.
func (c *Chain) resume(base, tip consensus.Hash) error {
	at := func(hash consensus.Hash) (*headers.Entry, error) {
		if hash.IsZero() {
			return c.tree.Genesis(), nil
		}
		e := c.tree.Get(hash)
		if !c.Complete(e) {
			return nil, fmt.Errorf("%w: blocks of the chain up to %v, once the tip, are missing",
				ErrCorrupt, hash)
		}
		return e, nil
	}
	from, err := at(base)
	if err != nil {
		return err
	}
	to, err := at(tip)
	if err != nil {
		return err
	}
	for _, e := range headers.After(c.tree.Genesis(), from, from.Height) {
		c.active = append(c.active, e)
		c.archive.activate(e)
	}
	const step = 16 // blocks per move, since a move holds all its blocks in memory
	for height := headers.Fork(from, to).Height; c.Tip() != to; height += step {
		m, err := c.planMove(to.Ancestor(min(height+step, to.Height)))
		if errors.Is(err, wal.ErrRead) {
			return err
		} else if err != nil {
			return fmt.Errorf("%w: connecting the chain: %w", ErrCorrupt, err)
		}
		c.archive.follow(m, make([]span, len(m.newUndos)))
		c.applyMove(m)
	}
	for _, e := range c.active[1:] {
		if !c.archive.blocks[e].connectedOnce() {
			return fmt.Errorf("%w: the undo record of block %v is missing", ErrCorrupt, e.Hash)
		}
	}
	return nil
}

// loaded is the state on a disk.
type loaded struct {
	tip   consensus.Hash // zero: none was committed
	base  consensus.Hash // the tip at which the snapshot of the coins was taken; zero: genesis
	coins *UTXO

	found, kept int    // size of the log, with and without a torn tail
	repaired    []byte // if not nil, it must replace the log before anything is appended
}

// replay has one function for each kind of record in the log.
type replay struct {
	header func(*consensus.Header) error
	block  func(*Block, span) error
	undo   func(consensus.Hash, *Undo, span) error
}

// load reads the disk, and replays headers, blocks and undo records in the order in which they
// were written. The caller checks the result, and then calls repair.
func (s *store) load(p *consensus.Params, to replay) (l loaded, err error) {
	l.coins = newUTXO()
	if s.disk == nil {
		return l, nil
	}
	log, err := s.openLog()
	if err != nil {
		return l, err
	}
	head, err := log.head()
	if err != nil {
		return l, err
	}
	if err := s.loadCoins(p, &l); err != nil {
		return l, err
	}
	if log.size < wal.Overhead && len(bytes.Trim(head, "\x00")) == 0 { // as wal.Read creates it
		if !l.base.IsZero() {
			return l, fmt.Errorf("%w: there is %s, but no %s", ErrCorrupt, coinsFile, logFile)
		}
		l.repaired = networkHead(p)
		return l, nil
	}
	outdated := wal.Detect(head, wal.Ledger1) == wal.Ledger1
	if outdated {
		l.repaired = networkHead(p)
		head = l.repaired
	}
	// The offsets in at refer to the log as it will be after the repair.
	at := span{size: firstRecordSize(head)}
	l.found = log.size
	l.kept, err = readRecords(p, log, 1, func(kind byte, payload []byte) error {
		if outdated {
			l.repaired = appendRecord(l.repaired, kind, payload)
		}
		at = span{at.offset + at.size, recordSize(payload)}
		return l.replayRecord(to, kind, payload, at)
	})
	switch {
	case err != nil:
	case outdated:
		s.whole = l.repaired
	case l.kept < l.found:
		l.repaired, err = s.read(span{0, l.kept})
	}
	return l, err
}

func (s *store) openLog() (log source, err error) {
	if s.seeker == nil {
		s.whole, err = wal.Read(s.disk, logFile)
		return inMemory(logFile, s.whole), err
	}
	return source{logFile, s.seeker.Size(logFile), s.read}, wal.CheckRead(s.disk, logFile, nil, 0)
}

// firstRecordSize returns the size of the record at the start of b, 0 if it is damaged.
func firstRecordSize(b []byte) (size int) {
	_, _ = wal.Scanner{}.Scan(b, func(body []byte) error {
		size = wal.Overhead + len(body)
		return io.EOF
	})
	return size
}

// replayRecord decodes a record of the log, and passes it to its function in to.
func (l *loaded) replayRecord(to replay, kind byte, payload []byte, at span) error {
	r := &reader{b: payload}
	switch kind {
	case headerRecord:
		h, err := consensus.DecodeHeader(payload)
		if err != nil {
			return err
		}
		return to.header(&h)
	case blockRecord:
		b, err := DecodeBlock(payload)
		if err != nil {
			return err
		}
		return to.block(b, at)
	case undoRecord:
		hash, u := r.hash("block's hash"), r.undo()
		if err := r.end("undo record"); err != nil {
			return err
		}
		return to.undo(hash, u, at)
	case tipRecord:
		l.tip = r.hash("tip's hash")
		return r.end("tip's hash")
	}
	return fmt.Errorf("unexpected record of kind %q", kind)
}

// repair creates the log, cuts its torn tail, or converts it to the current version, if need be.
// Afterwards, all that was loaded is durable.
func (s *store) repair(l loaded) error {
	s.whole, s.size = nil, l.kept
	if l.repaired == nil {
		if wal.Durable(s.disk, logFile, l.kept) {
			return nil
		}
		return wal.SyncFile(s.disk, logFile)
	}
	wal.LogCut(s.logger, logFile, l.kept, l.found)
	s.size = len(l.repaired)
	return s.replace(logFile, l.repaired)
}

func (s *store) loadCoins(p *consensus.Params, l *loaded) error {
	file, ok := s.disk.Read(coinsFile)
	if err := wal.CheckRead(s.disk, coinsFile, file, 0); err != nil || !ok {
		return err
	}
	_, err := readRecords(p, inMemory(coinsFile, file), 2, func(kind byte, payload []byte) error {
		if kind != coinsRecord || !l.base.IsZero() {
			return fmt.Errorf("unexpected record of kind %q", kind)
		}
		r := &reader{b: payload}
		l.base, l.coins = r.hash("tip's hash"), r.utxo()
		return r.end("coins")
	})
	return err
}
