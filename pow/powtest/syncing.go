package powtest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

var (
	nodeDownloadsChainToEnd = checks.Add(sim.Check{
		Name:  "a node downloads a chain to its end",
		Kind:  contract.Liveness,
		Paper: "Bitcoin paper, §5, step 6",
	})
	caughtUpPeerIsFollowed = checks.Add(sim.Check{
		Name:  "nodes follow a peer that was behind and has caught up",
		Kind:  contract.Liveness,
		Paper: "Bitcoin paper, §5",
	})
	storedHeadersHaveWork = checks.Add(sim.Check{
		Name: "only headers that have shown their work are stored",
		Kind: contract.Space,
	})
)

// syncing lists how a node gets a long chain from peers that are behind, slow, forgetful or
// treacherous.
func syncing() []scenario {
	peer := []string{"peer"}
	seldom := pow.Limits{Poll: time.Hour} // so that nobody asks for what was not announced
	even := noRetarget()
	return []scenario{
		{Name: "TestSyncingPeer", Paper: "§5", Run: syncingPeer,
			Setup: setup{Nodes: 3, Also: peer, Limits: pow.Limits{GateDepth: 4, Headers: 5,
				Pending: 10 * consensus.HeaderSize}},
			Doc: "a peer has only the first part of the chain so far, and is not banned"},
		{Name: "TestLongHalves", Paper: "§5", Run: longHalves,
			Setup: setup{Limits: pow.Limits{GateDepth: 3, Headers: 4}},
			Doc:   "two halves meet again whose chains differ by many messages of headers"},
		{Name: "TestLostHeaders", Paper: "§5", Run: lostHeaders,
			Setup: setup{Nodes: 1, Also: []string{"peer", "overtaken"}, Params: even,
				Limits: pow.Limits{GateDepth: 4, Headers: 5}},
			Doc: "a chain needs many messages of headers to show its work, and some get lost"},
		{Name: "TestBait", Paper: "headers pre-synchronization of Bitcoin Core 24.0", Run: bait,
			Setup: setup{Nodes: 2, Also: []string{"liar"},
				Limits: pow.Limits{GateDepth: 4, Headers: 5}},
			Doc: "a peer shows a chain with enough work, then sends another: neither is stored"},
		{Name: "TestPartAnswers", Paper: "§5, step 6", Run: partAnswers,
			Setup: setup{Nodes: 2, Also: peer, Limits: seldom},
			Doc:   "a peer sends one block at a time, whatever is requested: nodes keep asking"},
		{Name: "TestSlowDrip", Paper: "§5, step 6", Run: slowDrip,
			Setup: setup{Nodes: 3, Rate: -1, Also: peer, First: true, Params: even},
			Doc:   "a peer sends one block at a time, and late: it holds up nobody"},
		{Name: "TestThinLink", Paper: "§5", Run: thinLink, Setup: setup{Nodes: 2, Also: peer},
			Doc: "a full block takes longer than a call's timeout to cross its link, and arrives"},
		{Name: "TestFarPeers", Paper: "§5", Run: farPeers,
			Setup: setup{Nodes: 2, Rate: -1, Also: []string{"liar", "peer"}, Params: even,
				Limits: pow.Limits{Headers: 50, Blocks: 16}},
			Doc: "a round trip takes up to four minutes: a chain and a payment still arrive, " +
				"and a far liar holds up no near peer"},
	}
}

// noRetarget returns the parameters of a network where every block costs the same, so that many
// can be forged.
func noRetarget() *consensus.Params {
	p := *small()
	p.NoRetarget = true
	return &p
}

// reaches waits until nodes are at a height.
func (n *network) reaches(d time.Duration, height int, nodes ...int) {
	all := func() bool {
		for _, i := range nodes {
			if n.Height(i) != height {
				return false
			}
		}
		return true
	}
	if n.Eventually(d, all) {
		return
	}
	for _, i := range nodes {
		if h := n.Height(i); h != height {
			n.FailAndExit(nodeDownloadsChainToEnd,
				"after %v %s is at height %d of %d", d, n.names[i], h, height)
		}
	}
}

func syncingPeer(n *network) {
	peer := n.newPuppet("peer") // an honest one
	n.Start()
	n.Mining(false, n.All()...)
	f := n.newForge(0)
	line := f.grow(f.chain.Tip(), 60)
	peer.serve(line...)
	peer.announce(line[59])
	n.reaches(n.settleBound(), 60, n.All()...)
	// From now on, the peer has only 34 of the blocks. The locators' steps are wide there, so its
	// answers contain many known headers.
	peer.serve(line[:34]...)
	before := peer.Asked(requestHeaders)
	n.Sleep(5 * time.Minute)
	n.expectNoBans("peer")
	n.Add(countRequestsToPeerThatIsBehind, int64(peer.Asked(requestHeaders)-before))
	// Then it has caught up and found a block.
	next := f.grow(f.chain.Tip(), 1)
	peer.serve(append(line, next...)...)
	peer.announce(next[0])
	if !n.Eventually(n.settleBound(),
		func() bool { tip, _ := n.Tip(1); return tip.Hash == next[0].Hash() }) {
		n.FailCheck(caughtUpPeerIsFollowed,
			"A peer that was behind has caught up, but the nodes don't accept its new block.")
	}
	n.AtLeast(countRequestsToPeerThatIsBehind, 5)
}

func longHalves(n *network) {
	n.Start()
	n.Grow(0, 3)
	n.halves()
	n.growApart(20)
	n.Net().Heal()
	n.Agree()
	n.AtLeast(countReorgs, 1)
	n.Grow(0, 3)
	n.Agree()
}

// lostHeaders has two peers offer the same chain. One loses every fourth request. The other falls
// silent after its first answer, and is back when the node has the chain.
func lostHeaders(n *network) {
	peer, overtaken := n.newPuppet("peer"), n.newPuppet("overtaken")
	n.Start()
	n.Grow(0, 25)
	n.StopMining()
	f := n.newForge(0)
	line := f.grow(f.chain.Tree().Genesis(), 60)
	asked := overtaken.Asked(requestHeaders)
	overtaken.serve(line...)
	overtaken.ignore(func(_ requestKind, k int) bool { return k > asked+1 })
	overtaken.announce(line[59])
	peer.serve(line...)
	peer.ignore(func(what requestKind, k int) bool { return what == requestHeaders && k%4 == 0 })
	peer.announce(line[59])
	n.reaches(n.settleBound(), 60, 0)

	overtaken.mu.Lock()
	overtaken.deaf = nil
	tip := line[59].Header.Append(nil) // as from a real node, whose replies end in a known header
	overtaken.tricks = func(*pow.GetHeadersArgs) ([]byte, bool) { return tip, true }
	overtaken.mu.Unlock()
	n.Sleep(time.Minute) // in which the node must not ask for the same headers again and again
	n.AtLeast(countStalled, 2)
	n.expectNoBans("peer")
}

func bait(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 19)
	n.StopMining()
	f := n.newForge(0)
	genesis := f.chain.Tree().Genesis()
	shown := f.grow(genesis, 19)
	other := f.grow(genesis, 19)
	l.serve(shown...)
	first := l.line
	l.serve(other...)
	second := l.line
	surveyed := 0
	l.tricks = func(args *pow.GetHeadersArgs) ([]byte, bool) {
		from, line := 0, first
		for i, b := range shown {
			if b.Hash() == args.Locator[0] {
				from = i + 1
			}
		}
		if args.Locator[0] == genesis.Hash { // the node has seen enough and starts over
			line = second
			surveyed++
		}
		return line[from*consensus.HeaderSize : min(len(line), (from+5)*consensus.HeaderSize)],
			true
	}
	before := n.known(1)
	for range 5 {
		l.announce(shown[18])
		n.Sleep(10 * time.Second)
	}
	for i := range n.N {
		if n.known(i) != before {
			n.FailCheck(storedHeadersHaveWork,
				"%s stores %d headers, and %d before", n.names[i], n.known(i), before)
		}
	}
	l.mu.Lock()
	n.Add(countBaits, int64(surveyed))
	l.mu.Unlock()
	n.AtLeast(countBaits, 4)
}

func partAnswers(n *network) {
	peer := n.newPuppet("peer")
	peer.atOnce = 1
	n.Mining(false, n.All()...)
	f := n.newForge(0)
	line := f.grow(f.chain.Tip(), 60)
	peer.serve(line...)
	peer.announce(line[59])
	n.reaches(time.Minute, 60, 0, 1)
	n.AtLeast(requestBlocks.counter(), 40)
	n.expectNoBans("peer")
}

func slowDrip(n *network) {
	peer := n.newPuppet("peer")
	n.nodes[0].Start()
	n.nodes[1].Start()
	f := n.newForge(0)
	line := f.grow(f.chain.Tip(), 300)
	peer.serve(line...)
	peer.announce(line[299])
	n.reaches(n.settleBound(), 300, 0, 1)
	peer.mu.Lock()
	peer.atOnce = 1
	peer.drip = 4 * time.Second
	peer.mu.Unlock()
	n.nodes[2].Start()
	n.reaches(40*time.Second, 300, 2)
	n.AtLeast(countSlowAnswers, 1)
}

// thinLink slows the network down until a full block takes three times as long as a call's
// timeout.
func thinLink(n *network) {
	peer := n.newPuppet("peer")
	n.Start()
	n.Grow(0, 5)
	n.StopMining()
	f := n.newForge(0)
	big := f.block(f.chain.Tip(), func(b *ledger.Block) {
		for b.Size() < n.Params.MaxBlockBytes-100 {
			b.Txs[0].Outputs = append(b.Txs[0].Outputs,
				ledger.Output{Value: 0, Owner: n.account("forge").Key()})
		}
		b.Seal()
	})
	f.add(big)
	peer.serve(f.upTo(f.chain.Tip(), 0)...)
	n.Net().SetDefault(labrpc.Conditions{Delay: labrpc.Constant(10 * time.Millisecond),
		Bandwidth: n.Params.MaxBlockBytes / 15})
	peer.announce(big)
	n.reaches(25*time.Second, f.chain.Height(), 0, 1) // the first copy counts, though it is late
	n.AtLeast(countStalled, 1)
}

// farPeers has a new node catch up over a slow link, with a presync. Then a liar who is just as far
// is the first to announce a block, and never sends it.
func farPeers(n *network) {
	const blocks = 160
	oneWay := sim.LogUniform(n.rand, 2600*time.Millisecond, 2*time.Minute)
	roundTrip := 2 * oneWay
	liar, peer := n.newPuppet("liar"), n.newPuppet("peer")
	n.setDelay(n.names[1], n.names[0], oneWay)
	n.setDelay(n.names[1], "liar", oneWay)
	n.countLateRequests(oneWay)
	n.nodes[0].Start()
	f := n.newForge(0)
	line := f.grow(f.chain.Tip(), blocks)
	peer.serve(line...)
	peer.announce(line[blocks-1], 0)
	n.reaches(n.settleBound(), blocks, 0)
	peer.serve()

	n.setup.Limits.MinWork = consensus.Uint256{blocks * n.difficulty()}
	n.nodes[1].Start()
	// It takes one round trip to learn the distance, eight for headers and ten for blocks.
	for trips := 0; trips < 25 && n.Height(1) < blocks; trips++ {
		n.Sleep(roundTrip)
	}
	n.reaches(time.Second, blocks, 1)

	t, err := n.account("forge").Draft(f.chain, ledger.NewPool(f.chain, ledger.PoolConfig{}),
		n.account("shop").Key(), 1, 0)
	n.Ensure(err == nil, minerHasCoins, "%v", err)
	n.mustSubmit(0, t)
	if !n.await(3*roundTrip, func() bool { s, _ := n.Status(1); return s.Pool > 0 }) {
		n.FailCheck(nobodyCanSilenceAnotherNode,
			"for %v, %s has not heard of a block or payment that %s has", 3*roundTrip, n.names[1],
			n.names[0])
	}

	n.nodes[0].Crash(disk.Keep) // so that only the new node asks the liar
	line = append(line, f.grow(f.chain.Tip(), 1)...)
	liar.ignore(func(what requestKind, _ int) bool { return what == requestBlocks })
	liar.serve(line...)
	liar.announce(line[blocks], 1)
	n.await(5*roundTrip, func() bool { return liar.Asked(requestBlocks) > 0 })
	peer.serve(line...)
	peer.announce(line[blocks], 1)
	n.reaches(time.Second, blocks+1, 1)
	n.nodes[0].Start()
	n.AtLeast(countStalled, 2)
	n.AtLeast(countSlowRequests, 5)
}
