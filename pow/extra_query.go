package pow

import (
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// Status is a summary of a node's state.
type Status struct {
	Tip     consensus.Hash
	Height  int
	Work    consensus.Uint256
	Supply  ledger.Amount // the value of all unspent outputs
	Pool    int           // transactions in the mempool
	Known   int           // stored headers, forks included
	Orphans int           // transactions that spend from unknown ones
}

// Status returns the node's status. The error is [ErrDead].
func (n *Node) Status() (s Status, err error) {
	err = n.View(func(c *ledger.Chain, p *ledger.Pool) {
		tip := c.Tip()
		s = Status{
			tip.Hash, tip.Height, tip.Work, c.UTXO().Total(), p.Len(), c.Tree().Len(),
			n.orphans.Len(),
		}
	})
	return s, err
}

// View calls f with the node's ledger, on the node's loop. f must not block, change anything or
// keep its arguments. The error is [ErrDead], also if a read of the disk fails during f. What f
// has found is then void.
func (n *Node) View(f func(*ledger.Chain, *ledger.Pool)) error {
	return n.onLoop(func() error { f(n.chain, n.pool); return nil })
}

// Balance returns the value of an owner's coins: of those that the next block may spend, and of
// those from coinbases that have not matured.
func (n *Node) Balance(owner ledger.Key) (spendable, immature ledger.Amount, err error) {
	err = n.View(func(c *ledger.Chain, _ *ledger.Pool) { spendable, immature = c.Balance(owner) })
	return spendable, immature, err
}

// Confirmations returns the number of blocks from a transaction's block to the tip: 1 in the tip's
// own block, 0 if the transaction is not on the active chain. On a [ledger.Seeker], the node
// reads old blocks for that, and does nothing else meanwhile.
func (n *Node) Confirmations(tx consensus.Hash) (k int, err error) {
	err = n.View(func(c *ledger.Chain, _ *ledger.Pool) { k = c.Confirmations(tx) })
	return k, err
}

// History returns the movements of an owner's coins on the active chain, the oldest first. The
// node reads all blocks for that, and does nothing else meanwhile.
func (n *Node) History(owner ledger.Key) (h []ledger.Movement, err error) {
	err = n.View(func(c *ledger.Chain, _ *ledger.Pool) { h = c.History(owner) })
	return h, err
}
