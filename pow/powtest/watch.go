package powtest

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/powtest/wire"
)

var (
	eachBlockAddsWork = checks.Add(sim.Check{
		Name:  "each block adds work",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §4",
	})
	hashIdentifiesBlock = checks.Add(sim.Check{
		Name:  "a hash identifies a block",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §3",
	})
)

// watched is what the suite remembers of the chains that nodes have shown.
type watched struct {
	genesis *Block
	blocks  map[Hash]Block
	nodes   []lastSeen
}

// lastSeen is the chain that a process has shown last.
type lastSeen struct {
	process *sim.Process
	chain   []Block
	changes int // how many chains the node has shown
}

func newWatched(nodes int) watched {
	return watched{blocks: map[Hash]Block{}, nodes: make([]lastSeen, nodes)}
}

// watch looks at all chains every second. It is for nodes that don't report their moves.
func (n *network) watch(a *sim.Actor) {
	a.Sleep(137 * time.Microsecond) // so that it never looks at the same instant as the scenario
	for {
		n.chains(a, n.All()...)
		a.Sleep(time.Second)
	}
}

// Chain returns a node's active chain, nil if it does not answer.
func (n *network) Chain(i int) []Block { return n.chains(n.Self(), i)[0] }

// chains returns the active chains of nodes, nil for those that do not answer.
func (n *network) chains(a *sim.Actor, nodes ...int) [][]Block {
	processes := make([]*sim.Process, len(nodes))
	calls := make([]func(), len(nodes))
	answers := make([][]Block, len(nodes))
	chains := make([][]Block, len(nodes))
	blocks := make([][]wire.Block, len(nodes))
	for k, i := range nodes {
		node := n.Node(i)
		processes[k] = n.nodes[i].Process()
		calls[k] = func() {
			if node == nil {
				return
			}
			processes[k].Enter()
			if n.can(wireFormat) { // the suite computes hashes and work itself
				blocks[k] = node.(wireNode).Blocks()
			} else {
				answers[k] = node.Chain()
			}
		}
	}
	n.mu.Lock()
	asked := slices.Clone(n.watched.nodes)
	n.mu.Unlock()
	for k, answered := range a.Ask(calls...) {
		if !answered || !processes[k].Alive() {
			continue
		}
		i := nodes[k]
		if len(blocks[k]) > 0 {
			answers[k] = n.auditNode(i, blocks[k])
		}
		if len(answers[k]) == 0 {
			continue
		}
		chains[k] = answers[k]
		if n.overtaken(i, asked[i], answers[k]) {
			continue
		}
		if check, breach, ok := n.adoptedLowerWorkChain(i, answers[k]); ok {
			n.FailWith(check, breach)
		} else if check, text := n.examine(i, processes[k], answers[k]); check != nil {
			n.FailWith(*check, sim.Breach{Course: true, Server: n.names[i],
				What: contract.Say("%s: %s", n.names[i], text)})
		}
	}
	return chains
}

// overtaken reports whether another actor has seen a chain with at least as much work at a node,
// since the node was asked for this one. Then there is no telling which answer is the later one.
func (n *network) overtaken(i int, whenAsked lastSeen, chain []Block) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := n.watched.nodes[i]
	return now.changes != whenAsked.changes &&
		chain[len(chain)-1].Work <= now.chain[len(now.chain)-1].Work
}

// examine checks what holds for every longest-chain ledger, and returns the rule that a chain
// breaks and how, or nil if there is none.
func (n *network) examine(i int, p *sim.Process, chain []Block) (*sim.Check, contract.Message) {
	n.mu.Lock()
	defer n.mu.Unlock()
	w := &n.watched
	tip := chain[len(chain)-1]
	last := w.nodes[i]
	before := last.chain
	if last.process == p && before[len(before)-1] == tip {
		return nil, contract.Message{}
	}
	w.nodes[i] = lastSeen{p, chain, last.changes + 1}
	if w.genesis == nil {
		w.genesis = &chain[0]
	}
	if *w.genesis != chain[0] {
		return &oneGenesisBlock, contract.Say(
			"its chain begins with %x, another node's with %x", chain[0].Hash, w.genesis.Hash)
	}
	for h := 1; h < len(chain); h++ {
		b := chain[h]
		if b.Prev != chain[h-1].Hash {
			return &eachBlockNamesOneBefore, contract.Say(
				"the block at height %d names %x as its parent, which is %x", h, b.Prev,
				chain[h-1].Hash)
		}
		if b.Work <= chain[h-1].Work {
			return &eachBlockAddsWork, contract.Say(
				"the chain has work %d up to height %d, and %d up to height %d", chain[h-1].Work,
				h-1, b.Work, h)
		}
		if other, known := w.blocks[b.Hash]; known && other != b {
			return &hashIdentifiesBlock, contract.Say(
				"block %x has parent %x and work %d here, and parent %x and work %d elsewhere",
				b.Hash, b.Prev, b.Work, other.Prev, other.Work)
		}
		w.blocks[b.Hash] = b
	}
	if last.process != p {
		return nil, contract.Message{}
	}
	if old := before[len(before)-1]; tip.Work <= old.Work {
		return &tipMovesToMoreWork, contract.Say(
			"it went from height %d with work %d to height %d with work %d", len(before)-1,
			old.Work, len(chain)-1, tip.Work)
	}
	n.recordMove(p, before, chain)
	return nil, contract.Message{}
}

// recordMove counts a move that the node does not report, and shows it to those who look at the
// run.
func (n *network) recordMove(p *sim.Process, before, after []Block) {
	if n.can(Protocol) {
		return
	}
	fork := 0
	for fork < min(len(before), len(after)) && before[fork].Hash == after[fork].Hash {
		fork++
	}
	n.Count(countMoved)
	if fork < len(before) {
		n.Count(countReorgs)
		n.Signal(eventReorg, p.Name())
	}
	for _, b := range before[fork:] {
		n.undone[b.Hash] = true
	}
	n.RaisePeak(deepestReorg, len(before)-fork)
	if !p.Traced() {
		return
	}
	hashes := func(blocks []Block) (all []consensus.Hash) {
		for _, b := range blocks {
			all = append(all, b.Hash)
		}
		return all
	}
	p.Show(string(pow.Moved), move{Kind: string(pow.Moved), Tip: after[len(after)-1].Hash,
		Height: len(after) - 1, Disconnected: hashes(before[fork:]),
		Connected: hashes(after[fork:])})
}

// Height returns the height of a node's tip, -1 if it does not answer.
func (n *network) Height(i int) int { return len(n.Chain(i)) - 1 }

// Tip returns a node's last block; ok is false if it does not answer.
func (n *network) Tip(i int) (tip Block, ok bool) {
	chain := n.Chain(i)
	if len(chain) == 0 {
		return tip, false
	}
	return chain[len(chain)-1], true
}
