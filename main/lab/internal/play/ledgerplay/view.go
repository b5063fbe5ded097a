package ledgerplay

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"6.824/main/lab/internal/play"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

const (
	// shown is how many blocks of the workbench the page gets, the last ones.
	shown = 24
	// trunk is how many blocks of the tree it gets from before the chains part.
	trunk = 8
)

// view is what the page draws.
type view struct {
	// The workbench.
	Blocks  []blockView `json:"blocks"`
	Yours   tipView     `json:"yours"` // the valid part of its chain
	Tried   uint64      `json:"tried"`
	Last    uint64      `json:"last"`
	Guesses []guessView `json:"guesses,omitempty"`

	// The network.
	Nodes []tipView    `json:"nodes"`
	Heard tipView      `json:"heard"` // on which the user's computer mines
	Tree  []branchView `json:"tree"`  // parents come first
}

// blockView is a block on the workbench.
type blockView struct {
	Height   int           `json:"height"`
	Miner    string        `json:"miner"`
	Reward   float64       `json:"reward"`
	Note     string        `json:"note"`
	Payments []paymentView `json:"payments,omitempty"`
	Nonce    uint32        `json:"nonce"`
	Prev     string        `json:"prev"`
	Hash     string        `json:"hash"`
	Target   string        `json:"target"`
	Work     uint64        `json:"work"`
	Fits     bool          `json:"fits"`   // the hash meets the target
	Linked   bool          `json:"linked"` // Prev is the hash of the block before
	Rule     string        `json:"rule"`   // that it breaks; "" if it is valid
}

// branchView is a valid block in the tree of all chains.
type branchView struct {
	Height   int           `json:"height"`
	Miner    string        `json:"miner"`
	Payments []paymentView `json:"payments,omitempty"`
	Prev     string        `json:"prev"`
	Hash     string        `json:"hash"`
	Private  bool          `json:"private,omitempty"` // only the workbench has it
}

type paymentView struct {
	From   string  `json:"from"`
	Shop   string  `json:"shop"` // or the colleague who is paid
	Amount float64 `json:"amount"`
	Coin   int     `json:"coin,omitempty"` // if it is one of the user's numbered coins
}

type guessView struct {
	Nonce uint32 `json:"nonce"`
	Hash  string `json:"hash"` // its first digits
	Fits  bool   `json:"fits"`
}

type tipView struct {
	Name   string `json:"name"`
	Height int    `json:"height"`
	Work   uint64 `json:"work"`
	Hash   string `json:"hash"`
	Ban    string `json:"ban"` // the rule for which it has banned the user
	// Declines says that it has checked the headers of the user's copy, and found too little work.
	Declines bool `json:"declines,omitempty"`
}

func (n *network) view() any {
	tip := func(name string, e *headers.Entry) tipView {
		return tipView{name, e.Height, e.Work[0], e.Hash.String(), n.bans[name], n.declines(name)}
	}
	w := n.bench
	v := view{Blocks: w.view(), Yours: tip(you, w.ledger.Tip()), Tried: w.tried, Last: w.last,
		Guesses: w.guesses, Heard: tip(you, n.peer.heard), Tree: n.branches()}
	for i := range nodes {
		v.Nodes = append(v.Nodes, tip(nodeName(i), n.tip(nodeName(i))))
	}
	return v
}

// declines reports whether a node knows the tip of the user's copy, but follows another branch
// with at least as much work. No event or message says so, hence it looks into the node. The
// mutant of a challenge does not go by work.
func (n *network) declines(name string) bool {
	if n.running[name] == nil || !n.works(name) || n.Setup.Mutant != "" {
		return false
	}
	chain := play.Peek[*ledger.Chain](n.running[name], "chain")
	tip := chain.Tip()
	yours := chain.Tree().Get(n.bench.ledger.Tip().Hash)
	return yours != nil && yours.Work.Cmp(tip.Work) <= 0 &&
		(yours.Height > tip.Height || tip.Ancestor(yours.Height) != yours)
}

// branches returns all blocks from a little below the height at which today's chains part.
func (n *network) branches() (tree []branchView) {
	w := n.bench
	public := w.valid()
	for public > 0 && n.tree.Get(w.ledger.At(public).Hash) == nil {
		public--
	}
	tips := []*headers.Entry{n.peer.heard}
	for i := range nodes {
		tips = append(tips, n.tip(nodeName(i)))
	}
	if public < w.valid() {
		tips = append(tips, n.tree.Get(w.ledger.At(public).Hash))
	}
	shared := n.best()
	for _, tip := range tips {
		for shared.Height > tip.Height || tip.Ancestor(shared.Height) != shared {
			shared = shared.Parent()
		}
	}
	add := func(e *headers.Entry, b *ledger.Block, private bool) {
		tree = append(tree, branchView{e.Height, n.machineOf(b), n.shops.view(b),
			b.Header.Prev.String(), e.Hash.String(), private})
	}
	for _, e := range n.found {
		if e.Height > shared.Height-trunk {
			add(e, n.blocks[e.Hash], false)
		}
	}
	for height := public + 1; height <= w.valid(); height++ {
		add(w.ledger.At(height), w.blocks[height-1], true)
	}
	return tree
}

// machineOf returns the miner of a block, whichever identity it has used.
func (n *network) machineOf(b *ledger.Block) string {
	machine, _, _ := strings.Cut(n.minerOf(b), "#")
	return machine
}

// view returns the payments in a block.
func (s *shops) view(b *ledger.Block) (payments []paymentView) {
	for _, t := range b.Txs[1:] {
		id := t.ID()
		paid := t.Outputs[0]
		owners := s.net.owners
		v := paymentView{From: owners[s.net.sourceOf(t).Outputs[0].Owner],
			Shop: owners[paid.Owner], Amount: float64(paid.Value) / consensus.Coin}
		if p := s.find(func(p *payment) bool { return p.id == id }); p != nil {
			v.Coin = p.coin
		}
		payments = append(payments, v)
	}
	return payments
}

// view returns the last blocks.
func (w *workbench) view() (blocks []blockView) {
	n := w.net
	for i := max(0, len(w.blocks)-shown); i < len(w.blocks); i++ {
		b := w.blocks[i]
		before := n.params.Genesis.Hash()
		if i > 0 {
			before = w.blocks[i-1].Hash()
		}
		t := targetOf(&b.Header)
		blocks = append(blocks, blockView{
			Height: i + 1, Miner: n.machineOf(b), Note: w.notes[i+1], Payments: n.shops.view(b),
			Reward: float64(b.Txs[0].Outputs[0].Value) / consensus.Coin,
			Nonce:  b.Header.Nonce, Prev: b.Header.Prev.String(), Hash: b.Hash().String(),
			Target: fmt.Sprintf("%016x%016x%016x%016x", t[3], t[2], t[1], t[0]),
			Work:   consensus.Work(t)[0], Fits: n.params.CheckWork(&b.Header, b.Hash()) == nil,
			Linked: b.Header.Prev == before, Rule: ruleOf(w.refused[i]),
		})
	}
	return blocks
}

// preview says what an edit, or with an amount an amendment, would make of the last blocks, so
// that typing needs no action per key.
// A row has a block's hash, whether it fits, whether the block is linked, and the broken rule.
func (w *workbench) preview(height int, note string, amount int) (p play.Panel) {
	trial := workbench{net: w.net, blocks: slices.Clone(w.blocks), notes: maps.Clone(w.notes)}
	if amount > 0 {
		trial.amend(height, amount)
	} else {
		trial.edit(height, note)
	}
	for _, b := range trial.view() {
		p.Rows = append(p.Rows, play.Literals(b.Hash, b.Fits, b.Linked, b.Rule))
	}
	return p
}
