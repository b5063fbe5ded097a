package ledger

import (
	"container/heap"
	"slices"

	"6.824/pow/consensus"
)

// NewBlock makes a block for the place in the chain that at describes (see headers.Tree.Next).
// Only its nonce remains to be found. The block has a coinbase that pays owner the subsidy plus
// fees, followed by txs, whose fees must add up to fees. Its time is at.Now, or the first later
// time that the rules allow. extra makes coinbases of the same height and owner unique.
func NewBlock(p *consensus.Params, at consensus.Context, owner Key, txs []*Tx, fees Amount,
	extra []byte) *Block {
	b := assembleBlock(p, at, owner, txs, fees, extra)
	b.Seal()
	return b
}

// assembleBlock is NewBlock without the Merkle root.
func assembleBlock(p *consensus.Params, at consensus.Context, owner Key, txs []*Tx, fees Amount,
	extra []byte) *Block {
	coinbase := &Tx{
		Height: uint32(at.Height), Extra: extra,
		Outputs: []Output{{Amount(p.Subsidy(at.Height)) + fees, owner}},
	}
	if coinbase.Size() == 64 { // see ErrTxSize64
		coinbase.Extra = append(slices.Clone(extra), 0)
	}
	b := &Block{Txs: append([]*Tx{coinbase}, txs...)}
	b.Header = consensus.Header{Version: blockVersion, Prev: at.Prev, Time: earliest(p, at),
		Bits: at.Bits}
	return b
}

const blockVersion = 4

// Seal sets the header's Merkle root to that of the transactions.
func (b *Block) Seal() { b.Header.MerkleRoot, _ = consensus.MerkleRoot(b.TxIDs()) }

// earliest returns at.Now, or the first later time that the rules allow.
func earliest(p *consensus.Params, at consensus.Context) uint32 {
	t := max(at.Now, int64(at.MedianTime)+1)
	if p.TimewarpRule && p.IsRetarget(at.Height) {
		t = max(t, int64(at.PrevTime)-p.TimewarpGrace)
	}
	return uint32(t)
}

// roomForTxs returns the bytes that a template has besides its header and coinbase.
func roomForTxs(p *consensus.Params) int {
	return p.MaxBlockBytes - consensus.HeaderSize - maxCountSize - coinbaseRoom
}

// Template returns a block on the chain's tip with the waiting transactions that pay the most,
// ready to be mined.
func (p *Pool) Template(owner Key, extra []byte, now int64) *Block {
	c := p.chain
	picked, fees := p.pick(roomForTxs(c.cfg.Params))
	b := assembleBlock(c.cfg.Params, c.tree.Next(c.Tip(), now), owner, txsOf(picked), fees, extra)
	// Take the ids from the pool, since hashing all transactions again would take long.
	ids := make([]consensus.Hash, 0, len(b.Txs))
	ids = append(ids, b.Txs[0].ID())
	for _, t := range picked {
		ids = append(ids, t.id)
	}
	b.Header.MerkleRoot, _ = consensus.MerkleRoot(ids)
	return b
}

func txsOf(ts []*poolTx) (txs []*Tx) {
	for _, t := range ts {
		txs = append(txs, t.tx)
	}
	return txs
}

// Bytes reserved for the number of transactions and for the coinbase of NewBlock.
const (
	maxCountSize = 5
	coinbaseRoom = 1 + 4 + 1 + MaxExtra + 1 + outputSize
)

// Select picks waiting transactions with high fees, of at most room bytes in all, and returns them
// in a valid order, with the sum of their fees. It is greedy: it repeatedly takes the transaction
// with the best fee rate, computed together with those ancestors that are not taken yet. So a
// child with a high fee brings its parents along (addPackageTxs in Bitcoin Core).
func (p *Pool) Select(room int) (txs []*Tx, fees Amount) {
	picked, fees := p.pick(room)
	return txsOf(picked), fees
}

func (p *Pool) pick(room int) (picked []*poolTx, fees Amount) {
	s := indexedHeap[*choice]{}
	byTx := make(map[*poolTx]*choice, len(p.txs))
	for _, t := range p.sorted() {
		ch := &choice{tx: t, pack: t.own}
		for _, a := range t.ancestors() {
			ch.pack = ch.pack.plus(a.own)
		}
		byTx[t] = ch
		heap.Push(&s, ch)
	}
	for len(s) > 0 {
		best := heap.Pop(&s).(*choice)
		if best.pack.size > room {
			// This package will not fit later, either: it shrinks only when one of its ancestors
			// is taken, and then the room shrinks by as much. A smaller package may still fit.
			continue
		}
		var pack []*poolTx
		for _, t := range append(best.tx.ancestors(), best.tx) {
			if !byTx[t].taken {
				pack = append(pack, t)
			}
		}
		for _, t := range inOrder(pack) {
			ch := byTx[t]
			ch.taken = true
			if ch.at >= 0 {
				heap.Remove(&s, ch.at)
			}
			picked, fees, room = append(picked, t), fees+t.own.fee, room-t.own.size
			for _, d := range t.descendants() {
				below := byTx[d]
				below.pack = below.pack.minus(t.own)
				if below.at >= 0 {
					heap.Fix(&s, below.at)
				}
			}
		}
	}
	return picked, fees
}

// choice is a transaction that could be taken into the block.
type choice struct {
	tx    *poolTx
	pack  feeFrac // of its package: the transaction and its ancestors that are not taken yet
	taken bool
	at    int // index in the heap; −1: not in it
}

// Before reports whether c is the better choice; among equals, the older one is.
func (c *choice) Before(other *choice) bool {
	a, b := c.pack, other.pack
	return b.less(a) || !a.less(b) && c.tx.arrival < other.tx.arrival
}

func (c *choice) SetIndex(i int) { c.at = i }
