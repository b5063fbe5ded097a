package tinypow

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"maps"
	"math"
	"time"
)

// Hash identifies a block.
type Hash = [32]byte

// Tx is a payment. Seq numbers the payments of an account from 0, and a chain has each number only
// once. So a payment can't be replayed, and of two payments with the same number only one is made.
type Tx struct {
	From, To string
	Amount   int64
	Seq      int
}

// Block is a list of payments. It names the block before it by its hash, so blocks form a chain.
type Block struct {
	Prev       Hash
	Height     int
	Time       int64  // in milliseconds
	Difficulty uint64 // the expected number of tries to find the nonce
	Miner      string // the account that gets the reward
	Txs        []Tx
	Nonce      uint64
}

// hash returns the block's hash. It first hashes the content, which is everything but the nonce,
// and then the result together with the nonce. So a miner hashes the content only once.
func (b *Block) hash() Hash { return withNonce(b.content(), b.Nonce) }

func (b *Block) content() Hash {
	rest := *b
	rest.Nonce = 0
	raw, err := json.Marshal(rest)
	if err != nil {
		panic(err) // it has no field that can't be encoded
	}
	return sha256.Sum256(raw)
}

func withNonce(content Hash, nonce uint64) Hash {
	return sha256.Sum256(binary.BigEndian.AppendUint64(content[:], nonce))
}

// solves reports whether a hash is small enough to be a proof of work. A random hash is that small
// with a probability of 1/difficulty.
func solves(h Hash, difficulty uint64) bool {
	return binary.BigEndian.Uint64(h[:]) <= math.MaxUint64/difficulty
}

// solve finds a proof of work: it tries nonces until the block's hash is small enough.
func (b *Block) solve() {
	for content := b.content(); !solves(withNonce(content, b.Nonce), b.Difficulty); {
		b.Nonce++
	}
}

// Reward is the new money in each block.
const Reward = 50

// accounts has the balance of each account, and the number that its next payment must have.
type accounts struct {
	balance map[string]int64
	seq     map[string]int
}

func (a accounts) clone() accounts { return accounts{maps.Clone(a.balance), maps.Clone(a.seq)} }

// pay makes a payment, if it is valid.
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

// period is the number of blocks after which the difficulty changes.
const period = 10

// nextDifficulty returns the difficulty of the next block. At the end of a period, it rises if the
// period's blocks came faster than the given spacing, and falls if they came more slowly.
func (l *Link) nextDifficulty(spacing time.Duration) uint64 {
	if l.Height%period != 0 || l.Height == 0 {
		return l.Difficulty
	}
	took := l.Time - l.ancestor(l.Height-period).Time
	factor := float64(period*spacing.Milliseconds()) / float64(max(took, 1))
	return max(uint64(float64(l.Difficulty)*min(max(factor, 0.25), 4)), 1)
}

// ancestor returns the block of l's chain at a height, or l itself if l is not higher.
func (l *Link) ancestor(height int) *Link {
	for l.Height > height {
		l = l.prev
	}
	return l
}

// extend checks a block whose parent is l: its proof of work, and that each payment is covered by
// the payer's balance. It returns the block's link, with the accounts after the block.
func (l *Link) extend(b Block, spacing time.Duration) (*Link, error) {
	hash := b.hash()
	switch {
	case b.Prev != l.Hash || b.Height != l.Height+1:
		return nil, errors.New("wrong parent")
	case b.Difficulty != l.nextDifficulty(spacing):
		return nil, errors.New("wrong difficulty")
	case !solves(hash, b.Difficulty):
		return nil, errors.New("no work")
	}
	after := l.after.clone()
	after.balance[b.Miner] += Reward
	for _, t := range b.Txs {
		if err := after.pay(t); err != nil {
			return nil, err
		}
	}
	return &Link{b, hash, l.Work + b.Difficulty, l, after}, nil
}
