package tinypow

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
)

// Up to release 599c6425 there was no package wire. Without [Config.Wire], blocks have the hashes
// and difficulties that they had then, so that stored ones stay valid.

// hash returns a block's hash under the node's rules.
func (c *Config) hash(b Block) Hash {
	if c.Wire {
		return b.Hash()
	}
	type tx struct {
		From, To string
		Amount   int64
		Seq      int
	}
	var txs []tx
	for _, t := range b.Txs {
		txs = append(txs, tx{t.From, t.To, t.Amount, t.Seq})
	}
	raw, err := json.Marshal(struct {
		Prev       Hash
		Height     int
		Time       int64
		Difficulty uint64
		Miner      string
		Txs        []tx
		Nonce      uint64
	}{b.Prev, b.Height, b.Time, b.Difficulty, b.Miner, txs, 0})
	if err != nil {
		panic(err) // it has no field that can't be encoded
	}
	content := sha256.Sum256(raw)
	return sha256.Sum256(binary.BigEndian.AppendUint64(content[:], b.Nonce))
}

// earlierDifficulty returns the difficulty after a period. It rounds otherwise than today's rule.
func earlierDifficulty(old uint64, want, took int64) uint64 {
	factor := float64(want) / float64(max(took, 1))
	return max(uint64(float64(old)*min(max(factor, 0.25), 4)), 1)
}
