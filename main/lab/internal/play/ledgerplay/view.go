package ledgerplay

import (
	"strings"

	"6.824/main/lab/internal/play"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// A ledgerView is the JSON from which the page's labs/ledger.js draws the playground.
type ledgerView struct {
	// The workbench, which holds the user's private copy of the chain.
	Blocks         []blockView   `json:"blocks"`
	PrivateTip     tipView       `json:"yours"` // the last valid block
	TotalAttempts  uint64        `json:"tried"` // nonces tried by the user so far
	ActionAttempts uint64        `json:"last"`  // nonces tried by the latest action
	RecentAttempts []attemptView `json:"guesses,omitempty"`

	// The network.
	NodeTips  []tipView       `json:"nodes"`
	MiningTip tipView         `json:"heard"` // the block on which the user's computer mines
	Tree      []treeBlockView `json:"tree"`  // each block comes after its parent
}

// A tipView describes the last block of one participant's chain.
type tipView struct {
	Name      string `json:"name"`
	Height    int    `json:"height"`
	Work      uint64 `json:"work"`
	Hash      string `json:"hash"`
	BanReason string `json:"ban"` // why this node banned the user, or ""

	// IgnoresUserChain is true if this node received the user's chain, but kept its own chain
	// because that has at least as much work.
	IgnoresUserChain bool `json:"declines,omitempty"`
}

// A treeBlockView describes a valid block in the picture of all branches.
type treeBlockView struct {
	Height     int           `json:"height"`
	Miner      string        `json:"miner"`
	Payments   []paymentView `json:"payments,omitempty"`
	ParentHash string        `json:"prev"`
	Hash       string        `json:"hash"`
	IsPrivate  bool          `json:"private,omitempty"` // the block exists only on the workbench
}

// A paymentView describes a transaction other than a coinbase.
type paymentView struct {
	From   string  `json:"from"`
	To     string  `json:"shop"` // a shop or a node
	Amount float64 `json:"amount"`
	Coin   int     `json:"coin,omitempty"` // number of the user's coin that is spent, or 0
}

// view returns the current [ledgerView].
func (n *network) view() any {
	bench := n.workbench
	view := ledgerView{
		Blocks:         bench.describeBlocks(),
		PrivateTip:     n.describeTip(userNode, bench.ledger.Tip()),
		TotalAttempts:  bench.totalAttempts,
		ActionAttempts: bench.actionAttempts,
		RecentAttempts: bench.recentAttempts,
		MiningTip:      n.describeTip(userNode, n.peer.bestTip),
		Tree:           n.describeTree(),
	}
	for i := range numNodes {
		name := nodeName(i)
		view.NodeTips = append(view.NodeTips, n.describeTip(name, n.tipOf(name)))
	}
	return view
}

func (n *network) describeTip(name string, tip *headers.Entry) tipView {
	return tipView{
		Name:             name,
		Height:           tip.Height,
		Work:             chainWork(tip),
		Hash:             tip.Hash.String(),
		BanReason:        n.banReasons[name],
		IgnoresUserChain: n.ignoresUserChain(name),
	}
}

// ignoresUserChain reports whether a node knows the tip of the user's private chain, but stays on
// another branch that has at least as much work.
func (n *network) ignoresUserChain(name string) bool {
	comparesWork := n.Setup.Mutant == "" // the deliberately buggy nodes compare heights instead
	if n.nodes[name] == nil || !n.IsRunning(name) || !comparesWork {
		return false
	}

	// No event or message reveals this decision, so look inside the node.
	chain := play.Peek[*ledger.Chain](n.nodes[name], "chain")
	userTip := chain.Tree().Get(n.workbench.ledger.Tip().Hash)
	if userTip == nil {
		return false
	}
	return userTip.Work.Cmp(chain.Tip().Work) <= 0 && !isOnChain(userTip, chain.Tip())
}

// describeTree returns the blocks of all branches, starting a little below the point at which the
// participants' current chains fork.
func (n *network) describeTree() []treeBlockView {
	const numCommonBlocks = 8 // number of blocks to show up to the fork

	// The user's chain consists of public blocks up to publicHeight, and of private blocks above.
	bench := n.workbench
	publicHeight := bench.validHeight()
	for publicHeight > 0 && n.tree.Get(bench.ledger.At(publicHeight).Hash) == nil {
		publicHeight--
	}

	fork := n.peer.bestTip
	for i := range numNodes {
		fork = commonAncestor(fork, n.tipOf(nodeName(i)))
	}
	if publicHeight < bench.validHeight() {
		fork = commonAncestor(fork, n.tree.Get(bench.ledger.At(publicHeight).Hash))
	}

	var tree []treeBlockView
	for _, entry := range n.entries {
		if entry.Height > fork.Height-numCommonBlocks {
			tree = append(tree, n.describeTreeBlock(entry, n.blocks[entry.Hash]))
		}
	}
	for height := publicHeight + 1; height <= bench.validHeight(); height++ {
		block := n.describeTreeBlock(bench.ledger.At(height), bench.blocks[height-1])
		block.IsPrivate = true
		tree = append(tree, block)
	}
	return tree
}

func (n *network) describeTreeBlock(entry *headers.Entry, block *ledger.Block) treeBlockView {
	return treeBlockView{
		Height:     entry.Height,
		Miner:      n.minerName(block),
		Payments:   n.describePayments(block),
		ParentHash: block.Header.Prev.String(),
		Hash:       entry.Hash.String(),
	}
}

// minerName returns the machine that mined a block, regardless of the identity that it used.
func (n *network) minerName(block *ledger.Block) string {
	machine, _, _ := strings.Cut(n.recipientOf(block.Txs[0]), identitySeparator)
	return machine
}

// describePayments describes all transactions of a block except the coinbase.
func (n *network) describePayments(block *ledger.Block) []paymentView {
	var views []paymentView
	for _, tx := range block.Txs[1:] {
		view := paymentView{
			From:   n.recipientOf(n.spentCoinbase(tx)),
			To:     n.recipientOf(tx),
			Amount: float64(tx.Outputs[0].Value) / consensus.Coin,
		}
		if payment := n.shops.findPayment(tx.ID()); payment != nil {
			view.Coin = payment.coin
		}
		views = append(views, view)
	}
	return views
}

// describeNode sets the role and the captions of a participant.
func (n *network) describeNode(node *play.Node) {
	node.RoleKey = "play.ledger.miner"
	if node.ID == userNode {
		identities := play.NewText("play.ledger.identities", "n", n.miner.numIdentities)
		node.Captions = []*play.Text{identities}
		return
	}

	tip := n.tipOf(node.ID)
	node.Captions = []*play.Text{
		play.NewText("play.ledger.tip", "height", tip.Height),
		play.NewText("play.ledger.work", "work", chainWork(tip)),
	}
	// Label the node that a shop trusts with the shop's name.
	for shop, shopNode := range shopNodes {
		if shopNode == node.ID && n.isMiningEnabled() { // without mining, shops cannot be paid
			node.RoleKey = "play.ledger.op.pay.shop." + shop
		}
	}
}

// panels returns the tables of payments and of mining statistics.
func (n *network) panels() []play.Panel {
	if !n.isMiningEnabled() {
		return nil
	}
	return []play.Panel{n.shops.panel(), n.miner.panel()}
}
