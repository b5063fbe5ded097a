package wallet

import (
	"cmp"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"sort"

	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// FeeRate is what the wallet pays for each 1,000 bytes or part of them: 0.0001 coins.
const FeeRate ledger.Amount = 10_000

// MaxFeeRate is the highest fee for 1,000 bytes that is paid unless the user allows more: 0.1
// coins, as in Bitcoin Core. A higher one most likely is change that the user has forgotten.
const MaxFeeRate ledger.Amount = consensus.Coin / 10

// ErrHighFee means that a transaction pays more than its user allows.
var ErrHighFee = errors.New("fee exceeds maximum")

// Send pays an amount, or with subtractFee the amount less the fee. It returns when the payment is
// in the node's pool and on the wallet's disk. The error may be [pow.ErrFunds], or the pool's.
func (w *Wallet) Send(to ledger.Output, subtractFee bool) (consensus.Hash, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err := w.sync(); err != nil {
		return consensus.Hash{}, err
	}
	t, err := w.draft(to, subtractFee)
	if err != nil {
		return consensus.Hash{}, err
	}
	w.sign(t)
	return t.ID(), w.submit(t, MaxFeeRate)
}

// draft spends large coins before small ones, and as few unconfirmed ones as it can, since the pool
// limits a payment's unconfirmed ancestors.
func (w *Wallet) draft(to ledger.Output, subtractFee bool) (*ledger.Tx, error) {
	var maxBytes int
	err := w.node.View(func(_ *ledger.Chain, p *ledger.Pool) { maxBytes = p.MaxTxBytes() })
	if err != nil {
		return nil, err
	}
	var confirmed, waiting []ledger.Unspent
	var immature, pending ledger.Amount
	coins := w.coins()
	slices.SortStableFunc(coins, func(a, b Coin) int { return cmp.Compare(b.Value, a.Value) })
	for _, c := range coins {
		u := ledger.Unspent{OutPoint: c.OutPoint,
			Coin: ledger.Coin{Value: c.Value, Owner: c.Owner}}
		switch {
		case c.Immature:
			immature += c.Value
		case !c.Trusted:
			pending += c.Value
		case c.Confirmations > 0:
			confirmed = append(confirmed, u)
		default:
			waiting = append(waiting, u)
		}
	}
	addedFee := feeFor
	if subtractFee {
		addedFee = func(int) ledger.Amount { return 0 }
	}
	fund := func(unconfirmed int) (*ledger.Tx, error) {
		return pow.Fund(to, slices.Concat(confirmed, waiting[:unconfirmed]), maxBytes, addedFee)
	}
	t, err := fund(sort.Search(len(waiting), func(unconfirmed int) bool {
		t, err := fund(unconfirmed)
		return err == nil && t.Size() <= maxBytes
	}))
	if errors.Is(err, pow.ErrFunds) && pending > 0 {
		err = fmt.Errorf("%w; %v more are pending until blocks confirm the payments that wait",
			err, pending)
	}
	switch {
	case errors.Is(err, pow.ErrFunds) && immature > 0:
		return nil, fmt.Errorf("%w; rewards of %v are immature until they have %d confirmations",
			err, immature, w.params.CoinbaseMaturity)
	case err != nil:
		return nil, err
	case t.Size() > maxBytes:
		return nil, consensus.Broken(ledger.ErrPoolSize, "%d coins take %d bytes, at most %d "+
			"are relayed: pay in parts", len(t.Inputs), t.Size(), maxBytes)
	case !subtractFee:
		return t, nil
	}
	fee := feeFor(t.Size())
	if to.Value <= fee {
		return nil, fmt.Errorf("%w: %v does not cover the fee of %v", pow.ErrFunds, to.Value, fee)
	}
	t.Outputs[0].Value -= fee
	return t, nil
}

func feeFor(bytes int) ledger.Amount { return FeeRate * ledger.Amount((bytes+999)/1000) }

// Sign signs the inputs that spend outputs of the wallet, even spent ones, and returns the indexes
// of the others.
func (w *Wallet) Sign(t *ledger.Tx) (others []int, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err := w.sync(); err != nil {
		return nil, err
	}
	return w.sign(t), nil
}

func (w *Wallet) sign(t *ledger.Tx) (others []int) {
	hash := t.SigHash(w.params) // once, since it covers all inputs
	for i, in := range t.Inputs {
		if out, ok := w.own(in.Prev); ok {
			copy(t.Inputs[i].Signature[:], ed25519.Sign(w.keys[out.Owner].private, hash[:]))
		} else {
			others = append(others, i)
		}
	}
	return others
}

// Submit hands any transaction to the node, and records it if it concerns the wallet. maxRate
// bounds its fee for 1,000 bytes; 0: any fee is allowed. The error is [ErrHighFee], that of
// [pow.Node.Submit], or the disk's.
func (w *Wallet) Submit(t *ledger.Tx, maxRate ledger.Amount) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err := w.sync(); err != nil {
		return err
	}
	return w.submit(t, maxRate)
}

func (w *Wallet) submit(t *ledger.Tx, maxRate ledger.Amount) error {
	if err := w.checkFee(t, maxRate); err != nil {
		return err
	}
	if err := w.node.Submit(t); err != nil {
		return err
	}
	if w.flowOf(t).concerns {
		w.learn(t, t.ID())
	}
	return w.flush()
}

// checkFee asks the pool for the fee, since the inputs need not be the wallet's.
func (w *Wallet) checkFee(t *ledger.Tx, maxRate ledger.Amount) error {
	var fee ledger.Amount
	var refusal error
	dead := w.node.View(func(_ *ledger.Chain, p *ledger.Pool) { fee, refusal = p.Check(t) })
	if err := cmp.Or(dead, refusal); err != nil {
		return err
	}
	if limit := (maxRate*ledger.Amount(t.Size()) + 999) / 1000; maxRate > 0 && fee > limit {
		return fmt.Errorf("%w: it pays %v, and maxfeerate %v allows %v for its %d bytes",
			ErrHighFee, fee, maxRate, limit, t.Size())
	}
	return nil
}
