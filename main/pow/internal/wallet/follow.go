package wallet

import (
	"cmp"

	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// Sync catches up with the node, and hands it those of the wallet's transactions that are neither
// confirmed nor in its pool. The pool does not survive a restart, evicts transactions, and may not
// take all of them back after a reorganization.
func (w *Wallet) Sync() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.sync()
}

func (w *Wallet) sync() error {
	if err := w.catchUp(); err != nil {
		return err
	}
	poolChanged := w.resubmit()
	if poolChanged {
		if err := w.catchUp(); err != nil {
			return err
		}
	}
	return w.flush()
}

// catchUp brings all records up to date with one state of the node.
func (w *Wallet) catchUp() error {
	for again := true; again; again = w.rescan {
		if w.rescan && w.tip != nil {
			w.rewind(w.tip.Ancestor(0))
		}
		w.rescan = false
		if err := w.scan(); err != nil {
			return err
		}
	}
	w.judge()
	return nil
}

// resubmit hands the node the records that it lacks, and reports whether it has taken any.
func (w *Wallet) resubmit() (taken bool) {
	for _, r := range w.records {
		if r.prospect != accepted && !r.dead {
			err := w.node.Submit(r.tx) // after a refusal, the next sync tries again
			taken = taken || err == nil
		}
	}
	return taken
}

// scan reads the blocks that the wallet has not seen, and the pool.
func (w *Wallet) scan() error {
	for {
		s, err := w.nextStep()
		if err != nil {
			return err
		}
		w.rewind(s.fork)
		for i, b := range s.blocks {
			w.connect(s.entries[i], b)
		}
		if s.atTip {
			w.notePool(s.pool)
			return nil
		}
	}
}

// flush makes durable what the wallet has learned.
func (w *Wallet) flush() error {
	if err := w.store.countKeys(w.used); err != nil {
		return err
	}
	return w.store.flush()
}

// step is a part of what the wallet has missed.
type step struct {
	fork    *headers.Entry // the last block that the wallet has seen of the active chain
	entries []*headers.Entry
	blocks  []*ledger.Block
	atTip   bool     // the wallet has missed no block
	pool    []pooled // if atTip
}

type pooled struct {
	id consensus.Hash
	tx *ledger.Tx
}

// nextStep returns the next blocks that the wallet has missed. If there are none, it returns the
// pool, and assesses the records against the same state of the node.
func (w *Wallet) nextStep() (s step, err error) {
	const blocksAtOnce = 8 // they may have to be read on the node's loop
	err = w.node.View(func(c *ledger.Chain, p *ledger.Pool) {
		s.fork = headers.Fork(cmp.Or(w.tip, c.At(0)), c.Tip())
		s.entries = headers.After(s.fork, c.Tip(), blocksAtOnce)
		for _, e := range s.entries {
			s.blocks = append(s.blocks, c.Block(e.Hash))
		}
		s.atTip = w.tip == c.Tip()
		if s.atTip {
			w.assess(c, p)
			for _, id := range p.IDs() {
				s.pool = append(s.pool, pooled{id, p.Get(id)})
			}
		}
	})
	return s, err
}

// rewind forgets the blocks above fork.
func (w *Wallet) rewind(fork *headers.Entry) {
	if w.tip != nil && w.tip != fork {
		for _, r := range w.records {
			if r.block != nil && r.block.Height > fork.Height {
				r.block = nil
			}
		}
		for o, e := range w.spentAt {
			if e != nil && e.Height > fork.Height {
				w.spentAt[o] = nil
			}
		}
	}
	w.tip = fork
}

func (w *Wallet) connect(e *headers.Entry, b *ledger.Block) {
	for _, t := range b.Txs {
		if w.flowOf(t).concerns {
			w.learn(t, t.ID()).block = e
		}
		for _, in := range t.Inputs {
			if _, watched := w.spentAt[in.Prev]; watched {
				w.spentAt[in.Prev] = e
			}
		}
	}
	w.tip = e
}

func (w *Wallet) notePool(pool []pooled) {
	for _, p := range pool {
		if w.flowOf(p.tx).concerns {
			w.learn(p.tx, p.id)
		}
	}
}

// learn returns the record of a transaction, which it adds if there is none.
func (w *Wallet) learn(t *ledger.Tx, id consensus.Hash) *record {
	w.usePayees(t)
	if r := w.byID[id]; r != nil {
		return r
	}
	w.store.add(t)
	return w.insert(t, id)
}

// judge finds the records that can't be confirmed on this chain. Parents come before children.
func (w *Wallet) judge() {
	for _, r := range w.records {
		r.conflict, r.dead = nil, false
		if r.prospect == accepted {
			continue
		}
		r.dead = r.tx.IsCoinbase()
		for _, in := range r.tx.Inputs {
			r.conflict = lower(r.conflict, w.spentAt[in.Prev])
			if parent := w.byID[in.Prev.Tx]; parent != nil {
				r.conflict, r.dead = lower(r.conflict, parent.conflict), r.dead || parent.dead
			}
		}
		r.dead = r.dead || r.conflict != nil
	}
}

// lower returns the lower one of two blocks, either of which may be nil.
func lower(a, b *headers.Entry) *headers.Entry {
	if a == nil || b != nil && b.Height < a.Height {
		return b
	}
	return a
}
