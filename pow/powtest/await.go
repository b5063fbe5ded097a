package powtest

import (
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

var honestNodesConverge = checks.Add(sim.Check{
	Name:  "honest nodes that can talk converge",
	Kind:  contract.Liveness,
	Paper: "Bitcoin paper, §5",
})

// pollEvery is how often a scenario looks at its nodes.
func (n *network) pollEvery() time.Duration { return n.spacing() / 10 }

// settleBound is how long nodes that can talk to each other may take to agree on a tip. Blocks
// that are found at the same time make ties, which the next block decides.
func (n *network) settleBound() time.Duration { return 60 * n.spacing() }

// await reports whether cond comes true within d. Unlike Eventually it looks rarely, which is
// enough for what blocks decide.
func (n *network) await(d time.Duration, cond func() bool) bool {
	for end := n.Now() + d; n.Now() < end; n.Sleep(n.pollEvery()) {
		if cond() {
			return true
		}
	}
	return false
}

// Grow waits until a node's chain has grown by k blocks.
func (n *network) Grow(i, k int) { n.growAt(i, k, n.spacing()) }

// growAt is Grow for a chain whose blocks are expected at the given spacing.
func (n *network) growAt(i, k int, spacing time.Duration) {
	from := max(0, n.Height(i))
	bound := time.Duration(20*(k+10)) * spacing
	for end := n.Now() + bound; n.Height(i) < from+k; n.Sleep(n.pollEvery()) {
		if n.Now() > end {
			grown := contract.Say("has not grown")
			if by := max(0, n.Height(i)) - from; by != 0 {
				grown = contract.Say("has grown by %d", by)
			}
			n.FailAndExit(chainGrowth,
				"within %v, the chain of %s should have grown by %d blocks, and %s",
				bound, n.names[i], k, grown)
		}
	}
}

// agreed returns the tip that all nodes have, if they have the same.
func (n *network) agreed(nodes []int) (tip Block, ok bool) {
	for k, chain := range n.chains(n.Self(), nodes...) {
		if len(chain) == 0 {
			return Block{}, false
		}
		last := chain[len(chain)-1]
		if k == 0 {
			tip = last
		}
		if last != tip {
			return Block{}, false
		}
	}
	return tip, true
}

// Agree waits until nodes, all of them if none are named, have the same tip, and returns its hash.
func (n *network) Agree(nodes ...int) Hash {
	if len(nodes) == 0 {
		nodes = n.All()
	}
	for end := n.Now() + n.settleBound(); n.Now() < end; n.Sleep(n.pollEvery()) {
		if tip, ok := n.agreed(nodes); ok {
			return tip.Hash
		}
	}
	var tips []contract.Message
	for _, i := range nodes {
		tip, _ := n.Tip(i)
		tips = append(tips, contract.Say("%s has tip %s at height %d", n.names[i],
			short(tip.Hash), n.Height(i)))
	}
	n.FailAndExit(honestNodesConverge, "%d nodes have not agreed on a tip within %v: %v",
		len(nodes), n.settleBound(), contract.Join(", ", tips...))
	return Hash{}
}

// StopMining stops all miners and returns the tip that all nodes have. If they are left with a
// tie, they mine on until a block decides it.
func (n *network) StopMining() Hash {
	for {
		n.Agree()
		n.Mining(false, n.All()...)
		for range 30 {
			n.Sleep(n.pollEvery())
			if tip, ok := n.agreed(n.All()); ok {
				return tip.Hash
			}
		}
		n.Mining(true, n.All()...)
		n.Grow(0, 1)
	}
}

// CommonPrefix checks that all chains are the same except for their last k blocks.
func (n *network) CommonPrefix(k int) {
	chains := n.chains(n.Self(), n.All()...)
	for i, chain := range chains {
		chains[i] = chain[:max(0, len(chain)-k)]
	}
	for i := range n.N {
		for j := range i {
			for h := range min(len(chains[i]), len(chains[j])) {
				if chains[i][h] != chains[j][h] {
					n.FailCheck(commonPrefixCheck,
						"%s and %s differ at height %d, more than %d blocks deep", n.names[i],
						n.names[j], h, k)
					return
				}
			}
		}
	}
}
