package tinyledger

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
)

// This file is no part of the solution. It opens the disks of tinypow, the small ledger of the
// releases up to 9, whose blocks keep their hashes, their work and their payments. New blocks build
// on them by the lab's rules. A node takes the old blocks only from its own disk, never from a
// peer, because their payments are not signed.

// tinypowBlock is a stored block of tinypow. Its hash depends on the names and the order of the
// fields.
type tinypowBlock struct {
	Prev       Hash
	Height     int
	Time       int64
	Difficulty uint64
	Miner      string
	Txs        []struct {
		From, To string
		Amount   int64
		Seq      int
	}
	Nonce  uint64
	Reward *int64 `json:",omitempty"` // only the lab's blocks have this field
}

const tinypowReward = 50 // at every height

func (b tinypowBlock) hash() Hash {
	nonce := b.Nonce
	b.Nonce = 0
	raw, _ := json.Marshal(b) // it has no field that can't be encoded
	content := sha256.Sum256(raw)
	return sha256.Sum256(binary.BigEndian.AppendUint64(content[:], nonce))
}

// loadTinypow reads the blocks of tinypow with which the disk begins, if there are any.
func (n *Node) loadTinypow() error {
	for ; ; n.saved++ {
		var old tinypowBlock
		raw, ok := n.Disk.Read(fileOf(n.saved))
		if !ok || json.Unmarshal(raw, &old) != nil || old.Reward != nil {
			return nil // load continues here, and reports a damaged file
		}
		if n.saved == 0 {
			n.tip.Block = Block{Difficulty: n.Difficulty}
			n.tip.Hash = tinypowBlock{Difficulty: n.Difficulty}.hash()
			n.blocks = map[Hash]*Link{n.tip.Hash: n.tip}
		}
		if err := n.insertTinypow(old); err != nil {
			return fmt.Errorf("tinyledger: %s: %w", fileOf(n.saved), err)
		}
	}
}

func (n *Node) insertTinypow(old tinypowBlock) error {
	parent, hash := n.blocks[old.Prev], old.hash()
	if parent == nil {
		return errOrphan
	}
	if old.Height != parent.Height+1 || old.Difficulty == 0 || !solves(hash, old.Difficulty) {
		return errors.New("wrong height, or no work")
	}
	b := Block{Prev: old.Prev, Height: old.Height, Time: old.Time, Difficulty: old.Difficulty,
		Miner: old.Miner, Reward: tinypowReward, Nonce: old.Nonce}
	after := parent.after.clone()
	after.balance[b.Miner] += b.Reward
	for _, t := range old.Txs {
		unsigned := Tx{From: t.From, To: t.To, Amount: t.Amount, Seq: t.Seq}
		if err := after.pay(unsigned); err != nil {
			return err
		}
		b.Txs = append(b.Txs, unsigned)
	}
	n.insert(&Link{b, hash, parent.Work + b.Difficulty, parent, after})
	n.pool = nil // an unsigned payment of an abandoned branch can't go into a new block
	return nil
}
