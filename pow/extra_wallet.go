package pow

import (
	"cmp"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"

	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// Wallet pays with the coins of one key. Use [NewWallet].
type Wallet struct {
	params  *consensus.Params
	private ed25519.PrivateKey
}

// ErrFunds means that a wallet has too few coins that it can spend now.
var ErrFunds = errors.New("not enough coins")

// NewWallet returns the wallet of the key that is derived from a secret. Anybody who knows the
// secret can spend the coins.
func NewWallet(p *consensus.Params, secret []byte) *Wallet {
	seed := consensus.DoubleSHA256(secret)
	return &Wallet{p, ed25519.NewKeyFromSeed(seed[:])}
}

// Key is the owner of the wallet's coins: the address to pay to.
func (w *Wallet) Key() ledger.Key { return ledger.PublicKey(w.private) }

// Draft returns a signed payment of amount to an owner, plus a fee, without submitting it. It
// spends coins that are mature on the chain and not spent in the pool, as [Fund] chooses them.
func (w *Wallet) Draft(c *ledger.Chain, p *ledger.Pool, to ledger.Key, amount,
	fee ledger.Amount) (*ledger.Tx, error) {
	if _, ok := amount.Plus(fee); !ok || amount == 0 {
		return nil, fmt.Errorf("invalid payment: amount %v, fee %v", amount, fee)
	}
	coins := slices.DeleteFunc(c.Coins(w.Key()), func(u ledger.Unspent) bool {
		_, spent := p.Spender(u.OutPoint)
		return spent || !c.Mature(u.Coin)
	})
	t, err := Fund(ledger.Output{Value: amount, Owner: to}, coins, p.MaxTxBytes(),
		func(int) ledger.Amount { return fee })
	if err != nil {
		return nil, err
	}
	return t, w.Sign(t)
}

// Fund returns an unsigned transaction that pays to, and the fee for its size. It spends the coins
// in their order or, if that takes more than maxBytes, the largest first, which may still take
// more. Change that is worth its own fee is the second output, and returns to the owner of the
// first input. The error is [ErrFunds].
func Fund(to ledger.Output, coins []ledger.Unspent, maxBytes int,
	fee func(bytes int) ledger.Amount) (*ledger.Tx, error) {
	if t, err := fundInOrder(to, coins, fee); err == nil && t.Size() <= maxBytes {
		return t, nil
	}
	return fundInOrder(to, slices.SortedStableFunc(slices.Values(coins),
		func(a, b ledger.Unspent) int { return cmp.Compare(b.Value, a.Value) }), fee)
}

func fundInOrder(to ledger.Output, coins []ledger.Unspent,
	fee func(bytes int) ledger.Amount) (*ledger.Tx, error) {
	t := &ledger.Tx{Outputs: []ledger.Output{to}}
	var have ledger.Amount
	for _, u := range coins {
		t.Inputs = append(t.Inputs, ledger.Input{Prev: u.OutPoint})
		if have += u.Value; have-to.Value < fee(t.Size()) {
			continue
		}
		t.Outputs = append(t.Outputs, ledger.Output{Owner: coins[0].Owner})
		if change := have - to.Value - fee(t.Size()); change > 0 {
			t.Outputs[1].Value = change
		} else {
			t.Outputs = t.Outputs[:1]
		}
		return t, nil
	}
	return nil, fmt.Errorf("%w: the balance of %v does not cover %v and the fee", ErrFunds, have,
		to.Value)
}

// Pay drafts a payment from a node's ledger and submits it to that node. It does both in one step,
// so concurrent payments at a node spend different coins. The error is that of [Wallet.Draft] or
// [Node.Submit]. If the mempool refuses the payment, Pay returns it with the error. With
// [ErrDead], it returns no payment.
func (w *Wallet) Pay(n *Node, to ledger.Key, amount, fee ledger.Amount) (*ledger.Tx, error) {
	var t *ledger.Tx
	err := n.onLoop(func() (err error) {
		t, err = w.Draft(n.chain, n.pool, to, amount, fee)
		if err != nil {
			return err
		}
		return n.broadcastTx(t, t.ID(), nil)
	})
	if errors.Is(err, ErrDead) {
		return nil, err
	}
	return t, err
}

// Sign signs all inputs of a transaction with the wallet's key.
func (w *Wallet) Sign(t *ledger.Tx) error { return t.Sign(w.params, w.private) }
