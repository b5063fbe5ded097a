package powtest

import (
	"math"
	"math/rand/v2"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow/consensus"
)

var (
	selfishThreshold = checks.Add(sim.Check{
		Name:  "the threshold",
		Kind:  contract.Safety,
		Paper: "Eyal and Sirer, §4.4",
	})
	selfishMinerRevenue = checks.Add(sim.Check{
		Name:  "a selfish miner's revenue",
		Kind:  contract.Safety,
		Paper: "Eyal and Sirer, equation 8",
	})
)

// revenue returns a selfish miner's share of the blocks (Eyal and Sirer, equation 8). It has a
// share a of the hash power, and a share g of the honest miners sees its block first in a tie.
func revenue(a, g float64) float64 {
	return (a*(1-a)*(1-a)*(4*a+g*(1-2*a)) - a*a*a) / (1 - a*(1+(2-a)*a))
}

// selfish plays Eyal and Sirer's Algorithm 1 against two groups of honest miners. When two blocks
// race, the near group, a share g of all, sees the selfish miner's block first, and the far group
// sees it last. Each group mines on the best block of its own tree. selfish returns how many
// blocks of the final chain are the miner's own and how many are honest, and how many blocks the
// honest miners have found.
func selfish(r *rand.Rand, a, g float64, blocks int) (own, honest, honestFound int) {
	near := newEasyTree()
	far := newEasyTree()
	mine := map[consensus.Hash]bool{}
	private := near.best() // the selfish miner's tip
	var secret []easyBlock // its blocks that it has not shown yet
	tie := false
	both := func(b easyBlock) {
		near.add(b)
		far.add(b)
	}
	show := func(k int) {
		for _, b := range secret[:k] {
			both(b)
		}
		secret = secret[k:]
	}
	for salt := range uint64(blocks) {
		if r.Float64() < a {
			private = private.after(salt)
			mine[private.hash] = true
			secret = append(secret, private)
			if tie { // a race of one block against one is won
				show(len(secret))
				tie = false
			}
			continue
		}
		honestFound++
		group := far
		if r.Float64() < g {
			group = near
		}
		b := group.best().after(salt)
		switch lead := private.height - near.Best().Height; {
		case tie: // the miner of this block decides it
			both(b)
			private = near.best()
			secret = nil
			tie = false
		case lead <= 0:
			both(b)
			private = near.best()
		case lead == 1: // show the only block and race
			near.add(secret[0])
			near.add(b)
			far.add(b)
			far.add(secret[0])
			secret, tie = nil, true
		case lead == 2: // show all, and win by one block
			both(b)
			show(len(secret))
		default: // show enough to keep level with the others
			both(b)
			show(1)
		}
	}
	show(len(secret))
	for e := near.Best(); e.Height > 0; e = e.Parent() {
		if mine[e.Hash] {
			own++
		} else {
			honest++
		}
	}
	return own, honest, honestFound
}

func selfishMining(n *network) {
	w := n.World
	for _, v := range []struct{ g, at4, threshold float64 }{{0, .483721, 1. / 3},
		{.5, .525581, .25}, {1, .567442, 0}} {
		advanceClock(w)
		if got := revenue(.4, v.g); math.Abs(got-v.at4) > 6e-7 {
			w.FailCheck(closedFormIsRight, "α=0.4 γ=%v: %.7f", v.g, got)
		}
		const e = 1e-3
		if a := v.threshold; (a > 0 && revenue(a-e, v.g) >= a-e) || revenue(a+e, v.g) <= a+e {
			w.FailCheck(selfishThreshold, "γ=%v: selfish mining does not begin to pay at α=%v",
				v.g, a)
		}
		r := w.Rand("selfish")
		const runs, blocks = 20, 1500
		share, sigma := mean(runs, func() float64 {
			own, honest, found := selfish(r, .4, v.g, blocks)
			if own+honest < found {
				w.FailCheck(chainGrowth,
					"honest miners found %d blocks, and the chain has %d", found, own+honest)
			}
			return float64(own) / float64(own+honest)
		})
		sigma += 1. / blocks
		w.Logf("γ=%v: revenue %.4f ± %.4f; the formula says %.4f", v.g, share, sigma, v.at4)
		w.Add(countSelfishBlocks, runs*blocks)
		if math.Abs(share-v.at4) > 5*sigma {
			w.FailCheck(selfishMinerRevenue,
				"α=0.4 γ=%v: %.4f ± %.4f (1σ); the formula says %.6f", v.g, share, sigma, v.at4)
		}
	}
	w.AtLeast(countSelfishBlocks, 90_000)
}
