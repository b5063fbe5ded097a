package ledger

import (
	"cmp"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
)

// check compares everything that a pool stores with values computed from its transactions.
func (p *Pool) check(t testing.TB) {
	t.Helper()
	require.LessOrEqual(t, p.bytes, p.cfg.MaxBytes)
	bytes, spends := 0, 0
	v := newView(p.chain.utxo)
	for _, n := range p.sorted() {
		require.Same(t, n, p.txs[n.id])
		require.Same(t, n, p.byScore.heap[n.at])
		require.Equal(t, n.tx.ID(), n.id)
		require.Equal(t, n.tx.Size(), n.own.size)
		bytes += n.own.size
		// All of them, in order, are valid on the tip.
		s, err := checkSpend(p.chain.cfg.Params, n.tx, p.chain.Height()+1, v)
		require.NoError(t, err)
		require.Equal(t, n.own.fee, s.fee)
		require.NoError(t,
			checkSignatures(p.chain.cfg.Params, n.tx, n.id, s.spent, p.chain.cfg.Sigs))
		for i := range n.tx.Inputs {
			require.Same(t, n, p.spends[n.tx.Inputs[i].Prev])
			v.spend(n.tx.Inputs[i].Prev)
			spends++
		}
		for i, o := range n.tx.Outputs {
			v.add(OutPoint{n.id, uint32(i)},
				Coin{o.Value, o.Owner, uint32(p.chain.Height() + 1), false})
		}
		total := n.own
		for _, d := range n.descendants() {
			require.Greater(t, d.arrival, n.arrival)
			total = total.plus(d.own)
		}
		require.Equal(t, total, n.total)
	}
	require.Equal(t, bytes, p.bytes)
	require.Len(t, p.spends, spends)
	require.Len(t, p.byScore.heap, len(p.txs))
	for i := range p.byScore.heap {
		if i > 0 {
			require.False(t, p.byScore.heap.Less(i, (i-1)/2))
		}
	}
}

// poolWorld returns a chain whose first n coinbases are mature.
func poolWorld(t testing.TB, n int, cfg PoolConfig) (*world, *Pool) {
	w := newWorld(t)
	w.grow(w.chain.Tip(), n+2)
	return w, NewPool(w.chain, cfg)
}

func (w *world) ripe(height int) OutPoint { return w.coinbase(w.chain.At(height)) }

// fee spends coins of alice's, worth 50 each, and pays the rest after the fee to an owner.
func (w *world) fee(fee Amount, to wallet, what ...OutPoint) *Tx {
	return w.pay(alice, what, Output{Amount(len(what))*50*coin - fee, to.key})
}

// then spends the only output of a transaction.
func (w *world) then(t *Tx, from wallet, fee Amount, to wallet) *Tx {
	return w.pay(from, outs(OutPoint{Tx: t.ID()}), Output{t.Outputs[0].Value - fee, to.key})
}

func TestPoolCheckAddsNothing(t *testing.T) {
	w, p := poolWorld(t, 1, PoolConfig{})
	tx := w.fee(700, bob, w.ripe(1))
	fee, err := p.Check(tx)
	require.NoError(t, err)
	require.Equal(t, Amount(700), fee)
	require.Zero(t, p.Len())
	tx.Inputs[0].Signature[0]++
	_, err = p.Check(tx)
	require.Error(t, err, "a wrong signature has passed")
}

func TestPoolAdd(t *testing.T) {
	w, p := poolWorld(t, 5, PoolConfig{MinFeeRate: 1000, MaxAncestors: 3, MaxTxBytes: 1000})
	refused := func(tx *Tx, rule *consensus.Rule, class consensus.Class) {
		t.Helper()
		n := p.Len()
		err := p.Add(tx)
		require.ErrorIs(t, err, rule)
		got, ok := consensus.ClassOf(err)
		require.True(t, ok)
		require.Equal(t, class, got)
		require.Equal(t, n, p.Len())
		p.check(t)
	}
	a := w.fee(1000, bob, w.ripe(1))
	require.NoError(t, p.Add(a))
	require.Same(t, a, p.Get(a.ID()))
	refused(a, ErrKnown, consensus.Known)
	// though it pays more
	refused(w.fee(9000, carol, w.ripe(1)), ErrPoolConflict, consensus.Policy)
	refused(w.fee(9000, carol, w.ripe(2), w.ripe(1)), ErrPoolConflict, consensus.Policy)
	refused(&Tx{Height: 8, Outputs: []Output{{1, bob.key}}}, ErrPoolCoinbase, consensus.Policy)
	refused(w.fee(100, bob, w.ripe(2)), ErrPoolFee, consensus.Policy)
	refused(w.fee(1000, bob, w.ripe(6)), ErrPoolImmature, consensus.Early)
	refused(w.fee(1000, bob, OutPoint{Tx: consensus.Hash{1}}), ErrPoolOrphan, consensus.Orphan)
	refused(w.fee(1000, bob, OutPoint{a.ID(), 1}), ErrMissingInput, consensus.Invalid)
	refused(w.fee(-1, bob, w.ripe(2)), ErrOverspend, consensus.Invalid)
	refused(w.pay(bob, outs(w.ripe(2)), Output{1, bob.key}), ErrSignature, consensus.Invalid)
	refused(w.pay(alice, outs(w.ripe(2)), Output{-1, bob.key}), ErrAmount, consensus.Invalid)
	refused(w.pay(alice, outs(w.ripe(2)), make([]Output, 30)...), ErrPoolSize, consensus.Policy)

	// A chain of up to three.
	b := w.then(a, bob, 1000, bob)
	require.NoError(t, p.Add(b))
	c := w.then(b, bob, 1000, bob)
	require.NoError(t, p.Add(c))
	refused(w.then(c, bob, 1000, bob), ErrPoolChain, consensus.Policy)
	require.Equal(t, []consensus.Hash{a.ID(), b.ID(), c.ID()}, p.IDs())
	id, ok := p.Spender(OutPoint{Tx: a.ID()})
	require.True(t, ok)
	require.Equal(t, b.ID(), id)
	_, ok = p.Spender(OutPoint{Tx: c.ID()})
	require.False(t, ok)
	require.Nil(t, p.Get(consensus.Hash{}))

	// Two children of one parent.
	wide := w.pay(alice, outs(w.ripe(3)), Output{10 * coin, bob.key}, Output{10 * coin, bob.key},
		Output{10 * coin, bob.key})
	require.NoError(t, p.Add(wide))
	for i := range uint32(3) {
		tx := w.pay(bob, outs(OutPoint{wide.ID(), i}), Output{9 * coin, bob.key})
		if i < 2 {
			require.NoError(t, p.Add(tx))
		} else {
			refused(tx, ErrPoolChain, consensus.Policy)
		}
	}
	p.check(t)

	// A confirmed transaction is known.
	change, err := w.chain.AddBlock(w.build(w.chain.Tip(), 2000, a, b), late)
	require.NoError(t, err)
	p.Update(change)
	p.check(t)
	refused(a, ErrKnown, consensus.Known)
	refused(w.fee(5000, bob, w.ripe(1)), ErrMissingInput, consensus.Invalid)
	require.Nil(t, p.Get(b.ID()))
	require.NotNil(t, p.Get(c.ID()), "its child stays")
}

// TestPoolIsBounded: the lowest fee rate is evicted, with its descendants; among equals the
// newest. A child with a high fee keeps its parent in the pool.
func TestPoolIsBounded(t *testing.T) {
	const size = 142 // of one input and one output
	w, p := poolWorld(t, 10, PoolConfig{MaxBytes: 4 * size})
	one := w.fee(1000, bob, w.ripe(1))
	two := w.fee(2000, bob, w.ripe(2))
	three := w.fee(2000, bob, w.ripe(3))
	poor := w.fee(1, bob, w.ripe(4))
	for _, tx := range []*Tx{one, two, three, poor} {
		require.Equal(t, size, tx.Size())
		require.NoError(t, p.Add(tx))
	}
	ids := func() (out []consensus.Hash) { return p.IDs() }
	require.ErrorIs(t, p.Add(w.fee(1, bob, w.ripe(5))), ErrPoolFull,
		"not better than the worst: the first one seen wins")
	require.NotNil(t, p.Get(poor.ID()))
	rich := w.then(poor, bob, 9000, carol)
	require.NoError(t, p.Add(rich))
	p.check(t)
	require.Equal(t, []consensus.Hash{two.ID(), three.ID(), poor.ID(), rich.ID()}, ids(),
		"a child with a high fee keeps its parent")
	better := w.fee(3000, bob, w.ripe(6))
	require.NoError(t, p.Add(better))
	require.Equal(t, []consensus.Hash{two.ID(), poor.ID(), rich.ID(), better.ID()}, ids(),
		"the newest of equals is evicted")
	// A parent is evicted with its child.
	require.NoError(t, p.Add(w.fee(20_000, bob, w.ripe(7))))
	require.NoError(t, p.Add(w.fee(20_000, bob, w.ripe(8))))
	require.NoError(t, p.Add(w.fee(20_000, bob, w.ripe(9))))
	require.Nil(t, p.Get(poor.ID()))
	require.Nil(t, p.Get(rich.ID()))
	p.check(t)
	require.LessOrEqual(t, p.Bytes(), 4*size)
}

// TestPoolAfterReorg: transactions of disconnected blocks return. Those that conflict with the new
// blocks leave, with their descendants, and so do those that spend a disconnected coinbase.
func TestPoolAfterReorg(t *testing.T) {
	w, p := poolWorld(t, 6, PoolConfig{MinFeeRate: 1000})
	base := w.chain.Tip()
	free := w.fee(0, bob, w.ripe(1)) // below this node's minimum, but in a block
	child := w.then(free, bob, 5000, bob)
	conflicting := w.fee(1000, bob, w.ripe(2))
	onConflicting := w.then(conflicting, bob, 1000, carol)
	both := w.fee(1000, bob, w.ripe(3)) // in both branches
	waiting := w.fee(1000, bob, w.ripe(4))
	for _, tx := range []*Tx{conflicting, onConflicting, both, waiting} {
		require.NoError(t, p.Add(tx))
	}
	follow := func(b *Block) {
		change, err := w.chain.AddBlock(b, late)
		require.NoError(t, err)
		p.Update(change)
		p.check(t)
	}
	follow(w.build(base, 7000, free, child, conflicting, both))
	require.Equal(t, []consensus.Hash{onConflicting.ID(), waiting.ID()}, p.IDs())
	grand := w.then(child, bob, 1000, bob)
	require.NoError(t, p.Add(grand))
	// Three more, so that the coinbase of the first is mature.
	first := w.chain.Tip()
	for range 2 {
		follow(w.build(w.chain.Tip(), 0))
	}
	ofCoinbase := w.pay(alice, outs(w.coinbase(first)), Output{50 * coin, bob.key})
	require.NoError(t, p.Add(ofCoinbase))

	other := w.fee(1000, carol, w.ripe(2))
	b := w.add(w.build(base, 2000, other, both))
	b = w.grow(b, 2)
	require.NotSame(t, b, w.chain.Tip())
	follow(w.build(b, 0))
	require.Equal(t, []consensus.Hash{free.ID(), child.ID(), waiting.ID(), grand.ID()}, p.IDs())

	// A conflicting block without a reorg has the same effect.
	follow(w.build(w.chain.Tip(), 50*coin, w.pay(alice, outs(w.ripe(1)), Output{0, carol.key})))
	require.Equal(t, []consensus.Hash{waiting.ID()}, p.IDs())
}

// TestPoolAgainstModel compares the pool with a simple model, over random transactions, blocks and
// reorgs.
func TestPoolAgainstModel(t *testing.T) {
	reorgs, evictions := 0, 0
	for seed := range uint64(8) {
		r := rand.New(rand.NewPCG(seed, 1))
		w, p := poolWorld(t, 8, PoolConfig{MaxBytes: 2500, MaxAncestors: 6})
		var all []*Tx
		outputs := []Unspent{}
		for h := 1; h <= 8; h++ {
			outputs = append(outputs, Unspent{w.ripe(h), Coin{Value: 50 * coin, Owner: alice.key}})
		}
		tips := []consensus.Hash{w.chain.Tip().Hash}
		for range 250 {
			if r.IntN(4) > 0 {
				from := outputs[r.IntN(len(outputs))]
				fee := min(from.Value/4, Amount(r.IntN(5000)))
				half := (from.Value - fee) / 2
				tx := w.pay(alice, outs(from.OutPoint), Output{half, alice.key},
					Output{from.Value - fee - half, alice.key})
				n := p.Len()
				if err := p.Add(tx); err == nil {
					all = append(all, tx)
					for i, o := range tx.Outputs {
						outputs = append(outputs,
							Unspent{OutPoint{tx.ID(), uint32(i)},
								Coin{Value: o.Value, Owner: alice.key}})
					}
					if p.Len() <= n {
						evictions++
					}
				}
			} else {
				on := w.chain.Tree().Get(tips[max(0, len(tips)-1-r.IntN(4))])
				var txs []*Tx
				if on == w.chain.Tip() {
					txs, _ = p.Select(r.IntN(1500))
				}
				b := w.build(on, 0, txs...)
				change, err := w.chain.AddBlock(b, late)
				require.NoError(t, err)
				tips = append(tips, b.Hash())
				before := p.IDs()
				p.Follow(change)
				for p.Refill(2) {
					p.check(t)
				}
				if len(change.Disconnected) > 0 {
					reorgs++
				}
				// Every transaction that was seen and is valid is in the pool, if there was room.
				if p.Bytes() < p.cfg.MaxBytes-1000 {
					for _, b := range change.Disconnected {
						for _, tx := range b.Txs[1:] {
							require.True(t,
								p.Get(tx.ID()) != nil ||
									w.chain.Confirmations(tx.ID()) > 0, "a transaction was lost")
						}
					}
					for _, id := range before {
						require.True(t, p.Get(id) != nil || w.chain.Confirmations(id) > 0,
							"a transaction was lost")
					}
				}
			}
			p.check(t)
		}
		require.NotEmpty(t, all)
	}
	require.Greater(t, reorgs, 10)
	require.Greater(t, evictions, 10)
}

func TestFeeFracLess(t *testing.T) {
	loads := []feeFrac{{0, 1}, {1, 1000}, {1, 3}, {2, 5}, {1, 2},
		{Amount(consensus.MaxMoney) - 1, 1_000_000}, {Amount(consensus.MaxMoney), 1_000_000},
		{Amount(consensus.MaxMoney), 1}}
	for i, a := range loads {
		for j, b := range loads {
			require.Equal(t, cmp.Compare(i, j) < 0, a.less(b), "%v < %v", a, b)
		}
	}
	require.False(t, feeFrac{2, 4}.less(feeFrac{1, 2}))
	require.False(t, feeFrac{1, 2}.less(feeFrac{2, 4}))
}
