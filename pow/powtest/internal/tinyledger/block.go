package tinyledger

import (
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"maps"
	"math"

	"6.824/pow/powtest/wire"
)

// The lab fixes how blocks and payments are written down.
type (
	// Hash identifies a block.
	Hash = wire.Hash
	// Block is a list of payments. It names the one before it by its hash, so blocks form a chain.
	Block = wire.Block
	// Tx is a payment. Seq numbers the payments of an account from 0, and a chain has each number
	// only once. So a payment can't be replayed, and of two with the same number only one is made.
	Tx = wire.Tx
)

// solves reports whether a hash is small enough to be a proof of work. A random hash is that small
// with a probability of 1/difficulty.
func solves(h Hash, difficulty uint64) bool {
	return binary.BigEndian.Uint64(h[:]) <= math.MaxUint64/difficulty
}

// solve finds a proof of work: it tries nonces until the block's hash is small enough.
func solve(b *Block) {
	for !solves(b.Hash(), b.Difficulty) {
		b.Nonce++
	}
}

// reward returns the new money in the block at a height.
func reward(height int) int64 {
	return wire.Reward >> (height / wire.Halving)
}

// genuine reports whether a payment has its payer's signature.
func genuine(t Tx) bool {
	return ed25519.Verify(wire.PublicKey(t.From), t.Signed(), t.Sig[:])
}

// accounts has the balance of each account, and the number that its next payment must have.
type accounts struct {
	balance map[string]int64
	seq     map[string]int
}

func (a accounts) clone() accounts { return accounts{maps.Clone(a.balance), maps.Clone(a.seq)} }

// pay makes a payment, if it is the payer's next one and is covered.
func (a accounts) pay(t Tx) error {
	switch {
	case t.Seq != a.seq[t.From]:
		return errors.New("wrong sequence number")
	case t.Amount <= 0 || t.Amount > a.balance[t.From]:
		return errors.New("wrong amount")
	}
	a.balance[t.From] -= t.Amount
	a.balance[t.To] += t.Amount
	a.seq[t.From]++
	return nil
}

// Link is a block in the tree of blocks.
type Link struct {
	Block
	Hash  Hash
	Work  uint64 // the sum of the difficulties of this block and all its ancestors
	prev  *Link
	after accounts // the accounts after this block; never modified
}

// nextDifficulty returns the difficulty of the next block. At the end of a period, it rises if the
// period's blocks came faster than the intended spacing, and falls if they came more slowly.
func (l *Link) nextDifficulty(c *Config) uint64 {
	if l.Height%c.Period != 0 || l.Height == 0 {
		return l.Difficulty
	}
	want := int64(c.Period) * c.Spacing.Milliseconds()
	took := l.Time - l.ancestor(l.Height-c.Period).Time
	took = min(max(took, want/4, 1), 4*want)
	return max(l.Difficulty*uint64(want)/uint64(took), 1)
}

// ancestor returns the block of l's chain at a height, or l itself if l is not higher.
func (l *Link) ancestor(height int) *Link {
	for l.Height > height {
		l = l.prev
	}
	return l
}

// extend checks a block whose parent is l. It believes nothing that it can compute itself. It
// returns the block's link, with the accounts after the block.
func (l *Link) extend(b Block, c *Config) (*Link, error) {
	hash := b.Hash()
	switch {
	case b.Prev != l.Hash || b.Height != l.Height+1:
		return nil, errors.New("wrong parent")
	case b.Difficulty != l.nextDifficulty(c):
		return nil, errors.New("wrong difficulty")
	case !solves(hash, b.Difficulty):
		return nil, errors.New("no work")
	case b.Reward != reward(b.Height):
		return nil, errors.New("wrong reward")
	}
	after := l.after.clone()
	after.balance[b.Miner] += b.Reward
	for _, t := range b.Txs {
		if !genuine(t) {
			return nil, errForged
		}
		if err := after.pay(t); err != nil {
			return nil, err
		}
	}
	return &Link{b, hash, l.Work + b.Difficulty, l, after}, nil
}

var errForged = errors.New("wrong signature")
