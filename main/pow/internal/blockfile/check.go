package blockfile

import (
	"bytes"
	"encoding/binary"

	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// The rules of witnesses (BIP 141), with the names of Bitcoin Core's reject reasons.
var (
	ErrWitness = &consensus.Rule{Name: "unexpected-witness", Class: consensus.Mutated,
		Doc: "a block with witnesses commits to them, and has none before segwit"}
	ErrWitnessNonce = &consensus.Rule{Name: "bad-witness-nonce-size", Class: consensus.Mutated,
		Doc: "a coinbase that commits to witnesses has a witness of 32 bytes"}
	ErrWitnessRoot = &consensus.Rule{Name: "bad-witness-merkle-match", Class: consensus.Mutated,
		Doc: "the witnesses are the ones that the coinbase commits to"}
)

// Check checks the body against the rules that depend on the height: BIP 34 and BIP 141. The error
// is a [consensus.RuleError].
func (b *Block) Check(p *consensus.Params, height int) error {
	if height >= p.BIP34Height {
		script, want := b.script[:b.scriptSize], pushHeight(height)
		if !bytes.HasPrefix(script, want) {
			err := consensus.Broken(ledger.ErrCoinbaseHeight,
				"the coinbase's script begins with %x, not with the height %x", script, want)
			return consensus.Locate(err, height, b.Hash)
		}
	}
	err := b.witness
	if height < p.SegwitHeight {
		err = nil
		if b.witnesses {
			err = consensus.Broken(ErrWitness, "there are none before height %d", p.SegwitHeight)
		}
	}
	return consensus.Locate(err, height, b.Hash)
}

// checkWitness compares the witnesses with the coinbase's commitment: the double SHA-256 of the
// Merkle root of the full ids, followed by the coinbase's own witness. A block without witnesses
// needs no commitment.
func (b *Block) checkWitness(coinbase *tx, full []consensus.Hash) error {
	switch {
	case coinbase.commitment != nil:
	case b.witnesses:
		return consensus.Broken(ErrWitness, "the coinbase has no commitment")
	default:
		return nil
	}
	w := coinbase.witness
	if len(w) != 34 || w[0] != 1 || w[1] != 32 {
		return consensus.Broken(ErrWitnessNonce, "the coinbase's witness has %d bytes", len(w))
	}
	root, _ := consensus.MerkleRoot(full)
	got := consensus.DoubleSHA256(append(root[:], w[2:]...))
	if !bytes.Equal(got[:], coinbase.commitment) {
		return consensus.Broken(ErrWitnessRoot,
			"%x is that of the witnesses, %x the coinbase's", got[:], coinbase.commitment)
	}
	return nil
}

// pushHeight returns the script that pushes a height, with which a coinbase begins (BIP 34): one
// opcode for heights up to 16, and else a length and a little-endian number whose top bit is the
// sign.
func pushHeight(height int) []byte {
	switch {
	case height == 0:
		return []byte{0}
	case height <= 16:
		return []byte{0x50 + byte(height)}
	}
	n := binary.LittleEndian.AppendUint64(nil, uint64(height))
	n = bytes.TrimRight(n, "\x00")
	if n[len(n)-1] >= 0x80 {
		n = append(n, 0)
	}
	return append([]byte{byte(len(n))}, n...)
}

// ClaimedHeight returns the height in the coinbase, -1 if it need not contain one.
func (b *Block) ClaimedHeight(p *consensus.Params) int {
	height := 0
	switch n := int(b.script[0]); {
	case n > 0x50 && n <= 0x60:
		height = n - 0x50
	case n <= 4:
		var wide [8]byte
		copy(wide[:], b.script[1:1+n])
		height = int(binary.LittleEndian.Uint64(wide[:]))
	}
	said := bytes.HasPrefix(b.script[:b.scriptSize], pushHeight(height))
	if !said || height == 0 || height < p.BIP34Height || b.Header.Version < 2 {
		return -1
	}
	return height
}
