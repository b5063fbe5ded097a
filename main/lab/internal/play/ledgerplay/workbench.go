package ledgerplay

import (
	"maps"
	"slices"

	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// A workbench is the user's private copy of the chain, on which the user can edit blocks and mine
// them again. This takes no virtual time, so here the user has unlimited hash power.
type workbench struct {
	net *network

	// blocks[i] has the height i+1. The blocks are shared with the network, so they are replaced
	// instead of being modified.
	blocks []*ledger.Block
	notes  map[int]string // the text that the user wrote into a coinbase, keyed by height

	// The result of validating the blocks.
	ledger      *ledger.Chain // contains the valid prefix of blocks
	blockErrors []error       // blockErrors[i] is why blocks[i] is invalid, or nil

	// Mining statistics for the page.
	totalAttempts  uint64        // number of nonces tried so far
	actionAttempts uint64        // number of nonces tried by the latest action
	recentAttempts []attemptView // the last nonces tried in the latest action's search
}

func newWorkbench(net *network, tip *headers.Entry) *workbench {
	w := &workbench{net: net}
	w.copyChain(tip)
	return w
}

// copyChain replaces the private chain with the public chain that ends at tip.
func (w *workbench) copyChain(tip *headers.Entry) {
	w.blocks = w.net.chainTo(tip)
	w.notes = map[int]string{}
	w.revalidate()
}

// revalidate feeds all blocks to an empty ledger, just as a new node would receive them.
func (w *workbench) revalidate() {
	chain, err := ledger.Open(ledger.Config{Params: w.net.params})
	if err != nil {
		panic(err) // unreachable, because a ledger without a disk does no I/O
	}
	w.ledger = chain
	w.blockErrors = nil
	for _, block := range w.blocks {
		_, err := w.ledger.AddBlock(block, w.net.unixTime())
		w.blockErrors = append(w.blockErrors, err)
	}
}

// validHeight returns the height up to which the chain is valid.
func (w *workbench) validHeight() int { return w.ledger.Height() }

// truncate removes the blocks above height.
func (w *workbench) truncate(height int) {
	w.blocks = w.blocks[:height]
	maps.DeleteFunc(w.notes, func(h int, _ string) bool { return h > height })
	w.revalidate()
}

// editBlock replaces the block at height with a shallow copy modified by edit, and validates the
// chain again.
func (w *workbench) editBlock(height int, edit func(*ledger.Block)) {
	block := *w.blocks[height-1]
	edit(&block)
	w.blocks[height-1] = &block
	w.revalidate()
}

// setNote writes a text into the coinbase of a block, which changes the block's hash.
func (w *workbench) setNote(height int, note string) {
	const forbiddenTxSize = 64 // such a transaction could be mistaken for a Merkle tree node
	w.notes[height] = note
	w.editBlock(height, func(block *ledger.Block) {
		coinbase := *block.Txs[0]
		coinbase.Extra = []byte(note)
		if coinbase.Size() == forbiddenTxSize {
			coinbase.Extra = append(coinbase.Extra, 0)
		}
		block.Txs = slices.Clone(block.Txs)
		block.Txs[0] = &coinbase
		block.Seal() // recomputes the Merkle root
	})
}

// setPaymentAmount changes the user's own payment in a block, and signs the payment again.
func (w *workbench) setPaymentAmount(height, coins int) {
	w.editBlock(height, func(block *ledger.Block) {
		i := w.net.findEditablePayment(block)
		old := block.Txs[i]
		amount := ledger.Amount(coins) * consensus.Coin
		block.Txs = slices.Clone(block.Txs)
		block.Txs[i] = w.net.spendReward(w.net.spentCoinbase(old), w.net.recipientOf(old), amount)
		block.Seal() // recomputes the Merkle root
	})
}

// tryNonce links a block to its predecessor, which must be valid, and sets the block's nonce.
func (w *workbench) tryNonce(height int, nonce uint32) {
	w.countAttempts(1)
	w.editBlock(height, func(block *ledger.Block) {
		block.Header.Prev = w.ledger.At(height - 1).Hash
		block.Header.Nonce = nonce
	})
}

// remine is like tryNonce, but searches for a nonce that meets the target.
func (w *workbench) remine(height int) {
	w.editBlock(height, func(block *ledger.Block) {
		block.Header.Prev = w.ledger.At(height - 1).Hash
		w.searchNonce(&block.Header)
	})
}

// addUnminedBlock extends a valid chain by one block without searching for a nonce. The block has
// the nonce 0, so it probably misses the target.
func (w *workbench) addUnminedBlock() {
	w.countAttempts(1)
	w.appendBlock(w.newBlock())
}

// mineBlocks extends a valid chain by up to count blocks. It stops after a block that is invalid.
func (w *workbench) mineBlocks(count int) {
	for range count {
		block := w.newBlock()
		w.searchNonce(&block.Header)
		isValid := w.appendBlock(block)
		if !isValid {
			return
		}
	}
}

// newBlock returns a block that follows the last valid one, has the current time and pays the
// user.
func (w *workbench) newBlock() *ledger.Block {
	position := w.ledger.Tree().Next(w.ledger.Tip(), w.net.unixTime())
	owner := w.net.wallet(userNode).Key()
	return ledger.NewBlock(w.net.params, position, owner, nil, noFees, []byte("by hand"))
}

// appendBlock adds a block to the end of the chain, and reports whether the block is valid.
func (w *workbench) appendBlock(block *ledger.Block) bool {
	_, err := w.ledger.AddBlock(block, w.net.unixTime())
	w.blocks = append(w.blocks, block)
	w.blockErrors = append(w.blockErrors, err)
	return err == nil
}

// searchNonce calls [findNonce] and updates the statistics.
func (w *workbench) searchNonce(header *consensus.Header) {
	attempts := findNonce(header)
	w.countAttempts(attempts)
	w.recentAttempts = w.describeAttempts(*header, attempts)
}

func (w *workbench) countAttempts(attempts uint64) {
	w.totalAttempts += attempts
	w.actionAttempts += attempts
}

// resetActionStats clears the statistics of the previous action.
func (w *workbench) resetActionStats() {
	w.actionAttempts = 0
	w.recentAttempts = nil
}
