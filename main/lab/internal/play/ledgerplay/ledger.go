// Package ledgerplay is the playground of the ledger: four full nodes that mine, checked by
// package powtest, and the user as a fifth participant with a copy of the chain, some coins and a
// computer that mines.
//
// The simulator runs one event at a time, so the state here needs no lock.
package ledgerplay

import (
	"cmp"
	"fmt"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
	"6.824/pow/powtest"
)

const (
	nodes = 4
	you   = "pow/you"

	spacing = 10 // seconds between blocks
	// hashRate is that of each node, and of the user's computer: together they try the 32 nonces
	// that a first block takes in one spacing.
	hashRate = 32.0 / spacing / (nodes + 1)
	// past is the number of blocks that exist at the beginning, and coins is how many of them, the
	// first ones, have paid the user.
	past, coins = 14, 5
)

func nodeName(i int) string { return fmt.Sprint("pow/", i) }

// rules returns the rules: blocks that a person can mine, and a retarget every ten of them. The
// setup "zeros" has a target that can be read at a glance, and keeps it.
func (n *network) rules() *consensus.Params {
	p := consensus.Lab()
	bits := uint32(0x2007ffff)
	p.Name, p.CoinbaseMaturity = "playground", 3
	p.RetargetInterval = 10
	p.TargetTimespan = 10 * spacing
	if n.zeros() {
		bits = 0x20010000 // 0100…0: the hashes below it are those that begin with 00
		p.RetargetInterval = 2016
		p.TargetTimespan = 2016 * spacing
	}
	return p.WithGenesis(consensus.LabEpoch-(past+1)*spacing, bits)
}

// network is the nodes, and what they have shown of their chains.
type network struct {
	*play.Playground
	params  *consensus.Params
	running map[string]*pow.Node
	tips    map[string]*headers.Entry // by node
	bans    map[string]string         // by node: why it has banned the user last

	tree    *headers.Tree    // of all blocks that were on a node's chain, or that the user found
	found   []*headers.Entry // the same, in the order of their arrival
	blocks  map[consensus.Hash]*ledger.Block
	owners  map[ledger.Key]string
	rewards map[consensus.Hash]*ledger.Tx // the coinbases of the blocks, by ID

	peer  *peer
	bench *workbench
	rig   *rig
	shops *shops
}

// Start starts the ledger's playground.
func Start(g *play.Playground) play.Lab {
	n := &network{Playground: g, running: map[string]*pow.Node{},
		tips: map[string]*headers.Entry{}, bans: map[string]string{},
		blocks: map[consensus.Hash]*ledger.Block{}, owners: map[ledger.Key]string{},
		rewards: map[consensus.Hash]*ledger.Tx{}}
	n.params = n.rules()
	n.tree = headers.NewTree(n.params)
	n.rig, n.shops = newRig(n), newShops(n)
	tip := n.minePast()
	n.rig.identities = 1 // set late, so that the initial blocks do not count
	n.peer = newPeer(n, tip)
	n.bench = newWorkbench(n, tip)
	powtest.ByHand(g.World, powtest.Adapt(n.makeNode), n.params, nodes, you)
	if n.mines() {
		g.Go("rig", n.rig.mine)
	}
	return play.Lab{Do: n.do, Refuse: n.refuse, Node: n.describe, Panels: n.panels,
		Query: n.query, Extra: n.view, Won: n.shops.cheated,
		Tell: powtest.Suite(powtest.Adapt(pow.Make)).Tell()}
}

// mines reports whether the nodes and the user's computer mine by themselves. In the challenge
// about work they don't, so that the chain to beat does not grow.
func (n *network) mines() bool { return n.Setup.ID != "most-work" }

// zeros reports whether this is the first scene's setup. Its hashes must begin with 00, and its
// first blocks hold payments.
func (n *network) zeros() bool { return n.Setup.ID == "zeros" }

// speedup returns the factor on hashRate that makes up for a lower target.
func (n *network) speedup() int {
	if n.zeros() {
		return 8
	}
	return 1
}

// date returns the Unix time.
func (n *network) date() int64 { return consensus.LabEpoch + int64(n.Now()/time.Second) }

// wallet returns the wallet with a name.
func (n *network) wallet(name string) *pow.Wallet {
	w := pow.NewWallet(n.params, []byte(name))
	n.owners[w.Key()] = name
	return w
}

// minePast mines the blocks that exist at the beginning, and returns the last.
func (n *network) minePast() *headers.Entry {
	tip := n.tree.Genesis()
	for h := 1; h <= past; h++ {
		miner := nodeName(h % nodes)
		if h <= coins || (n.zeros() && h == pastCoin) {
			miner = you
		}
		at := n.tree.Next(tip, int64(tip.Header.Time)+spacing)
		b := ledger.NewBlock(n.params, at, n.wallet(miner).Key(), n.pastPayments(tip), 0, nil)
		search(&b.Header)
		tip = n.learn(b)
	}
	return tip
}

// makeNode starts a node of the reference, and follows its chain.
func (n *network) makeNode(c pow.Config) (*pow.Node, error) {
	c.HashRate, c.Limits.Ban = 0, 2*spacing*time.Second // so that the user can try again
	if n.mines() {
		c.HashRate = hashRate * float64(n.speedup())
	}
	check, process := c.Observe, c.Host.(*sim.Process)
	if process.Incarnation() == 1 {
		if err := n.store(c.Disk, n.chain(n.peer.heard)); err != nil {
			return nil, err
		}
	}
	c.Observe = func(e pow.Event) {
		check(e)
		if process.Alive() {
			n.observe(c.Name, e)
		}
	}
	node, err := pow.Make(c)
	n.running[c.Name] = node
	return node, err
}

// store writes a chain to an empty disk.
func (n *network) store(disk ledger.Disk, chain []*ledger.Block) error {
	c, err := ledger.Open(ledger.Config{Params: n.params, Disk: disk})
	for i := 0; err == nil && i < len(chain); i++ {
		_, err = c.AddBlock(chain[i], n.date())
	}
	return err
}

func (n *network) observe(node string, e pow.Event) {
	switch {
	case e.Kind == pow.Started || e.Kind == pow.Moved:
		for _, b := range e.Change.Connected {
			n.learn(b)
		}
		n.tips[node] = n.tree.Get(e.Tip.Hash)
		n.shops.watch()
	case e.Kind == pow.Banned && e.Peer == you:
		n.bans[node] = ruleOf(e.Err)
	}
}

// learn adds a block whose parent is known.
func (n *network) learn(b *ledger.Block) *headers.Entry {
	if e := n.tree.Get(b.Hash()); e != nil {
		return e
	}
	e, err := n.tree.Add(&b.Header, n.date())
	if err != nil {
		panic(fmt.Sprintf("a block on a chain is invalid: %v", err))
	}
	n.blocks[e.Hash] = b
	n.found = append(n.found, e)
	n.rewards[b.Txs[0].ID()] = b.Txs[0]
	n.rig.saw(e, b)
	n.shops.saw(e, b)
	return e
}

// chain returns the blocks up to tip, from height 1 on.
func (n *network) chain(tip *headers.Entry) []*ledger.Block {
	chain := make([]*ledger.Block, tip.Height)
	for e := tip; e.Height > 0; e = e.Parent() {
		chain[e.Height-1] = n.blocks[e.Hash]
	}
	return chain
}

// tip returns the tip that a node has shown last.
func (n *network) tip(node string) *headers.Entry {
	return cmp.Or(n.tips[node], n.tree.Genesis())
}

// best returns the nodes' tip with the most work.
func (n *network) best() *headers.Entry {
	best := n.tree.Genesis()
	for i := range nodes {
		if tip := n.tip(nodeName(i)); tip.Work.Cmp(best.Work) > 0 {
			best = tip
		}
	}
	return best
}

// minerOf returns who gets the reward of a block.
func (n *network) minerOf(b *ledger.Block) string { return n.owners[b.Txs[0].Outputs[0].Owner] }

// works reports whether a machine is up and not paused.
func (n *network) works(name string) bool {
	m := n.Machine(name)
	return m.Up() && !m.Paused()
}
