package wire

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// A field that a hash or a signature left out could be changed by anybody, at no cost.
func TestEveryFieldCounts(t *testing.T) {
	payment := Tx{From: "ann", To: "ben", Amount: 3}
	hashes := map[Hash]bool{}
	signed := map[string]bool{}
	blocks := []Block{{}, {Prev: Hash{1}}, {Height: 1}, {Time: 1}, {Difficulty: 1}, {Miner: "a"},
		{Reward: 1}, {Nonce: 1}, {Txs: []Tx{payment, payment}}}
	payments := []Tx{payment, {From: "an", To: "nben", Amount: 3}, {From: "ann", Amount: 3},
		{To: "ben", Amount: 3}, {From: "ann", To: "ben"},
		{From: "ann", To: "ben", Amount: 3, Seq: 1}}
	for _, p := range payments {
		signed[string(p.Signed())] = true
		blocks = append(blocks, Block{Txs: []Tx{p}})
	}
	require.Len(t, signed, len(payments))

	payment.Sig[63] = 1
	require.True(t, signed[string(payment.Signed())], "a signature can't cover itself")
	blocks = append(blocks, Block{Txs: []Tx{payment}})
	for _, b := range blocks {
		hashes[b.Hash()] = true
	}
	require.Len(t, hashes, len(blocks))
}
