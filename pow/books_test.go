package pow_test

import (
	"crypto/ed25519"
	"slices"

	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// books is the model of a node at one instant. It is computed from nothing but the blocks of the
// node's chain and the payments in its pool.
type books struct {
	params *consensus.Params
	limits ledger.PoolConfig

	height    int
	heights   map[consensus.Hash]int // of the transactions on the chain
	histories map[ledger.Key][]ledger.Movement
	waiting   map[consensus.Hash]bool // the payments in the pool
	bytes     int                     // their total size

	outputs []*output // those of the chain and then those of the pool, spent or not
	find    map[ledger.OutPoint]*output
}

type output struct {
	ledger.Output
	at               ledger.OutPoint
	onChain          bool
	reward, immature bool
	spent, claimed   bool // by a block, and by a payment in the pool
}

func (o *output) free() bool { return o != nil && !o.immature && !o.spent && !o.claimed }

func newBooks(params *consensus.Params, limits ledger.PoolConfig, chain []*ledger.Block) *books {
	b := &books{params: params, limits: limits, height: len(chain),
		heights: map[consensus.Hash]int{}, histories: map[ledger.Key][]ledger.Movement{},
		waiting: map[consensus.Hash]bool{}, find: map[ledger.OutPoint]*output{}}
	for i, block := range chain {
		for _, t := range block.Txs {
			b.confirm(t, i+1)
		}
	}
	return b
}

func (b *books) confirm(t *ledger.Tx, height int) {
	id := t.ID()
	b.heights[id] = height
	movement := func(owner ledger.Key) *ledger.Movement {
		h := b.histories[owner]
		if len(h) == 0 || h[len(h)-1].Tx != id {
			h = append(h, ledger.Movement{Tx: id, Height: height})
			b.histories[owner] = h
		}
		return &h[len(h)-1]
	}
	for _, in := range t.Inputs {
		o := b.find[in.Prev]
		o.spent = true
		movement(o.Owner).Spent += o.Value
	}
	for _, o := range b.addOutputs(t, id) {
		o.onChain = true
		o.reward = t.IsCoinbase()
		o.immature = o.reward && b.height+1-height < b.params.CoinbaseMaturity
		movement(o.Owner).Received += o.Value
	}
}

// admit adds a funded payment to the pool.
func (b *books) admit(t *ledger.Tx) {
	id := t.ID()
	b.waiting[id] = true
	b.bytes += t.Size()
	for _, in := range t.Inputs {
		b.find[in.Prev].claimed = true
	}
	b.addOutputs(t, id)
}

func (b *books) addOutputs(t *ledger.Tx, id consensus.Hash) []*output {
	for i, out := range t.Outputs {
		o := &output{Output: out, at: ledger.OutPoint{Tx: id, Index: uint32(i)}}
		b.outputs = append(b.outputs, o)
		b.find[o.at] = o
	}
	return b.outputs[len(b.outputs)-len(t.Outputs):]
}

// funded reports whether all inputs of a payment are free.
func (b *books) funded(t *ledger.Tx) bool {
	taken := func(in ledger.Input) bool { return !b.find[in.Prev].free() }
	return !slices.ContainsFunc(t.Inputs, taken)
}

// fee returns the fee of a funded payment.
func (b *books) fee(t *ledger.Tx) (fee ledger.Amount) {
	for _, in := range t.Inputs {
		fee += b.find[in.Prev].Value
	}
	for _, out := range t.Outputs {
		fee -= out.Value
	}
	return fee
}

// forged reports whether an input of a funded payment lacks its owner's signature.
func (b *books) forged(t *ledger.Tx) bool {
	hash := t.SigHash(b.params)
	return slices.ContainsFunc(t.Inputs, func(in ledger.Input) bool {
		return !ed25519.Verify(b.find[in.Prev].Owner[:], hash[:], in.Signature[:])
	})
}

// verdicts returns the results that Submit may have for a payment. nil stands for success.
func (b *books) verdicts(t *ledger.Tx) []error {
	switch {
	case b.waiting[t.ID()]:
		return []error{ledger.ErrKnown}
	case b.confirmations(t.ID()) > 0: // a node forgets old ones whose outputs are spent
		return []error{ledger.ErrKnown, ledger.ErrPoolSize, ledger.ErrPoolOrphan,
			ledger.ErrMissingInput}
	case t.Size() > b.limits.MaxTxBytes:
		return []error{ledger.ErrPoolSize}
	case !b.funded(t):
		return b.whyUnfunded(t)
	case b.fee(t) < 0:
		return []error{ledger.ErrOverspend}
	case 1000*b.fee(t) < b.limits.MinFeeRate*ledger.Amount(t.Size()):
		return []error{ledger.ErrPoolFee}
	}
	allowed := []error{nil}
	if b.forged(t) {
		allowed = []error{ledger.ErrSignature}
	}
	if b.bytes+t.Size() > b.limits.MaxBytes {
		allowed = append(allowed, ledger.ErrPoolFull)
	}
	if len(b.waiting) >= b.limits.MaxAncestors {
		allowed = append(allowed, ledger.ErrPoolChain)
	}
	return allowed
}

func (b *books) whyUnfunded(t *ledger.Tx) (reasons []error) {
	for _, in := range t.Inputs {
		switch o := b.find[in.Prev]; {
		case o == nil:
			reasons = append(reasons, ledger.ErrPoolOrphan)
		case o.spent: // a node forgets old transactions
			reasons = append(reasons, ledger.ErrMissingInput, ledger.ErrPoolOrphan)
		case o.claimed:
			reasons = append(reasons, ledger.ErrPoolConflict)
		case o.immature:
			reasons = append(reasons, ledger.ErrPoolImmature)
		}
	}
	return reasons
}

func (b *books) confirmations(id consensus.Hash) int {
	if height, ok := b.heights[id]; ok {
		return b.height - height + 1
	}
	return 0
}

// sum returns the value of the chain's unspent coins that have a property.
func (b *books) sum(counts func(*output) bool) (sum ledger.Amount) {
	for _, o := range b.outputs {
		if o.onChain && !o.spent && counts(o) {
			sum += o.Value
		}
	}
	return sum
}

// spendable returns how much a wallet can pay.
func (b *books) spendable(owner ledger.Key) ledger.Amount {
	return b.sum(func(o *output) bool { return o.Owner == owner && o.free() })
}
