package powtest

import (
	"fmt"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

var (
	invalidBlockIsPunished = checks.Add(sim.Check{
		Name:     "nodes refuse a block that breaks a rule, and ban its sender",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §5, step 5",
		Scripted: true,
	})
	refusedByRightRule = checks.Add(sim.Check{
		Name:     "a block is refused by the rule that it breaks",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §5, step 5",
		Scripted: true,
	})
	invalidBlockLeavesTipAlone = checks.Add(sim.Check{
		Name:     "an invalid block leaves the tip alone",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §5",
		Scripted: true,
	})
	mutatedBodyHasSameRoot = checks.Add(sim.Check{
		Name:  "the mutated body has the same root",
		Kind:  contract.Safety,
		Paper: "CVE-2012-2459",
	})
	mutatedBodySparesHeader = checks.Add(sim.Check{
		Name:     "a mutated body is not held against its header",
		Kind:     contract.Safety,
		Paper:    "CVE-2012-2459",
		Scripted: true,
	})
	failedReorgRollsBack = checks.Add(sim.Check{
		Name:     "a reorganization that fails is rolled back",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §5",
		Scripted: true,
	})
)

// badBlocks lists how nodes treat blocks that break a rule.
func badBlocks() []scenario {
	liar := setup{Nodes: 3, Also: []string{"liar"}}
	var liars []string
	for _, c := range badCases() {
		liars = append(liars, "liar "+c.name)
	}
	return []scenario{
		{Name: "TestBadBlocks", Paper: "§5, step 5", Seeds: 3, Run: eachRuleOnce,
			Setup: setup{Nodes: 3, Also: liars},
			Doc: "blocks with real work that break each rule once: all honest nodes refuse them " +
				"by that rule, and ban their sender"},
		{Name: "TestMutated", Paper: "CVE-2012-2459", Setup: liar, Run: mutatedBody,
			Doc: "a body with its last transactions repeated is refused, and the honest body of " +
				"the same header is still accepted"},
		{Name: "TestBadBelow", Paper: "§5", Setup: liar, Run: badBelow,
			Doc: "a chain with more work on top of an invalid block is refused as a whole, and " +
				"the old tip stays"},
	}
}

// newBadKit collects what invalid blocks are made from. paid is a confirmed payment.
func (n *network) newBadKit(paid *ledger.Tx) *badKit {
	f := n.newForge(0)
	k := &badKit{forge: f, tip: f.chain.Tip(), spent: paid.Inputs[0].Prev}
	for i := range n.N {
		k.mine = n.wallet(i)
		k.coins = nil
		for _, c := range f.chain.Coins(k.mine.Key()) {
			if f.chain.Mature(c.Coin) {
				k.coins = append(k.coins, c)
			}
		}
		if len(k.coins) > 0 {
			break
		}
	}
	for i := range n.N {
		for _, c := range f.chain.Coins(n.wallet(i).Key()) {
			if !f.chain.Mature(c.Coin) && len(k.young) == 0 {
				k.young = append(k.young, c)
			}
		}
	}
	return k
}

func eachRuleOnce(n *network) {
	liars := map[string]*puppet{}
	for _, c := range badCases() {
		liars[c.name] = n.newPuppet("liar " + c.name)
	}
	n.Start()
	n.Grow(0, 12)
	paid := n.Pay(0, "shop", 20).(*ledger.Tx)
	n.Eventually(n.settleBound(), func() bool { return n.Confirmations(0, paid.ID()) > 0 })
	n.Grow(0, 3)
	n.StopMining()
	k := n.newBadKit(paid)
	n.AtLeast(countRefusedBlocks, int64(n.N*len(liars)))
	n.AtLeast(countPayments, 1)
	n.AtLeast(countValidSignaturesSeen, 1)
	for _, c := range badCases() {
		if !n.refuses(k, c, liars[c.name]) {
			return
		}
	}
	n.Mining(true, n.All()...)
	n.Grow(0, 3)
	n.Agree()
}

// refuses has a liar show an invalid block, and checks that all nodes refuse it by its rule.
func (n *network) refuses(k *badKit, c badCase, l *puppet) bool {
	f := k.forge
	tip := k.tip
	held := k.chain.Tip()
	bad := f.block(tip, func(b *ledger.Block) {
		if c.make != nil {
			c.make(k, b)
		}
	})
	if c.after != nil {
		c.after(k, bad)
	}
	// A child gives the chain more work than any other, so that nodes ask for it.
	child := f.header(tip, bad)
	if tip != held { // on a fork, nodes look into the invalid block only when they have the child
		child.Txs = f.block(tip, nil).Txs
		child.Seal()
		f.solve(child)
	}
	l.serve(append(f.upTo(tip, 0), bad, child)...)
	if c.serve != nil {
		l.bodies[bad.Hash()] = c.serve(k, bad)
	}
	l.announce(child)
	if !n.Eventually(n.settleBound(), func() bool { return n.bans(l.name) == n.N }) {
		n.FailCheck(invalidBlockIsPunished,
			"Only %d of %d nodes have banned the sender of a block with the defect %q.",
			n.bans(l.name), n.N, c.name)
		return false
	}
	for by, why := range n.oracle.reasons(l.name) {
		n.Add(countRefusedBlocks, 1)
		if !strings.Contains(why, c.rule.Name) {
			n.FailCheck(refusedByRightRule,
				"%s should refuse a block with the defect %q by the rule %s, but its reason "+
					"is: %s", by, c.name, c.rule.Name, why)
			return false
		}
	}
	for i := range n.N {
		if !n.tipIs(i, held) {
			n.FailCheck(invalidBlockLeavesTipAlone,
				"After a block with the defect %q, %s is at height %d, and has left its tip %v.",
				c.name, n.names[i], n.Height(i), held.Hash)
			return false
		}
	}
	return true
}

func mutatedBody(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 8)
	n.StopMining()
	f := n.newForge(0)
	tip := f.chain.Tip()
	var txs []*ledger.Tx
	for i := range n.N {
		for _, c := range f.chain.Coins(n.wallet(i).Key()) {
			if f.chain.Mature(c.Coin) && len(txs) < 2 {
				t := &ledger.Tx{Inputs: []ledger.Input{{Prev: c.OutPoint}},
					Outputs: []ledger.Output{{Value: 5, Owner: n.account("shop").Key()}}}
				n.wallet(i).Sign(t)
				txs = append(txs, t)
			}
		}
	}
	n.AtLeast(countHonestBodiesAccepted, 1)
	if len(txs) < 2 {
		return // vacuous, and so a failure
	}
	good := f.block(tip, func(b *ledger.Block) { b.Txs = append(b.Txs, txs...); b.Seal() })
	mutant := *good
	mutant.Txs = append(append([]*ledger.Tx(nil), good.Txs...), good.Txs[2])
	mutant.Seal()
	if mutant.Hash() != good.Hash() {
		n.FailCheck(mutatedBodyHasSameRoot,
			"The Merkle root of the changed block is %v, but should still be %v.",
			mutant.Header.MerkleRoot, good.Header.MerkleRoot)
	}
	f.add(good)
	l.serve(append(f.upTo(tip, 0), good)...)
	l.bodies[good.Hash()] = mutant.Append(nil)
	l.announce(good)
	n.expectBans("liar", n.N)
	// Now an honest miner has that block.
	n.handTo(0, f, good)
	if !n.Eventually(n.settleBound(),
		func() bool { tip, _ := n.Tip(2); return tip.Hash == good.Hash() }) {
		n.FailCheck(mutatedBodySparesHeader,
			"After a corrupted copy of block %v, the genuine block is not accepted.",
			good.Hash())
	}
	n.Count(countHonestBodiesAccepted)
}

// handTo restarts a node with a new honest peer, which has a block of the forge's chain.
func (n *network) handTo(node int, f *forge, b *ledger.Block) {
	n.salt++
	name := fmt.Sprintf("friend %d", n.salt)
	peer := n.newPuppet(name)
	peer.serve(append(f.upTo(f.chain.Tree().Get(b.Header.Prev), 0), b)...)
	n.mu.Lock()
	n.extraPeers = append(n.extraPeers, name)
	n.mu.Unlock()
	n.nodes[node].Crash(disk.Keep)
	n.nodes[node].Start()
	peer.announce(b, node)
}

func badBelow(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 8)
	tip := n.StopMining()
	f := n.newForge(0)
	// A branch forks off three blocks below the tip, and its second block pays too much. Its chain
	// has so much work that nodes must try it. One that does not roll back is left in the middle.
	from := f.chain.Tip().Ancestor(f.chain.Height() - 3)
	line := f.upTo(from, 0)
	good := f.block(from, nil)
	e := f.add(good)
	line = append(line, good)
	bad := f.block(e, func(b *ledger.Block) { b.Txs[0].Outputs[0].Value++; b.Seal() })
	line = append(line, bad)
	// The forge's ledger refuses bad, but a tree of headers does not know and can go on.
	tree := headers.NewTree(n.Params)
	for _, b := range line {
		tree.Add(&b.Header, n.now()+1000)
	}
	at := tree.Get(bad.Hash())
	for range 6 {
		ctx := tree.Next(at, n.now())
		n.salt++
		b := ledger.NewBlock(n.Params, ctx, n.account("forge").Key(), nil, 0,
			[]byte(fmt.Sprint("below", n.salt)))
		f.solve(b)
		at, _ = tree.Add(&b.Header, n.now()+1000)
		line = append(line, b)
	}
	l.serve(line...)
	l.announce(line[len(line)-1])
	n.expectBans("liar", n.N)
	n.AtLeast(requestBlocks.counter(), int64(n.N)) // the ban is for a body, not for a header
	for i := range n.N {
		if now, _ := n.Tip(i); now.Hash != tip {
			n.FailCheck(failedReorgRollsBack,
				"After a fork with an invalid block, %s should be back at its tip %s, but is "+
					"at block %s at height %d.", n.names[i], short(tip), short(now.Hash),
				n.Height(i))
		}
	}
	n.Mining(true, n.All()...)
	n.Grow(0, 3)
	n.Agree()
}
