package staketest

import (
	"time"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/internal/chaintest"
	"6.824/main/agreement/internal/progress"
)

// bounds returns the scenarios that show how many faults the protocol tolerates: a third of the
// stake for finality, and about a half for the chain that goes on without it.
func (im Implementation) bounds() []agreetest.Scenario {
	heavy := func(n int) []int { // the last validator has 40 % of the stake
		stakes := make([]int, n)
		for i := range stakes {
			stakes[i] = 6
		}
		stakes[n-1] = 4 * (n - 1)
		return stakes
	}
	return []agreetest.Scenario{
		{Name: "TestRestarts",
			Doc:   "replicas crash and start at once, and remember what they have signed",
			Paper: "§2, Fig. 2", Run: chaintest.Restarts},
		{Name: "TestReturn", Doc: "a replica that was cut off catches up", Run: chaintest.Return},
		{Name: "TestThirdLies",
			Doc: "more than a third of the stake votes on two branches, and both " +
				"become final. The evidence names the culprits",
			Paper:  "Theorem 1",
			Breaks: true, Replicas: agreetest.AnySize,
			With: im.with(cast{liars: chaintest.TooMany, lie: newTwins(chaintest.TooMany)}),
			Run:  func(c *agreetest.Cluster) { conflict(c, chaintest.TooMany(len(c.Replicas))) }},
		{Name: "TestHeavyLies", Seeds: 1,
			Doc:   "one validator of seven has 40 % of the stake, and lies",
			Paper: "§2", Breaks: true, Replicas: 7,
			With: im.with(cast{stakes: heavy, liars: one, lie: newTwins(one)}),
			Run:  func(c *agreetest.Cluster) { conflict(c, 1) }},
		{Name: "TestHeavySilent", Seeds: 1,
			Doc: "one validator of seven has 40 % of the stake, and the others " +
				"can't decide without it",
			Paper: "§2", Replicas: 7,
			With: im.with(cast{stakes: heavy}),
			Run: func(c *agreetest.Cluster) {
				c.Sleep(300 * time.Millisecond)
				c.Machine(c.Replicas[6]).Crash(disk.Keep)
				checkFinalityStalls(c, 500*time.Millisecond)
				c.Recover(nil)
			}},
		{Name: "TestEvenPartition", Seeds: 2,
			Doc:   "in two halves, the chain forks and finality waits",
			Paper: "§4.2", Run: evenPartition},
		{Name: "TestMinorityReturns", Seeds: 1,
			Doc: "two fifths of the stake make a chain of their own. " +
				"Nothing is final, but the others keep their blocks",
			Replicas: 2, With: im.with(cast{stakes: func(int) []int { return []int{3, 2} }}),
			Run: privateChain},
		{Name: "TestWithheldVotes", Seeds: 1, Paper: "§2.2",
			Doc: "only the minority's chain has the votes for the last common checkpoint. " +
				"The others keep their blocks, and finality goes on",
			Replicas: 2, With: im.with(cast{stakes: func(int) []int { return []int{3, 2} }}),
			Run: withheldVotes},
		{Name: "TestMajorityReturns", Seeds: 1,
			Doc: "three fifths of the stake make a chain of their own, and " +
				"the others lose their blocks",
			Replicas: 2, With: im.with(cast{stakes: func(int) []int { return []int{2, 3} }}),
			Breaks: true, Run: privateChain},
	}
}

// evenPartition splits the validators in half, so that the chain forks and nothing becomes final.
func evenPartition(c *agreetest.Cluster) {
	c.AtLeast(countForks, 1)
	l := c.Load(agreetest.Load{})
	c.Sleep(300 * time.Millisecond)
	chaintest.Split(c, len(c.Replicas)/2)
	checkFinalityStalls(c, 3*time.Second) // more blocks than one message has
	c.Recover(l)
}

// checkFinalityStalls checks that nothing becomes final for a while, though the chain grows.
func checkFinalityStalls(c *agreetest.Cluster, span time.Duration) {
	c.Sleep(100 * time.Millisecond) // what was on its way has arrived
	final := c.Counter(progress.CountFinalized)
	blocks := c.Counter(countBlocks)
	c.Sleep(span)
	if more := c.Counter(progress.CountFinalized) - final; more > 0 {
		c.FailCheck(progress.FinalityNeedsTwoThirds, "%d checkpoints were finalized without them",
			more)
	}
	if made := int(c.Counter(countBlocks) - blocks); made < int(span/slot)/4 {
		c.FailCheck(progress.ChainGrowsWithoutFinality, "%d blocks in %v", made, span)
	}
}

// conflict divides the correct validators into two halves, while the last ones, who lie, talk to
// both. Then the halves see what has happened, and each must know who is guilty.
func conflict(c *agreetest.Cluster, liars int) {
	var groups [2][]string
	correct := c.Replicas[:len(c.Replicas)-liars]
	for i, name := range correct {
		groups[i%2] = append(groups[i%2], name)
	}
	for i := range groups {
		groups[i] = append(groups[i], c.Replicas[len(correct):]...)
	}
	c.Inject(fault.Schedule{{Kind: fault.KindPartition, Groups: groups[:]}})
	c.Sleep(1200 * time.Millisecond)
	c.Heal()
	for _, name := range correct {
		if !c.Eventually(5*time.Second, func() bool {
			return int(c.Counter(countEvidencePrefix+name)) >= liars
		}) {
			c.World.FailCheck(progress.EvidencePoolsNameCulprits,
				"%s knows %d guilty validators, and %d have lied",
				name, c.Counter(countEvidencePrefix+name), liars)
		}
	}
}

// withheldVotes begins a private chain with a block that justifies a checkpoint.
func withheldVotes(c *agreetest.Cluster) {
	c.AtLeast(countWithheld, 1)
	for try := 0; try < 50 && c.Counter(countWithheld) == 0; try++ {
		c.Heal()
		c.Sleep(10 * slot)
		c.Inject(fault.Schedule{{Kind: fault.KindCut, From: c.Replicas[1:], To: c.Replicas[:1]}})
		c.Sleep(10 * slot)
		c.Add(countWithheld, max(0, c.Counter(countJustifiedPrefix+c.Replicas[1])-
			c.Counter(countJustifiedPrefix+c.Replicas[0])))
	}
	returns(c)
}

// privateChain lets the second of two validators make a chain of its own, and then show it. The
// first one must not lose blocks that are deep in its chain.
func privateChain(c *agreetest.Cluster) {
	// the draw depends on what was before
	c.Sleep(time.Duration(c.Rand.Int64N(int64(time.Second))))
	returns(c)
}

// returns keeps two validators apart for long, and checks what the first loses when they meet.
func returns(c *agreetest.Cluster) {
	const deep = 20
	chaintest.Split(c, 1)
	checkFinalityStalls(c, 6*time.Second)
	c.Heal()
	c.Sleep(500 * time.Millisecond)
	if lost := c.Counter(countLostBlocksPrefix + c.Replicas[0]); lost > deep {
		c.FailCheck(progress.DeepBlocksStay, "%d blocks are lost, and %d were deep", lost,
			lost-deep)
	}
	c.Recover(nil)
}
