package powtest

import (
	"fmt"
	"slices"
	"time"

	"6.824/pow"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// counterpart returns a scenario of the wire format as it runs on nodes with pow's protocol. So
// these face every lie that a learner's node does. A peer tells the lies, since they ask nobody
// else for blocks.
func counterpart(sc scenario) scenario {
	sc.Needs = nil
	sc.Seeds = min(sc.Seeds, 2)
	sc.Setup = setup{Nodes: 1, Rate: -1, Also: []string{"liar"},
		Limits: pow.Limits{Ban: time.Second}}
	refuses := func(cases ...string) { sc.Run = func(n *network) { newRival(n).breaks(cases) } }
	switch sc.Name {
	case "TestMine":
		sc.Doc = "one node mines alone, and the reward halves"
		sc.Setup = setup{Nodes: 1}
		sc.Seeds = 1
		sc.Run = func(n *network) {
			n.Start()
			n.Grow(0, n.Params.HalvingInterval+1)
			n.checkMoney()
		}
	case "TestNoWork":
		refuses("no work")
	case "TestChangedBlock":
		sc.Doc = "a peer sends other transactions than a header stands for"
		refuses("bad root", "another block")
	case "TestGreedyMiner":
		sc.Doc = "a miner takes one coin too many, or takes the reward twice"
		refuses("coinbase inflated", "two coinbases")
	case "TestFalseDifficulty":
		refuses("easy bits", "hard bits")
	case "TestForgedSignature":
		sc.Doc = "a peer pays with another's money"
		refuses("forged signature", "signature forged after the valid one was seen", "stolen coin",
			"another's coin after the thief's own", "two stolen coins",
			"the second of these alone")
	case "TestOverdraft":
		sc.Doc = "a peer pays more than he owns, or less than 0"
		refuses("overspend", "negative", "overflow")
	case "TestSpentTwice":
		sc.Doc = "a block spends a coin twice, or one that is spent or is on another branch"
		refuses("one input twice", "double spend in a block", "double spend across blocks")
	case "TestFresherChain":
		sc.Doc = "a valid fork comes later, and wins only when it has more work"
		sc.Run = func(n *network) { newRival(n).showsLighter(0) }
	case "TestThousandNames":
		sc.Run = func(n *network) { newRival(n).showsLighter(1000) }
	case "TestLongerChain":
		sc.Run = func(n *network) { newRival(n).showsLonger() }
	case "TestAttacker":
		sc.Doc = "an attacker's fork undoes a payment exactly if it has more work"
		sc.Setup.Params, sc.Run = noRetarget(), func(n *network) { newRival(n).races() }
	default:
		sc.Skip = "it needs the RPCs of a ledger that was begun with lab new pow"
	}
	return sc
}

// A rival has all the hash power, and shows chains to node 0 as its only peer.
type rival struct {
	*network
	peer  *puppet
	forge *forge
	best  *headers.Entry // the tip of the first valid chain with the most work shown so far
}

func newRival(n *network) *rival {
	peer := n.newPuppet("liar")
	n.Start()
	f := n.newForge(0)
	return &rival{n, peer, f, f.chain.Tip()}
}

// grown adds k blocks on e, of which the first has txs, and returns the last.
func (r *rival) grown(e *headers.Entry, k int, txs ...*ledger.Tx) *headers.Entry {
	for range k {
		e = r.forge.add(r.forge.block(e, nil, txs...))
		txs = nil
	}
	return e
}

// shows serves and announces a valid chain, and checks that the node has the best one afterwards.
func (r *rival) shows(e *headers.Entry) {
	if e.Work.Cmp(r.best.Work) > 0 {
		r.best = e
	}
	r.peer.serve(r.forge.upTo(e, 0)...)
	r.peer.announce(r.forge.chain.Block(e.Hash))
	r.Sleep(r.spacing())
	if !r.await(r.settleBound(), func() bool { return r.tipIs(0, r.best) }) {
		tip, _ := r.Tip(0)
		r.FailAndExit(scripted(chainWithMostWorkIsBest),
			"The chain that ends with block %v has work %v, but the node stays at block %v, "+
				"whose chain has only %v.", r.best.Hash, r.best.Work[0], short(tip.Hash),
			tip.Work)
	}
}

// kit returns what payments and invalid blocks on the best chain are made from.
func (r *rival) kit() *badKit {
	k := &badKit{forge: r.forge, tip: r.best, mine: r.account("forge")}
	c := r.forge.chain
	k.coins = slices.DeleteFunc(c.Coins(k.mine.Key()),
		func(u ledger.Unspent) bool { return int(u.Height) > c.Height()-5 })
	return k
}

// breaks shows each of some badCases on the tip, and on a fork. A valid chain follows each.
func (r *rival) breaks(cases []string) {
	r.shows(r.grown(r.best, 8))
	for _, c := range append(badCases(), furtherThefts()...) {
		for depth := 0; depth < 2 && slices.Contains(cases, c.name); depth++ {
			k := r.kit()
			paid := k.pay(k.coin(0), 1)
			r.shows(r.grown(r.best, 1, paid))
			k.tip = r.best
			k.coins = k.coins[1:]
			k.spent = paid.Inputs[0].Prev
			if depth > 0 { // the fork lacks the payment, and so the coin that it has made
				k.tip, k.spent = r.best.Parent(), ledger.OutPoint{Tx: paid.ID()}
			}
			r.oracle.forgetBans(r.peer.name)
			if !r.refuses(k, c, r.peer) {
				return
			}
			r.shows(r.grown(k.tip, 3))
		}
	}
	r.AtLeast(countRefusedBlocks, int64(2*len(cases)))
}

// showsLighter shows a later fork with less work, under further names too, and lets it catch up.
func (r *rival) showsLighter(names int) {
	r.shows(r.grown(r.best, 8))
	fresh := r.grown(r.best.Ancestor(4), 3)
	for i := range names {
		r.peer.say(&pow.AnnounceArgs{From: fmt.Sprint("stranger ", i),
			Header: fresh.Header.Append(nil)})
	}
	r.shows(fresh)
	// The node downloads a tie only for the sake of a further block, which it does not get.
	tie := r.grown(fresh, 1)
	withheld := r.forge.block(tie, nil)
	r.peer.serve(append(r.forge.upTo(tie, 0), withheld)...)
	r.peer.withhold(withheld)
	r.peer.announce(withheld)
	r.Sleep(r.spacing())
	r.Mining(false, 0) // which restarts it
	r.shows(tie)
	r.shows(r.grown(tie, 2))
	r.AtLeast(countReorgs, 1)
}

// showsLonger has a long chain of easy blocks and a short one of hard blocks overtake each other.
func (r *rival) showsLonger() {
	period, heavy := r.Params.RetargetInterval, r.best
	r.Sleep(4 * time.Duration(period) * r.spacing()) // so the long chain's first period is slow
	long := r.grown(r.best, period+10)
	r.shows(long)
	for range 2 {
		for heavy.Work.Cmp(long.Work) <= 0 {
			heavy = r.forge.add(r.forge.block(heavy,
				func(b *ledger.Block) { b.Header.Time = heavy.MedianTime() + 1 }))
		}
		r.Add(countBlocksFewer, int64(long.Height-heavy.Height))
		r.shows(heavy)
		for r.best == heavy {
			long = r.grown(long, 3)
			r.shows(long)
		}
	}
	r.AtLeast(countBlocksFewer, 20)
}

// races has the two branches of each race of §11 begin with a payment of the same coin.
func (r *rival) races() {
	r.shows(r.grown(r.best, 8))
	for range 30 {
		k := r.kit()
		paid := k.pay(k.coin(0), 1)
		honest, secret := bestMoment(r.rand, .3, 2)
		r.shows(r.grown(k.tip, honest, paid))
		r.shows(r.grown(k.tip, secret, k.pay(k.coin(0), 2)))
		if secret > honest {
			honest = 0
		}
		got := r.Confirmations(0, paid.ID())
		r.Ensure(got == honest, scripted(confirmationsMatchChain),
			"%s says that a payment has %d confirmations; its own chain gives %d", r.names[0], got,
			honest)
	}
	r.AtLeastInTen(countReorgs, 10)
}
