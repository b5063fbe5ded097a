package staketest

import (
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/chain"
	"6.824/main/agreement/internal/chaintest"
	"6.824/main/agreement/internal/progress"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/service"
	"6.824/main/agreement/stake"
	"6.824/main/agreement/step"
)

var trustedCheckpointStays = checks.Add(sim.Check{
	Name:  "a trusted checkpoint stays",
	Kind:  contract.Safety,
	Paper: "Casper FFG, §4.1",
})

// attacks returns the known attacks on proof of stake, each with what stops it.
func (im Implementation) attacks() []agreetest.Scenario {
	return []agreetest.Scenario{
		{Name: "TestNothingAtStake",
			Doc: "less than a third of the stake votes on all branches, " +
				"which costs nothing to make. It is slashed",
			Paper: "§2", Replicas: agreetest.AnySize,
			With: im.with(cast{liars: quorum.ByzantineFaults,
				lie: newTwins(quorum.ByzantineFaults)}),
			Run: func(c *agreetest.Cluster) {
				conflict(c, quorum.ByzantineFaults(len(c.Replicas)))
				awaitSlashing(c, len(c.Replicas)-1)
				c.Recover(nil)
			}},
		{Name: "TestSurround",
			Doc:   "two validators vote within the span of another vote of their own",
			Paper: "§2, Fig. 2", Replicas: 7,
			With: im.with(cast{liars: quorum.ByzantineFaults, lie: surrounder}),
			Run: func(c *agreetest.Cluster) {
				awaitSlashing(c, 5) // the span came last
				awaitSlashing(c, 6) // the span came first
				c.Recover(nil)
			}},
		{Name: "TestForgery",
			Doc:   "a leader counts votes twice, or makes up the numbers of the lottery",
			Paper: "§2", With: im.with(cast{liars: one, lie: forger}),
			Run: func(c *agreetest.Cluster) {
				c.AtLeast(countRefused, 1)
				c.Sleep(300 * time.Millisecond)
				chaintest.Split(c, len(c.Replicas)/2)
				c.Sleep(time.Second)
				c.Recover(nil)
			}},
		{Name: "TestLeaving",
			Doc: "validators join and leave. One has lied and leaves in time, but " +
				"its deposit does not",
			Paper: "§3", Replicas: 7,
			With: im.with(cast{stakes: func(int) []int { return []int{1, 1, 1, 1, 1, 0, 0} }}),
			Run:  leaving},
		{Name: "TestLongRange", Seeds: 1,
			Doc: "those who had all the stake long ago write another history. " +
				"One who knows a recent checkpoint is not fooled",
			Paper: "§4.1", Run: func(c *agreetest.Cluster) { im.longRange(c) }},
		{Name: "TestGrinding", Seeds: 1,
			Doc: "a leader tries many blocks, but none makes it lead more often",
			Run: func(c *agreetest.Cluster) { im.grinding(c) }},
		{Name: "TestBouncing", Seeds: 1,
			Doc: "after a partition, less than a third of the stake keeps back " +
				"what it says until it could make others change sides",
			Replicas: 7,
			Run:      bouncingAttack},
	}
}

// bouncingAttack partitions the validators briefly, and then repeatedly delays the messages of two
// of them. Finality must go on.
func bouncingAttack(c *agreetest.Cluster) {
	chaintest.Split(c, 3)
	c.Sleep(300 * time.Millisecond)
	c.Heal()
	c.Sleep(100 * time.Millisecond)
	final := c.Counter(progress.CountFinalized)
	for range 25 {
		span := time.Duration(1+c.Rand.IntN(2*stake.SlotsPerEpoch)) * slot
		c.Inject(fault.Schedule{{Kind: fault.KindHold, For: span, From: c.Replicas[5:],
			To: c.Replicas[:5]}})
		c.Sleep(span + time.Millisecond)
	}
	if more := c.Counter(progress.CountFinalized) - final; more < 5*4 {
		c.FailCheck(progress.FinalityGoesOn, "only %d times", more)
	}
	c.Recover(nil)
}

// awaitSlashing waits until the chain has taken a validator's deposit.
func awaitSlashing(c *agreetest.Cluster, id int) {
	if !c.Eventually(10*time.Second, func() bool {
		return c.Counter(countSlashed(int(id))) > 0
	}) {
		c.FailCheck(progress.LiarsLoseDeposits, "validator %d has not", id)
	}
}

// leaving lets validators 5 and 6 join, and 3 and 4 leave. Then it turns out that 3 has lied.
func leaving(c *agreetest.Cluster) {
	end := c.World.Dial("client/validators", c.Replicas[0])
	c.Sleep(200 * time.Millisecond)
	for _, change := range []struct{ id, deposit int }{{5, 1}, {6, 1}, {3, 0}, {4, 0}} {
		id := step.ID(change.id)
		m := stake.NewChange(id, change.deposit, chaintest.KeysOf(id))
		end.Send("Replica.Change", &m)
		c.Sleep(100 * time.Millisecond)
	}
	c.Sleep(500 * time.Millisecond)
	for block := range byte(2) {
		v := sign(3, stake.Link{Target: stake.Checkpoint{Epoch: 1, Block: auth.Digest{block}}},
			chaintest.KeysOf(3))
		end.Send("Replica.Ballot", &stake.Ballot{From: 3, Vote: v})
	}
	awaitSlashing(c, 3)
	c.AtLeast(countValidatorsJoined, 2)
	c.AtLeast(countValidatorsLeft, 2)
	c.Recover(nil)
}

// longRange shows two histories to two newcomers: the true one, and one that is made by all who
// were validators at the beginning. Only one newcomer knows a checkpoint of the true one.
func (im Implementation) longRange(c *agreetest.Cluster) {
	c.AtLeast(countFooled, 1)
	var truth []*stake.Block
	var recent stake.Checkpoint
	c.OnEvent(func(e sim.Event) {
		switch r := e.State.(type) {
		case stake.Added:
			truth = append(truth, r.Block)
		case stake.Finalized:
			recent = r.Checkpoint
		}
	})
	load := c.Load(agreetest.Load{})
	c.Sleep(700 * time.Millisecond)
	load.Stop()
	c.Sleep(300 * time.Millisecond)

	var lies []*stake.Block
	old := im.offline(len(c.Replicas))
	old.Seen = func(event any) {
		if added, ok := event.(stake.Added); ok {
			lies = append(lies, added.Block)
		}
	}
	old.Run(c.Now(), slot/2)

	for _, trusted := range []stake.Checkpoint{{}, recent} {
		cfg := configure(0, equal(len(c.Replicas)))
		cfg.Trusted = trusted
		newcomer := im.New(cfg, nil)
		var final stake.Checkpoint
		for _, b := range slices.Concat(lies, truth) {
			var out step.Output[stake.Record]
			newcomer.Step(c.Now(),
				step.Event{From: 1, Message: &stake.Proposal{From: 1, Block: b}},
				&out)
			for _, e := range out.Events {
				if f, ok := e.(stake.Finalized); ok {
					final = f.Checkpoint
				}
			}
		}
		known := slices.ContainsFunc(truth, func(b *stake.Block) bool {
			return b.Digest() == final.Block
		})
		switch {
		case trusted == (stake.Checkpoint{}) && !known:
			c.Count(countFooled)
		case trusted != (stake.Checkpoint{}) && !known:
			c.FailCheck(trustedCheckpointStays, "a newcomer that trusts %v finalizes %v",
				trusted, final)
		}
	}
}

// offline returns validators of a new chain that run without a network.
func (im Implementation) offline(n int) *chaintest.Offline[stake.Record] {
	o := &chaintest.Offline[stake.Record]{}
	for id := range step.ID(n) {
		o.Cores = append(o.Cores, im.New(configure(id, equal(n)), nil))
	}
	return o
}

// grinding makes histories that differ only in what a block of the first epoch contains. The
// leaders must be the same in all of them.
func (im Implementation) grinding(c *agreetest.Cluster) {
	var first []step.ID
	for try := range 10 {
		var leaders []step.ID
		history := im.offline(len(c.Replicas))
		history.Seen = func(event any) {
			if added, ok := event.(stake.Added); ok {
				leaders = append(leaders, added.Block.Proposer)
			}
		}
		q := service.Request{Client: step.ID(len(c.Replicas)), N: 1,
			Op: service.Op{Key: fmt.Sprint(try)}}
		chain.Client(chaintest.KeysOf(q.Client), service.ClientConfig{}).Seal(&q)
		history.Deliver(0, step.Event{From: q.Client, Message: &q})
		history.Run(5*stake.SlotsPerEpoch*slot, slot/2)
		if first == nil {
			first = leaders
		}
		if !slices.Equal(first, leaders) || len(leaders) == 0 {
			c.FailCheck(leaderLotteryIsUnbiased, "%v and %v", first, leaders)
			return
		}
	}
	c.Recover(nil)
}
