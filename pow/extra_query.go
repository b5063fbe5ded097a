package pow

import (
	"6.824/pow/consensus"
	"6.824/pow/headers"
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

// EventKind says what has happened to a node.
type EventKind string

// The kinds of events.
const (
	Started EventKind = "started" // the node has read its disk, and continues from Tip
	Mined   EventKind = "mined"   // the node has found block Tip; Err is set if it is refused
	Moved   EventKind = "moved"   // Change has moved the tip to Tip
	Refused EventKind = "refused" // Peer has sent something that breaks the rule in Err
	Banned  EventKind = "banned"  // the node ignores Peer for Limits.Ban, because of Err
	Stalled EventKind = "stalled" // Peer did not answer in time
	Failed  EventKind = "failed"  // Err has stopped the node
)

// Event is a change of a node, or something that the node has noticed. See [Config].Observe.
type Event struct {
	Kind   EventKind
	Tip    *headers.Entry // of Started, Mined and Moved
	Change ledger.Change  // of Moved; in Started, Connected is the whole chain unless OmitChain
	Supply ledger.Amount  // of Started and Moved: the value of all unspent outputs
	Peer   string         // of Refused, Banned and Stalled
	Err    error
}
