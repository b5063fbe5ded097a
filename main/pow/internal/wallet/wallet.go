// Package wallet keeps a user's keys and transactions, and follows a node to learn what has become
// of them.
package wallet

import (
	"slices"
	"sync"

	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// Wallet is a wallet on a disk. Its methods are safe for concurrent use. Those that report on
// money first catch up with the node.
type Wallet struct {
	params    *consensus.Params
	lookahead int
	node      *pow.Node

	mu     sync.Mutex
	store  *store
	keys   map[ledger.Key]*ownKey
	used   int  // the number of keys that are handed out
	rescan bool // some keys were not watched when the scan of the chain began

	records []*record // in the order in which the wallet has learned of them, but parents first
	byID    map[consensus.Hash]*record
	// spentAt has all outputs that a record spends, and the block of the active chain that spends
	// it, by whichever transaction; nil if there is none.
	spentAt map[ledger.OutPoint]*headers.Entry
	tip     *headers.Entry // the last block that the wallet has seen; nil: none
}

// record is a transaction that pays the wallet, or spends its coins.
type record struct {
	tx       *ledger.Tx
	id       consensus.Hash
	block    *headers.Entry // on the active chain; nil: it is not confirmed
	prospect prospect

	// If it is not confirmed:
	conflict *headers.Entry // the lowest block that spends its inputs, or an ancestor's
	dead     bool           // it has a conflict, or comes from a reward that is lost
}

// Open opens the wallet on a disk, or creates one. Call [Wallet.Attach] next.
func Open(params *consensus.Params, disk Disk) (*Wallet, error) {
	return open(params, disk, Lookahead)
}

func open(params *consensus.Params, disk Disk, lookahead int) (*Wallet, error) {
	w := &Wallet{
		params: params, lookahead: lookahead, keys: map[ledger.Key]*ownKey{},
		byID: map[consensus.Hash]*record{}, spentAt: map[ledger.OutPoint]*headers.Entry{},
	}
	var err error
	if w.store, err = openStore(disk, func(t *ledger.Tx) { w.insert(t, t.ID()) }); err != nil {
		return nil, err
	}
	w.use(w.store.keys.Count)
	for _, r := range w.records { // they may be newer than the file of the keys
		w.usePayees(r.tx)
	}
	return w, nil
}

// Attach gives the wallet its node.
func (w *Wallet) Attach(n *pow.Node) { w.node = n }

// insert adds a record. A scan for more keys may find a transaction after its descendants, which
// then move behind it.
func (w *Wallet) insert(t *ledger.Tx, id consensus.Hash) *record {
	r := &record{tx: t, id: id}
	descendants := w.takeDescendants(r)
	w.records, w.byID[id] = append(append(w.records, r), descendants...), r
	for _, in := range t.Inputs {
		if _, watched := w.spentAt[in.Prev]; !watched {
			w.spentAt[in.Prev] = nil
		}
	}
	return r
}

// takeDescendants removes the descendants of r from w.records, and returns them.
func (w *Wallet) takeDescendants(r *record) (taken []*record) {
	hasChild := false
	for i := range r.tx.Outputs {
		_, spent := w.spentAt[ledger.OutPoint{Tx: r.id, Index: uint32(i)}]
		hasChild = hasChild || spent
	}
	if !hasChild {
		return nil
	}
	family := map[consensus.Hash]bool{r.id: true}
	fromFamily := func(in ledger.Input) bool { return family[in.Prev.Tx] }
	for _, other := range w.records {
		if slices.ContainsFunc(other.tx.Inputs, fromFamily) {
			family[other.id], taken = true, append(taken, other)
		}
	}
	w.records = slices.DeleteFunc(w.records, func(other *record) bool { return family[other.id] })
	return taken
}

// own returns an output, spent or not, if it belongs to the wallet.
func (w *Wallet) own(o ledger.OutPoint) (out ledger.Output, ok bool) {
	if r := w.byID[o.Tx]; r != nil && int64(o.Index) < int64(len(r.tx.Outputs)) {
		out = r.tx.Outputs[o.Index]
		return out, w.keys[out.Owner] != nil
	}
	return out, false
}

// flow is the money that a transaction moves.
type flow struct {
	debit, credit ledger.Amount // the wallet's inputs and outputs
	outputs       ledger.Amount // all
	inputs        int           // how many are the wallet's
	concerns      bool          // an input or an output is the wallet's
}

func (w *Wallet) flowOf(t *ledger.Tx) (f flow) {
	for _, in := range t.Inputs {
		if out, ok := w.own(in.Prev); ok {
			f.debit, f.inputs, f.concerns = f.debit+out.Value, f.inputs+1, true
		}
	}
	for _, out := range t.Outputs {
		if f.outputs += out.Value; w.keys[out.Owner] != nil {
			f.credit, f.concerns = f.credit+out.Value, true
		}
	}
	return f
}
