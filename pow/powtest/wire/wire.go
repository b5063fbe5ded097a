// Package wire is the ledger lab's format of blocks, payments and messages. The skeleton uses it,
// so that the suite powtest can read a node's blocks, and send it false ones.
//
// It says only how things are written down. Finding a proof of work, and judging what others send,
// is the node's job. A chain is valid if, and only if, it begins with [Genesis] and each later
// block keeps the rules that the fields of [Block] and [Tx] state.
//
// This is not the protocol of package pow, which uses Bitcoin's formats.
package wire

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
)

// Hash is a SHA-256 hash.
type Hash = [32]byte

// The schedule of rewards.
const (
	Reward  = 50 // what the miner of one of the first blocks gets
	Halving = 40 // the reward halves, rounded down, at each multiple of this height
)

// Block is a list of payments. It names the block before it, its parent, by its hash.
type Block struct {
	Prev   Hash  // the parent's hash
	Height int   // the parent's height plus 1
	Time   int64 // when it was mined, as by time.Now().UnixMilli(); any value is valid

	// Difficulty is the expected number of tries to find the nonce, and the block's work. It is
	// that of the parent, unless the parent's height is a positive multiple of the network's
	// period. Then it is the parent's difficulty times want, divided by took, rounded down, and at
	// least 1. want is the period times the network's spacing, in milliseconds. took is the
	// parent's Time minus that of the block one period below the parent, but at least want/4 and
	// at most 4*want.
	Difficulty uint64

	Miner  string // the account that gets the reward, before the block's payments are made
	Reward int64  // exactly what [Reward] and [Halving] give for Height
	Txs    []Tx   // made in this order

	// Nonce is the proof of work. With it, the first 8 bytes of the block's hash, as a big-endian
	// number, are at most math.MaxUint64 / Difficulty.
	Nonce uint64
}

// Genesis returns the first block of every chain. It has no proof of work, and pays nobody.
func Genesis(difficulty uint64) Block {
	const year2000 = 946_684_800_000 // when the simulator's clock starts
	return Block{Time: year2000, Difficulty: difficulty}
}

// Hash returns the hash of all of the block's fields.
func (b Block) Hash() Hash {
	raw := append(make([]byte, 0, 256), b.Prev[:]...)
	raw = appendNumbers(raw, int64(b.Height), b.Time, int64(b.Difficulty), b.Reward,
		int64(b.Nonce))
	raw = appendText(raw, b.Miner)
	for _, t := range b.Txs {
		raw = append(t.appendSigned(raw), t.Sig[:]...)
	}
	return sha256.Sum256(raw)
}

// Tx is a payment from one account to another. An account has its owner's name.
type Tx struct {
	From, To string
	Amount   int64 // at least 1, and at most what From owns
	Seq      int   // how many payments of From come before this one on the chain

	Sig [ed25519.SignatureSize]byte // the Ed25519 signature of [Tx.Signed], by the key of From
}

// Signed returns the bytes that the payer signs: all fields but Sig.
func (t Tx) Signed() []byte { return t.appendSigned(nil) }

func (t Tx) appendSigned(raw []byte) []byte {
	return appendNumbers(appendText(appendText(raw, t.From), t.To), t.Amount, int64(t.Seq))
}

// PrivateKey returns the key with which an account signs. So that the lab needs no exchange of
// keys, it follows from the name. Real keys are secret: use only that of your node's own account.
func PrivateKey(account string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(account))
	return ed25519.NewKeyFromSeed(seed[:])
}

// PublicKey returns the key with which anybody checks an account's signatures.
func PublicKey(account string) ed25519.PublicKey {
	return PrivateKey(account).Public().(ed25519.PublicKey)
}

// News is the argument of the one-way RPC "Node.Tell". Anybody can send it, under any name.
type News struct {
	From   string
	Blocks []Block // parents first; from the suite, a whole chain with its genesis block
	Txs    []Tx    // payments that wait for a block
}

func appendNumbers(raw []byte, numbers ...int64) []byte {
	for _, k := range numbers {
		raw = binary.BigEndian.AppendUint64(raw, uint64(k))
	}
	return raw
}

func appendText(raw []byte, text string) []byte {
	return append(appendNumbers(raw, int64(len(text))), text...)
}
