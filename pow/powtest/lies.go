package powtest

import (
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow/powtest/wire"
)

var (
	minedBlockHasTimeOfMining = checks.Add(sim.Check{
		Name:     "a mined block has the time of its mining",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §3",
		Scripted: true,
	})
	minerKeepsToHashRate = checks.Add(sim.Check{
		Name:  "a miner keeps to its hash rate",
		Kind:  contract.Liveness,
		Paper: "Bitcoin paper, §4",
		Act:   &sim.Act{},
	})
	weakBlockIsRefused = checks.Add(sim.Check{
		Name:  "a block without enough work is refused",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §4",
	})
	changedOldBlockIsRefused = checks.Add(sim.Check{
		Name:  "a changed old block is refused",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §3, §4",
	})
	minerExcessRewardIsRefused = checks.Add(sim.Check{
		Name:  "a miner's excess reward is refused",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §6",
	})
	fresherWeakChainIsRefused = checks.Add(sim.Check{
		Name:  "a fresher chain with less work is refused",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §5",
	})
	sybilsCountForNothing = checks.Add(sim.Check{
		Name:  "names without work count for nothing",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §4",
	})
	falseDifficultyIsRefused = checks.Add(sim.Check{
		Name:  "a false difficulty is refused",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §4",
	})
	longerWeakChainIsRefused = checks.Add(sim.Check{
		Name:  "a longer chain with less work is refused",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §4, §5",
	})
	smallRewardIsRefused = checks.Add(sim.Check{
		Name:  "a reward that is too small is refused",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §6",
	})
)

// wireScenarios lists the scenarios for nodes that speak the format of package wire.
func wireScenarios() []scenario {
	all := slices.Concat([]scenario{
		{Name: "TestMine", Paper: "§3, §4, §6", Setup: setup{Nodes: 1, Rate: 1}, Run: mineAlone,
			Doc: "one node mines alone, at its hash rate: each block has its proof of work and " +
				"the time of its mining, and the reward halves"},
	}, chainLies(), moneyLies(), experiment())
	for i := range all {
		all[i].Needs = append(all[i].Needs, wireFormat)
	}
	return all
}

// mineAlone has a hash rate at which blocks do not come at the intended spacing.
func mineAlone(n *network) {
	n.Start()
	n.Grow(0, wire.Halving)
	halfway := time.Now().UnixMilli()
	n.Grow(0, wire.Halving+1)
	var chain []wire.Block
	if !n.atChain(0, func(_ Payer, blocks []wire.Block) { chain = blocks }) {
		return
	}
	tip := tipOf(chain)
	now := time.Now().UnixMilli()
	n.Ensure(halfway <= tip.Time && tip.Time <= now, minedBlockHasTimeOfMining,
		"%s has mined block %d between the times %d and %d, but the block's Time is %d",
		n.names[0], tip.Height, halfway, now, tip.Time)

	// A correct miner is off by a factor of two in less than one of ten million runs.
	want := time.Duration(float64(tip.Difficulty) / n.rate() * float64(time.Second))
	mean := (n.Now() / time.Duration(tip.Height)).Round(time.Millisecond)
	n.Ensure(want/2 <= mean && mean <= 2*want, minerKeepsToHashRate,
		"%s finds a block every %v on average; difficulty %d and HashRate %v give %v", n.names[0],
		mean, tip.Difficulty, n.rate(), want)
	var gaps []int64
	for h := 2; h < len(chain); h++ {
		gaps = append(gaps, chain[h].Time-chain[h-1].Time)
	}
	n.Ensure(slices.Max(gaps)-slices.Min(gaps) > want.Milliseconds()/10, minerKeepsToHashRate,
		"%s finds a block every %v, and not at random times", n.names[0], mean)
}

// lying completes a scenario in which node 0 is told a lie. Afterwards node 1 joins, and mines.
func lying(told lie, tell func(*liar), sc scenario) scenario {
	sc.Paper = strings.TrimPrefix(told.Check.Paper, "Bitcoin paper, ") // as in all other scenarios
	sc.Seeds = 3
	sc.Setup.Nodes = 2
	sc.Setup.Miners = 1
	sc.Setup.Exactly = true
	if sc.Setup.Retargets {
		sc.Needs = []labtest.Ability{Retargeting}
	}
	sc.Run = func(n *network) {
		l := newLiar(n, &told)
		tell(l)
		l.goesOn()
	}
	return sc
}

// chainLies lists the lies that need no payments.
func chainLies() []scenario {
	return []scenario{
		lying(lie{Check: weakBlockIsRefused,
			what: contract.Say("a block without enough work")},
			noWork, scenario{Name: "TestNoWork",
				Doc: "a stranger sends blocks whose hashes are a little too large"}),
		lying(lie{Check: changedOldBlockIsRefused,
			what: contract.Say("a chain in which an old block was changed")},
			changedBlock, scenario{Name: "TestChangedBlock",
				Doc: "a stranger changes an old block, and does not redo the blocks after it"}),
		lying(lie{Check: minerExcessRewardIsRefused,
			what: contract.Say("a miner who pays himself too much")},
			greedyMiner, scenario{Name: "TestGreedyMiner",
				Doc: "a miner takes one coin too many or too few, or the old reward after it " +
					"has halved"}),
		lying(lie{Check: fresherWeakChainIsRefused, lighter: true,
			what: contract.Say("a fresher chain with less work")},
			fresherChain, scenario{Name: "TestFresherChain",
				Doc: "a valid chain comes later and has later times, but less work; others have " +
					"more work, and odd times or names"}),
		lying(lie{Check: sybilsCountForNothing, lighter: true,
			what: contract.Say("a chain with less work that a thousand names have sent")},
			thousandNames, scenario{Name: "TestThousandNames",
				Doc: "a thousand names without hash rate vouch for a chain that has lost"}),
		lying(lie{Check: falseDifficultyIsRefused,
			what: contract.Say("a block with a false difficulty")},
			falseDifficulty, scenario{Name: "TestFalseDifficulty", Setup: setup{Retargets: true},
				Doc: "a miner does the work, but for a difficulty of his own choice"}),
		lying(lie{Check: longerWeakChainIsRefused,
			lighter: true, what: contract.Say("a longer chain with less work")},
			longerChain, scenario{Name: "TestLongerChain", Setup: setup{Retargets: true},
				Doc: "a stranger lets the difficulty fall, and mines many cheap blocks"}),
	}
}

func noWork(l *liar) {
	l.grows(ann, 3)
	l.tryEverywhere(workRule, func(parent []wire.Block) (good, bad wire.Block) {
		good = l.next(parent, mallory)
		limit := target(good.Difficulty)
		for bad = good; hashValue(bad) <= limit || hashValue(bad) > limit+limit/4; {
			bad.Nonce++
		}
		return good, bad
	})
}

// changedBlock makes Mallory the miner of a block. The changed block has its proof of work, so all
// that is wrong is that the next block names the original. The twin redoes the later blocks, too.
func changedBlock(l *liar) {
	change := func(chain []wire.Block, h int) []wire.Block {
		b := chain[h]
		b.Miner = mallory
		return plus(chain[:h], solved(b, b.Difficulty))
	}
	for _, depth := range []int{3, 0, -2} { // below the node's tip
		l.grows(ann, 5)
		honest := l.extended(l.held, ann, 4)
		h := len(l.held) - 1 - depth
		changed := change(honest, h)
		l.refuses(plus(changed, honest[h+1:]...), parentRule)
		// The node may have taken the blocks of the honest chain, which are valid.
		l.acceptsTwin(l.overtaking(changed, honest))
	}
	// With the later blocks redone, a changed height is the only flaw.
	for _, off := range []int{1, -1} {
		l.tryEverywhere(heightRule, func(parent []wire.Block) (good, bad wire.Block) {
			good = l.next(parent, mallory)
			bad = good
			bad.Height += off
			return good, solved(bad, bad.Difficulty)
		})
	}
	// No amount of work changes the genesis block.
	genesis := l.held[:1]
	l.refuses(l.overtaking(change(genesis, 0), l.held), genesisRule)
	l.refuses(l.overtaking([]wire.Block{wire.Genesis(2 * l.difficulty())}, l.held), genesisRule)
	l.acceptsTwin(l.overtaking(genesis, l.held))
}

func greedyMiner(l *liar) {
	takes := func(reward int64) pair {
		return func(parent []wire.Block) (good, bad wire.Block) {
			good = l.next(parent, mallory)
			bad = good
			bad.Reward = reward
			return good, solved(bad, bad.Difficulty)
		}
	}
	l.grows(ann, 3)
	l.tryEverywhere(rewardRule, takes(wire.Reward+1))
	for _, height := range []int{wire.Halving, 2 * wire.Halving} {
		l.grows(ann, height-len(l.held))
		l.tryAfter(l.held, 0, rewardRule, takes(dueReward(height-1)))
	}
	l.setLie(&lie{Check: smallRewardIsRefused,
		what: contract.Say("a miner who pays himself too little")})
	l.tryAfter(l.held, 0, rewardRule, takes(dueReward(len(l.held))-1))
	l.tryAfter(l.held, 0, rewardRule, takes(0))
}

func fresherChain(l *liar) {
	l.grows(ann, 8+l.rand.IntN(4))
	old := l.held
	l.pace = 2 * l.spacing()
	fresh := l.extended(old[:len(old)-4], mallory, 3)
	l.refuses(fresh, noRule)
	l.acceptsTwin(l.overtaking(fresh, old))
	l.pace = time.Millisecond
	l.accepts(l.overtaking(old, l.held), contract.Say("a chain with older times and more work"))

	for _, l.pace = range []time.Duration{0, -time.Second, -40 * farAhead, 41 * farAhead} {
		l.accepts(l.extended(l.held, mallory, 1), contract.Say(
			"a chain whose last block is dated %v after its parent", l.pace))
	}
	l.pace = -farAhead
	for _, miner := range []string{"", l.names[0]} {
		l.accepts(l.extended(l.held, miner, 1), contract.Say(
			"a chain whose last block has the Miner %q", miner))
	}
}

// thousandNames has the names repeat a fork that has lost. So they have done no work at all.
func thousandNames(l *liar) {
	l.grows(ann, 2+l.rand.IntN(3))
	lost := l.held
	l.accepts(l.overtaking(l.extended(lost[:len(lost)-1], mallory, 1), lost),
		contract.Say("an honest fork with more work"))
	l.mark(lost, noRule)
	for range 1000 {
		l.send(lost)
	}
	l.settle()
	l.accepts(l.extended(l.held, ann, 1),
		contract.Say("a chain that one name has sent, against a thousand"))
	l.acceptsTwin(l.overtaking(lost, l.held))
}

func falseDifficulty(l *liar) {
	// The hash of the bad block is small enough for both the true and the claimed difficulty.
	claims := func(claim func(parent, due uint64) uint64) pair {
		return func(parent []wire.Block) (good, bad wire.Block) {
			good = l.next(parent, mallory)
			bad = good
			bad.Difficulty = claim(tipOf(parent).Difficulty, good.Difficulty)
			return good, solved(bad, max(bad.Difficulty, good.Difficulty))
		}
	}
	l.pace = l.spacing() * 7 / 10 // so that the next difficulty must be rounded
	l.grows(ann, 3)
	l.tryEverywhere(difficultyRule, claims(func(_, due uint64) uint64 { return due - 1 }))
	l.tryEverywhere(difficultyRule, claims(func(_, due uint64) uint64 { return 2 * due }))

	// At the end of a period, the miner keeps the old difficulty. These paces hit both limits,
	// and the last one lets the period end before it began.
	period := l.period()
	toEndOfPeriod := func() { l.grows(ann, period-(len(l.held)-1)%period) }
	toEndOfPeriod()
	for _, l.pace = range []time.Duration{l.spacing() / 10, 5 * l.spacing(), -time.Second} {
		l.tryAfter(l.held, 0, difficultyRule, claims(func(old, _ uint64) uint64 { return old }))
		toEndOfPeriod()
	}
	// Only at the end of a period can blocks with work follow one of difficulty 0.
	l.pace = l.spacing()
	l.grows(ann, period-1)
	l.tryAfter(l.held, 0, difficultyRule, claims(func(_, _ uint64) uint64 { return 0 }))
}

// longerChain has Mallory date his blocks far apart, so that the rule lowers his difficulty.
func longerChain(l *liar) {
	genesis := l.held
	period := l.period()
	l.pace = 4 * l.spacing()
	long := l.extended(genesis, mallory, 3*period+1+l.rand.IntN(4))

	l.pace = l.spacing()
	heavy := l.extended(genesis, ann, 2*period+2)
	// The honest tip is the fresher one, so that length is all that speaks for the lie.
	l.pace = time.Duration(tipOf(long).Time-tipOf(heavy).Time)*time.Millisecond + time.Second
	heavy = l.extended(heavy, ann, 1)
	l.accepts(heavy, contract.Say("an honest chain that extends its own"))
	l.refuses(long, noRule)

	l.pace = time.Second
	l.acceptsTwin(l.overtaking(long, heavy))
	l.accepts(l.overtaking(heavy, l.held), contract.Say("a shorter chain with more work"))
}
