package ledger

import (
	"6.824/pow/consensus"
)

// This file has what a mempool refuses although it is valid, and what a node asks of its mempool to
// pace the relay. See [PoolConfig].

// checkPolicy checks that a valid transaction pays enough for its place in the pool.
func (p *Pool) checkPolicy(n *poolTx, origin txOrigin) error {
	size := n.own.size
	if origin == newTx && n.own.less(feeFrac{p.cfg.MinFeeRate, 1000}) {
		return consensus.Broken(ErrPoolFee, "a fee of %v for %d bytes", n.own.fee, size)
	}
	if err := p.checkRelatives(n); err != nil {
		return err
	}
	if size > p.cfg.MaxBytes {
		return consensus.Broken(ErrPoolFull, "%d bytes, at most %d fit", size, p.cfg.MaxBytes)
	}
	if p.bytes+size > p.cfg.MaxBytes && !p.byScore.next().score().less(n.own) {
		return tooCheap(n)
	}
	return nil
}

func tooCheap(n *poolTx) error {
	return consensus.Broken(ErrPoolFull, "a fee of %v for %d bytes is too low", n.own.fee,
		n.own.size)
}

// checkRelatives checks that n would not give any transaction too many ancestors or descendants in
// the pool. Their number determines the cost of adding or removing a transaction.
func (p *Pool) checkRelatives(n *poolTx) error {
	above := n.reach((*poolTx).above, p.cfg.MaxAncestors)
	if len(above)+1 > p.cfg.MaxAncestors {
		return consensus.Broken(ErrPoolChain,
			"it has %d or more unconfirmed ancestors, at most %d are allowed", len(above),
			p.cfg.MaxAncestors-1)
	}
	for _, a := range above {
		if below := len(a.descendants()); below+2 > p.cfg.MaxAncestors {
			return consensus.Broken(ErrPoolChain, "its ancestor %v has %d descendants already",
				a.id, below)
		}
	}
	return nil
}

// Check returns the fee of a transaction, or the error for which [Pool.Add] would refuse it. It
// does not add t. A full pool may still refuse a transaction that has passed.
func (p *Pool) Check(t *Tx) (fee Amount, err error) {
	entry, coins, err := p.precheck(t, newTx)
	if err != nil {
		return 0, err
	}
	return entry.own.fee, checkSignatures(p.chain.cfg.Params, t, entry.id, coins, p.chain.cfg.Sigs)
}

// Backlogged reports whether the pool holds more than a block, or more than half of its limit.
func (p *Pool) Backlogged() bool {
	return p.bytes > min(p.chain.cfg.Params.MaxBlockBytes, p.cfg.MaxBytes/2)
}

// IDsFrom returns up to limit of the ids that [Pool.IDs] returns, beginning at a position, and the
// position at which to continue. Position 0 is the beginning. After the last id, next is 0 again.
func (p *Pool) IDsFrom(position, limit int) (ids []consensus.Hash, next int) {
	for _, t := range p.sorted() {
		if t.arrival < position {
			continue
		}
		if len(ids) >= limit {
			return ids, t.arrival
		}
		ids = append(ids, t.id)
	}
	return ids, 0
}
