package pow_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// A visit is one use of a node. Its books hold for the instant at which it began, so the result of
// a call that has had to wait is not compared with them.
type visit struct {
	*modeledNode
	actor *sim.Actor
	began time.Duration
	books *books
}

// Use is the method that powtest's TestFullSwarm calls.
func (n *modeledNode) Use(a *sim.Actor, changed func()) bool {
	v := &visit{modeledNode: n, actor: a, began: a.Now()}
	if !v.openBooks() {
		return false
	}
	changePeers := func() { v.changePeers(); changed() }
	oneOf(n.rand, v.pay, v.pay, v.spend, v.spend, v.spend, v.resubmit, v.query, v.query, v.mine,
		v.mine, changePeers)()
	return v.inTime()
}

// AddPeer keeps the model's list of peers up to date, also if the scenario adds one.
func (n *modeledNode) AddPeer(p pow.Peer) error {
	err := n.Node.AddPeer(p)
	if err == nil {
		n.peers = append(n.peers, p.Name)
	}
	return err
}

func (v *visit) inTime() bool { return v.actor.Now() == v.began }

// answered must follow each call. It checks the claim of ErrDead, and reports whether the other
// results can be compared with the books.
func (v *visit) answered(err error) bool {
	v.actor.Yield()
	dead := !v.process.Alive() || v.Err() != nil
	if errors.Is(err, pow.ErrDead) {
		v.expect("the death that a call reports", true, dead)
	}
	return !dead && v.inTime()
}

func (v *visit) fail(format string, args ...any) {
	v.actor.Require(false, "a node's answers follow from its chain and its pool", "", "%s: %s",
		v.cfg.Name,
		fmt.Sprintf(format, args...))
}

func (v *visit) expect(what string, got, want any) {
	if fmt.Sprint(got) != fmt.Sprint(want) {
		v.fail("%s is %v, but the model has %v", what, got, want)
	}
}

func (v *visit) expectError(call string, err error, allowed ...error) {
	if !slices.ContainsFunc(allowed, func(want error) bool { return errors.Is(err, want) }) {
		v.fail("%s returns %v, but the model allows only %v", call, err, allowed)
	}
}

// waitingTxs returns the payments in the node's pool, in the order of their arrival.
func (v *visit) waitingTxs() (txs []*ledger.Tx, ok bool) {
	err := v.View(func(_ *ledger.Chain, p *ledger.Pool) {
		for _, id := range p.IDs() {
			txs = append(txs, p.Get(id))
		}
	})
	return txs, v.answered(err)
}

// openBooks computes the books, and checks the node's pool.
func (v *visit) openBooks() bool {
	before := v.chain
	pool, ok := v.waitingTxs()
	if !ok || !slices.Equal(v.chain, before) { // the call has woken a miner whose block was due
		return false
	}
	v.books = newBooks(v.cfg.Params, v.cfg.Pool, v.chain)
	for _, t := range pool {
		if !v.books.funded(t) {
			v.fail("its pool has payment %v, which no block could contain", t.ID())
		}
		v.books.admit(t)
	}
	if v.books.bytes > v.cfg.Pool.MaxBytes {
		v.fail("its pool has %d bytes, and may have %d", v.books.bytes, v.cfg.Pool.MaxBytes)
	}
	for _, t := range v.returned {
		if v.cfg.Pool == roomyPool && v.books.funded(t) {
			v.fail("payment %v of a disconnected block is valid, but not in the pool", t.ID())
		}
	}
	return true
}

// wallets returns the wallets of all accounts: a shop, and the miners as powtest names them.
func (v *visit) wallets() []*pow.Wallet {
	if v.run.wallets == nil {
		v.run.wallets = []*pow.Wallet{pow.NewWallet(v.cfg.Params, []byte("shop"))}
		for _, m := range v.actor.Machines() {
			v.run.wallets = append(v.run.wallets, pow.NewWallet(v.cfg.Params, []byte(m.Name())))
		}
	}
	return v.run.wallets
}

func (v *visit) anyKey() ledger.Key { return oneOf(v.rand, v.wallets()...).Key() }

// pay makes one or several payments from a wallet at once. They are equal, so that the run does
// not depend on which goroutine comes first.
func (v *visit) pay() {
	payer := oneOf(v.rand, v.wallets()...)
	fee := oneOf[ledger.Amount](v.rand, 0, 10, 1000)
	all := v.books.spendable(payer.Key()) - fee
	to := ledger.Output{Owner: v.anyKey(),
		Value: oneOf(v.rand, 0, 1, 1000, 1000, 60*consensus.Coin, all, all+1)}
	txs := make([]*ledger.Tx, oneOf(v.rand, 1, 1, 2, 4))
	errs := make([]error, len(txs))
	var wg sync.WaitGroup
	for i := range txs {
		wg.Go(func() { txs[i], errs[i] = payer.Pay(v.Node, to.Owner, to.Value, fee) })
	}
	wg.Wait()
	if !v.answered(errors.Join(errs...)) {
		return
	}
	if to.Value <= 0 {
		v.expect("the success of a payment of nothing", slices.Contains(errs, nil), false)
		return
	}
	if len(txs) > 1 && v.cfg.Pool != roomyPool { // one may have evicted another
		return
	}
	for i, t := range txs {
		if errs[i] == nil {
			v.expectError("Pay", nil, v.books.verdicts(t)...)
			v.expect("the payee's output", t.Outputs[0], to)
			v.expect("the fee", v.books.fee(t), fee)
			for _, change := range t.Outputs[1:] {
				v.expect("the owner of the change", change.Owner, payer.Key())
			}
			v.books.admit(t)
		}
	}
	for i, t := range txs {
		switch {
		case v.books.spendable(payer.Key()) < to.Value+fee:
			v.expectError("Pay", errs[i], nil, pow.ErrFunds)
		case t == nil:
			v.fail("Pay returns %v, but the wallet has enough", errs[i])
		default:
			v.expectError("Pay", errs[i], nil, ledger.ErrPoolSize, ledger.ErrPoolFee,
				ledger.ErrPoolFull, ledger.ErrPoolChain)
		}
		if t != nil && errs[i] != nil {
			v.expectError("Pay", errs[i], v.books.verdicts(t)...)
		}
	}
}

// spend submits a payment that no wallet would make: it may spend the coins of several owners, and
// outputs that wait for a block. Some have a defect.
func (v *visit) spend() {
	t := &ledger.Tx{}
	var owners []ledger.Key
	var value ledger.Amount
	for _, o := range v.drawCoins() {
		t.Inputs = append(t.Inputs, ledger.Input{Prev: o.at})
		owners = append(owners, o.Owner)
		value += o.Value
	}
	if len(owners) == 0 {
		return
	}
	value -= oneOf[ledger.Amount](v.rand, -1, 0, 10, 100, 100, 1000, 1000, 1000)
	parts := oneOf[ledger.Amount](v.rand, 1, 2, 2, 8)
	for range parts {
		t.Outputs = append(t.Outputs, ledger.Output{Value: max(1, value/parts), Owner: v.anyKey()})
	}
	if v.rand.IntN(5) == 0 { // a theft: one input has the signature of another's owner, or any
		owners[v.rand.IntN(len(owners))] = oneOf(v.rand, owners[0], owners[0], v.anyKey())
	}
	v.sign(t, owners)
	v.run.drafts = append(v.run.drafts, t)
	v.submit(t, false)
}

// drawCoins returns up to three outputs, most of them free. It prefers those of the last payments,
// so that payments form chains across blocks.
func (v *visit) drawCoins() (coins []*output) {
	candidates := slices.Clone(v.books.outputs)
	if v.rand.IntN(10) > 0 {
		candidates = slices.DeleteFunc(candidates, func(o *output) bool { return !o.free() })
	}
	for range min(len(candidates), oneOf(v.rand, 1, 1, 2, 3)) {
		i := v.rand.IntN(len(candidates))
		if v.rand.IntN(2) == 0 {
			for i = len(candidates) - 1; i > 0 && candidates[i].reward; {
				i--
			}
		}
		coins = append(coins, candidates[i])
		candidates = slices.Delete(candidates, i, i+1)
	}
	return coins
}

// sign signs each input with the wallet of one of the keys.
func (v *visit) sign(t *ledger.Tx, keys []ledger.Key) {
	for _, wallet := range v.wallets() {
		if !slices.Contains(keys, wallet.Key()) {
			continue
		}
		signed := ledger.Tx{Inputs: slices.Clone(t.Inputs), Outputs: t.Outputs}
		v.expectError("Sign", wallet.Sign(&signed), nil)
		for i, key := range keys {
			if key == wallet.Key() {
				t.Inputs[i] = signed.Inputs[i]
			}
		}
	}
}

// resubmit submits a payment that was made earlier, at any node.
func (v *visit) resubmit() {
	if len(v.run.drafts) > 0 {
		v.submit(oneOf(v.rand, v.run.drafts...), true)
	}
}

// submit checks the result of Submit, and that it says whether the payment is in the pool.
func (v *visit) submit(t *ledger.Tx, isOld bool) {
	id := t.ID()
	err := v.Submit(t)
	if !v.answered(err) {
		return
	}
	v.expectError("Submit", err, v.books.verdicts(t)...)
	if pool, ok := v.waitingTxs(); ok {
		waits := slices.ContainsFunc(pool, func(t *ledger.Tx) bool { return t.ID() == id })
		// The children of an old payment may have waited as orphans. If they overfill the pool,
		// they may be evicted together with their parent.
		limits := v.books.limits
		mayOverfill := v.books.bytes+t.Size()+limits.MaxTxBytes > limits.MaxBytes
		if isOld && err == nil && mayOverfill {
			return
		}
		v.expect("a payment's presence in the pool", waits, err == nil || v.books.waiting[id])
	}
}

func (v *visit) query() {
	b, owner := v.books, v.anyKey()
	if mature, immature, err := v.Balance(owner); v.answered(err) {
		v.expect("the mature balance", mature,
			b.sum(func(o *output) bool { return o.Owner == owner && !o.immature }))
		v.expect("the immature balance", immature,
			b.sum(func(o *output) bool { return o.Owner == owner && o.immature }))
	}
	if history, err := v.History(owner); v.answered(err) {
		v.expect("History", history, b.histories[owner])
	}
	id := consensus.Hash{}
	if len(b.outputs) > 0 {
		id = oneOf(v.rand, b.outputs...).at.Tx
	}
	if len(v.run.drafts) > 0 && v.rand.IntN(2) == 0 { // perhaps on another branch
		id = oneOf(v.rand, v.run.drafts...).ID()
	}
	if k, err := v.Confirmations(id); v.answered(err) {
		v.expect("Confirmations", k, b.confirmations(id))
	}
	if s, err := v.Status(); v.answered(err) {
		v.expect("Status.Height", s.Height, b.height)
		v.expect("Status.Supply", s.Supply, b.sum(func(*output) bool { return true }))
		v.expect("Status.Pool", s.Pool, len(b.waiting))
		v.verifyHeaders(s)
	}
	if hashes, err := v.Hashes(); v.answered(err) && v.cfg.HashRate == 0 {
		v.expect("Hashes", hashes, 0)
	}
}

// mine generates a block, or asks for one with a context that has ended.
func (v *visit) mine() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if v.rand.IntN(10) == 0 {
		cancel()
	}
	payout := v.anyKey()
	hash, err := v.Generate(ctx, payout)
	if !v.answered(err) {
		return
	}
	v.expectError("Generate", err, ctx.Err())
	if err != nil {
		v.expect("the height after a failed Generate", len(v.chain), v.books.height)
		return
	}
	v.expect("the height after Generate", len(v.chain), v.books.height+1)
	block := v.chain[len(v.chain)-1]
	v.expect("the result of Generate", hash, block.Hash())
	reward := ledger.Output{Owner: payout,
		Value: ledger.Amount(v.cfg.Params.Subsidy(len(v.chain)))}
	for _, t := range block.Txs[1:] {
		reward.Value += v.books.fee(t)
	}
	v.expect("the reward", block.Txs[0].Outputs, []ledger.Output{reward})
	if v.books.bytes < v.cfg.Params.MaxBlockBytes/2 {
		v.expect("the number of payments in a block", len(block.Txs)-1, len(v.books.waiting))
	}
}

// changePeers adds or removes a peer, which may be one already, or none, or the node itself.
func (v *visit) changePeers() {
	name := oneOf(v.rand, v.actor.Machines()...).Name()
	known := slices.Contains(v.peers, name)
	var err, want error
	if v.rand.IntN(2) == 0 {
		if known || name == v.cfg.Name {
			want = pow.ErrPeerExists
		}
		err = v.AddPeer(pow.Peer{Name: name, End: v.process.Dial(name)})
	} else {
		if !known {
			want = pow.ErrNoPeer
		}
		err = v.RemovePeer(name)
		v.peers = slices.DeleteFunc(v.peers, func(peer string) bool { return peer == name })
	}
	v.answered(err)
	v.expectError("AddPeer or RemovePeer", err, want, pow.ErrDead)
	if peers, err := v.Peers(); v.answered(err) {
		var names []string
		for _, p := range peers {
			names = append(names, p.Name)
		}
		v.expect("Peers", names, v.peers)
	}
}
