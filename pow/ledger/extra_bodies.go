package ledger

import (
	"bytes"
	"errors"
	"fmt"

	"6.824/labgob/wal"
	"6.824/pow/consensus"
	"6.824/pow/headers"
)

// On a [Seeker], only the blocks that arrived last are in memory, and only their transactions are
// indexed. For older blocks the chain keeps only their places in the log. So the chain's memory
// grows with the headers and the unspent outputs, but not with the transactions of the past.

// connectedOnce reports whether the block has an undo record.
func (b *body) connectedOnce() bool { return b.undo != nil || b.undoAt.size > 0 }

// setUndo gives the block its undo record. at is the record's place in the log, or zero if there
// is no disk. The record stays in memory only if the block does, or if it can't be read again.
func (b *body) setUndo(u *Undo, at span) {
	b.undoAt = at
	if b.block != nil || at.size == 0 {
		b.undo = u
	}
}

// cache lists the blocks that are in memory and could be evicted.
type cache struct {
	entries []*headers.Entry // the oldest first
	bytes   int
	// Active blocks up to this height may be missing in Chain.txs.
	unindexed int
}

// remember notes that a new block is in memory.
func (c *Chain) remember(e *headers.Entry) {
	if c.store.seeker != nil {
		c.cache.entries = append(c.cache.entries, e)
		c.cache.bytes += c.bodies[e].blockAt.size
	}
}

// evict drops the oldest blocks from memory until the others fit into Config.CacheBytes.
func (c *Chain) evict() {
	for c.cache.bytes > c.cfg.CacheBytes {
		e := c.cache.entries[0]
		b := c.bodies[e]
		c.cache.entries, c.cache.bytes = c.cache.entries[1:], c.cache.bytes-b.blockAt.size
		if c.Active(e) {
			c.unindex(e)
			c.cache.unindexed = max(c.cache.unindexed, e.Height)
		}
		b.block, b.ids = nil, nil
		if b.undoAt.size > 0 {
			b.undo = nil
		}
	}
}

// index adds the transactions of a block that has become active, if it is in memory.
func (c *Chain) index(e *headers.Entry) {
	b := c.bodies[e]
	if b.block == nil {
		c.cache.unindexed = max(c.cache.unindexed, e.Height)
	}
	for _, id := range b.ids {
		c.txs[id] = e
	}
}

func (c *Chain) unindex(e *headers.Entry) {
	for _, id := range c.bodies[e].ids {
		delete(c.txs, id)
	}
}

// load returns the contents of a block that is here and is not genesis. A block that load reads
// from the disk is not cached, so that a peer that catches up can't evict the newest blocks.
func (c *Chain) load(e *headers.Entry) (k contents, err error) {
	b := c.bodies[e]
	if b.block != nil {
		return b.contents, nil
	}
	k = b.contents
	if k.block, err = c.store.readBlock(b.blockAt, e.Hash); err != nil {
		return k, fmt.Errorf("block %v: %w", e.Hash, err)
	}
	k.ids = k.block.TxIDs()
	if b.undoAt.size > 0 {
		if k.undo, err = c.store.readUndo(b.undoAt, e.Hash); err != nil {
			return k, fmt.Errorf("undo record of block %v: %w", e.Hash, err)
		}
	}
	return k, nil
}

// loadOrFail is load for queries. If the disk fails, it stops the chain and reports false.
func (c *Chain) loadOrFail(e *headers.Entry) (k contents, ok bool) {
	k, err := c.load(e)
	if err != nil && c.err == nil {
		c.fail(err)
	}
	return k, err == nil
}

// Seeker is a [Disk] that can read parts of a file. A [Chain] leaves old blocks on such a disk; on
// any other it keeps all of them in memory.
type Seeker interface {
	// Size returns the size of a file, 0 if there is none.
	Size(file string) int
	// ReadAt fills b from an offset of a file, or returns an error.
	ReadAt(file string, b []byte, offset int64) error
}

// span is the place of a record in the log.
type span struct{ offset, size int }

// read returns a part of the log.
func (s *store) read(at span) ([]byte, error) {
	if s.whole != nil || at.size == 0 {
		return s.whole[at.offset:][:at.size], nil
	}
	b := make([]byte, at.size)
	err := wal.Await(at.size, func() error {
		return s.seeker.ReadAt(logFile, b, int64(at.offset))
	})
	if err != nil {
		return nil, fmt.Errorf("%w of %s: %w", wal.ErrRead, logFile, err)
	}
	return b, nil
}

// readRecord calls decode with the payload of a record. The disk may have changed since it was
// written, so the checksum is verified again.
func (s *store) readRecord(at span, kind byte, decode func(payload []byte) error) error {
	b, err := s.read(at)
	if err != nil {
		return err
	}
	_, err = wal.Scanner{Atomic: 1}.Scan(b, func(body []byte) error {
		if !bytes.HasPrefix(body, []byte{kind}) {
			return errMisplaced
		}
		return decode(body[1:])
	})
	if err != nil {
		return fmt.Errorf("%s: %w: record at offset %d: %w", logFile, ErrCorrupt, at.offset,
			errors.Unwrap(err))
	}
	return nil
}

var errMisplaced = errors.New("another record was written there")

func (s *store) readBlock(at span, hash consensus.Hash) (b *Block, err error) {
	err = s.readRecord(at, blockRecord, func(payload []byte) (err error) {
		if b, err = DecodeBlock(payload); err == nil && b.Hash() != hash {
			return errMisplaced
		}
		return err
	})
	return b, err
}

func (s *store) readUndo(at span, hash consensus.Hash) (u *Undo, err error) {
	err = s.readRecord(at, undoRecord, func(payload []byte) (err error) {
		rest, ok := bytes.CutPrefix(payload, hash[:])
		if !ok {
			return errMisplaced
		}
		u, err = DecodeUndo(rest)
		return err
	})
	return u, err
}
