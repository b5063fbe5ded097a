package powtest

import (
	"math"
	"math/rand/v2"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

var (
	chainQuality = checks.Add(sim.Check{
		Name:  "chain quality",
		Kind:  contract.Safety,
		Paper: "Garay, Kiayias and Leonardos, Theorem 16",
	})
	majorityLeavesNoQuality = checks.Add(sim.Check{
		Name:  "a majority leaves no quality",
		Kind:  contract.Safety,
		Paper: "Garay, Kiayias and Leonardos, Theorem 16",
	})
	prefixOfDepthKIsUndone = checks.Add(sim.Check{
		Name:  "a prefix of depth k is undone",
		Kind:  contract.Safety,
		Paper: "Garay, Kiayias and Leonardos, Theorem 15",
	})
	majorityUndoesAnyDepth = checks.Add(sim.Check{
		Name:  "a majority undoes any depth",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §11",
	})
)

// theory lists results of the literature that have formulas. Each is simulated, with package
// headers where the rule of the block seen first matters, and must lie within five standard
// deviations of the formula.
func theory() []scenario {
	return []scenario{
		withoutNodes(scenario{Name: "TestRace", Run: race, Seeds: 1,
			Paper: "§11; Rosenfeld, \"Analysis of Hashrate-Based Double-Spending\"",
			Doc: "a double spend races against z confirmations: the exact probabilities, with " +
				"ties lost and with ties won"}),
		withoutNodes(scenario{Name: "TestNakamotoTable", Run: nakamotoTable, Seeds: 1,
			Paper: "§11",
			Doc:   "the paper's table is its Poisson approximation"}),
		withoutNodes(scenario{Name: "TestSelfishMining", Run: selfishMining, Seeds: 1,
			Paper: "Eyal and Sirer, \"Majority is not Enough\", equation 8",
			Doc: "a selfish miner with 40% of the hash power earns 48% to 57% of the blocks, " +
				"depending on the share γ of the others who see its block first in a tie"}),
		withoutNodes(scenario{Name: "TestForksAgainstDelay", Run: forksAgainstDelay, Seeds: 1,
			Paper: "Decker and Wattenhofer",
			Doc:   "the share of stale blocks of many miners follows from delay"}),
		withoutNodes(scenario{Name: "TestBackbone", Run: backbone, Seeds: 1,
			Paper: "Garay, Kiayias and Leonardos, \"The Bitcoin Backbone Protocol\"",
			Doc: "common prefix, chain quality and chain growth hold against less than half of " +
				"the hash power, and fail against more"}),
	}
}

// advanceClock lets virtual time pass. The simulations take no virtual time, and on a busy machine
// a run whose clock stands still for long would count as frozen.
func advanceClock(w *sim.World) { w.Sleep(time.Second) }

// within checks the share of hits in n trials against a probability, with 5σ of the binomial
// distribution.
func within(w *sim.World, check sim.Check, hits, n int, p float64) {
	got := float64(hits) / float64(n)
	sigma := math.Sqrt(p * (1 - p) / float64(n))
	w.Logf("%s: %d of %d, %.6f; the formula says %.6f ± %.6f", check.Name, hits, n, got, p, sigma)
	w.Add(countTrials, int64(n))
	advanceClock(w)
	if math.Abs(got-p) > 5*sigma {
		w.FailCheck(check, "%d of %d trials, %.6f; the formula says %.6f ± %.6f (1σ)", hits, n,
			got, p, sigma)
	}
}

// mean returns the mean of runs samples and its standard deviation.
func mean(runs int, sample func() float64) (mean, sigma float64) {
	var sum, squares float64
	for range runs {
		x := sample()
		sum = sum + x
		squares = squares + x*x
	}
	mean = sum / float64(runs)
	return mean, math.Sqrt((squares/float64(runs) - mean*mean) / float64(runs-1))
}

// staleFraction simulates many miners who hear of each block after a delay d, in units of the mean
// time between blocks. It returns the share of stale blocks.
func staleFraction(r *rand.Rand, d float64, blocks int) float64 {
	const miners = 100_000
	now, height := 0.0, 0
	type news struct {
		at     float64
		height int
		by     int
	}
	var fresh []news // blocks that not everybody has heard of
	known := 0
	for range blocks {
		now += r.ExpFloat64()
		for len(fresh) > 0 && fresh[0].at+d <= now {
			known = max(known, fresh[0].height)
			fresh = fresh[1:]
		}
		by := r.IntN(miners)
		on := known
		for _, n := range fresh {
			if n.by == by {
				on = max(on, n.height)
			}
		}
		fresh = append(fresh, news{now, on + 1, by})
		height = max(height, on+1)
	}
	return 1 - float64(height)/float64(blocks)
}

func forksAgainstDelay(n *network) {
	w := n.World
	r := w.Rand("forks")
	for _, d := range []float64{.01, .1, .5, 1, 3} {
		advanceClock(w)
		const blocks = 20_000
		stale, sigma := mean(20, func() float64 { return staleFraction(r, d, blocks) })
		want := d / (1 + d)
		w.Logf("D/T=%v: %.5f ± %.5f; the formula says %.5f", d, stale, sigma, want)
		w.Count(countDelays)
		if math.Abs(stale-want) > 5*sigma+1./blocks {
			w.FailCheck(staleRateFollowsFromDelay,
				"D/T=%v: %.5f ± %.5f (1σ); the formula says %.5f", d, stale, sigma, want)
		}
	}
	w.AtLeast(countDelays, 5)
}

func backbone(n *network) {
	w := n.World
	r := w.Rand("backbone")
	commonPrefix(w, r)
	// Chain quality: whatever a minority does, at least 1 − α/(1−α) of the blocks are honest.
	// Selfish mining with γ = 1 is the worst case.
	for _, a := range []float64{.1, .25, .4} {
		advanceClock(w)
		own, honest, found := selfish(r, a, 1, 20_000)
		quality := float64(honest) / float64(own+honest)
		bound := 1 - a/(1-a)
		w.Logf("α=%v: quality %.4f, at least %.4f; growth %d of %d", a, quality, bound, own+honest,
			found)
		if quality < bound-.02 {
			w.FailCheck(chainQuality,
				"α=%v: %.4f of the blocks are honest, the bound is %.4f", a, quality, bound)
		}
		if own+honest < found {
			w.FailCheck(chainGrowth, "α=%v: %d blocks of %d", a, own+honest, found)
		}
		w.Count(countQualities)
	}
	if own, honest, _ := selfish(r, .6, 1, 20_000); float64(honest)/float64(own+honest) > .05 {
		w.FailCheck(majorityLeavesNoQuality, "%d of %d blocks are honest", honest, own+honest)
	}
	w.AtLeast(countQualities, 3)
	w.AtLeast(countTrials, 400_000)
}

// commonPrefix has a private chain try to undo k blocks.
func commonPrefix(w *sim.World, r *rand.Rand) {
	const trials = 100_000
	last := 1.0
	for _, k := range []int{2, 6, 12, 24} {
		advanceClock(w)
		hits := races(r, .3, k, 1, trials)
		within(w, prefixOfDepthKIsUndone, hits, trials, strict(.3, k))
		if got := float64(hits) / trials; got > last/2 {
			w.FailCheck(commonPrefixCheck,
				"depth %d is undone with probability %.5f, half the depth with %.5f", k, got, last)
		} else {
			last = got
		}
	}
	// The negative control: against a majority, no depth is safe.
	for _, k := range []int{6, 24} {
		advanceClock(w)
		if hits := races(r, .6, k, 1, 2000); hits < 1990 {
			w.FailCheck(majorityUndoesAnyDepth,
				"An attacker with most of the hash rate has won only %d of 2000 races from %d "+
					"blocks behind.", hits, k)
		}
	}
}
