package ledger

import (
	"slices"

	"6.824/pow/consensus"
)

// Update adapts the pool to a change that the chain has made. Transactions that are in a block now
// leave the pool; so do those that conflict with a block, and their descendants.
//
// After a reorg, transactions of disconnected blocks return, unless the new chain contains them or
// conflicts with them. They were seen first, so they come before those in the pool, in the order
// they had. Transactions that spend from a disconnected coinbase leave.
func (p *Pool) Update(change Change) {
	p.Follow(change)
	p.Refill(len(p.returning))
}

// Follow is the first half of [Pool.Update], for callers that can't block for the whole update.
// After a reorg it leaves the pool empty, and the caller must call [Pool.Refill] to fill it again.
func (p *Pool) Follow(change Change) {
	if len(change.Disconnected) > 0 {
		p.setAside(change)
		return
	}
	for _, b := range change.Connected {
		ids := p.chain.TxIDs(b)
		for i, t := range b.Txs {
			p.confirm(t, ids[i])
		}
	}
}

// confirm removes a transaction that is in a block now, and those that spend the same coins.
func (p *Pool) confirm(t *Tx, id consensus.Hash) {
	for i := range t.Inputs {
		spender := p.spends[t.Inputs[i].Prev]
		switch {
		case spender == nil:
		case spender.id == id: // its descendants stay valid
			p.remove(spender)
		default: // it has lost against a double spend
			p.removeAll(spender)
		}
	}
}

// setAside empties the pool. It queues the transactions of the disconnected blocks, and then the
// pool's own, for Refill to add again. Looking only for the affected transactions would be faster,
// but reorgs are rare, and this way every transaction passes the usual checks on the new chain.
func (p *Pool) setAside(change Change) {
	var returning []*Tx
	for _, b := range slices.Backward(change.Disconnected) { // the lowest first
		returning = append(returning, b.Txs[1:]...) // not the coinbase: that reward is lost
	}
	returning = append(returning, txsOf(p.sorted())...)
	p.returning = append(returning, p.returning...)
	p.clear()
}

// Refill adds up to n transactions again after a reorg, and reports whether there are more. The
// pool is valid between the calls.
func (p *Pool) Refill(n int) (more bool) {
	n = min(n, len(p.returning))
	for _, t := range p.returning[:n] {
		_ = p.add(t, afterReorg) // drops what is invalid on the new chain, or has no room
	}
	p.returning = p.returning[n:]
	if len(p.returning) == 0 {
		p.returning = nil
	}
	return p.returning != nil
}
