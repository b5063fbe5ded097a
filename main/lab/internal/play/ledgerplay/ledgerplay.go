// Package ledgerplay implements the playground of the proof-of-work ledger. Four full nodes mine
// blocks under the checks of package powtest. The user is a fifth participant, who has some coins,
// a computer that mines, and a private copy of the chain to tamper with.
//
// The simulator executes one event at a time, so the state in this package needs no locks.
package ledgerplay

import (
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
	numNodes = 4         // number of full nodes
	userNode = "pow/you" // name of the user's machine
)

func nodeName(i int) string { return fmt.Sprint("pow/", i) }

// A network is a running ledger playground.
type network struct {
	*play.Playground
	params *consensus.Params

	// The state of the full nodes, keyed by name.
	nodes      map[string]*pow.Node      // the latest incarnation of each node
	tips       map[string]*headers.Entry // the tip that each node last reported
	banReasons map[string]string         // why each node banned the user, if it did

	// All public blocks: those that were ever on a node's chain, or that the user's computer
	// mined.
	tree      *headers.Tree
	entries   []*headers.Entry                 // the entries of tree, in order of arrival
	blocks    map[consensus.Hash]*ledger.Block // keyed by block hash
	coinbases map[consensus.Hash]*ledger.Tx    // keyed by transaction ID

	keyOwners map[ledger.Key]string // the name of the wallet to which each key belongs

	peer      *userPeer  // connects the user to the nodes
	miner     *userMiner // mines for the user in the background
	workbench *workbench // holds the user's private copy of the chain
	shops     *shops     // the merchants that the user can pay
}

// Start mines the initial chain, starts all participants, and returns the playground's callbacks.
func Start(world *play.Playground) play.Lab {
	net := &network{
		Playground: world,
		nodes:      map[string]*pow.Node{},
		tips:       map[string]*headers.Entry{},
		banReasons: map[string]string{},
		blocks:     map[consensus.Hash]*ledger.Block{},
		coinbases:  map[consensus.Hash]*ledger.Tx{},
		keyOwners:  map[ledger.Key]string{},
	}
	net.params = net.consensusParams()
	net.tree = headers.NewTree(net.params)
	net.miner = newUserMiner(net)
	net.shops = newShops(net)

	tip := net.mineInitialChain()
	// Mining statistics are grouped by numIdentities. It was 0 so far, which excludes the initial
	// blocks from the statistics.
	net.miner.numIdentities = 1
	net.peer = newUserPeer(net, tip)
	net.workbench = newWorkbench(net, tip)

	// Start the full nodes under the suite's checks, with the user's machine as an extra peer.
	powtest.ByHand(world.World, powtest.Adapt(net.startNode), net.params, numNodes, userNode)
	if net.isMiningEnabled() {
		world.Go("rig", net.miner.run)
	}
	return play.Lab{
		Perform:       net.perform,
		Validate:      net.validate,
		Query:         net.query,
		DescribeNode:  net.describeNode,
		DescribeEvent: powtest.Suite(powtest.Adapt(pow.Make)).Tell(),
		Panels:        net.panels,
		DrawingData:   net.view,
		GoalReached:   func() bool { return net.shops.wasDefrauded },
	}
}

// startNode starts or restarts a full node, and subscribes to its events. Before a node's first
// start, it writes the initial chain to the node's disk.
func (n *network) startNode(config pow.Config) (*pow.Node, error) {
	config.Limits.Ban = 2 * blockSeconds * time.Second // short, so that the user can try again
	config.HashRate = 0
	if n.isMiningEnabled() {
		config.HashRate = baseHashRate * float64(n.hashRateFactor())
	}

	process := config.Host.(*sim.Process)
	if process.Incarnation() == 1 {
		if err := n.writeChain(config.Disk, n.chainTo(n.peer.bestTip)); err != nil {
			return nil, err
		}
	}

	notifySuite := config.Observe
	config.Observe = func(event pow.Event) {
		notifySuite(event)
		if process.Alive() {
			n.handleNodeEvent(config.Name, event)
		}
	}
	node, err := pow.Make(config)
	n.nodes[config.Name] = node
	return node, err
}

// writeChain stores blocks on an empty disk.
func (n *network) writeChain(disk ledger.Disk, blocks []*ledger.Block) error {
	chain, err := ledger.Open(ledger.Config{Params: n.params, Disk: disk})
	if err != nil {
		return err
	}
	for _, block := range blocks {
		if _, err := chain.AddBlock(block, n.unixTime()); err != nil {
			return err
		}
	}
	return nil
}

// handleNodeEvent records that a node has a new tip, or has banned the user.
func (n *network) handleNodeEvent(node string, event pow.Event) {
	switch event.Kind {
	case pow.Started, pow.Moved:
		for _, block := range event.Change.Connected {
			n.addBlock(block)
		}
		n.tips[node] = n.tree.Get(event.Tip.Hash)
		n.shops.updatePayments()
	case pow.Banned:
		if event.Peer == userNode {
			n.banReasons[node] = brokenRule(event.Err)
		}
	}
}

// unixTime returns the current virtual time as a block timestamp.
func (n *network) unixTime() int64 { return consensus.LabEpoch + int64(n.Now()/time.Second) }
