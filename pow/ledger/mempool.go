package ledger

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"6.824/pow/consensus"
)

// PoolConfig bounds a mempool. Zero values stand for the defaults. None of this is part of
// consensus: each node may choose.
type PoolConfig struct {
	MaxBytes   int    // total size of all transactions, encoded; 1,000,000
	MaxTxBytes int    // size of one; 50,000, but never more than fits into a block
	MinFeeRate Amount // per 1,000 bytes; 0: free transactions are accepted while there is room
	// MaxAncestors bounds the unconfirmed ancestors of a transaction, and its descendants, each
	// including itself; 25.
	MaxAncestors int
}

// Pool is the mempool: transactions that wait for a block. Together they are valid on top of the
// chain's tip, and no two spend the same output. The first one seen wins: a conflicting one is
// refused, whatever fee it pays. The pool is bounded in bytes, and evicts the lowest fee rate
// first. Use [NewPool], and call [Pool.Update] with every [Change] of the chain. A Pool is for one
// goroutine.
type Pool struct {
	chain     *Chain
	txs       map[consensus.Hash]*poolTx
	spends    map[OutPoint]*poolTx // the transaction that spends an output
	arrived   int                  // the number of transactions so far
	returning []*Tx                // to be added again after a reorg

	cfg     PoolConfig
	bytes   int
	byScore evictionOrder
}

// poolTx is a waiting transaction and its relations to others.
type poolTx struct {
	tx      *Tx
	id      consensus.Hash
	arrival int // the number of transactions that entered the pool before this one

	parents, children []*poolTx // the waiting transactions that it spends from, and that spend it

	standing // its fee and size, which decide when it is mined or evicted
}

// NewPool returns an empty pool on a chain.
func NewPool(c *Chain, cfg PoolConfig) *Pool {
	cfg.MaxBytes = cmp.Or(cfg.MaxBytes, 1_000_000)
	cfg.MaxTxBytes = min(cmp.Or(cfg.MaxTxBytes, 50_000), roomForTxs(c.cfg.Params))
	cfg.MaxAncestors = cmp.Or(cfg.MaxAncestors, 25)
	p := &Pool{chain: c, cfg: cfg}
	p.clear()
	return p
}

func (p *Pool) clear() {
	p.txs, p.spends = map[consensus.Hash]*poolTx{}, map[OutPoint]*poolTx{}
	p.byScore, p.bytes = evictionOrder{}, 0
}

// Len returns the number of transactions.
func (p *Pool) Len() int { return len(p.txs) }

// Bytes returns their total size.
func (p *Pool) Bytes() int { return p.bytes }

// MaxTxBytes returns the size of the largest transaction that the pool accepts.
func (p *Pool) MaxTxBytes() int { return min(p.cfg.MaxTxBytes, p.cfg.MaxBytes) }

// Get returns the transaction with an id, nil if it is not in the pool. The caller must not change
// it.
func (p *Pool) Get(id consensus.Hash) *Tx {
	if t := p.txs[id]; t != nil {
		return t.tx
	}
	return nil
}

// Spender returns the transaction in the pool that spends an output; ok is false if there is none.
func (p *Pool) Spender(o OutPoint) (id consensus.Hash, ok bool) {
	if t := p.spends[o]; t != nil {
		return t.id, true
	}
	return id, false
}

// IDs returns the ids of all transactions in order of arrival, which puts parents before children.
func (p *Pool) IDs() []consensus.Hash {
	ids := make([]consensus.Hash, 0, len(p.txs))
	for _, t := range p.sorted() {
		ids = append(ids, t.id)
	}
	return ids
}

func (p *Pool) sorted() []*poolTx { return inOrder(p.byScore.all()) }

func inOrder(ts []*poolTx) []*poolTx {
	slices.SortFunc(ts, func(a, b *poolTx) int { return a.arrival - b.arrival })
	return ts
}

// coin looks up an output of the chain or of a waiting transaction, even if another one in the
// pool spends it.
func (p *Pool) coin(o OutPoint) (Coin, bool) {
	if t := p.txs[o.Tx]; t != nil {
		if int64(o.Index) >= int64(len(t.tx.Outputs)) {
			return Coin{}, false
		}
		out := t.tx.Outputs[o.Index]
		return Coin{Value: out.Value, Owner: out.Owner, Height: uint32(p.chain.Height() + 1)}, true
	}
	return p.chain.utxo.Coin(o)
}

// Add adds a transaction that the next block could contain. The error is a [consensus.RuleError].
// Its class says what it means: Invalid is the sender's fault; Orphan means that t spends from an
// unknown transaction, which may still come; Early, Policy and Known are nobody's fault. t must
// not change afterwards.
func (p *Pool) Add(t *Tx) error { return p.add(t, newTx) }

// txOrigin says why a transaction is being added to the pool.
type txOrigin int

const (
	newTx txOrigin = iota // from a user or a peer
	// afterReorg is for a transaction that returns to the pool after a reorg. It is exempt from
	// MaxTxBytes and MinFeeRate. MaxBytes and MaxAncestors still apply, because a miner could fill
	// a block with one long chain of transactions.
	afterReorg
)

func (p *Pool) add(t *Tx, origin txOrigin) error {
	n, spent, err := p.precheck(t, origin)
	if err != nil {
		return err
	}
	if err := checkSignatures(p.chain.cfg.Params, t, n.id, spent, p.chain.cfg.Sigs); err != nil {
		return err
	}
	p.insert(n)
	return p.makeRoom(n)
}

// precheck makes all checks of Add except that of the signatures, which costs the most. So a flood
// of transactions that would be refused anyway is cheap. It returns the pool's entry for t, which
// it has not inserted, and the coins that t spends.
func (p *Pool) precheck(t *Tx, origin txOrigin) (*poolTx, []Coin, error) {
	if t.IsCoinbase() {
		return nil, nil, consensus.Broken(ErrPoolCoinbase, "it has no inputs")
	}
	if err := CheckTx(t); err != nil {
		return nil, nil, err
	}
	id, size := t.ID(), t.Size()
	if p.txs[id] != nil || p.chain.confirmed(t, id) {
		return nil, nil, consensus.Broken(ErrKnown, "%v", id)
	}
	if size > p.cfg.MaxTxBytes && origin == newTx {
		return nil, nil,
			consensus.Broken(ErrPoolSize, "%d bytes, at most %d are relayed", size,
				p.cfg.MaxTxBytes)
	}
	for i := range t.Inputs {
		if other := p.spends[t.Inputs[i].Prev]; other != nil {
			return nil, nil,
				consensus.Broken(ErrPoolConflict, "input %d is spent by %v", i, other.id)
		}
	}
	s, err := checkSpend(p.chain.cfg.Params, t, p.chain.Height()+1, p)
	if err != nil {
		return nil, nil, p.mempoolError(t, err)
	}
	n := &poolTx{tx: t, id: id, arrival: p.arrived, parents: p.parentsOf(t),
		standing: newStanding(s.fee, size)}
	if err := p.checkPolicy(n, origin); err != nil {
		return nil, nil, err
	}
	return n, s.spent, nil
}

// confirmed reports whether t is on the active chain, without reading the disk. It misses t if t's
// block has left the memory and all of t's outputs are spent. The mempool then takes t for an
// orphan, as Bitcoin Core does.
func (c *Chain) confirmed(t *Tx, id consensus.Hash) bool {
	for i := range t.Outputs {
		if _, ok := c.utxo.Coin(OutPoint{id, uint32(i)}); ok {
			return true
		}
	}
	return c.Recent(id)
}

// Missing returns the first transaction that t spends from and that is neither on the chain nor in
// the pool; ok is false if there is none. A spent output counts as missing unless its transaction
// is [Chain.Recent].
func (p *Pool) Missing(t *Tx) (id consensus.Hash, ok bool) {
	for i := range t.Inputs {
		prev := t.Inputs[i].Prev
		if _, unspent := p.coin(prev); !unspent && p.txs[prev.Tx] == nil &&
			!p.chain.Recent(prev.Tx) {
			return prev.Tx, true
		}
	}
	return consensus.Hash{}, false
}

// mempoolError translates an error of [checkSpend] for a transaction outside a block. An input
// whose transaction is unknown, or an immature coinbase, makes a block invalid. But a waiting
// transaction with such an input may become valid later.
func (p *Pool) mempoolError(t *Tx, err error) error {
	switch {
	case errors.Is(err, ErrImmature):
		return consensus.Broken(ErrPoolImmature, "%v", err)
	case errors.Is(err, ErrMissingInput):
		if id, ok := p.Missing(t); ok {
			return consensus.Broken(ErrPoolOrphan, "it spends from %v, which is unknown", id)
		}
	}
	return err
}

func (p *Pool) parentsOf(t *Tx) (parents []*poolTx) {
	for i := range t.Inputs {
		if q := p.txs[t.Inputs[i].Prev.Tx]; q != nil && !slices.Contains(parents, q) {
			parents = append(parents, q)
			if len(parents) >= p.cfg.MaxAncestors {
				break // checkRelatives will refuse t
			}
		}
	}
	return parents
}

func (p *Pool) insert(n *poolTx) {
	p.arrived++
	p.txs[n.id] = n
	p.bytes += n.own.size
	for i := range n.tx.Inputs {
		p.spends[n.tx.Inputs[i].Prev] = n
	}
	for _, q := range n.parents {
		q.children = append(q.children, n)
	}
	p.byScore.add(n)
}

// remove removes one transaction, but not its descendants. So either a block has confirmed the
// transaction, which keeps its descendants valid, or the caller has removed them already.
func (p *Pool) remove(n *poolTx) {
	p.byScore.remove(n)
	without := func(ts []*poolTx) []*poolTx {
		return slices.DeleteFunc(ts, func(t *poolTx) bool { return t == n })
	}
	for _, q := range n.parents {
		q.children = without(q.children)
	}
	for _, q := range n.children {
		q.parents = without(q.parents)
	}
	for i := range n.tx.Inputs {
		delete(p.spends, n.tx.Inputs[i].Prev)
	}
	delete(p.txs, n.id)
	p.bytes -= n.own.size
}

// removeAll removes a transaction and its descendants, the last one first.
func (p *Pool) removeAll(n *poolTx) {
	all := inOrder(append(n.descendants(), n))
	for _, t := range slices.Backward(all) {
		p.remove(t)
	}
}

// ancestors returns the waiting transactions that n spends from, directly or not, each once.
func (n *poolTx) ancestors() []*poolTx { return n.reach((*poolTx).above, math.MaxInt) }

// descendants returns the waiting transactions that spend from n, directly or not.
func (n *poolTx) descendants() []*poolTx { return n.reach((*poolTx).below, math.MaxInt) }

func (n *poolTx) above() []*poolTx { return n.parents }
func (n *poolTx) below() []*poolTx { return n.children }

// reach returns up to limit transactions that can be reached from n by following next, which is
// above or below.
func (n *poolTx) reach(next func(*poolTx) []*poolTx, limit int) (found []*poolTx) {
	if len(next(n)) == 0 {
		return nil
	}
	seen := map[*poolTx]bool{n: true}
	visit := func(t *poolTx) {
		for _, q := range next(t) {
			if !seen[q] && len(found) < limit {
				seen[q] = true
				found = append(found, q)
			}
		}
	}
	visit(n)
	for i := 0; i < len(found) && len(found) < limit; i++ {
		visit(found[i])
	}
	return found
}
