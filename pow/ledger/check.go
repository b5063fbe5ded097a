package ledger

import "6.824/pow/consensus"

// CheckTx checks a transaction against the rules that do not depend on the chain (CheckTransaction
// in Bitcoin Core).
func CheckTx(t *Tx) error {
	if len(t.Outputs) == 0 {
		return consensus.Broken(ErrNoOutputs, "it has no outputs")
	}
	if t.Size() == 64 {
		return consensus.Broken(ErrTxSize64, "it could pass for two hashes")
	}
	if _, err := t.outputSum(); err != nil {
		return err
	}
	if t.IsCoinbase() {
		if len(t.Extra) > MaxExtra {
			return consensus.Broken(ErrCoinbaseLength, "%d extra bytes, at most %d are allowed",
				len(t.Extra), MaxExtra)
		}
		return nil
	}
	// Equal inputs would spend one coin twice. From 2017 to 2018 Bitcoin Core did not check that
	// in blocks, and any miner could have made money out of nothing (CVE-2018-17144).
	if len(t.Inputs) > 1 {
		seen := make(map[OutPoint]struct{}, len(t.Inputs))
		for i := range t.Inputs {
			prev := t.Inputs[i].Prev
			if _, twice := seen[prev]; twice {
				return consensus.Broken(ErrDoubleInput, "%v:%d", prev.Tx, prev.Index)
			}
			seen[prev] = struct{}{}
		}
	}
	return nil
}

// outputSum returns the total value of the outputs. Each value and each partial sum must be in
// range: in 2010, the sum of two outputs overflowed, and 184 billion coins were made
// (CVE-2010-5139).
func (t *Tx) outputSum() (sum Amount, err error) {
	for i := range t.Outputs {
		var ok bool
		if sum, ok = sum.Plus(t.Outputs[i].Value); !ok {
			return 0, consensus.Broken(ErrAmount, "output %d of %v", i, t.Outputs[i].Value)
		}
	}
	return sum, nil
}

// CheckBlock checks the body of a block against the rules that do not depend on the chain
// (CheckBlock in Bitcoin Core). The header is checked by [consensus.Params.CheckHeader].
//
// It first checks that the body belongs to the header: only then does an invalid body make the
// header invalid. An error of class [consensus.Mutated] means that somebody has attached a wrong
// body to a header that may be valid.
func CheckBlock(p *consensus.Params, b *Block) error {
	_, err := checkBlock(p, b)
	return err
}

// CheckedBlock is a block with the result of all checks that need no chain. These checks take
// time, and can be made on any goroutine. Use [Checked] or [DecodeChecked].
type CheckedBlock struct {
	block *Block
	raw   []byte           // its encoding, if known
	ids   []consensus.Hash // of the transactions
	err   error            // of [CheckBlock]
}

// Checked checks b. If b is invalid, [Chain.AddChecked] returns the reason.
func Checked(p *consensus.Params, b *Block) *CheckedBlock {
	k := &CheckedBlock{block: b}
	k.ids, k.err = checkBlock(p, b)
	return k
}

// DecodeChecked decodes a block that takes up all of b, as [DecodeBlock] does, and checks it. The
// error means that b is no block; if the block is invalid, [Chain.AddChecked] returns the reason.
// b must not change afterwards.
func DecodeChecked(p *consensus.Params, b []byte) (*CheckedBlock, error) {
	if len(b) > p.MaxBlockBytes {
		return nil, consensus.Broken(ErrBlockSize, "%d bytes, at most %d are allowed", len(b),
			p.MaxBlockBytes)
	}
	block, err := DecodeBlock(b)
	if err != nil {
		return nil, err
	}
	k := Checked(p, block)
	k.raw = b
	return k, nil
}

// Hash returns the block's hash.
func (k *CheckedBlock) Hash() consensus.Hash { return k.block.Hash() }

// checkBlock is CheckBlock. It also returns the ids of the transactions, which cost a hash each.
func checkBlock(p *consensus.Params, b *Block) (ids []consensus.Hash, err error) {
	ids = b.TxIDs()
	root, doubled := consensus.MerkleRoot(ids)
	if root != b.Header.MerkleRoot {
		return nil, consensus.Broken(ErrMerkleRoot, "%v is the body's, %v the header's", root,
			b.Header.MerkleRoot)
	}
	if doubled {
		return nil, consensus.Broken(ErrMutated,
			"the Merkle tree of %d transactions has two equal siblings", len(ids))
	}
	// This comes before all rules that make the header invalid: in a shorter body with the same
	// root, two ids of an honest block can pose as one transaction of 64 bytes.
	for i, t := range b.Txs {
		if t.Size() == 64 {
			return nil, consensus.Broken(ErrTxSize64, "transaction %d", i)
		}
	}
	if size := b.Size(); len(b.Txs) == 0 || size > p.MaxBlockBytes {
		return nil, consensus.Broken(ErrBlockSize,
			"%d transactions in %d bytes, at most %d are allowed", len(b.Txs), size,
			p.MaxBlockBytes)
	}
	for i, t := range b.Txs {
		switch {
		case i == 0 && !t.IsCoinbase():
			return nil, consensus.Broken(ErrCoinbaseMissing, "the first transaction has inputs")
		case i > 0 && t.IsCoinbase():
			return nil, consensus.Broken(ErrCoinbaseMultiple, "transaction %d is another one", i)
		}
		if err := CheckTx(t); err != nil {
			return nil, err
		}
	}
	return ids, nil
}
