package ledger

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
)

// TestFirstBadSignature: several cores verify, and the first invalid signature in order is
// reported.
func TestFirstBadSignature(t *testing.T) {
	p := smallNet()
	var txs []*Tx
	for k := range 10 {
		tx := &Tx{Outputs: []Output{{Amount(k), bob.key}}, Inputs: make([]Input, 100)}
		for i := range tx.Inputs {
			tx.Inputs[i].Prev.Index = uint32(i)
		}
		require.NoError(t, tx.Sign(p, alice.private))
		txs = append(txs, tx)
	}
	for _, bad := range [][2]int{{9, 3}, {4, 99}, {4, 17}, {8, 0}} {
		txs[bad[0]].Inputs[bad[1]].Signature[1] ^= 1
	}
	owners := make([]Coin, 100)
	for i := range owners {
		owners[i].Owner = alice.key
	}
	for _, sigs := range []*SigCache{nil, NewSigCache(100)} {
		s := Signatures{params: p, cache: sigs}
		for _, tx := range txs {
			s.add(tx, tx.ID(), owners)
		}
		require.Equal(t, 1000, s.Len())
		for range 3 { // with a cache, later results come from there
			err := s.verify()
			require.ErrorIs(t, err, ErrSignature)
			require.ErrorContains(t, err, "input 17 of "+txs[4].ID().String())
		}
		_, known := sigs.verdict(txs[3].ID())
		require.Equal(t, sigs != nil, known)
		_, known = sigs.verdict(txs[5].ID())
		require.False(t, known,
			"results after an invalid one depend on the cores, and are not stored")
	}
}

// TestSignaturesInAdvance: the chain does not repeat the verification of signatures, valid or not,
// that were verified before.
func TestSignaturesInAdvance(t *testing.T) {
	w := newWorld(t)
	w.chain.cfg.Sigs = NewSigCache(100)
	tip := w.grow(w.chain.Tip(), 5)
	pay := w.pay(alice, outs(w.coinbase(w.chain.At(1))), Output{20 * coin, bob.key},
		Output{30 * coin, bob.key})
	next := w.pay(bob, outs(OutPoint{Tx: pay.ID()}, OutPoint{Tx: pay.ID(), Index: 1}),
		Output{50 * coin, bob.key})
	next.Inputs[1].Signature[0] ^= 1
	block := w.build(tip, 0, pay, next)
	checked, err := DecodeChecked(w.p, block.Append(nil))
	require.NoError(t, err)
	signatures := w.chain.Signatures(checked)
	require.Equal(t, 3, signatures.Len())
	signatures.Verify()
	bad, known := w.chain.cfg.Sigs.verdict(pay.ID())
	require.True(t, known)
	require.Equal(t, allGood, bad)
	bad, known = w.chain.cfg.Sigs.verdict(next.ID())
	require.True(t, known)
	require.Equal(t, 1, bad)
	_, err = w.chain.AddChecked(late, checked)
	require.ErrorIs(t, err, ErrSignature)
	require.ErrorContains(t, err, "input 1 of "+next.ID().String())
}

// Otherwise the node would verify on its loop what a reply's later blocks spend from earlier ones.
func TestSignaturesInAdvanceSpanBlocks(t *testing.T) {
	w := newWorld(t)
	tip := w.grow(w.chain.Tip(), 5)
	pay := w.pay(alice, outs(w.coinbase(w.chain.At(1))), Output{50 * coin, bob.key})
	next := w.pay(bob, outs(OutPoint{Tx: pay.ID()}), Output{50 * coin, alice.key})
	first, second := Checked(w.p, w.build(tip, 0, pay)), Checked(w.p, w.build(tip, 0, next))
	require.Zero(t, w.chain.Signatures(second).Len())
	require.Equal(t, 2, w.chain.Signatures(first, second).Len())
}

// TestTrueCause: the error for a block that is refused because of its ancestors contains their
// error.
func TestTrueCause(t *testing.T) {
	w := newWorld(t)
	tip := w.grow(w.chain.Tip(), 3)
	on := func(b *Block) *Block {
		child := &Block{Header: b.Header,
			Txs: []*Tx{{Height: 9, Outputs: []Output{{1, bob.key}}}}}
		child.Header.Prev, child.Header.Time = b.Hash(), b.Header.Time+1
		return w.solve(child)
	}
	refuse := func(b *Block, rules ...error) {
		t.Helper()
		_, err := w.chain.AddBlock(b, late)
		for _, r := range rules {
			require.ErrorIs(t, err, r)
		}
		var broken *consensus.RuleError
		require.ErrorAs(t, err, &broken)
		require.Equal(t, b.Hash(), broken.Block)
	}
	greedy := w.build(tip, 0)
	greedy.Txs[0].Outputs[0].Value++
	w.solve(greedy)
	refuse(greedy, ErrCoinbaseAmount)
	refuse(greedy, consensus.ErrBadPrev, ErrCoinbaseAmount)
	refuse(on(greedy), consensus.ErrBadPrev, ErrCoinbaseAmount)

	old := w.build(tip, 0)
	old.Header.Time = tip.Header.Time - 3600
	w.nonce(old)
	refuse(old, consensus.ErrTimeTooOld)
	refuse(on(old), consensus.ErrOrphan, consensus.ErrTimeTooOld)
	refuse(on(on(old)), consensus.ErrOrphan, consensus.ErrTimeTooOld)

	// An invalid block without a parent is reported as invalid, not as an orphan.
	orphan := on(&Block{Header: consensus.Header{Bits: tip.Header.Bits}})
	refuse(orphan, consensus.ErrOrphan)
	for w.p.CheckWork(&orphan.Header, orphan.Hash()) == nil {
		orphan.Header.Nonce++
	}
	refuse(orphan, consensus.ErrHighHash)
	orphan.Txs = append(orphan.Txs, orphan.Txs[0])
	refuse(w.solve(orphan), ErrMutated)
}

// BenchmarkSignatures verifies the signatures of a large block: compare -cpu 1,2,4.
func BenchmarkSignatures(b *testing.B) {
	p := smallNet()
	tx := &Tx{Outputs: []Output{{1, bob.key}}, Inputs: make([]Input, 2000)}
	require.NoError(b, tx.Sign(p, alice.private))
	owners := make([]Coin, len(tx.Inputs))
	for i := range owners {
		owners[i].Owner = alice.key
	}
	for b.Loop() {
		require.NoError(b, checkSignatures(p, tx, tx.ID(), owners, nil))
	}
	b.ReportMetric(float64(b.N*len(owners))/b.Elapsed().Seconds(), "signatures/s")
}
