package wallet

import "6.824/pow/ledger"

// prospect says how near a record is to being confirmed. A greater value is worse.
type prospect int

const (
	// accepted: it is confirmed, or in the pool.
	accepted prospect = iota
	// deferred: it is valid after its parents, but the pool does not take it now, for example
	// because it has too many unconfirmed ancestors.
	deferred
	// stranded: it or an ancestor spends an output that the node does not have.
	stranded
	// displaced: it or an ancestor spends the same output as a transaction in the pool, or as an
	// earlier deferred record.
	displaced
)

// assess sets the prospects of all records. The accepted and the deferred ones are then valid
// together, so no coin counts twice. The wallet must be at c's tip.
func (w *Wallet) assess(c *ledger.Chain, p *ledger.Pool) {
	claimed := map[ledger.OutPoint]bool{} // the inputs of deferred records
	for _, r := range w.records {
		switch {
		case r.block != nil || p.Get(r.id) != nil:
			r.prospect = accepted
		case r.tx.IsCoinbase():
			r.prospect = stranded
		default:
			r.prospect = deferred
			for _, in := range r.tx.Inputs {
				r.prospect = max(r.prospect, w.prospectOfSpending(c, p, in.Prev, claimed))
			}
		}
		if r.prospect == deferred {
			for _, in := range r.tx.Inputs {
				claimed[in.Prev] = true
			}
		}
	}
}

// prospectOfSpending returns the best prospect of a record that is outside the pool and spends o.
func (w *Wallet) prospectOfSpending(
	c *ledger.Chain, p *ledger.Pool, o ledger.OutPoint, claimed map[ledger.OutPoint]bool,
) prospect {
	_, spentInPool := p.Spender(o)
	_, onChain := c.UTXO().Coin(o)
	parent := w.byID[o.Tx]
	switch {
	case spentInPool || claimed[o]:
		return displaced
	case onChain || p.Get(o.Tx) != nil:
		return deferred
	case parent != nil && parent.prospect != accepted:
		return parent.prospect
	}
	return stranded
}
