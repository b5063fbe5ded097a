package ledgerplay

import (
	"slices"

	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// pastCoin is the block whose reward the user has already spent when the setup "zeros" begins.
const pastCoin = coins + 1

// pastPayments returns the payments for the initial block after tip.
func (n *network) pastPayments(tip *headers.Entry) []*ledger.Tx {
	p, ok := map[int]struct {
		source int // the block whose miner pays
		to     string
		amount ledger.Amount
	}{
		11: {7, nodeName(1), 20},
		12: {pastCoin, "alice", 40},
		13: {8, nodeName(2), 7},
		14: {9, nodeName(3), 25},
	}[tip.Height+1]
	if !ok || !n.zeros() {
		return nil
	}
	source := n.blocks[tip.Ancestor(p.source).Hash].Txs[0]
	return []*ledger.Tx{n.spend(source, p.to, p.amount*consensus.Coin)}
}

// spend returns a payment out of a block's reward, signed by its owner, who keeps the change.
func (n *network) spend(coinbase *ledger.Tx, to string, amount ledger.Amount) *ledger.Tx {
	reward := coinbase.Outputs[0]
	t := &ledger.Tx{Inputs: []ledger.Input{{Prev: ledger.OutPoint{Tx: coinbase.ID()}}},
		Outputs: []ledger.Output{{Value: amount, Owner: n.wallet(to).Key()}}}
	if change := reward.Value - amount; change > 0 {
		t.Outputs = append(t.Outputs, ledger.Output{Value: change, Owner: reward.Owner})
	}
	if err := n.wallet(n.owners[reward.Owner]).Sign(t); err != nil {
		panic(err) // it has an input
	}
	return t
}

// sourceOf returns the coinbase that a payment spends.
func (n *network) sourceOf(t *ledger.Tx) *ledger.Tx { return n.rewards[t.Inputs[0].Prev.Tx] }

// amendable returns the index in a block of the user's payment out of pastCoin, or -1.
func (n *network) amendable(b *ledger.Block) int {
	return slices.IndexFunc(b.Txs, func(t *ledger.Tx) bool {
		return t != b.Txs[0] && n.sourceOf(t).Height == pastCoin
	})
}
