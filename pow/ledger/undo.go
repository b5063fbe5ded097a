package ledger

import (
	"fmt"

	"6.824/pow/consensus"
)

// Undo contains the coins that a block has spent, which are needed to disconnect it (CBlockUndo in
// Bitcoin Core).
type Undo struct {
	Spent []Coin // by all inputs of the block, in order
}

// disconnect takes back the last connected block, in the exact reverse order of connect. It
// removes the coins that the block has created, the miner's reward among them, and restores the
// coins that the block has spent. If anything does not match, the undo record or the coins belong
// to another block.
func (v *view) disconnect(b *Block, ids []consensus.Hash, height uint32, undo *Undo) error {
	left := len(undo.Spent)
	for i := len(b.Txs) - 1; i >= 0; i-- {
		t := b.Txs[i]
		for n := range t.Outputs {
			o := OutPoint{ids[i], uint32(n)}
			want := Coin{t.Outputs[n].Value, t.Outputs[n].Owner, height, t.IsCoinbase()}
			if c, ok := v.coin(o); !ok || c != want {
				return fmt.Errorf("%w: no output %v:%d to remove", ErrCorrupt, o.Tx, o.Index)
			}
			v.spend(o) // only removes the coin: nobody receives it
		}
		for n := len(t.Inputs) - 1; n >= 0; n-- {
			left--
			if left < 0 {
				return fmt.Errorf("%w: undo record with fewer coins than the block has inputs",
					ErrCorrupt)
			}
			prev := t.Inputs[n].Prev
			if _, there := v.coin(prev); there {
				return fmt.Errorf("%w: output %v:%d to restore exists", ErrCorrupt, prev.Tx,
					prev.Index)
			}
			v.add(prev, undo.Spent[left])
		}
	}
	if left != 0 {
		return fmt.Errorf("%w: undo record with %d coins more than the block has inputs",
			ErrCorrupt, left)
	}
	return nil
}
