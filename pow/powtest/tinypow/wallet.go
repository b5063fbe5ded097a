package tinypow

import (
	"errors"
	"slices"
)

// ErrDead means that the node was killed.
var ErrDead = errors.New("the node is dead")

// Draft returns the next payment from the node's own account, without submitting it.
func (n *Node) Draft(to string, amount int64) (t Tx, err error) {
	err = ErrDead
	n.loop.Do(func() {
		err = nil
		t = Tx{From: n.Name, To: to, Amount: amount, Seq: n.tip.after.seq[n.Name]}
		have := n.tip.after.balance[n.Name]
		for _, p := range n.pool {
			if p.From == n.Name {
				t.Seq = max(t.Seq, p.Seq+1)
				have -= p.Amount
			}
		}
		if amount > have {
			err = errors.New("not enough money")
		}
	})
	return t, err
}

// Submit accepts a payment and passes it on.
func (n *Node) Submit(t Tx) (err error) {
	err = ErrDead
	n.loop.Do(func() {
		if err = n.addToPool(t); err == nil {
			n.broadcast(n.tip.Block, t)
		}
	})
	return err
}

// Confirmations returns the number of blocks from the payment's block to the tip, 0 if it is on
// none.
func (n *Node) Confirmations(t Tx) (k int) {
	n.loop.Do(func() {
		for l := n.tip; l != nil; l = l.prev {
			if slices.Contains(l.Txs, t) {
				k = n.tip.Height - l.Height + 1
			}
		}
	})
	return k
}

// Balance returns what an account owns.
func (n *Node) Balance(account string) (balance int64) {
	n.loop.Do(func() { balance = n.tip.after.balance[account] })
	return balance
}

// Chain returns the chain from its first block to the tip.
func (n *Node) Chain() (chain []*Link) {
	n.loop.Do(func() {
		for l := n.tip; l != nil; l = l.prev {
			chain = append(chain, l)
		}
	})
	slices.Reverse(chain)
	return chain
}
