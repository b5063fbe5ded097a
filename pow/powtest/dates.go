package powtest

import (
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

var (
	blockFromFutureWaits = checks.Add(sim.Check{
		Name:     "a block from the future waits",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §3",
		Scripted: true,
	})
	noBanForEarlyBlock = checks.Add(sim.Check{
		Name:  "nobody is banned for a block that is early",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §3",
	})
	earlyBlockIsAcceptedLater = checks.Add(sim.Check{
		Name:  "a block from the future is accepted when its time has come",
		Kind:  contract.Liveness,
		Paper: "Bitcoin paper, §3",
	})
	timeWarpIsRefusedAsOne = checks.Add(sim.Check{
		Name:  "a time warp is refused as one",
		Kind:  contract.Safety,
		Paper: "BIP 94",
	})
)

// dates lists how nodes treat the times in blocks.
func dates() []scenario {
	liar := setup{Nodes: 3, Also: []string{"liar"}}
	seconds := func(i int) time.Duration { return time.Duration(i-2) * 6 * time.Second }
	return []scenario{
		{Name: "TestTimeTooNew", Paper: "§3", Setup: liar, Run: timeTooNew,
			Doc: "a block from the future is refused, and nobody is blamed; when its time has " +
				"come, it is accepted"},
		{Name: "TestTimeWarp", Paper: "BIP 94", Setup: liar, Run: timeWarp,
			Doc: "a period that begins long before the last one ended is refused"},
		{Name: "TestWrongDates", Paper: "§3", Setup: setup{Ahead: seconds}, Run: wrongDates,
			Doc: "nodes agree though their dates are seconds apart and their clocks run fast " +
				"and slow"},
	}
}

func timeTooNew(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 5)
	tip := n.StopMining()
	f := n.newForge(0)
	const early = 60 // seconds beyond the limit
	b := f.block(f.chain.Tip(),
		func(b *ledger.Block) { b.Header.Time = uint32(n.now() + n.Params.MaxFutureTime + early) })
	f.add(b)
	l.serve(f.upTo(f.chain.Tree().Get(b.Hash()), 0)...)
	l.announce(b)
	n.Sleep(20 * time.Second)
	for i := range n.N {
		if now, _ := n.Tip(i); now.Hash != tip {
			n.FailCheck(blockFromFutureWaits,
				"%s has accepted a block dated %d s beyond the limit", n.names[i], early)
		}
	}
	if n.bans("liar") > 0 {
		n.FailCheck(noBanForEarlyBlock,
			"A peer has sent a block that was only dated too far ahead, and %d of the nodes "+
				"have banned it.", n.bans("liar"))
	}
	n.AtLeast(requestHeaders.counter(), 1)
	n.Sleep(early * time.Second)
	l.announce(b)
	if !n.Eventually(n.settleBound(),
		func() bool { tip, _ := n.Tip(1); return tip.Hash == b.Hash() }) {
		n.FailCheck(earlyBlockIsAcceptedLater,
			"The time of block %v has come, but the block is still not accepted.", b.Hash())
	}
	n.Agree()
}

func timeWarp(n *network) {
	l := n.newPuppet("liar")
	n.Start()
	n.Grow(0, 5)
	n.StopMining()
	f := n.newForge(0)
	// The forge finishes the period, dates its last block as late as possible, and begins the next
	// period far back.
	period := n.Params.RetargetInterval
	e := f.chain.Tip()
	for (e.Height+1)%period != 0 {
		e = f.add(f.block(e, func(b *ledger.Block) {
			if (e.Height+2)%period == 0 {
				b.Header.Time = uint32(n.now() + n.Params.MaxFutureTime - 1)
			}
		}))
	}
	warp := f.block(e, func(b *ledger.Block) { b.Header.Time = e.MedianTime() + 1 })
	child := &ledger.Block{Header: consensus.Header{Version: 4, Prev: warp.Hash(),
		Time: warp.Header.Time + 1, Bits: warp.Header.Bits}}
	f.solve(child)
	l.serve(append(f.upTo(e, 0), warp, child)...)
	l.announce(child)
	n.expectBans("liar", n.N)
	for by, why := range n.oracle.reasons("liar") {
		if !strings.Contains(why, consensus.ErrTimeWarp.Name) {
			n.FailCheck(timeWarpIsRefusedAsOne, "%s: %s", by, why)
		}
	}
	n.AtLeast(countBanned, int64(n.N))
}

func wrongDates(n *network) {
	n.Inject(fault.Schedule{
		{Kind: fault.KindSkew, Nodes: []string{n.names[0]}, Pace: 1.02},
		{Kind: fault.KindSkew, Nodes: []string{n.names[3]}, Pace: 0.98},
	})
	n.Start()
	n.Grow(1, 50)
	n.Agree()
	n.AtLeast(countWrongDates, 3)
	n.AtLeast(fault.BegunCounter(fault.KindSkew), 2)
}
