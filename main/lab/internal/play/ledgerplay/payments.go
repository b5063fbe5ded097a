package ledgerplay

import (
	"slices"

	"6.824/pow"
	"6.824/pow/ledger"
)

// noFees is the total fee of every block, because payments in the playground are free.
const noFees = 0

// wallet returns the wallet whose key is derived from name, and records who owns that key.
func (n *network) wallet(name string) *pow.Wallet {
	wallet := pow.NewWallet(n.params, []byte(name))
	n.keyOwners[wallet.Key()] = name
	return wallet
}

// recipientOf returns the name of the wallet that a transaction pays. For a coinbase, this is the
// miner.
func (n *network) recipientOf(tx *ledger.Tx) string { return n.keyOwners[tx.Outputs[0].Owner] }

// spendReward returns a signed transaction that pays amount from a block reward to recipient. The
// change goes back to the owner of the reward. All payments in the playground have this form.
func (n *network) spendReward(coinbase *ledger.Tx, recipient string,
	amount ledger.Amount) *ledger.Tx {
	reward := coinbase.Outputs[0]
	tx := &ledger.Tx{
		Inputs:  []ledger.Input{{Prev: ledger.OutPoint{Tx: coinbase.ID()}}},
		Outputs: []ledger.Output{{Value: amount, Owner: n.wallet(recipient).Key()}},
	}
	if change := reward.Value - amount; change > 0 {
		tx.Outputs = append(tx.Outputs, ledger.Output{Value: change, Owner: reward.Owner})
	}

	payer := n.wallet(n.recipientOf(coinbase))
	if err := payer.Sign(tx); err != nil {
		panic(err) // unreachable, because the transaction has an input
	}
	return tx
}

// spentCoinbase returns the coinbase whose reward a payment spends.
func (n *network) spentCoinbase(payment *ledger.Tx) *ledger.Tx {
	return n.coinbases[payment.Inputs[0].Prev.Tx]
}

// findEditablePayment returns the index in block.Txs of the only payment whose amount the user may
// change: the user's own payment in the initial chain, which spends the reward of the block at
// [spentCoinHeight]. It returns -1 if block does not contain that payment.
func (n *network) findEditablePayment(block *ledger.Block) int {
	coinbase := block.Txs[0]
	return slices.IndexFunc(block.Txs, func(tx *ledger.Tx) bool {
		return tx != coinbase && n.spentCoinbase(tx).Height == spentCoinHeight
	})
}
