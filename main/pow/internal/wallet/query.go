package wallet

import (
	"errors"

	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// Coin is an output of the wallet, of an accepted or a deferred record. Only dead, stranded or
// displaced records may spend it.
type Coin struct {
	ledger.OutPoint
	ledger.Output
	Confirmations int  // 0: it is in the pool, or waits for a place there
	Immature      bool // a reward that can't be spent yet
	// Trusted means that the coin is confirmed, or is in the pool and comes from the wallet's own
	// trusted coins, and that no displaced or stranded record spends it. Any other coin is
	// pending.
	Trusted bool
}

// Spendable reports whether the coin counts for the balance.
func (c Coin) Spendable() bool { return c.Trusted && !c.Immature }

// Coins returns the wallet's coins, the oldest first.
func (w *Wallet) Coins() ([]Coin, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err := w.sync(); err != nil {
		return nil, err
	}
	return w.coins(), nil
}

func (w *Wallet) coins() (coins []Coin) {
	spent, trusted := map[ledger.OutPoint]bool{}, map[consensus.Hash]bool{}
	reserved := map[ledger.OutPoint]bool{} // for records that can't be confirmed for now
	for _, r := range w.records {
		if r.dead {
			continue
		}
		fromTrusted := true
		for _, in := range r.tx.Inputs {
			if r.prospect >= stranded {
				reserved[in.Prev] = true
			} else {
				spent[in.Prev] = true
			}
			_, own := w.own(in.Prev)
			fromTrusted = fromTrusted && own && trusted[in.Prev.Tx]
		}
		trusted[r.id] = r.block != nil || r.prospect == accepted && fromTrusted
	}
	for _, r := range w.records {
		if r.prospect != accepted && r.prospect != deferred {
			continue
		}
		for i, out := range r.tx.Outputs {
			o, depth := ledger.OutPoint{Tx: r.id, Index: uint32(i)}, w.depth(r.block)
			if w.keys[out.Owner] != nil && !spent[o] {
				safe := trusted[r.id] && !reserved[o]
				coins = append(coins, Coin{o, out, depth, w.immature(r), safe})
			}
		}
	}
	return coins
}

// immature reports whether r is a reward that the next block may not spend.
func (w *Wallet) immature(r *record) bool {
	return r.tx.IsCoinbase() && w.depth(r.block) < w.params.CoinbaseMaturity
}

func (w *Wallet) depth(e *headers.Entry) int {
	if e == nil {
		return 0
	}
	return w.tip.Height - e.Height + 1
}

// Transaction is what the wallet knows of one of its transactions.
type Transaction struct {
	*ledger.Tx
	Amount ledger.Amount // what the wallet gains by it, apart from the fee; 0 if it is immature
	Fee    ledger.Amount
	Sent   bool // all inputs are the wallet's; otherwise Fee is 0
	// Confirmations is negative if a conflicting transaction has that many.
	Confirmations int
	Block         *headers.Entry // nil: it is not confirmed
	Details       []Detail
}

// Detail is an output that the wallet sends or receives. Change is neither, and a payment to the
// wallet itself is both.
type Detail struct {
	ledger.Output
	Index    int
	Category Category
}

// Category is the kind of a [Detail], under Bitcoin Core's name.
type Category string

// The categories.
const (
	Send     Category = "send"
	Receive  Category = "receive"
	Generate Category = "generate" // a reward that can be spent
	Immature Category = "immature" // a reward that can't be spent yet
	Orphan   Category = "orphan"   // the reward of a block that has left the active chain
)

// ErrUnknown means that a transaction does not concern the wallet.
var ErrUnknown = errors.New("the wallet has no such transaction")

// Transaction returns a transaction that pays the wallet or spends its coins.
func (w *Wallet) Transaction(id consensus.Hash) (t Transaction, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err := w.sync(); err != nil {
		return t, err
	}
	r := w.byID[id]
	if r == nil || !w.flowOf(r.tx).concerns { // the log may be that of an earlier wallet
		return t, ErrUnknown
	}
	f := w.flowOf(r.tx)
	t = Transaction{Tx: r.tx, Sent: f.inputs > 0 && f.inputs == len(r.tx.Inputs), Block: r.block,
		Confirmations: w.depth(r.block) - w.depth(r.conflict)}
	if t.Sent {
		t.Fee = f.debit - f.outputs
	}
	if !w.immature(r) {
		t.Amount = f.credit - f.debit + t.Fee
	}
	t.Details = w.details(r, f.inputs > 0)
	return t, nil
}

func (w *Wallet) details(r *record, spends bool) []Detail {
	var sent, received []Detail
	for i, out := range r.tx.Outputs {
		if w.isChange(r.tx, i) {
			continue
		}
		if spends {
			sent = append(sent, Detail{out, i, Send})
		}
		if w.keys[out.Owner] != nil {
			received = append(received, Detail{out, i, w.receivedAs(r)})
		}
	}
	return append(sent, received...)
}

// isChange reports whether an output is where [Wallet.draft] puts the change.
func (w *Wallet) isChange(t *ledger.Tx, i int) bool {
	if t.IsCoinbase() || i != 1 {
		return false
	}
	first, own := w.own(t.Inputs[0].Prev)
	return own && first.Owner == t.Outputs[i].Owner
}

func (w *Wallet) receivedAs(r *record) Category {
	switch {
	case !r.tx.IsCoinbase():
		return Receive
	case r.block == nil:
		return Orphan
	case w.immature(r):
		return Immature
	}
	return Generate
}
