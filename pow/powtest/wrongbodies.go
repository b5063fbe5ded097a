package powtest

import (
	"encoding/binary"
	"fmt"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/ledger"
)

var (
	idsPassForTransaction = checks.Add(sim.Check{
		Name: "the ids pass for a transaction",
		Kind: contract.Safety,
	})
	wrongBodyHasSameRoot = checks.Add(sim.Check{
		Name:  "the wrong body has the same root",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §7",
	})
	wrongBodySparesHeader = checks.Add(sim.Check{
		Name:     "a wrong body is not held against its header",
		Kind:     contract.Safety,
		Paper:    "CVE-2012-2459",
		Scripted: true,
	})
)

// wrongBody is a way to make a wrong body for a valid header.
type wrongBody struct {
	name    string
	txs     []*ledger.Tx        // the transactions of the honest block
	prepare func(*ledger.Block) // modifies the honest block; may be nil
	spoil   func(*ledger.Block) // turns it into the wrong one
}

// wrongKinds lists the wrong bodies. Except for the one with another coinbase, they have the same
// Merkle root as the honest body. payer has signed txs, of which there are seven, after first.
func (n *network) wrongKinds(payer *pow.Wallet, first *ledger.Tx, txs []*ledger.Tx) []wrongBody {
	doubled := func(from int) func(*ledger.Block) {
		return func(b *ledger.Block) { b.Txs = append(slices.Clone(b.Txs), b.Txs[from:]...) }
	}
	return []wrongBody{
		{"its last transaction repeated", []*ledger.Tx{first, txs[0]}, nil, doubled(2)},
		{"a subtree above the leaves repeated", txs[1:6], nil, doubled(4)},
		{"another coinbase", nil, nil, func(b *ledger.Block) {
			coinbase := *b.Txs[0]
			coinbase.Extra = []byte("mine")
			b.Txs = []*ledger.Tx{&coinbase}
		}},
		{"two ids that pass for a transaction of 64 bytes", txs[6:],
			func(b *ledger.Block) { disguise(b, payer) },
			func(b *ledger.Block) {
				left := b.Txs[0].ID()
				right := b.Txs[1].ID()
				t, err := ledger.DecodeTx(slices.Concat(left[:], right[:]))
				if err != nil {
					n.FailCheck(idsPassForTransaction, "%v", err)
				}
				b.Txs = []*ledger.Tx{t}
			}},
	}
}

// disguise modifies the two transactions of a block until their concatenated ids are the encoding
// of a transaction: a coinbase that pays nobody, with 57 extra bytes. This takes about 2¹⁶ hashes.
func disguise(b *ledger.Block, w *pow.Wallet) {
	coinbase, t := b.Txs[0], b.Txs[1]
	coinbase.Extra = make([]byte, 8)
	for k, id := uint64(0), coinbase.ID(); id[0] != 0 || id[5] != 57; id = coinbase.ID() {
		k++
		binary.LittleEndian.PutUint64(coinbase.Extra, k)
	}
	for id := t.ID(); id[31] != 0; id = t.ID() {
		t.Outputs[0].Value--
		w.Sign(t)
	}
}

// wrongBodies has liars send wrong bodies, and then an honest peer the header's own.
func wrongBodies(n *network) {
	n.Start()
	n.Grow(0, 8)
	rich, first, rest := n.fan(7)
	n.StopMining()
	f := n.newForge(0)
	peer := n.newPuppet("peer")
	for k, kind := range n.wrongKinds(n.wallet(rich), first, rest) {
		good := f.block(f.chain.Tip(), func(b *ledger.Block) {
			if kind.prepare != nil {
				kind.prepare(b)
				b.Seal()
			}
		}, kind.txs...)
		wrong := *good
		kind.spoil(&wrong)
		wrong.Seal()
		if kind.txs != nil && wrong.Hash() != good.Hash() {
			n.FailCheck(wrongBodyHasSameRoot,
				"With %s, the block's Merkle root is %v, but should still be %v.",
				contract.Term(kind.name), wrong.Header.MerkleRoot, good.Header.MerkleRoot)
		}
		wrong.Header = good.Header
		f.add(good)
		line := f.upTo(f.chain.Tip(), 0)
		liar := n.newPuppet(fmt.Sprint("liar ", k))
		liar.serve(line...)
		liar.bodies[good.Hash()] = wrong.Append(nil)
		liar.announce(good)
		n.expectBans(liar.name, n.N)
		peer.serve(line...)
		peer.announce(good)
		if !n.Eventually(n.settleBound(), func() bool {
			tip, ok := n.agreed(n.All())
			return ok && tip.Hash == good.Hash()
		}) {
			n.FailCheck(wrongBodySparesHeader,
				"After a copy of a block with %s, the genuine block is not accepted.",
				contract.Term(kind.name))
			return
		}
	}
	n.expectNoBans("peer")
	n.AtLeast(countMoved, int64(4*n.N))
}
