package ledger

import (
	"fmt"

	"6.824/pow/consensus"
	"6.824/pow/headers"
)

// archive keeps a chain's blocks and undo records, in memory and on the disk, and knows in which
// active block a transaction is.
//
// On a [Seeker], only the blocks that arrived last are in memory, and only their transactions are
// indexed. Of older blocks the archive keeps only their places in the log. So a chain's memory
// grows with the headers and the unspent outputs, but not with the transactions of the past.
type archive struct {
	cfg    Config
	store  *store
	blocks map[*headers.Entry]*archivedBlock // genesis is not among them

	txs       map[consensus.Hash]*headers.Entry // transactions of the active blocks in memory
	unindexed int                               // active blocks up to this height may lack in txs

	cached      []*headers.Entry // the blocks in memory that could be evicted, the oldest first
	cachedBytes int

	sinceSnapshot int // the number of blocks that were connected since the last snapshot
}

// archivedBlock is a block in an archive.
type archivedBlock struct {
	contents      // empty once the block is evicted from memory
	blockAt  span // the block's place in the log
	undoAt   span // the place of its undo record; zero if the log has none
	inputs   int  // the number of inputs of all its transactions
	active   bool // it is on the active chain
}

func newArchive(cfg Config) *archive {
	return &archive{cfg: cfg, store: newStore(cfg.Disk, cfg.Logger),
		blocks: map[*headers.Entry]*archivedBlock{}, txs: map[consensus.Hash]*headers.Entry{}}
}

// connectedOnce reports whether the block has an undo record.
func (b *archivedBlock) connectedOnce() bool { return b.undo != nil || b.undoAt.size > 0 }

// setUndo gives the block its undo record. at is the record's place in the log, or zero if there
// is no disk. The record stays in memory only if the block does, or if it can't be read again.
func (b *archivedBlock) setUndo(u *Undo, at span) {
	b.undoAt = at
	if b.block != nil || at.size == 0 {
		b.undo = u
	}
}

// saveHeader writes a header without its block to the disk.
func (a *archive) saveHeader(h *consensus.Header) error { return a.store.header(h) }

// saveBlock writes a new block to the disk, and keeps it in memory for now.
func (a *archive) saveBlock(e *headers.Entry, checked *CheckedBlock) error {
	at, err := a.store.block(checked)
	if err != nil {
		return err
	}
	a.keep(e, checked.block, checked.ids, at)
	return nil
}

// keep keeps a block in memory that is in the log already.
func (a *archive) keep(e *headers.Entry, block *Block, ids []consensus.Hash, at span) {
	b := &archivedBlock{contents: contents{block: block, ids: ids}, blockAt: at}
	for _, t := range block.Txs {
		b.inputs += len(t.Inputs)
	}
	a.blocks[e] = b
	if a.store.seeker != nil {
		a.cached, a.cachedBytes = append(a.cached, e), a.cachedBytes+at.size
	}
}

// load returns the contents of a block that the archive has. A block that load reads from the disk
// is not cached, so that a peer that catches up can't evict the newest blocks.
func (a *archive) load(e *headers.Entry) (loaded contents, err error) {
	b := a.blocks[e]
	loaded = b.contents
	if b.block != nil {
		return loaded, nil
	}
	if loaded.block, err = a.store.readBlock(b.blockAt, e.Hash); err != nil {
		return loaded, fmt.Errorf("block %v: %w", e.Hash, err)
	}
	loaded.ids = loaded.block.TxIDs()
	if b.undoAt.size > 0 {
		if loaded.undo, err = a.store.readUndo(b.undoAt, e.Hash); err != nil {
			return loaded, fmt.Errorf("undo record of block %v: %w", e.Hash, err)
		}
	}
	return loaded, nil
}

// commit makes a move of the tip durable, atomically.
func (a *archive) commit(m *move) error {
	places, err := a.store.commit(m.newUndos, m.newTip.Hash)
	if err != nil {
		return err
	}
	a.follow(m, places)
	return nil
}

// follow records a move in memory. places are those of its new undo records in the log.
func (a *archive) follow(m *move, places []span) {
	for i, n := range m.newUndos {
		a.blocks[n.entry].setUndo(n.undo, places[i])
	}
	for _, e := range m.oldBranch {
		a.unindex(e)
		a.blocks[e].active = false
	}
	for _, e := range m.newBranch {
		a.activate(e)
	}
	a.sinceSnapshot += len(m.newBranch)
}

// activate indexes the transactions of a block that has become active, if it is in memory.
func (a *archive) activate(e *headers.Entry) {
	b := a.blocks[e]
	b.active = true
	if b.block == nil {
		a.unindexed = max(a.unindexed, e.Height)
	}
	for _, id := range b.ids {
		a.txs[id] = e
	}
}

func (a *archive) unindex(e *headers.Entry) {
	for _, id := range a.blocks[e].ids {
		delete(a.txs, id)
	}
}

// evict drops the oldest blocks from memory until the others fit into Config.CacheBytes.
func (a *archive) evict() {
	for a.cachedBytes > a.cfg.CacheBytes {
		e := a.cached[0]
		b := a.blocks[e]
		a.cached, a.cachedBytes = a.cached[1:], a.cachedBytes-b.blockAt.size
		if b.active {
			a.unindex(e)
			a.unindexed = max(a.unindexed, e.Height)
		}
		b.block, b.ids = nil, nil
		if b.undoAt.size > 0 {
			b.undo = nil
		}
	}
}

// snapshotIfDue writes all coins at the tip to the disk after every Config.SnapshotEvery connected
// blocks. It waits while that many more headers are known: otherwise the time to catch up would
// grow with the number of blocks times the number of coins.
func (a *archive) snapshotIfDue(coins *UTXO, tip, bestHeader *headers.Entry) error {
	every, missing := a.cfg.SnapshotEvery, bestHeader.Height-tip.Height
	if every <= 0 || a.sinceSnapshot < every || missing >= every {
		return nil
	}
	a.sinceSnapshot = 0
	return a.store.snapshot(a.cfg.Params, tip.Hash, coins)
}

// idsOf returns the ids of the transactions of b, the block of e. It does not hash them again if it
// has b in memory.
func (a *archive) idsOf(e *headers.Entry, b *Block) []consensus.Hash {
	if known := a.blocks[e]; known != nil && known.block == b {
		return known.ids
	}
	return b.TxIDs()
}
