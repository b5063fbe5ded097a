package powtest

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

var (
	refusedPaymentIsDropped = checks.Add(sim.Check{
		Name: "a refused payment is not requested again",
		Kind: contract.Cost,
	})
	chainPassesMissingBody = checks.Add(sim.Check{
		Name:  "the chain overtakes a header without a body",
		Kind:  contract.Liveness,
		Paper: "Bitcoin paper, §5",
	})
	hugeRequestHasNoAnswer = checks.Add(sim.Check{
		Name: "a huge request has no answer",
		Kind: contract.Safety,
	})
	survivesBadRequests = checks.Add(sim.Check{
		Name:     "a node survives malformed requests",
		Kind:     contract.Safety,
		Scripted: true,
	})
	namesHaveNoVote = checks.Add(sim.Check{
		Name:     "names have no vote",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §4",
		Scripted: true,
	})
)

// badPeers lists what Byzantine peers do besides sending invalid blocks: they lie about what they
// have, stall, and speak in others' names.
func badPeers() []scenario {
	liar := setup{Nodes: 3, Also: []string{"liar"}}
	var sybils []string
	for i := range 2000 {
		sybils = append(sybils, fmt.Sprintf("sybil %d", i))
	}
	return []scenario{
		{Name: "TestBadTxs", Paper: "§2", Run: badTxs,
			Setup: setup{Nodes: 3, Also: []string{"late", "forged", "negative", "overflow",
				"overspend", "twice", "garbage", "coinbase"}},
			Doc: "a peer is banned for forged, negative and overflowing payments, but not for " +
				"one that is only late"},
		{Name: "TestStall", Paper: "§5", Setup: liar, Run: stall,
			Doc: "a peer announces everything first and never answers"},
		{Name: "TestNoBody", Paper: "§5", Setup: liar, Run: noBody,
			Doc: "a header with real work has no body: nobody waits for it, and the chain " +
				"overtakes it"},
		{Name: "TestFraming", Seeds: 2, Setup: liar, Run: framing,
			Doc: "lies and floods in the names of honest nodes do these no harm"},
		{Name: "TestHugeMessages", Seeds: 2, Setup: liar, Run: hugeMessages,
			Doc: "malformed and huge requests are answered with nothing"},
		{Name: "TestSybils", Paper: "§4: one CPU, one vote", Seeds: 1, Run: sybilsTest,
			Setup: setup{Nodes: 3, Also: sybils},
			NoAddedFaults: "a node calls two thousand peers after each fault, which " +
				"takes too long",
			Doc: "two thousand names without hash power, on a chain of their own, change " +
				"nothing"},
	}
}

func badTxs(n *network) {
	names := n.setup.Also
	liars := map[string]*puppet{}
	for _, name := range names {
		liars[name] = n.newPuppet(name)
	}
	n.Start()
	n.Grow(0, 8)
	rich := n.richest()
	w := n.wallet(rich)
	good := n.drafted(rich, n.account("shop").Key(), 1000, 10)
	bad := func(change func(*ledger.Tx), sign bool) *ledger.Tx {
		t := &ledger.Tx{Inputs: slices.Clone(good.Inputs), Outputs: slices.Clone(good.Outputs)}
		change(t)
		if sign {
			w.Sign(t)
		}
		return t
	}
	thief := n.account("thief").Key()
	lies := map[string]*ledger.Tx{
		"forged":   bad(func(t *ledger.Tx) { t.Outputs[0].Owner = thief }, false),
		"negative": bad(func(t *ledger.Tx) { t.Outputs[0].Value = -5 }, true),
		"overflow": bad(func(t *ledger.Tx) {
			o := t.Outputs[0]
			o.Value = 1 << 62
			t.Outputs = []ledger.Output{o, o, o, o, good.Outputs[0]}
		}, true),
		"overspend": bad(func(t *ledger.Tx) { t.Outputs[0].Value += 1000 * consensus.Coin }, true),
		"twice":     bad(func(t *ledger.Tx) { t.Inputs = append(t.Inputs, t.Inputs[0]) }, true),
		"coinbase":  {Height: 9, Outputs: []ledger.Output{{Value: 7, Owner: thief}}},
		"garbage":   bad(func(t *ledger.Tx) { t.Outputs[0].Value = 999 }, true),
	}
	for _, name := range names {
		t := lies[name]
		if t == nil {
			continue
		}
		l := liars[name]
		if name == "garbage" {
			l.txs[t.ID()] = append(t.Append(nil), 1)
			l.say(&pow.AnnounceArgs{From: l.name, Txs: []consensus.Hash{t.ID()}})
		} else {
			l.offer([]*ledger.Tx{t})
		}
		n.expectBans(name, n.N)
	}
	// A payment may be valid for its sender although its coins are spent here.
	n.mustSubmit(0, good)
	n.Confirmed(good, 1)
	late := bad(func(t *ledger.Tx) { t.Outputs[0].Owner = thief }, true)
	reorgsBefore, movesBefore := n.Counter(countReorgs), n.Counter(countMoved)
	for range 20 {
		liars["late"].offer([]*ledger.Tx{late})
		n.Sleep(time.Second)
	}
	allowed := n.N
	if n.Counter(countReorgs) > reorgsBefore {
		// On another branch the coins may be unspent, so each new tip is a reason to ask again.
		allowed += int(n.Counter(countMoved) - movesBefore)
	}
	if asked := liars["late"].Asked(requestTxs); asked == 0 || asked > allowed {
		n.FailCheck(refusedPaymentIsDropped, "%d nodes requested the same payment %d times", n.N,
			asked)
	}
	n.expectNoBans("late")
	n.AtLeast(countBanned, int64(n.N*len(lies)))
	n.Agree()
}

func stall(n *network) {
	l := n.newPuppet("liar")
	l.mute = true
	l.echoes = true
	n.Start()
	n.Grow(0, 25)
	n.Agree()
	n.AtLeast(countStalled, 3)
	n.AtLeast(requestHeaders.counter(), 1)
}

func noBody(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 6)
	f := n.newForge(0)
	ghost := f.block(f.chain.Tip(), nil)
	f.add(ghost)
	l.serve(f.upTo(f.chain.Tip(), 0)...)
	delete(l.bodies, ghost.Hash())
	l.announce(ghost)
	n.Grow(0, 15)
	n.Agree()
	if chain := n.Chain(0); chain[ghost.Txs[0].Height].Hash == ghost.Hash() {
		n.FailCheck(chainPassesMissingBody,
			"Block %v is on the chain, although only its header was ever sent.", ghost.Hash())
	}
	n.AtLeast(requestBlocks.counter(), 1)
}

// framing has a liar speak in the names of all honest nodes.
func framing(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 5)
	f := n.newForge(0)
	bad := f.block(f.chain.Tip(), func(b *ledger.Block) { b.Txs[0].Outputs[0].Value++; b.Seal() })
	free := bad.Header // without work
	free.Bits = 0x1d00ffff
	for k := range 150 {
		for i, name := range n.names {
			b := &ledger.Block{Header: consensus.Header{Version: 4,
				Prev: consensus.DoubleSHA256(fmt.Append(nil, k, i)), Time: 5,
				Bits: bad.Header.Bits}}
			f.solve(b)
			for _, args := range []*pow.AnnounceArgs{
				{From: name, Header: b.Header.Append(nil)},
				{From: name, Header: bad.Header.Append(nil)},
				{From: name, Header: []byte("x")}, {From: name, Header: free.Append(nil)},
				{From: name, Txs: []consensus.Hash{{byte(k), byte(i)}}},
			} {
				for j := range n.N {
					l.ends[j].Send("Node.Announce", args)
				}
			}
		}
		if k%20 == 0 {
			n.Sleep(time.Second)
		}
	}
	n.expectNoHonestBans()
	n.Grow(0, 10)
	n.Agree()
	n.AtLeast(trace.KindDelivered, 1500)
}

func hugeMessages(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 3)
	many := make([]consensus.Hash, 5_000)
	for i := range n.N {
		end := l.ends[i]
		var headers pow.HeadersReply
		var blocks pow.BlocksReply
		var txs pow.TxsReply
		if (end.Call("Node.GetHeaders", &pow.GetHeadersArgs{Locator: many}, &headers) &&
			len(headers.Headers) > 0) ||
			(end.Call("Node.GetBlocks", &pow.GetBlocksArgs{Hashes: many}, &blocks) &&
				len(blocks.Blocks) > 0) ||
			(end.Call("Node.GetTxs", &pow.GetTxsArgs{IDs: many}, &txs) && len(txs.Txs) > 0) {
			n.FailCheck(hugeRequestHasNoAnswer,
				"%s has answered a request that lists far too many hashes.", n.names[i])
		}
		for _, b := range [][]byte{nil, {1}, bytes.Repeat([]byte{7}, 79),
			bytes.Repeat([]byte{7}, 80), make([]byte, 200_000)} {
			end.Send("Node.Announce",
				&pow.AnnounceArgs{From: "liar", Header: b, Txs: many[:len(b)%200]})
			end.Send("Node.Announce", &pow.AnnounceArgs{From: string(b)})
		}
		headers = pow.HeadersReply{}
		if !end.Call("Node.GetHeaders", &pow.GetHeadersArgs{}, &headers) ||
			len(headers.Headers) == 0 {
			n.FailCheck(survivesBadRequests,
				"After malformed requests, %s no longer answers a valid request.", n.names[i])
		}
		n.Count(countRequestsAnswered)
	}
	n.Grow(0, 3)
	n.Agree()
	n.AtLeast(countRequestsAnswered, int64(n.N))
}

func sybilsTest(n *network) {
	n.Start()
	n.Grow(0, 4)
	f := n.newForge(0)
	fork := f.grow(f.chain.Tree().Genesis(), 3) // with less work than the honest chain
	for _, name := range n.setup.Also {
		l := n.newPuppet(name)
		l.serve(fork...)
		l.announce(fork[2], n.rand.IntN(n.N))
	}
	n.Grow(0, 3)
	n.Agree()
	if n.Chain(0)[1].Hash == fork[0].Hash() {
		n.FailCheck(namesHaveNoVote,
			"A chain with less work has won, after an attacker sent it under many names.")
	}
	n.AtLeast(trace.KindSent, 16_000)
}
