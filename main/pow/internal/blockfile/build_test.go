package blockfile

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
	"6.824/pow/mining"
)

// draft describes a block, and lets a test break it.
type draft struct {
	height     int
	script     []byte // of the coinbase
	txs        int    // besides the coinbase
	witness    bool   // every second one has a witness
	commitment []byte // nil: the correct one, if there are witnesses
	nonce      []byte // the coinbase's own witness
	salt       byte
}

func newDraft(height int) *draft {
	return &draft{
		height: height, script: append(pushHeight(height), "/test/"...),
		txs: 5, witness: true, nonce: make([]byte, 32),
	}
}

// encodeTx encodes a transaction with one input, independently of the decoder.
func encodeTx(spent []byte, script []byte, outputs [][]byte, witness [][]byte, full bool) []byte {
	b := []byte{2, 0, 0, 0}
	if full && witness != nil {
		b = append(b, 0, 1)
	}
	b = append(append(append(b, 1), spent...), byte(len(script)))
	b = append(append(b, script...), 0xff, 0xff, 0xff, 0xff, byte(len(outputs)))
	for _, o := range outputs {
		b = append(append(binary.LittleEndian.AppendUint64(b, 1000), byte(len(o))), o...)
	}
	if full && witness != nil {
		b = append(b, byte(len(witness)))
		for _, item := range witness {
			b = append(append(b, byte(len(item))), item...)
		}
	}
	return append(b, 0, 0, 0, 0)
}

func (d *draft) body() (ids []consensus.Hash, txs []byte) {
	full := []consensus.Hash{{}}
	ids = []consensus.Hash{{}}
	for i := range d.txs {
		var witness [][]byte
		if d.witness && i%2 == 0 {
			witness = [][]byte{{}, bytes.Repeat([]byte{byte(i)}, 71), {d.salt}}
		}
		spent := append(bytes.Repeat([]byte{byte(i + 1)}, 32), 1, 0, 0, 0)
		outputs := [][]byte{{0x51}, bytes.Repeat([]byte{7}, 40)}
		b := encodeTx(spent, []byte{d.salt}, outputs, witness, true)
		stripped := encodeTx(spent, []byte{d.salt}, outputs, witness, false)
		ids = append(ids, consensus.DoubleSHA256(stripped))
		full = append(full, consensus.DoubleSHA256(b))
		txs = append(txs, b...)
	}
	outputs := [][]byte{{0x51}}
	var own [][]byte
	if d.witness {
		root, _ := consensus.MerkleRoot(full)
		right := consensus.DoubleSHA256(append(root[:], d.nonce...))
		if d.commitment == nil {
			d.commitment = right[:]
		}
		own = [][]byte{d.nonce}
	}
	if len(d.commitment) > 0 {
		head := []byte{0x6a, 0x24, 0xaa, 0x21, 0xa9, 0xed}
		outputs = append(outputs, slices.Concat(head, make([]byte, 32)))
		outputs = append(outputs, slices.Concat(head, d.commitment)) // the last one counts
	}
	ids[0] = consensus.DoubleSHA256(encodeTx(nullOutPoint, d.script, outputs, own, false))
	coinbase := encodeTx(nullOutPoint, d.script, outputs, own, true)
	return ids, slices.Concat([]byte{byte(d.txs + 1)}, coinbase, txs)
}

// on makes the block, with its proof of work.
func (d *draft) on(t testing.TB, p *consensus.Params, prev consensus.Hash, time uint32) []byte {
	ids, txs := d.body()
	root, _ := consensus.MerkleRoot(ids)
	h := consensus.Header{
		Version: 0x20000000, Prev: prev, MerkleRoot: root, Time: time, Bits: 0x207fffff,
	}
	target, _ := p.Target(h.Bits)
	nonce, _, found := mining.NewSearch(h, target).Run(0, 1<<32)
	require.True(t, found)
	h.Nonce = nonce
	return append(h.Append(nil), txs...)
}

// genesisBody is the one transaction that the genesis blocks of main net, testnet3, signet and
// regtest share.
const genesisBody = "01" +
	"01000000010000000000000000000000000000000000000000000000000000000000000000ffffffff4d04ffff001d0104455468652054696d65732030332f4a616e2f32303039204368616e63656c6c6f72206f6e206272696e6b206f66207365636f6e64206261696c6f757420666f722062616e6b73ffffffff0100f2052a01000000434104678afdb0fe5548271967f1a67130b7105cd6a828e03909a67962e0ea1f61deb649f6bc3f4cef38c4f35504e51ec112de5c384df7ba0b8d578a4c702b6bf11d5fac00000000"

// chain returns regtest's genesis and further blocks on it.
func chain(t testing.TB, n int) [][]byte {
	p := consensus.BitcoinRegTest()
	blocks := [][]byte{append(p.Genesis.Append(nil), unhex(t, genesisBody)...)}
	for h := 1; h <= n; h++ {
		time := p.Genesis.Time + uint32(h)*600
		blocks = append(blocks, newDraft(h).on(t, p, hashOf(blocks[h-1]), time))
	}
	return blocks
}

func hashOf(block []byte) consensus.Hash { return consensus.DoubleSHA256(block[:80]) }
