package ledger

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
)

// poolModel is a mempool that keeps a list, and computes all else from the definitions. All its
// transactions are valid, and none conflict.
type poolModel struct {
	cfg  PoolConfig
	txs  []*modelTx // in order of arrival
	seen map[error]int
}

type modelTx struct {
	tx    *Tx
	fee   Amount
	above []*modelTx // all transactions that it has ever depended on, and itself
}

// rate returns the size and the fee rate of some transactions. The numbers are so small that equal
// rates are equal quotients.
func rate(txs ...*modelTx) (size int, perByte float64) {
	var fee Amount
	for _, t := range txs {
		fee, size = fee+t.fee, size+t.tx.Size()
	}
	return size, float64(fee) / float64(size)
}

func those(txs []*modelTx, keep func(*modelTx) bool) []*modelTx {
	return slices.DeleteFunc(slices.Clone(txs), func(t *modelTx) bool { return !keep(t) })
}

// withAncestors returns those of txs that t depends on, and t if it is among them.
func withAncestors(txs []*modelTx, t *modelTx) []*modelTx {
	return those(txs, func(a *modelTx) bool { return slices.Contains(t.above, a) })
}

func (m *poolModel) withDescendants(t *modelTx) []*modelTx {
	return those(m.txs, func(d *modelTx) bool { return slices.Contains(d.above, t) })
}

func (m *poolModel) score(t *modelTx) float64 {
	_, own := rate(t)
	_, total := rate(m.withDescendants(t)...)
	return max(own, total)
}

// worst returns the transaction with the lowest score; among equals the newest.
func (m *poolModel) worst() *modelTx {
	newestFirst := slices.Clone(m.txs)
	slices.Reverse(newestFirst)
	return slices.MinFunc(newestFirst,
		func(a, b *modelTx) int { return cmp.Compare(m.score(a), m.score(b)) })
}

func (m *poolModel) drop(txs []*modelTx) {
	m.txs = those(m.txs, func(t *modelTx) bool { return !slices.Contains(txs, t) })
}

func (m *poolModel) add(t *modelTx) error {
	bytes, _ := rate(m.txs...)
	size, own := rate(t)
	above := withAncestors(m.txs, t)
	crowded := func(a *modelTx) bool { return len(m.withDescendants(a)) >= m.cfg.MaxAncestors }
	switch {
	case size > m.cfg.MaxTxBytes:
		return ErrPoolSize
	case t.fee*1000 < m.cfg.MinFeeRate*Amount(size):
		return ErrPoolFee
	case len(above) >= m.cfg.MaxAncestors || slices.ContainsFunc(above, crowded):
		return ErrPoolChain
	case bytes+size > m.cfg.MaxBytes && own <= m.score(m.worst()):
		return ErrPoolFull
	}
	m.txs = append(m.txs, t)
	for bytes += size; bytes > m.cfg.MaxBytes; bytes, _ = rate(m.txs...) {
		m.drop(m.withDescendants(m.worst()))
	}
	if !slices.Contains(m.txs, t) {
		m.seen[errEvictedAtOnce]++
		return ErrPoolFull
	}
	return nil
}

var errEvictedAtOnce = &consensus.Rule{Name: "evicted at once"}

// pick repeatedly takes the package with the best rate that fits; among equals the oldest.
func (m *poolModel) pick(room int) (picked []*modelTx) {
	for left := m.txs; ; {
		var best []*modelTx
		for _, t := range left {
			pack := withAncestors(left, t)
			size, perByte := rate(pack...)
			if _, toBeat := rate(best...); size <= room && (best == nil || perByte > toBeat) {
				best = pack
			}
		}
		if best == nil {
			return picked
		}
		size, _ := rate(best...)
		picked, room = append(picked, best...), room-size
		left = those(left, func(t *modelTx) bool { return !slices.Contains(best, t) })
	}
}

func plain(ts []*modelTx) (txs []*Tx, fees Amount) {
	for _, t := range ts {
		txs, fees = append(txs, t.tx), fees+t.fee
	}
	return txs, fees
}

// The pool accepts, evicts and selects exactly what its model does. Sizes and fees come from small
// sets, so that ties and exact fits are common.
func TestPoolDecidesAsItsModel(t *testing.T) {
	const unit = 142 // the size of a transaction with one input and one output
	type spendable struct {
		Unspent
		from *modelTx
	}
	seen := map[error]int{}
	for seed := range uint64(6) {
		r := rand.New(rand.NewPCG(seed, 2))
		cfg := PoolConfig{MaxBytes: 10*unit + 4*outputSize, MaxTxBytes: unit + 2*inputSize,
			MinFeeRate: 1000, MaxAncestors: 3 + int(seed)%3}
		w, p := poolWorld(t, 12, cfg)
		m := &poolModel{cfg: cfg, seen: seen}
		for range 150 {
			var coins []spendable
			for _, u := range w.chain.Coins(alice.key) {
				if w.chain.Mature(u.Coin) && len(coins) < 8 {
					coins = append(coins, spendable{u, &modelTx{}})
				}
			}
			for _, from := range m.txs {
				for i, o := range from.tx.Outputs {
					u := Unspent{OutPoint{from.tx.ID(), uint32(i)}, Coin{Value: o.Value}}
					coins = append(coins, spendable{u, from})
				}
			}
			coins = slices.DeleteFunc(coins, func(c spendable) bool {
				_, spent := p.Spender(c.OutPoint)
				return spent
			})
			r.Shuffle(len(coins), func(i, j int) { coins[i], coins[j] = coins[j], coins[i] })

			n := &modelTx{tx: &Tx{Outputs: make([]Output, 1+r.IntN(4)/2)}}
			n.above = []*modelTx{n}
			var in Amount
			for _, c := range coins[:min(len(coins), []int{1, 1, 1, 2, 2, 3}[r.IntN(6)])] {
				n.tx.Inputs, in = append(n.tx.Inputs, Input{Prev: c.OutPoint}), in+c.Value
				n.above = append(n.above, c.from.above...)
			}
			n.fee = Amount(n.tx.Size()*(1+r.IntN(5)) - r.IntN(4)/3)
			for i := range n.tx.Outputs {
				n.tx.Outputs[i] = Output{(in - n.fee) / 2, alice.key}
			}
			n.tx.Outputs[0].Value = in - n.fee - Amount(len(n.tx.Outputs)-1)*((in-n.fee)/2)
			n.tx.Inputs[0].Signature[0] = byte(r.Uint32())
			w.chain.cfg.Sigs.add(n.tx.ID(), allGood) // signing would take most of the time

			want := m.add(n)
			require.ErrorIs(t, p.Add(n.tx), want)
			seen[want]++

			room := unit*r.IntN(8) + outputSize*r.IntN(3)
			picked := m.pick(room)
			wantTxs, wantFees := plain(picked)
			txs, fees := p.Select(room)
			require.True(t, slices.Equal(wantTxs, txs), "the selection for %d bytes", room)
			require.Equal(t, wantFees, fees)
			if r.IntN(8) == 0 || len(coins) < 4 {
				change, err := w.chain.AddBlock(w.build(w.chain.Tip(), fees, txs...), late)
				require.NoError(t, err)
				p.Update(change)
				m.drop(picked)
			}
			all, _ := plain(m.txs)
			require.True(t, slices.Equal(all, txsOf(p.sorted())), "the contents of the pool")
			for i := 1; i < len(p.byScore.heap); i++ {
				require.False(t, p.byScore.heap.Less(i, (i-1)/2), "the heap is out of order")
			}
		}
		p.check(t)
	}
	for _, outcome := range []error{
		nil, ErrPoolSize, ErrPoolFee, ErrPoolChain, ErrPoolFull, errEvictedAtOnce,
	} {
		require.Greater(t, seen[outcome], 3, outcome)
	}
}

func TestPoolIsListedInPages(t *testing.T) {
	w, p := poolWorld(t, 6, PoolConfig{})
	for h := 1; h <= 6; h++ {
		require.NoError(t, p.Add(w.fee(Amount(h%3), bob, w.ripe(h))))
	}
	for limit := 1; limit <= 7; limit++ {
		next := 0
		for want := range slices.Chunk(p.IDs(), limit) {
			var page []consensus.Hash
			page, next = p.IDsFrom(next, limit)
			require.Equal(t, want, page)
		}
		require.Zero(t, next)
	}
}

func TestPoolDefaults(t *testing.T) {
	w := openWorld(t, consensus.RegTest(), nil)
	require.Equal(t, PoolConfig{MaxBytes: 1_000_000, MaxTxBytes: 50_000, MaxAncestors: 25},
		NewPool(w.chain, PoolConfig{}).cfg)
	w = newWorld(t)
	require.Equal(t, roomForTxs(w.p), NewPool(w.chain, PoolConfig{}).cfg.MaxTxBytes)
}

// A pool that could never hold a transaction refuses it before it verifies a signature.
func TestFullPoolVerifiesNothing(t *testing.T) {
	const size = 142
	for _, maxBytes := range []int{size - 1, size} {
		w, p := poolWorld(t, 2, PoolConfig{MaxBytes: maxBytes})
		require.Equal(t, maxBytes == size, p.Add(w.fee(5, bob, w.ripe(1))) == nil)
		second := w.fee(5, bob, w.ripe(2))
		_, err := p.Check(second)
		require.ErrorIs(t, err, ErrPoolFull)
		_, err = p.Signatures(second)
		require.ErrorIs(t, err, ErrPoolFull)
	}
}

// Transactions return after a reorg whatever their size and fee, in their order, and even if
// another reorg comes before all are back.
func TestReorgDuringARefill(t *testing.T) {
	w, p := poolWorld(t, 3, PoolConfig{MaxTxBytes: 1, MinFeeRate: 1000})
	base := w.chain.Tip()
	txs := []*Tx{w.fee(0, bob, w.ripe(1)), w.fee(0, bob, w.ripe(2)), w.fee(0, bob, w.ripe(3))}
	w.add(w.build(w.add(w.build(base, 0, txs[0])), 0, txs[1:]...))
	for length := 2; length <= 3; length++ {
		change, err := w.chain.AddBlock(w.build(w.grow(base, length), 0), late)
		require.NoError(t, err)
		p.Follow(change)
		require.Zero(t, p.Len()+p.Bytes())
		require.True(t, p.Refill(2))
		require.Equal(t, txs[:2], txsOf(p.sorted()))
	}
	require.False(t, p.Refill(2))
	require.Equal(t, txs, txsOf(p.sorted()))
	require.Nil(t, p.returning)
}

func TestMissingParent(t *testing.T) {
	w, p := poolWorld(t, 3, PoolConfig{})
	spent, waiting := w.ripe(1), w.fee(0, bob, w.ripe(2))
	w.add(w.build(w.chain.Tip(), 0, w.fee(0, bob, spent)))
	require.NoError(t, p.Add(waiting))
	known := outs(spent, w.ripe(3), OutPoint{waiting.ID(), 0}, OutPoint{waiting.ID(), 1})
	_, ok := p.Missing(w.fee(0, bob, known...))
	require.False(t, ok)
	unknown := outs(OutPoint{Tx: consensus.Hash{1}}, OutPoint{Tx: consensus.Hash{2}})
	id, ok := p.Missing(w.fee(0, bob, append(known, unknown...)...))
	require.True(t, ok)
	require.Equal(t, unknown[0].Tx, id)
}

// A parent that loses the child which paid for it is the next to be evicted.
func TestScoreFallsWithTheChild(t *testing.T) {
	w, p := poolWorld(t, 6, PoolConfig{})
	parent := w.fee(1, bob, w.ripe(1))
	child := w.then(parent, bob, 9000, bob)
	require.NoError(t, p.Add(parent))
	require.NoError(t, p.Add(child))
	for h := 2; h <= 6; h++ {
		require.NoError(t, p.Add(w.fee(Amount(100*h), bob, w.ripe(h))))
	}
	p.removeAll(p.txs[child.ID()])
	require.Same(t, parent, p.byScore.heap[0].tx)
	p.check(t)
}

func TestWalkAmongRelativesEndsAtItsLimit(t *testing.T) {
	n := &poolTx{parents: []*poolTx{{}, {parents: []*poolTx{{}, {}}}}}
	for limit := range 6 {
		require.Len(t, n.reach((*poolTx).above, limit), min(limit, 4))
	}
}
