package ledger

import (
	"encoding/binary"

	"6.824/pow/consensus"
)

// OutPoint identifies an output: its transaction, and its index there.
type OutPoint struct {
	Tx    consensus.Hash
	Index uint32
}

// Input spends an output. The signature is that of its owner, and covers the whole transaction:
// see sign.go.
type Input struct {
	Prev      OutPoint
	Signature [SignatureSize]byte
}

// Output is money that only its owner can spend.
type Output struct {
	Value Amount
	Owner Key
}

// Tx moves money from the outputs that it spends to new ones; the difference is the miner's fee.
// Without inputs it is a coinbase, the transaction by which a miner makes new money (whitepaper,
// section 6). Only coinbases have a Height and Extra.
type Tx struct {
	Inputs  []Input
	Outputs []Output

	Height uint32 // the height of the block, which makes coinbases unique (BIP 34)
	Extra  []byte // anything, up to MaxExtra bytes; a miner that runs out of nonces changes it
}

// MaxExtra bounds Tx.Extra, in bytes.
const MaxExtra = 100

// Sizes of encoded parts, in bytes.
const (
	outPointSize = 32 + 4
	inputSize    = outPointSize + SignatureSize
	outputSize   = 8 + KeySize
	minTxSize    = 1 + 4 + 1 + 1 // an empty coinbase, which is invalid
)

// IsCoinbase reports whether t makes new money.
func (t *Tx) IsCoinbase() bool { return len(t.Inputs) == 0 }

// ID returns the double SHA-256 of the whole encoding, signatures included. Since a signature has
// only one valid form (sign.go), nobody but the signers can make the same payment with another id.
// Bitcoin had to take signatures out of its ids for that (transaction malleability, BIP 141); here
// the Merkle root commits to everything.
func (t *Tx) ID() consensus.Hash {
	return consensus.DoubleSHA256(t.Append(make([]byte, 0, t.Size())))
}

// Size returns the number of encoded bytes.
func (t *Tx) Size() int {
	n := countSize(len(t.Inputs)) + len(t.Inputs)*inputSize +
		countSize(len(t.Outputs)) + len(t.Outputs)*outputSize
	if t.IsCoinbase() {
		n += 4 + countSize(len(t.Extra)) + len(t.Extra)
	}
	return n
}

// Append appends the encoding of t: the inputs, or the height and extra bytes of a coinbase; then
// the outputs.
func (t *Tx) Append(b []byte) []byte { return t.append(b, withSignatures) }

// txEncoding selects the whole transaction, or the part of it that is signed.
type txEncoding int

const (
	withSignatures txEncoding = iota
	withoutSignatures
)

func (t *Tx) append(b []byte, encoding txEncoding) []byte {
	b = appendCount(b, uint64(len(t.Inputs)))
	for i := range t.Inputs {
		b = t.Inputs[i].Prev.append(b)
		if encoding == withSignatures {
			b = append(b, t.Inputs[i].Signature[:]...)
		}
	}
	if t.IsCoinbase() {
		b = binary.LittleEndian.AppendUint32(b, t.Height)
		b = appendCount(b, uint64(len(t.Extra)))
		b = append(b, t.Extra...)
	}
	b = appendCount(b, uint64(len(t.Outputs)))
	for i := range t.Outputs {
		b = t.Outputs[i].append(b)
	}
	return b
}

func (o OutPoint) append(b []byte) []byte {
	return binary.LittleEndian.AppendUint32(append(b, o.Tx[:]...), o.Index)
}

func (o *Output) append(b []byte) []byte {
	return append(binary.LittleEndian.AppendUint64(b, uint64(o.Value)), o.Owner[:]...)
}

// Numbers are little-endian and of fixed size, except counts, which are Bitcoin's CompactSize: one
// byte below 253, else a byte that announces 2, 4 or 8 more. Each value has one canonical
// encoding: a count that takes more bytes than it needs is refused.

func appendCount(b []byte, n uint64) []byte {
	switch {
	case n < 0xfd:
		return append(b, byte(n))
	case n <= 0xffff:
		return binary.LittleEndian.AppendUint16(append(b, 0xfd), uint16(n))
	case n <= 0xffffffff:
		return binary.LittleEndian.AppendUint32(append(b, 0xfe), uint32(n))
	}
	return binary.LittleEndian.AppendUint64(append(b, 0xff), n)
}

func countSize(n int) int {
	switch {
	case n < 0xfd:
		return 1
	case n <= 0xffff:
		return 3
	}
	return 5
}
