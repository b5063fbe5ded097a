package stake

import (
	"iter"
	"slices"

	"6.824/main/agreement/auth"
	"6.824/main/agreement/service"
)

// node is a block in the tree.
type node struct {
	*Block
	id     auth.Digest
	parent *node
	state  state
}

// tree has all blocks that a replica knows.
type tree struct {
	nodes map[auth.Digest]*node
	head  *node // of the chain that it follows
	final *node // the latest finalized block; all before it are final, too
	// justifier is the block whose votes have justified the highest checkpoint. The head's chain
	// contains that checkpoint, but need not contain this block.
	justifier *node
	arrived   []*node // all blocks, in the order in which they were added
	// trusted is a checkpoint that is known to be final from elsewhere. Without it, a newcomer
	// could be shown another history by validators that have long got back their deposits, and
	// have nothing to lose: a long-range revision (§4.1).
	trusted Checkpoint
}

func newTree(root *node, trusted Checkpoint) tree {
	if trusted == (Checkpoint{}) {
		trusted.Block = root.id
	}
	return tree{nodes: map[auth.Digest]*node{root.id: root}, head: root, final: root,
		justifier: root, trusted: trusted}
}

// extends reports whether n's chain contains b, which may be nil.
func (n *node) extends(b *node) bool {
	if n != nil && b != nil && b.parent == nil {
		return true // the genesis: without finality, the walk to it grows with every block
	}
	for n != nil && b != nil && n.Slot > b.Slot {
		n = n.parent
	}
	return b != nil && n == b
}

// since yields the blocks of n's chain from n back to b, which is not included.
func (n *node) since(b *node) iter.Seq[*node] {
	return func(yield func(*node) bool) {
		for ; n != nil && n != b && yield(n); n = n.parent {
		}
	}
}

// requests yields the clients' requests in n's chain after b.
func (n *node) requests(b *node) iter.Seq[[]service.Request] {
	return func(yield func([]service.Request) bool) {
		for n := range n.since(b) {
			if !yield(n.Requests) {
				return
			}
		}
	}
}

// justified returns the justified checkpoint of the greatest height.
func (t *tree) justified() Checkpoint { return t.justifier.state.justified }

// eligible reports whether n's chain contains the highest justified checkpoint. It does not matter
// which branch has the votes: or a minority could keep one block with votes to itself, and later
// undo all that the majority has built on the same checkpoint.
func (t *tree) eligible(n *node) bool { return n.extends(t.nodes[t.justified().Block]) }

// possible reports whether n's chain contains what is final, and the trusted checkpoint if it has
// got that far.
func (t *tree) possible(n *node) bool {
	if t.final.state.epoch < t.trusted.Epoch && n.state.epoch > t.trusted.Epoch &&
		!n.extends(t.nodes[t.trusted.Block]) {
		return false
	}
	return n.extends(t.final)
}

// add adds a block and applies the fork choice rule: follow the chain that contains the justified
// checkpoint of the greatest height (§2.2), and among those the longest. The head wins a tie.
func (t *tree) add(n *node) {
	t.nodes[n.id], t.arrived = n, append(t.arrived, n)
	rivals := []*node{n}
	if n.state.justified.Epoch > t.justified().Epoch && t.possible(n) {
		t.justifier = n
		if !t.eligible(t.head) {
			t.head, rivals = n, t.arrived
		}
	}
	for _, r := range rivals {
		if r.state.height > t.head.state.height && t.eligible(r) && t.possible(r) {
			t.head = r
		}
	}
}

// finalize moves the final block on to what the head's chain has finalized, and returns the blocks
// that are final now, oldest first. Nothing is before the trusted checkpoint is known to be.
func (t *tree) finalize() []*node {
	final := t.nodes[t.head.state.finalized.Block]
	if final.Slot <= t.final.Slot || !t.head.extends(t.nodes[t.trusted.Block]) {
		return nil
	}
	path := slices.Collect(final.since(t.final))
	slices.Reverse(path)
	t.final = final
	return path
}
