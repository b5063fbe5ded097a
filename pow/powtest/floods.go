package powtest

import (
	"fmt"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

var (
	emptyAnswerEndsRequests = checks.Add(sim.Check{
		Name: "an answer without news is not followed up",
		Kind: contract.Cost,
	})
	worklessHeaderIsIgnored = checks.Add(sim.Check{
		Name: "a header without work is not worth a request",
		Kind: contract.Cost,
	})
	orphanedHeadersAreBounded = checks.Add(sim.Check{
		Name: "orphaned headers are bounded",
		Kind: contract.Space,
	})
	floodIsNotAmplified = checks.Add(sim.Check{
		Name: "a flood does not cause a flood of requests",
		Kind: contract.Cost,
	})
	weakChainIsGivenUp = checks.Add(sim.Check{
		Name:  "a chain with too little work is not requested for ever",
		Kind:  contract.Cost,
		Paper: "nMinimumChainWork in Bitcoin Core",
	})
	weakChainIsNotStored = checks.Add(sim.Check{
		Name:  "a chain with too little work is not stored",
		Kind:  contract.Space,
		Paper: "nMinimumChainWork in Bitcoin Core",
	})
	feeBeatsFlood = checks.Add(sim.Check{
		Name: "a payment with a fee gets through a flood",
		Kind: contract.Liveness,
	})
	poolIsBounded = checks.Add(sim.Check{
		Name: "the pool is bounded",
		Kind: contract.Space,
	})
	falseAnnouncementsAreCheap = checks.Add(sim.Check{
		Name: "false announcements cause a bounded number of requests",
		Kind: contract.Cost,
	})
)

// floods lists what a peer may send without end. None of it makes nodes store, ask or answer
// without end.
func floods() []scenario {
	liar := setup{Nodes: 3, Also: []string{"liar"}}
	small := liar
	small.Pool = ledger.PoolConfig{MaxBytes: 8000}
	gated := liar
	gated.Limits = pow.Limits{GateDepth: 8, Headers: 20, Pending: 60 * consensus.HeaderSize}
	looped := liar
	looped.Limits = pow.Limits{Headers: 5}
	return []scenario{
		{Name: "TestLocatorLoop", Setup: looped, Run: locatorLoop,
			Doc: "a peer answers every locator with the same full batch of headers: nobody goes " +
				"in circles"},
		{Name: "TestOrphanFlood", Seeds: 2, Setup: liar, Run: orphanFlood,
			Doc: "a thousand headers without a known parent: none is stored"},
		{Name: "TestLowWorkFlood", Setup: gated, Run: lowWorkFlood,
			Doc: "long chains of cheap headers: they are neither stored nor requested for ever"},
		{Name: "TestTxFlood", Setup: small, Run: txFlood,
			Doc: "payments without fees fill the pool up to its limit, and one with a fee still " +
				"gets through"},
		{Name: "TestFalseInventory", Seeds: 2, Setup: liar, Run: falseInventory,
			Doc: "a peer announces payments that nobody has"},
	}
}

func locatorLoop(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 12)
	f := n.newForge(0)
	l.serve(f.upTo(f.chain.Tip(), 0)...)
	batch := l.line[:5*consensus.HeaderSize]
	l.tricks = func(*pow.GetHeadersArgs) ([]byte, bool) { return batch, true }
	before := l.Asked(requestHeaders)
	t0 := n.Now()
	orphan := &ledger.Block{Header: consensus.Header{Version: 4, Prev: consensus.Hash{9}, Time: 1,
		Bits: f.chain.Tip().Header.Bits}}
	f.solve(orphan)
	for range 10 {
		l.announce(orphan)
		n.Sleep(3 * time.Second)
	}
	n.Grow(0, 5)
	asked := l.Asked(requestHeaders) - before
	// Each announcement may cause one request, and so may each poll.
	if most := n.N * (10 + int((n.Now()-t0)/time.Second)); asked > most {
		n.FailCheck(emptyAnswerEndsRequests,
			"the liar got %d requests for headers in %v", asked, n.Now()-t0)
	}
	n.AtLeast(requestHeaders.counter(), 10)
	n.Agree()
}

// known returns the number of headers that a node stores.
func (n *network) known(i int) int {
	s, _ := n.Status(i)
	return s.Known
}

func orphanFlood(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 6)
	f := n.newForge(0)
	bits := f.chain.Tip().Header.Bits
	n.StopMining()
	before := n.known(1)
	// First, headers without work: they are not worth a request.
	asked := l.Asked(requestHeaders)
	for k := range 50 {
		h := consensus.Header{Version: 4, Prev: consensus.DoubleSHA256(fmt.Append(nil, "free", k)),
			Time: 5, Bits: 0x1d00ffff}
		l.say(&pow.AnnounceArgs{From: l.name, Header: h.Append(nil)})
		n.Sleep(10 * time.Millisecond)
	}
	// Polls, and requests that were in flight, are allowed.
	if more := l.Asked(requestHeaders) - asked; more > 10*n.N {
		n.FailCheck(worklessHeaderIsIgnored,
			"After fifty headers without proof of work, the nodes sent %d requests to their "+
				"sender.", more)
	}
	for k := range 1000 {
		b := &ledger.Block{Header: consensus.Header{Version: 4,
			Prev: consensus.DoubleSHA256(fmt.Append(nil, "nowhere", k)), Time: 5, Bits: bits}}
		f.solve(b)
		args := &pow.AnnounceArgs{From: l.name, Header: b.Header.Append(nil)}
		for i := range n.N {
			l.ends[i].Send("Node.Announce", args)
		}
		if k%100 == 0 {
			n.Sleep(100 * time.Millisecond)
		}
	}
	n.Sleep(10 * time.Second)
	for i := range n.N {
		if n.known(i) > before+5 {
			n.FailCheck(orphanedHeadersAreBounded,
				"%s stores %d headers, and %d before the flood", n.names[i], n.known(i), before)
		}
	}
	if asked := l.Asked(requestHeaders); asked > 500 {
		n.FailCheck(floodIsNotAmplified,
			"The nodes have sent %d requests to the peer that floods them.", asked)
	}
	n.AtLeast(trace.KindDelivered, 2000)
	n.Mining(true, n.All()...)
	n.Grow(0, 3)
	n.Agree()
}

func lowWorkFlood(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 40)
	n.StopMining()
	before := n.known(1)
	// A thousand headers on top of genesis, with two hashes of work each.
	f := n.newForge(0)
	h := consensus.Header{Version: 4, Prev: n.Params.Genesis.Hash(), Time: n.Params.Genesis.Time,
		Bits: 0x207fffff}
	var last *ledger.Block
	for range 1000 {
		h.Time++
		b := &ledger.Block{Header: h}
		f.solve(b)
		l.line = b.Header.Append(l.line)
		h.Prev = b.Hash()
		h.Time = b.Header.Time
		last = b
	}
	// Single headers that are valid, but old, are refused as well.
	old := f.chain.Tip().Ancestor(2)
	for range 50 {
		l.announce(f.block(old, nil))
	}
	l.tricks = func(args *pow.GetHeadersArgs) ([]byte, bool) { // in batches, as requested
		for at := 0; at+consensus.HeaderSize <= len(l.line); at += consensus.HeaderSize {
			if len(args.Locator) > 0 &&
				consensus.DoubleSHA256(l.line[at:at+consensus.HeaderSize]) == args.Locator[0] {
				from := at + consensus.HeaderSize
				return l.line[from:min(len(l.line), from+20*consensus.HeaderSize)], true
			}
		}
		return l.line[:20*consensus.HeaderSize], true
	}
	asked := l.Asked(requestHeaders)
	for range 30 {
		l.announce(last)
		n.Sleep(2 * time.Second)
	}
	// A node gives up after three messages, which have less work than any first period, and then
	// leaves the peer alone for a while.
	if more := l.Asked(requestHeaders) - asked; more > 8*n.N {
		n.FailCheck(weakChainIsGivenUp,
			"The nodes still ask for a chain with too little work: %d requests in a minute.",
			more)
	}
	n.expectNoBans("liar")
	for i := range n.N {
		if n.known(i) != before {
			n.FailCheck(weakChainIsNotStored,
				"%s stores %d headers, and %d before the flood", n.names[i], n.known(i), before)
		}
	}
	n.AtLeast(requestHeaders.counter(), 6)
}

func txFlood(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 10)
	rich := n.richest()
	w := n.wallet(rich)
	fan := n.drafted(rich, w.Key(), 1000, 10)
	fan.Outputs = fan.Outputs[:1]
	for range 150 {
		fan.Outputs = append(fan.Outputs, ledger.Output{Value: 1000, Owner: w.Key()})
	}
	w.Sign(fan)
	n.mustSubmit(0, fan)
	n.Confirmed(fan, 1)
	n.Mining(false, n.All()...)
	spend := func(i int, value ledger.Amount, to string) *ledger.Tx {
		t := &ledger.Tx{
			Inputs:  []ledger.Input{{Prev: ledger.OutPoint{Tx: fan.ID(), Index: uint32(i)}}},
			Outputs: []ledger.Output{{Value: value, Owner: n.account(to).Key()}},
		}
		w.Sign(t)
		return t
	}
	var flood []*ledger.Tx
	for i := range 150 {
		flood = append(flood, spend(i, 1000, "nobody"))
	}
	for k := 0; k < len(flood); k += 50 {
		l.offer(flood[k : k+50])
		n.Sleep(2 * time.Second)
	}
	paid := spend(150, 500, "shop")
	if err := n.SubmitTx(1, paid); err != nil {
		n.FailCheck(feeBeatsFlood, "%v", err)
	}
	for i := range n.N {
		n.View(i, func(_ *ledger.Chain, p *ledger.Pool) {
			if p.Bytes() > n.setup.Pool.MaxBytes {
				n.FailCheck(poolIsBounded,
					"The pool of %s holds %d bytes of payments, but its limit is %d.",
					n.names[i], p.Bytes(), n.setup.Pool.MaxBytes)
			}
			if p.Bytes() > n.setup.Pool.MaxBytes*3/4 {
				n.Count(countFullPools)
			}
		})
	}
	n.Mining(true, n.All()...)
	n.SubmitTx(1, paid) // again, since pools die with their nodes
	n.Confirmed(paid, 1)
	n.AtLeast(countFullPools, int64(n.N))
}

func falseInventory(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 5)
	for k := range 600 {
		var ids []consensus.Hash
		for i := range 2 {
			ids = append(ids, consensus.DoubleSHA256(fmt.Append(nil, k, i)))
		}
		l.say(&pow.AnnounceArgs{From: l.name, Txs: ids})
		n.Sleep(10 * time.Millisecond)
	}
	n.Sleep(30 * time.Second)
	n.Confirmed(n.Pay(n.richest(), "shop", 20), 1)
	// Nodes handle 200 announcements in ten seconds and ask at most once for each. The flood
	// touches two such intervals.
	if asked := l.Asked(requestTxs); asked > 410*n.N {
		n.FailCheck(falseAnnouncementsAreCheap,
			"The nodes have sent %d requests for announced payments that don't exist.", asked)
	}
	n.AtLeast(requestTxs.counter(), int64(n.N))
}
