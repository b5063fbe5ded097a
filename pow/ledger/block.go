package ledger

import "6.824/pow/consensus"

// Block is a header and the transactions that it commits to, the coinbase first. It must not
// change after it was passed to a [Chain].
type Block struct {
	Header consensus.Header
	Txs    []*Tx
}

// Hash returns the header's hash, which identifies the block.
func (b *Block) Hash() consensus.Hash { return b.Header.Hash() }

// TxIDs returns the ids of the transactions, in order.
func (b *Block) TxIDs() []consensus.Hash {
	ids := make([]consensus.Hash, len(b.Txs))
	for i, t := range b.Txs {
		ids[i] = t.ID()
	}
	return ids
}

// Size returns the number of encoded bytes.
func (b *Block) Size() int {
	n := consensus.HeaderSize + countSize(len(b.Txs))
	for _, t := range b.Txs {
		n += t.Size()
	}
	return n
}

// Append appends the encoding of b: the header's 80 bytes, the number of transactions, and the
// transactions.
func (b *Block) Append(to []byte) []byte {
	to = b.Header.Append(to)
	to = appendCount(to, uint64(len(b.Txs)))
	for _, t := range b.Txs {
		to = t.Append(to)
	}
	return to
}
