package ledgerplay

import (
	"errors"
	"maps"
	"slices"

	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
	"6.824/pow/mining"
)

const (
	// mostTries ends a search. Blocks that come at once raise the difficulty without bound.
	mostTries = 20_000
	// longest is the greatest height to which the user may extend a chain.
	longest = 500
	// mostGuesses is how many of a search's hashes are kept for the page, the last ones.
	mostGuesses = 60
)

// workbench is the user's copy of the chain. Time stands still while the user searches for nonces,
// so here the user has all the hash power in the world.
type workbench struct {
	net    *network
	blocks []*ledger.Block // from height 1 on; a change replaces a block, which others may hold
	notes  map[int]string  // by height: what the user has written into a coinbase
	tried  uint64          // nonces, ever
	last   uint64          // of them, in the latest action

	guesses []guessView // of the latest action's last search

	// What a ledger says about the blocks.
	ledger  *ledger.Chain
	refused []error // by height, from 1
}

func newWorkbench(n *network, tip *headers.Entry) *workbench {
	w := &workbench{net: n}
	w.copy(tip)
	return w
}

// copy replaces the chain by the one that ends with tip.
func (w *workbench) copy(tip *headers.Entry) {
	w.blocks = w.net.chain(tip)
	w.notes = map[int]string{}
	w.validate()
}

// validate hands all blocks to an empty ledger, as a new node would get them.
func (w *workbench) validate() {
	var err error
	if w.ledger, err = ledger.Open(ledger.Config{Params: w.net.params}); err != nil {
		panic(err) // it has no disk
	}
	w.refused = nil
	for _, b := range w.blocks {
		_, err := w.ledger.AddBlock(b, w.net.date())
		w.refused = append(w.refused, err)
	}
}

// valid returns the height up to which the chain is valid.
func (w *workbench) valid() int { return w.ledger.Height() }

// cut drops the blocks above a height.
func (w *workbench) cut(height int) {
	w.blocks = w.blocks[:height]
	maps.DeleteFunc(w.notes, func(h int, _ string) bool { return h > height })
	w.validate()
}

// change modifies a copy of the block at a height.
func (w *workbench) change(height int, modify func(*ledger.Block)) {
	b := *w.blocks[height-1]
	modify(&b)
	w.blocks[height-1] = &b
	w.validate()
}

// edit writes a note into the coinbase of a block.
func (w *workbench) edit(height int, note string) {
	w.notes[height] = note
	w.change(height, func(b *ledger.Block) {
		coinbase := *b.Txs[0]
		coinbase.Extra = []byte(note)
		if coinbase.Size() == 64 { // see ledger.ErrTxSize64
			coinbase.Extra = append(coinbase.Extra, 0)
		}
		b.Txs = slices.Concat([]*ledger.Tx{&coinbase}, b.Txs[1:])
		b.Seal()
	})
}

// amend changes the amount of the user's old payment in a block, and signs it again.
func (w *workbench) amend(height, amount int) {
	n := w.net
	w.change(height, func(b *ledger.Block) {
		i := n.amendable(b)
		old := b.Txs[i]
		b.Txs = slices.Clone(b.Txs)
		b.Txs[i] = n.spend(n.sourceOf(old), n.owners[old.Outputs[0].Owner],
			ledger.Amount(amount)*consensus.Coin)
		b.Seal()
	})
}

// try links a block to its predecessor, which must be valid, and gives it a nonce.
func (w *workbench) try(height int, nonce uint32) {
	w.count(1)
	w.change(height, func(b *ledger.Block) {
		b.Header.Prev, b.Header.Nonce = w.ledger.At(height-1).Hash, nonce
	})
}

// solve is try with the first nonce that fits.
func (w *workbench) solve(height int) {
	w.change(height, func(b *ledger.Block) {
		b.Header.Prev = w.ledger.At(height - 1).Hash
		w.search(&b.Header)
	})
}

// extend adds blocks with the current time to a valid chain. Their nonces are 0, unless extend is
// asked to search for valid nonces.
func (w *workbench) extend(blocks int, solve bool) {
	owner := w.net.wallet(you).Key()
	for range blocks {
		at := w.ledger.Tree().Next(w.ledger.Tip(), w.net.date())
		b := ledger.NewBlock(w.net.params, at, owner, nil, 0, []byte("by hand"))
		if solve {
			w.search(&b.Header)
		} else {
			w.count(1)
		}
		_, err := w.ledger.AddBlock(b, w.net.date())
		w.blocks = append(w.blocks, b)
		w.refused = append(w.refused, err)
		if err != nil {
			return
		}
	}
}

func (w *workbench) count(tries uint64) { w.tried, w.last = w.tried+tries, w.last+tries }

// search looks for a header's nonce, and notes the last hashes on the way.
func (w *workbench) search(h *consensus.Header) {
	tries := search(h)
	w.count(tries)
	w.guesses = nil
	for guess, k := *h, tries-min(tries, mostGuesses); k < tries; k++ {
		guess.Nonce = uint32(k)
		w.guesses = append(w.guesses, guessView{guess.Nonce, guess.Hash().String()[:4],
			w.net.params.CheckWork(&guess, guess.Hash()) == nil})
	}
}

// search gives a header the first nonce that meets its target, if there is one within mostTries.
// It returns how many it has tried.
func search(h *consensus.Header) uint64 {
	nonce, tried, found := mining.NewSearch(*h, targetOf(h)).Run(0, mostTries)
	if found {
		h.Nonce = nonce
	}
	return tried
}

func targetOf(h *consensus.Header) consensus.Uint256 {
	target, _, _ := consensus.DecodeCompact(h.Bits)
	return target
}

// ruleOf returns the name of the rule that an error breaks, as Bitcoin Core has it, or "" for nil.
func ruleOf(err error) string {
	var rule *consensus.Rule
	switch {
	case err == nil:
		return ""
	case errors.As(err, &rule):
		return rule.Name
	}
	return err.Error()
}
