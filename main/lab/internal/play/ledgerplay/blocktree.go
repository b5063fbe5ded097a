package ledgerplay

import (
	"fmt"

	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// addBlock adds a valid block to the tree of public blocks, unless it is there already, and
// returns the block's entry. It also notifies the user's miner and the shops of a new block. The
// block's parent must already be in the tree.
func (n *network) addBlock(block *ledger.Block) *headers.Entry {
	if entry := n.tree.Get(block.Hash()); entry != nil {
		return entry
	}
	entry, err := n.tree.Add(&block.Header, n.unixTime())
	if err != nil {
		panic(fmt.Sprintf("a block on a chain is invalid: %v", err))
	}

	n.blocks[entry.Hash] = block
	n.entries = append(n.entries, entry)
	coinbase := block.Txs[0]
	n.coinbases[coinbase.ID()] = coinbase

	n.miner.recordBlock(entry, block)
	n.shops.recordBlock(entry, block)
	return entry
}

// chainTo returns the blocks from height 1 up to and including tip.
func (n *network) chainTo(tip *headers.Entry) []*ledger.Block {
	chain := make([]*ledger.Block, tip.Height)
	for entry := tip; entry.Height > 0; entry = entry.Parent() {
		chain[entry.Height-1] = n.blocks[entry.Hash]
	}
	return chain
}

// tipOf returns the tip that a node last reported, or the genesis block if the node has not
// started.
func (n *network) tipOf(node string) *headers.Entry {
	if tip := n.tips[node]; tip != nil {
		return tip
	}
	return n.tree.Genesis()
}

// bestTip returns the tip with the most cumulative work among all full nodes.
func (n *network) bestTip() *headers.Entry {
	best := n.tree.Genesis()
	for i := range numNodes {
		if tip := n.tipOf(nodeName(i)); tip.Work.Cmp(best.Work) > 0 {
			best = tip
		}
	}
	return best
}

// isOnChain reports whether entry is tip or one of its ancestors.
func isOnChain(entry, tip *headers.Entry) bool {
	return entry.Height <= tip.Height && tip.Ancestor(entry.Height) == entry
}

// commonAncestor returns the last block that the chains ending at a and b share.
func commonAncestor(a, b *headers.Entry) *headers.Entry {
	for !isOnChain(a, b) {
		a = a.Parent()
	}
	return a
}
