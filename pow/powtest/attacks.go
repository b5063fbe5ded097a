package powtest

import (
	"math"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

var (
	// A pool dies with its node, so an added crash may make this check fail.
	paymentsReturnToPool = checks.Add(sim.Check{
		Name:     "disconnected payments return to the pool",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §5",
		Scripted: true,
	})
	nextBlockBreaksTie = checks.Add(sim.Check{
		Name:     "the next block breaks a tie",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §5",
		Scripted: true,
	})
	chainDecidesConflict = checks.Add(sim.Check{
		Name:     "the chain decides between two payments",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §2",
		Scripted: true,
	})
	eclipsedNodeBelievesPeers = checks.Add(sim.Check{
		Name:     "an eclipsed node believes its peers",
		Kind:     contract.Safety,
		Scripted: true,
	})
	eclipsedNodeHearsNobodyElse = checks.Add(sim.Check{
		Name:     "an eclipsed node hears nobody else",
		Kind:     contract.Safety,
		Scripted: true,
	})
)

// attacks lists those that spend real work or cut off a node.
func attacks() []scenario {
	liar := setup{Nodes: 3, Also: []string{"liar"}}
	fast, ahead := liar, liar
	fast.Rate = 4 * 32.0 / 10 // four times the rate that the first difficulty is for
	ahead.Limits = pow.Limits{Blocks: 1}
	many := consensus.RegTest()
	many.Name = "many"
	many.RetargetInterval = 1
	many.TargetTimespan = 10
	many.MaxFutureTime = 7200
	many.PowLimit, _, _ = consensus.DecodeCompact(0x2007ffff)
	many = many.WithGenesis(consensus.LabEpoch-10, 0x2007ffff)
	return []scenario{
		{Name: "TestDeepReorg", Paper: "§11", Setup: ahead, Run: deepReorg,
			Doc: "a majority shows a chain with more work that forks off twenty blocks down, " +
				"deeper than blocks are prefetched: all nodes adopt it, and payments return to " +
				"the pools"},
		{Name: "TestLessWork", Paper: "§5", Setup: fast, Run: lessWork,
			Doc: "a chain of more blocks but less work is not the longest"},
		{Name: "TestTieStays", Paper: "§5: nodes work on the first one they received",
			Setup: liar, Run: tieStays,
			Doc: "a block that is as good as the tip, but arrives later, moves nobody"},
		{Name: "TestWithheld", Paper: "Eyal and Sirer, \"Majority is not Enough\", §3",
			Setup: liar, Run: withheld,
			Doc: "a miner with a third of the hash power withholds its blocks and shows them to " +
				"overtake what others have found: all nodes still agree"},
		{Name: "TestDoublePay", Paper: "§11", Setup: liar, Run: doublePay,
			Doc: "a majority's chain overtakes a payment with six confirmations and spends its " +
				"coin elsewhere: one of the two confirms, everywhere"},
		{Name: "TestEclipse", Run: eclipse,
			Paper: "Heilman et al., \"Eclipse Attacks on Bitcoin's Peer-to-Peer Network\"",
			Setup: setup{Nodes: 4, Only: []string{"liar", "liar 2"}},
			Doc:   "a node whose peers all lie believes them; one honest peer frees it"},
		{Name: "TestStaleRate", Seeds: 1, Run: staleRate,
			Paper: "Decker and Wattenhofer, \"Information Propagation in the Bitcoin Network\"",
			Setup: setup{Nodes: 8, Params: many},
			Doc:   "the share of stale blocks among real nodes follows from the network's delay"},
	}
}

func deepReorg(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 8)
	f := n.newForge(0)
	from := f.chain.Tip()
	t := n.Pay(n.richest(), "shop", 20).(*ledger.Tx)
	n.Confirmed(t, 3)
	n.Grow(0, 20)
	n.StopMining()
	old, _ := n.Status(0)
	e := from
	for e.Work.Cmp(old.Work) <= 0 {
		e = f.add(f.block(e, nil))
	}
	n.Annotate(l.name, "has mined %d blocks in secret, on the block at height %d",
		e.Height-from.Height, from.Height)
	l.serve(f.upTo(e, 0)...)
	l.announce(f.chain.Block(e.Hash))
	if !n.Eventually(n.settleBound(), func() bool { return n.tipIs(1, e) }) {
		n.FailCheck(scripted(chainWithMostWorkIsBest),
			"The chain that ends with block %v has work %v, but the node stays at block %v, "+
				"whose chain has only %v.", e.Hash, e.Work, old.Tip, old.Work)
	}
	n.Agree()
	for i := range n.N {
		n.View(i, func(_ *ledger.Chain, p *ledger.Pool) {
			if p.Get(t.ID()) == nil {
				n.FailCheck(paymentsReturnToPool,
					"%s has abandoned a block, and has lost a payment that was in it.",
					n.names[i])
			}
		})
	}
	n.Mining(true, n.All()...)
	n.SubmitTx(0, t) // again, since pools die with their nodes
	n.Confirmed(t, 1)
	n.AtLeast(countReorgs, int64(n.N))
}

func lessWork(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, n.Params.RetargetInterval+10)
	tip := n.StopMining()
	f := n.newForge(0)
	honest := f.chain.Tip()
	// The first period ends as late as dates allow, so the next one is easy.
	e := f.chain.Tree().Genesis()
	late := uint32(n.now() + n.Params.MaxFutureTime - 5)
	for e.Height < honest.Height+5 {
		next := f.block(e, func(b *ledger.Block) {
			b.Header.Time = e.MedianTime() + 1
			if h := e.Height + 1; h >= n.Params.RetargetInterval-1 {
				b.Header.Time = max(late, e.MedianTime()+1)
			}
		})
		if w, _ := f.chain.AddHeader(&next.Header, n.now()); w == nil ||
			w.Work.Cmp(honest.Work) >= 0 {
			break
		}
		e = f.add(next)
	}
	n.AtLeast(countLongerChainsWithLessWork, 1)
	n.AtLeast(requestHeaders.counter(), 1)
	if e.Height <= honest.Height || e.Work.Cmp(honest.Work) >= 0 {
		return // vacuous, and so a failure
	}
	n.Count(countLongerChainsWithLessWork)
	l.serve(f.upTo(e, 0)...)
	for range 3 {
		l.announce(f.chain.Block(e.Hash))
		n.Sleep(15 * time.Second)
	}
	for i := range n.N {
		if now, _ := n.Tip(i); now.Hash != tip {
			n.FailCheck(workCountsNotLength,
				"%s went from height %d with work %v to height %d with work %d", n.names[i],
				honest.Height, honest.Work, n.Height(i), now.Work)
		}
	}
}

func tieStays(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 6)
	tip := n.StopMining()
	f := n.newForge(0)
	rival := f.block(f.chain.Tip().Parent(), nil)
	f.add(rival)
	l.serve(f.upTo(f.chain.Tree().Get(rival.Hash()), 0)...)
	for range 3 {
		l.announce(rival)
		n.Sleep(15 * time.Second)
	}
	for i := range n.N {
		if now, _ := n.Tip(i); now.Hash != tip {
			n.FailCheck(scripted(tieStaysWithBlockSeenFirst),
				"%s has switched from block %s to block %s, which has the same work and "+
					"arrived later.", n.names[i], short(tip), short(now.Hash))
		}
	}
	// The next block breaks the tie, whichever side it is on.
	next := f.grow(f.chain.Tree().Get(rival.Hash()), 1)
	l.serve(f.upTo(f.chain.Tree().Get(next[0].Hash()), 0)...)
	l.announce(next[0])
	if !n.Eventually(n.settleBound(),
		func() bool { now, _ := n.Tip(2); return now.Hash == next[0].Hash() }) {
		n.FailCheck(nextBlockBreaksTie,
			"Block %v extends one of two tied chains, but not all nodes have adopted it.",
			next[0].Hash())
	}
	n.Agree()
	n.AtLeast(countReorgs, int64(n.N))
}

// withheld plays the selfish strategy with half of the honest rate: the miner shows its blocks
// whenever the others are about to catch up.
func withheld(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 4)
	f := n.newForge(0)
	secret := f.chain.Tip()
	shown := int64(0)
	for end := n.Now() + 15*time.Minute; n.Now() < end; n.Sleep(2 * time.Second) {
		if n.rand.Float64() < 0.2/2 { // it finds a block every 20 s on average
			secret = f.add(f.block(secret, nil))
			n.Annotate(l.name, "mines block %s at height %d in secret", short(secret.Hash),
				secret.Height)
		}
		var public *headers.Entry
		n.View(0, func(c *ledger.Chain, _ *ledger.Pool) { public = c.Tip() })
		if public == nil {
			continue
		}
		switch lead := secret.Height - public.Height; {
		case lead < 0:
			f.follow(0)
			secret = f.chain.Tip()
		case lead <= 1 && secret.Work.Cmp(public.Work) >= 0 &&
			headers.Fork(f.known(public, 0), secret).Hash != public.Hash: // there is a rival block
			l.serve(f.upTo(secret, 0)...)
			l.announce(f.chain.Block(secret.Hash))
			shown++
		}
	}
	n.Grow(0, 6)
	n.Agree()
	n.Add(countShown, shown)
	n.AtLeast(countShown, 2)
	n.AtLeast(countReorgs, int64(n.N))
	n.AtLeastInTen(countReorgs, 40*n.N)
}

// known returns the forge's own entry of a header on a node's chain.
func (f *forge) known(e *headers.Entry, node int) *headers.Entry {
	if f.chain.Tree().Get(e.Hash) == nil {
		f.follow(node)
	}
	if got := f.chain.Tree().Get(e.Hash); got != nil {
		return got
	}
	return f.chain.Tree().Genesis()
}

func doublePay(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 8)
	first, second := n.rivals(n.richest())
	a, b := first.(*ledger.Tx), second.(*ledger.Tx)
	f := n.newForge(0)
	from := f.chain.Tip()
	n.mustSubmit(0, a)
	n.Confirmed(a, 6)
	n.StopMining()
	old, _ := n.Status(0)
	e := f.add(f.block(from, nil, b))
	for e.Work.Cmp(old.Work) <= 0 {
		e = f.add(f.block(e, nil))
	}
	n.Annotate(l.name, "has mined %d blocks in secret, on the block at height %d",
		e.Height-from.Height, from.Height)
	n.Annotate(l.name, "spends the coin of payment %s again, in payment %s", short(a.ID()),
		short(b.ID()))
	l.serve(f.upTo(e, 0)...)
	l.announce(f.chain.Block(e.Hash))
	n.Eventually(n.settleBound(), func() bool { return n.tipIs(1, e) })
	n.Agree() // Otherwise a slower node could extend the old chain, which might then win.
	n.Mining(true, n.All()...)
	n.SubmitTx(1, a)
	n.exactlyOne(a, b)
	if n.Confirmations(0, b.ID()) == 0 {
		n.FailCheck(chainDecidesConflict,
			"Of two conflicting payments, the one on the chain with more work has no "+
				"confirmations.")
	}
	n.AtLeast(countDecided, 1)
	n.AtLeast(countReorgs, int64(n.N))
}

func eclipse(n *network) {
	l := n.newPuppet("liar")
	l2 := n.newPuppet("liar 2")
	for i := 1; i < n.N; i++ {
		n.nodes[i].Start()
	}
	n.Grow(1, 15)
	f := n.newForge(1)
	fork := f.chain.Tip().Ancestor(4)
	lie := f.grow(fork, 5) // with less work than the honest chain
	line := append(f.upTo(fork, 0), lie...)
	l.serve(line...)
	l2.serve(line...)
	n.Mining(false, 0)
	n.Sleep(time.Second)
	l.announce(lie[4], 0)
	believes := func() bool { tip, _ := n.Tip(0); return tip.Hash == lie[4].Hash() }
	if !n.Eventually(n.settleBound(), believes) {
		n.FailCheck(eclipsedNodeBelievesPeers,
			"A node whose only peers are attackers has not adopted their chain, so the "+
				"scenario tests nothing.")
	}
	n.Count(countEclipsed)
	n.Grow(1, 5)
	if !believes() {
		n.FailCheck(eclipsedNodeHearsNobodyElse,
			"A node whose only peers are attackers has left their chain, and is at height %d.",
			n.Height(0))
	}
	n.mu.Lock()
	n.extraPeers = []string{n.names[1]}
	n.mu.Unlock()
	n.nodes[0].Crash(disk.Keep)
	n.nodes[0].Start()
	n.Agree()
	n.AtLeast(countEclipsed, 1)
	n.AtLeast(countReorgs, 1)
}

// staleRate has eight nodes mine while messages take half a second. A block reaches the others
// after three of them: the announcement, the request and the answer.
func staleRate(n *network) {
	const one = 500 * time.Millisecond
	n.Net().SetDefault(labrpc.Conditions{Delay: labrpc.Constant(one)})
	n.Start()
	n.Grow(0, 250)
	n.StopMining()
	mined := float64(n.Counter(countMined))
	height := float64(n.Height(0))
	stale := 1 - height/mined
	d := (3 * one).Seconds() / float64(n.Params.Spacing()) * float64(n.N-1) / float64(n.N)
	want := d / (1 + d)
	sigma := math.Sqrt(want * (1 - want) / mined)
	n.Logf("%v of %v blocks are stale, %.3f; the delay predicts %.3f ± %.3f", mined-height, mined,
		stale, want, sigma)
	if stale < want-5*sigma || stale > want+5*sigma {
		n.FailCheck(staleRateFollowsFromDelay,
			"%.4f of %v blocks are stale, the formula predicts %.4f ± %.4f (1σ)", stale, mined,
			want, sigma)
	}
	n.AtLeast(countMined, 250)
}
