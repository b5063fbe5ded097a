package stake

import (
	"slices"

	"6.824/main/agreement/step"
)

// A checkpoint may be justified by votes in a branch that loses. Validators that have voted from
// it can never vote from an earlier one again, so the winning chain must learn of it. Its next
// block quotes that branch. Quoting blocks, not votes, keeps the rule that a vote counts only in a
// block of its own epoch. Uncles finalize nothing (§3).

// uncles returns those for a block that follows the head in a slot.
func (t *tree) uncles(slot int) (blocks []*Block) {
	if t.head.state.justified.Epoch >= t.justified().Epoch || t.justified().Epoch >= Epoch(slot) ||
		t.justifier.Slot >= slot {
		return nil
	}
	for n := range t.justifier.since(t.nodes[t.justified().Block]) {
		blocks = append(blocks, n.Block)
	}
	slices.Reverse(blocks)
	return blocks
}

// adopt accepts the uncles of a block, and adds what they justify to its state s. They must branch
// off its chain without a gap, so that all validators come to the same result.
func (c *core) adopt(b *Block, s *state, out *step.Output[Record]) error {
	if slices.Contains(b.Uncles, nil) {
		return errUncles
	}
	fork := c.nodes[b.Uncles[0].Parent]
	if !c.nodes[b.Parent].extends(fork) {
		return errUncles
	}
	last := fork
	for _, uncle := range b.Uncles {
		id := uncle.Digest()
		if uncle.Parent != last.id || uncle.Slot >= b.Slot || !c.signed(uncle, id) {
			return errUncles
		}
		c.accept(uncle, id, out)
		if last = c.nodes[id]; last == nil {
			return errUncles
		}
	}
	j := last.state.justified
	if j.Block != fork.id || j.Epoch >= s.epoch {
		return errUncles
	}
	if j.Epoch > s.justified.Epoch {
		s.justified = j
	}
	return nil
}
