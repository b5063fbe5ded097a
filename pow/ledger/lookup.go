package ledger

import (
	"6.824/pow/consensus"
	"6.824/pow/headers"
)

// This file has what a node looks up in its chain.

// Tip returns the last block of the active chain.
func (c *Chain) Tip() *headers.Entry { return c.active[len(c.active)-1] }

// Params returns the network's constants.
func (c *Chain) Params() *consensus.Params { return c.cfg.Params }

// Tree returns all headers. The caller must not change it.
func (c *Chain) Tree() *headers.Tree { return c.tree }

// UTXO returns the unspent outputs at the tip. The set changes with the chain; the caller must not
// change it.
func (c *Chain) UTXO() *UTXO { return c.utxo }

// Height returns the height of the tip; that of genesis is 0.
func (c *Chain) Height() int { return len(c.active) - 1 }

// At returns the block at a height of the active chain, nil if there is none.
func (c *Chain) At(height int) *headers.Entry {
	if height < 0 || height >= len(c.active) {
		return nil
	}
	return c.active[height]
}

// Active reports whether a block is on the active chain.
func (c *Chain) Active(e *headers.Entry) bool { return e != nil && c.At(e.Height) == e }

// Has reports whether e's block is here, without reading it.
func (c *Chain) Has(e *headers.Entry) bool { return c.bodies[e].arrival > 0 }

// Complete reports whether a block is here, and all blocks below it.
func (c *Chain) Complete(e *headers.Entry) bool { return c.bodies[e].complete }

// Block returns the block with a hash, on any chain; nil if it is not here. (Genesis has no body
// and never is.) The caller must not change it. If the disk fails, it returns nil, and the chain
// stops: see [Chain.Err].
func (c *Chain) Block(hash consensus.Hash) *Block {
	if e := c.tree.Get(hash); c.Has(e) {
		if b, ok := c.loadOrFail(e); ok {
			return b.block
		}
	}
	return nil
}

// TxIDs returns the ids of a block's transactions, in order. It does not hash them again if the
// block is here.
func (c *Chain) TxIDs(b *Block) []consensus.Hash {
	return c.archive.idsOf(c.tree.Get(b.Hash()), b)
}

// Recent reports whether a transaction is in one of the active blocks that are in memory.
func (c *Chain) Recent(tx consensus.Hash) bool { return c.archive.txs[tx] != nil }
