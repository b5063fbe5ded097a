package powtest

import (
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

var (
	blocksCannotBeWithheld = checks.Add(sim.Check{
		Name:  "nobody can hold back blocks that others have",
		Kind:  contract.Liveness,
		Paper: "Bitcoin paper, §5, step 4",
	})
	nobodyCanSilenceAnotherNode = checks.Add(sim.Check{
		Name: "nobody can silence another node",
		Kind: contract.Liveness,
	})
	blockReachesAllWhoLackIt = checks.Add(sim.Check{
		Name:  "a block reaches all who lack it",
		Kind:  contract.Liveness,
		Paper: "Bitcoin paper, §5, step 4",
	})
	orphanedPaymentsAreBounded = checks.Add(sim.Check{
		Name: "orphaned payments are bounded",
		Kind: contract.Space,
	})
	orphansAreRequestedOnce = checks.Add(sim.Check{
		Name: "orphaned payments that wait are not requested again",
		Kind: contract.Cost,
	})
	paymentRequestFailsOver = checks.Add(sim.Check{
		Name:  "nodes request a payment from the next peer that has it",
		Kind:  contract.Liveness,
		Paper: "Bitcoin paper, §5",
	})
)

// strangers lists how liars try to come between honest nodes. These hear of each other's blocks
// and payments all the same.
func strangers() []scenario {
	peer := []string{"peer"}
	two := []string{"liar", "peer"}
	seldom := pow.Limits{Poll: time.Hour} // so that nobody asks for what was not announced
	return []scenario{
		{Name: "TestHeldBack", Paper: "§5, step 4", Seeds: 2, Run: heldBack,
			Setup: setup{Nodes: 2, Rate: -1, Also: two, Limits: seldom, Params: noRetarget()},
			Doc:   "a liar is the first to announce each block, and never sends it"},
		{Name: "TestSilence", Paper: "§5", Run: silence,
			Setup: setup{Nodes: 2, Miners: 1, Limits: seldom},
			Doc:   "an attacker floods a node in its peer's name: the peer is heard as before"},
		{Name: "TestFalseWitness", Paper: "§5, step 4", Run: falseWitness,
			Setup: setup{Nodes: 2, Rate: -1, Also: peer, Limits: seldom},
			Doc: "an attacker claims that a node has a block, so that nobody sends it: it gets " +
				"the block"},
		{Name: "TestOrphanShare", Paper: "§5", Run: orphanShare,
			Setup: setup{Nodes: 3, Also: two, Limits: pow.Limits{Orphans: 20}},
			Doc:   "a flood of payments with unknown inputs crowds out only itself"},
		{Name: "TestFalseOffer", Paper: "§5", Run: falseOffer,
			Setup: setup{Nodes: 2, Also: two, Limits: seldom},
			Doc: "a liar is the first to offer a payment and never sends it: nodes ask the next " +
				"peer"},
		{Name: "TestWrongBodies", Paper: "§7; CVE-2012-2459, CVE-2017-12842", Run: wrongBodies,
			Setup: setup{Nodes: 3, Also: []string{"peer", "liar 0", "liar 1", "liar 2", "liar 3"}},
			Doc: "liars send wrong bodies for a header, in every possible way: its own body is " +
				"still accepted"},
	}
}

func heldBack(n *network) {
	liar := n.newPuppet("liar")
	peer := n.newPuppet("peer")
	liar.deaf = func(what requestKind, _ int) bool { return what == requestBlocks }
	n.Start()
	n.Sleep(time.Second)
	const blocks = 40
	f := n.newForge(0)
	late := 0
	for range blocks {
		b := f.grow(f.chain.Tip(), 1)[0]
		line := f.upTo(f.chain.Tip(), 0)
		liar.serve(line...)
		liar.announce(b)
		n.Sleep(200 * time.Millisecond)
		peer.serve(line...)
		peer.announce(b)
		n.Sleep(2 * time.Second)
		if h := f.chain.Height(); n.Height(0) < h || n.Height(1) < h {
			late++
		}
		n.Sleep(8 * time.Second)
	}
	n.Add(countLateBlocks, int64(late))
	if late > blocks/2 {
		n.FailCheck(blocksCannotBeWithheld, "%d blocks of %d were late", late, blocks)
	}
	n.AtLeast(countLateBlocks, 1)
	n.AtLeast(countMoved, 2*blocks)
}

func silence(n *network) {
	stranger := n.newPuppet("stranger") // nobody's peer
	n.Start()
	n.Grow(0, 5)
	misguide := func(pass consensus.Hash) { // gives the peer a false pass to show
		stranger.ends[0].Go("Node.GetHeaders",
			&pow.GetHeadersArgs{From: n.names[1], Give: pass}, new(pow.HeadersReply),
			func(error) {})
	}
	flood := func(messages int) {
		for range messages {
			stranger.ends[1].Send("Node.Announce", &pow.AnnounceArgs{From: n.names[0]})
		}
	}
	const step = 500 * time.Millisecond
	late := time.Duration(0)
	sent := n.Pay(0, "shop", 1).(*ledger.Tx)
	const restart, known = 110, 116 // a node restarts, and must be recognized again
	for k := range 240 {
		junk := make([]consensus.Hash, 100)
		for i := range junk {
			junk[i] = consensus.Hash{byte(k), byte(i), 1}
		}
		flood(15)
		if k < restart || k > known+10 { // in between, nothing reminds the peer to ask again
			misguide(junk[0])
		}
		stranger.say(&pow.AnnounceArgs{From: n.names[0], Txs: junk}, 1)
		if k == restart {
			n.nodes[0].Crash(disk.Keep)
			n.nodes[0].Start()
			for i := range 80 { // a false pass comes after the true one, whenever that comes
				misguide(junk[1+i])
				n.Sleep(100 * time.Microsecond)
			}
		}
		if k == known {
			for range 5 { // use up what strangers may say
				flood(50)
				n.Sleep(5 * time.Millisecond)
			}
		}
		if k%40 == 39 || k == known {
			sent = n.Pay(0, "shop", 1).(*ledger.Tx)
		}
		n.Sleep(step)
		informed := n.Height(1) >= n.Height(0)
		n.View(1, func(c *ledger.Chain, p *ledger.Pool) {
			informed = informed && (p.Get(sent.ID()) != nil || c.Confirmations(sent.ID()) > 0)
		})
		if informed {
			late = 0
		} else {
			late += step
		}
		if late > 3*time.Second {
			n.FailCheck(nobodyCanSilenceAnotherNode,
				"for %v, %s has not heard of a block or payment that %s has", late, n.names[1],
				n.names[0])
			return
		}
	}
	n.AtLeast(countMoved, 10)
	n.AtLeast(countPayments, 7)
}

func falseWitness(n *network) {
	stranger := n.newPuppet("stranger")
	peer := n.newPuppet("peer")
	n.Start()
	n.Sleep(time.Second)
	f := n.newForge(0)
	for range 5 {
		b := f.grow(f.chain.Tip(), 1)[0]
		stranger.say(&pow.AnnounceArgs{From: n.names[1], Header: b.Header.Append(nil)}, 0)
		n.Sleep(100 * time.Millisecond)
		peer.serve(f.upTo(f.chain.Tip(), 0)...)
		peer.announce(b, 0)
		n.Sleep(3 * time.Second)
		for i := range n.N {
			if tip, _ := n.Tip(i); tip.Hash != b.Hash() {
				n.FailCheck(blockReachesAllWhoLackIt,
					"%s has not heard of block %d", n.names[i], f.chain.Height())
			}
		}
	}
	n.AtLeast(countMoved, 10)
}

func orphanShare(n *network) {
	liar := n.newPuppet("liar")
	peer := n.newPuppet("peer")
	n.Start()
	n.Grow(0, 8)
	_, first, rest := n.fan(3)
	peer.offer(rest)
	n.Sleep(time.Second)
	var flood []*ledger.Tx
	for i := range 60 {
		flood = append(flood, &ledger.Tx{
			Inputs:  []ledger.Input{{Prev: ledger.OutPoint{Tx: consensus.Hash{byte(i), 7}}}},
			Outputs: []ledger.Output{{Value: 1, Owner: n.account("nobody").Key()}},
		})
	}
	liar.offer(flood)
	n.Sleep(time.Second)
	for i := range n.N {
		s, _ := n.Status(i)
		if s.Orphans > n.setup.Limits.Orphans {
			n.FailCheck(orphanedPaymentsAreBounded,
				"%s holds %d payments whose inputs it does not know, but its limit is %d.",
				n.names[i], s.Orphans, n.setup.Limits.Orphans)
		}
	}
	asked := peer.Asked(requestTxs)
	peer.offer([]*ledger.Tx{first})
	n.Confirmed(first, 1)
	for _, t := range rest {
		n.Confirmed(t, 1)
	}
	if more := peer.Asked(requestTxs) - asked; more > n.N {
		n.FailCheck(orphansAreRequestedOnce,
			"The nodes have sent %d more requests for a payment that they already hold.", more)
	}
	n.AtLeast(countConfirmed, 4)
}

func falseOffer(n *network) {
	liar := n.newPuppet("liar")
	peer := n.newPuppet("peer")
	n.Start()
	n.Grow(0, 8)
	liar.mute = true
	t := n.drafted(n.richest(), n.account("shop").Key(), 1000, 10)
	liar.say(&pow.AnnounceArgs{From: "liar", Txs: []consensus.Hash{t.ID()}})
	n.Sleep(100 * time.Millisecond)
	peer.offer([]*ledger.Tx{t})
	if !n.Eventually(10*time.Second, func() bool { return peer.Asked(requestTxs) >= n.N }) {
		n.FailCheck(paymentRequestFailsOver,
			"A peer has not delivered a payment, and only %d of %d nodes have asked the next "+
				"peer for it.", peer.Asked(requestTxs), n.N)
	}
	n.Confirmed(t, 1)
	n.AtLeast(countStalled, int64(n.N))
}
