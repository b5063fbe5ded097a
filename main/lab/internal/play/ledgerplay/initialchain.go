package ledgerplay

import (
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

const (
	// initialHeight is the length of the chain at the start of a run.
	initialHeight = 14

	// numUserCoins is the number of coins that the user can spend. The coins are the rewards of
	// the first blocks.
	numUserCoins = 5

	// spentCoinHeight is the height of an additional block mined by the user in the introductory
	// setup. Its reward is already spent, which gives the user an old payment to tamper with.
	spentCoinHeight = numUserCoins + 1
)

// An initialPayment is a payment in the initial chain of the introductory setup.
type initialPayment struct {
	height       int // the block that contains the payment
	sourceHeight int // the block whose reward is spent
	recipient    string
	coins        ledger.Amount
}

var introPayments = []initialPayment{
	{height: 11, sourceHeight: 7, recipient: nodeName(1), coins: 20},
	{height: 12, sourceHeight: spentCoinHeight, recipient: "alice", coins: 40},
	{height: 13, sourceHeight: 8, recipient: nodeName(2), coins: 7},
	{height: 14, sourceHeight: 9, recipient: nodeName(3), coins: 25},
}

// mineInitialChain creates the blocks that exist at the start of a run, and returns the tip.
func (n *network) mineInitialChain() *headers.Entry {
	tip := n.tree.Genesis()
	for height := 1; height <= initialHeight; height++ {
		minerName := nodeName(height % numNodes)
		if height <= numUserCoins || (n.isIntro() && height == spentCoinHeight) {
			minerName = userNode
		}
		position := n.tree.Next(tip, int64(tip.Header.Time)+blockSeconds)
		minerKey := n.wallet(minerName).Key()
		block := ledger.NewBlock(n.params, position, minerKey, n.initialTxs(tip), noFees, nil)
		findNonce(&block.Header)
		tip = n.addBlock(block)
	}
	return tip
}

// initialTxs returns the payments for the block that follows parent in the initial chain.
func (n *network) initialTxs(parent *headers.Entry) []*ledger.Tx {
	if !n.isIntro() {
		return nil
	}
	var txs []*ledger.Tx
	for _, payment := range introPayments {
		if payment.height != parent.Height+1 {
			continue
		}
		source := parent.Ancestor(payment.sourceHeight)
		coinbase := n.blocks[source.Hash].Txs[0]
		txs = append(txs, n.spendReward(coinbase, payment.recipient, payment.coins*consensus.Coin))
	}
	return txs
}
