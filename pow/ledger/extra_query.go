package ledger

import (
	"slices"

	"6.824/pow/consensus"
	"6.824/pow/headers"
)

// This file answers the queries of wallets and users.

// loadOrFail returns the contents of a block that is here. If the disk fails, it stops the chain
// and reports false.
func (c *Chain) loadOrFail(e *headers.Entry) (b contents, ok bool) {
	b, err := c.archive.load(e)
	if err != nil && c.err == nil {
		c.fail(err)
	}
	return b, err == nil
}

// Spent returns the coins that the inputs of a block spend, in order; nil unless the block is
// [Chain.Validated]. The caller must not change them. A failed read stops the chain.
func (c *Chain) Spent(hash consensus.Hash) []Coin {
	if e := c.tree.Get(hash); c.Has(e) {
		if b, ok := c.loadOrFail(e); ok && b.undo != nil {
			return b.undo.Spent
		}
	}
	return nil
}

// Validated reports whether e's block is on the active chain, or has ever been.
func (c *Chain) Validated(e *headers.Entry) bool {
	return c.Active(e) || c.Has(e) && c.archive.blocks[e].connectedOnce()
}

// Confirmations returns the number of blocks from a transaction's block to the tip: 1 in the tip's
// own block, 0 if the transaction is not on the active chain. Unless the transaction is
// [Chain.Recent], it searches the blocks that are only on the disk. If that fails, it returns 0,
// and the chain stops: see [Chain.Err].
func (c *Chain) Confirmations(tx consensus.Hash) int {
	if e := c.archive.txs[tx]; e != nil {
		return c.Height() - e.Height + 1
	}
	for height := min(c.archive.unindexed, c.Height()); height > 0; height-- {
		b, ok := c.loadOrFail(c.active[height])
		if !ok {
			break
		}
		if slices.Contains(b.ids, tx) {
			return c.Height() - height + 1
		}
	}
	return 0
}

// Unspent is a coin and the OutPoint that identifies it.
type Unspent struct {
	OutPoint
	Coin
}

// Coins returns the unspent outputs of an owner, ordered by OutPoint. It scans all coins.
func (c *Chain) Coins(owner Key) []Unspent {
	var out []Unspent
	for _, o := range c.utxo.sorted(func(coin Coin) bool { return coin.Owner == owner }) {
		out = append(out, Unspent{o, c.utxo.coins[o]})
	}
	return out
}

// Mature reports whether the next block may spend a coin.
func (c *Chain) Mature(coin Coin) bool {
	return !coin.Coinbase || c.Height()+1-int(coin.Height) >= c.cfg.Params.CoinbaseMaturity
}

// Balance returns the value of an owner's coins: of those that the next block may spend, and of
// those from coinbases that have not matured. It scans all coins.
func (c *Chain) Balance(owner Key) (spendable, immature Amount) {
	for _, coin := range c.utxo.coins { // the order does not matter to a sum
		switch {
		case coin.Owner != owner:
		case c.Mature(coin):
			spendable += coin.Value
		default:
			immature += coin.Value
		}
	}
	return spendable, immature
}

// Movement is the effect of a transaction on an owner's coins.
type Movement struct {
	Tx       consensus.Hash
	Height   int
	Received Amount
	Spent    Amount
}

// History returns all transactions of the active chain that paid an owner or spent the owner's
// coins, the oldest first. It scans all blocks. If the disk fails, it returns nil, and the chain
// stops: see [Chain.Err].
func (c *Chain) History(owner Key) []Movement {
	var history []Movement
	for _, e := range c.active[1:] {
		b, ok := c.loadOrFail(e)
		if !ok {
			return nil
		}
		spent := b.undo.Spent
		for i, t := range b.block.Txs {
			m := Movement{Tx: b.ids[i], Height: e.Height}
			touched := false
			for _, o := range t.Outputs {
				if o.Owner == owner {
					m.Received += o.Value
					touched = true
				}
			}
			for _, coin := range spent[:len(t.Inputs)] {
				if coin.Owner == owner {
					m.Spent += coin.Value
					touched = true
				}
			}
			spent = spent[len(t.Inputs):]
			if touched {
				history = append(history, m)
			}
		}
	}
	return history
}
