package ledger

import (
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
