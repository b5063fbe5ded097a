package powtest

import (
	"fmt"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

var (
	blocksReachAllNodes = checks.Add(sim.Check{
		Name:  "blocks reach all nodes",
		Kind:  contract.Liveness,
		Paper: "Bitcoin paper, §5, step 5",
	})
	oneChainRemains = checks.Add(sim.Check{
		Name:  "one chain remains",
		Kind:  contract.Liveness,
		Paper: "Bitcoin paper, §5",
	})
)

// forks lists the picture that explains the longest chain.
func forks() []scenario {
	return []scenario{
		{Name: "TestFork", Paper: "§5", Run: fork,
			Setup: setup{Nodes: 3, Rate: -1, Also: []string{"miner"}},
			Doc: "genesis, 1-A, then three blocks at height 2: each node stays with the one it " +
				"saw first, and the next block makes one of them the chain of all"},
	}
}

// fork has one miner with all the hash power, who decides which node sees which block first.
// (../testdata/transcripts/fork.txt tells the same story.)
func fork(n *network) {
	miner := n.newPuppet("miner")
	n.Start()
	f := n.newForge(0)
	find := func(on *headers.Entry, nodes ...int) *headers.Entry {
		b := f.grow(on, 1)[0]
		found := f.chain.Tree().Get(b.Hash())
		miner.serve(f.upTo(found, 0)...)
		miner.announce(b, nodes...)
		for _, i := range nodes {
			if !n.await(n.settleBound(), func() bool { return n.tipIs(i, found) }) {
				n.FailCheck(scripted(chainWithMostWorkIsBest),
					"%s does not adopt block %v, whose chain has the most work.", n.names[i],
					found.Hash)
			}
		}
		return found
	}
	first := find(f.chain.Tree().Genesis(), n.All()...)
	n.isolate()
	var second []*headers.Entry
	for i := range n.N {
		second = append(second, find(first, i))
	}
	n.Net().Heal()
	allKnown := func() bool {
		known := 0
		for i := range n.N {
			n.View(i, func(c *ledger.Chain, _ *ledger.Pool) {
				for _, e := range second {
					if c.Tree().Get(e.Hash) != nil {
						known++
					}
				}
			})
		}
		return known == n.N*n.N
	}
	if !n.await(n.settleBound(), allKnown) {
		n.FailCheck(blocksReachAllNodes, "some nodes have not heard of all blocks at height 2")
	}
	for i, own := range second {
		if !n.tipIs(i, own) {
			n.FailCheck(scripted(tieStaysWithBlockSeenFirst),
				"%s has left %v for another block at height 2", n.names[i], own.Hash)
		}
	}
	winner := n.rand.IntN(n.N)
	third := find(second[winner], winner)
	want := []Hash{third.Ancestor(0).Hash, first.Hash, second[winner].Hash, third.Hash}
	n.Agree()
	for i := range n.N {
		var chain []Hash
		for _, b := range n.Chain(i) {
			chain = append(chain, b.Hash)
		}
		if !slices.Equal(chain, want) {
			n.FailCheck(oneChainRemains, "%s%s has the chain %x, not %x",
				contract.Difference(fmt.Sprintf("%x", chain), fmt.Sprintf("%x", want)), n.names[i],
				chain, want)
		}
	}
	n.AtLeast(countReorgs, int64(n.N-1))
}
