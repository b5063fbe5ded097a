package stake

import (
	"slices"

	"6.824/main/agreement/auth"
	"6.824/main/agreement/step"
)

// maxBlocks is how many blocks one message has.
const maxBlocks = 64

// receive takes a block from somebody, and asks for the chain before it if that is unknown.
func (c *core) receive(b *Block, from step.ID, out *step.Output[Record]) {
	if b == nil {
		return
	}
	if id := b.Digest(); c.nodes[b.Parent] != nil {
		c.accept(b, id, out)
	} else {
		c.fetch(id, from, out)
	}
}

// followVote asks for a voter's chain if that has justified a later checkpoint than the validator
// knows. Proposals need not bring that chain: those who have it may have left, and lead no more.
func (c *core) followVote(link Link, from step.ID, out *step.Output[Record]) {
	if link.Source.Epoch > c.justified().Epoch && c.nodes[link.Target.Block] == nil {
		c.fetch(link.Target.Block, from, out)
	}
}

// announce sends the justifier and the head, each if it is older than the last epoch. New blocks
// may never spread them: while validators join and leave, each may follow a chain that waits for
// the others' votes, or on which only the others lead.
func (c *core) announce(out *step.Output[Record]) {
	for _, n := range slices.Compact([]*node{c.justifier, c.head}) {
		if n.parent != nil && Epoch(n.Slot) < Epoch(c.slot)-1 {
			out.SendOthers(len(c.Genesis), c.ID, &Proposal{c.ID, n.Block})
		}
	}
}

// fetch asks a validator for the chain that ends with a block.
func (c *core) fetch(want auth.Digest, from step.ID, out *step.Output[Record]) {
	c.resumed = 0
	out.Send(from, &Fetch{c.ID, want, []auth.Digest{c.head.id, c.final.id}})
}

// accept adds a block to the tree if it is valid, and chooses the head again. The block is on disk
// before the validator acts on it. Clocks differ, so it may be a slot early.
func (c *core) accept(b *Block, id auth.Digest, out *step.Output[Record]) {
	parent := c.nodes[b.Parent]
	if c.nodes[id] != nil || parent == nil || b.Slot > c.slot+1 || !c.signed(b, id) {
		return
	}
	s, err := parent.state.apply(b, id, c.UpgradeSlot)
	justifies := s.justified != parent.state.justified
	if err == nil && len(b.Uncles) > 0 {
		err = c.adopt(b, &s, out)
	}
	if err != nil {
		out.Report(Refused{b, err.Error()})
		return
	}
	if b.Proposer == c.ID {
		c.proposed = max(c.proposed, b.Slot)
	}
	out.Write(Record{Block: b})
	out.Report(Added{id, b})
	for v := range b.votes() {
		c.ballot(v, out)
	}
	n, head := &node{Block: b, id: id, parent: parent, state: s}, c.head
	c.add(n)
	if justifies && c.possible(n) {
		out.Report(Justified{s.link, id, s.targetDynasty, s.validators})
	}
	if c.head != head {
		c.moved(out)
	}
}

// signed reports whether everything in a block is from whom it says.
func (c *core) signed(b *Block, id auth.Digest) bool {
	for v := range b.votes() {
		if !c.genuine(v) {
			return false
		}
	}
	for _, change := range b.Changes {
		if !change.genuine(c.Keys) {
			return false
		}
	}
	return c.ledger.Genuine(b.Requests...) && c.Keys.Verify(b.Proposer, id, b.Signature)
}

// serve sends the blocks that somebody lacks.
func (c *core) serve(m *Fetch, from step.ID, out *step.Output[Record]) {
	var blocks []*Block
	for n := range c.nodes[m.Want].since(nil) {
		if n.parent == nil || slices.Contains(m.Have, n.id) {
			break
		}
		blocks = append(blocks, n.Block)
	}
	slices.Reverse(blocks)
	if len(blocks) > 0 {
		out.Send(from, &Blocks{c.ID, m.Want, blocks[:min(len(blocks), maxBlocks)]})
	}
}

// fetched takes blocks that were fetched, and asks for more if that was not all. It asks only
// after later and later blocks: a liar could send the same ones for ever.
func (c *core) fetched(m *Blocks, from step.ID, out *step.Output[Record]) {
	var last auth.Digest
	for _, b := range m.Blocks {
		if b != nil {
			last = b.Digest()
			c.accept(b, last, out)
		}
	}
	if n := c.nodes[last]; n != nil && c.nodes[m.Want] == nil && n.Slot > c.resumed {
		c.resumed = n.Slot
		out.Send(from, &Fetch{c.ID, m.Want, []auth.Digest{last}})
	}
}
