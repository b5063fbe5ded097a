// Package streamlettest is the conformance suite of package streamlet. This package is not a
// stable API.
package streamlettest

import (
	"testing"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/internal/chaintest"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/step"
	"6.824/main/agreement/streamlet"
)

// Implementation is the code under test.
type Implementation struct {
	// New makes a player, as [streamlet.New] does. It must report the same events.
	New func(cfg streamlet.Config, written []streamlet.Record) step.Core[streamlet.Record]
}

// Reference is the lab's own implementation.
var Reference = Implementation{streamlet.New}

// epoch is how long an epoch takes. Messages of a healthy network take at most 2 ms, and clocks
// that are wrong need some room.
const epoch = 20 * time.Millisecond

// Replicated returns the implementation as a replicated service, for other tools than the suite.
// An epoch must be longer than two message delays.
func (im Implementation) Replicated(epoch time.Duration) agreetest.Implementation {
	common := chaintest.Implementation(func(p agreetest.Peer) (stop func(), err error) {
		return im.start(p, streamlet.Config{ID: p.ID, Players: p.Replicas, EpochTime: epoch,
			Keys: p.Counted(chaintest.KeysOf(p.ID))})
	})
	common.Forge = forge
	return common
}

// start starts a player on its machine.
func (im Implementation) start(p agreetest.Peer, cfg streamlet.Config) (stop func(), err error) {
	return p.Serve(streamlet.Start(p.Config, cfg.EpochTime, chaintest.Now,
		func(written []streamlet.Record) step.Core[streamlet.Record] {
			reportRestored(p, written)
			return im.New(cfg, written)
		}))
}

// Suite returns the suite for an implementation.
func Suite(im Implementation, opts ...labtest.Option) *labtest.Suite {
	s := agreetest.Protocol{Name: "streamlet", Watch: watch, Sizes: []int{4, 7},
		Quorum:    quorum.Byzantine,
		Scenarios: append(im.bounds(), agreetest.Liars(quorum.ByzantineFaults, nil)...),
	}.Suite(im.Replicated(epoch), opts...)
	s.Narrate(newNarrator)
	return s
}

// Run runs the suite.
func Run(t *testing.T, im Implementation, opts ...labtest.Option) { Suite(im, opts...).Run(t) }

// bounds returns the scenarios that show how many faults the protocol tolerates: a third.
func (im Implementation) bounds() []agreetest.Scenario {
	return []agreetest.Scenario{
		{Name: "TestRestarts",
			Doc:   "replicas crash and start at once, and remember what they have signed",
			Paper: "§3", Run: restarts},
		{Name: "TestReturn", Doc: "a replica that was cut off catches up", Run: chaintest.Return},
		{Name: "TestThirdLies",
			Doc:   "more than a third votes on two branches, and both become final",
			Paper: "§3", Breaks: true, Replicas: agreetest.AnySize,
			With: im.withTwins(chaintest.TooMany),
			Run:  func(c *agreetest.Cluster) { conflict(c, chaintest.TooMany(len(c.Replicas))) }},
		{Name: "TestFewLie", Doc: "less than a third votes on two branches", Paper: "§3",
			Replicas: agreetest.AnySize, With: im.withTwins(quorum.ByzantineFaults),
			Run: func(c *agreetest.Cluster) {
				conflict(c, quorum.ByzantineFaults(len(c.Replicas)))
				c.Recover(nil)
			}},
		{Name: "TestClientsVote", Doc: "a client signs blocks for half of the players", Seeds: 1,
			Paper: "§3", Run: clientsVote},
		{Name: "TestEvenPartition",
			Doc:   "in two halves nothing is notarized, so the chain waits, too",
			Paper: "§3", Run: func(c *agreetest.Cluster) {
				l := c.Load(agreetest.Load{})
				c.Sleep(time.Second)
				chaintest.Split(c, len(c.Replicas)/2)
				c.Sleep(100 * time.Millisecond) // what was on its way has arrived
				before := c.Counter(countNotarizedBlocks)
				c.Sleep(time.Second)
				if more := c.Counter(countNotarizedBlocks) - before; more > 0 {
					// An assertion does not count under added faults, which may delay earlier
					// votes.
					c.Errorf("half of the players notarize %d", more)
				}
				c.Recover(l)
			}},
	}
}

// withTwins returns a function for [agreetest.Scenario.With]: the last players are twins.
func (im Implementation) withTwins(liars func(n int) int) func(
	agreetest.Implementation) agreetest.Implementation {
	return func(common agreetest.Implementation) agreetest.Implementation {
		honest := common.Start
		common.Start = func(p agreetest.Peer) (stop func(), err error) {
			if int(p.ID) < p.Replicas-liars(p.Replicas) {
				return honest(p)
			}
			p.Observe = nil // what liars say of themselves proves nothing
			return Implementation{func(cfg streamlet.Config,
				_ []streamlet.Record) step.Core[streamlet.Record] {
				return agreetest.NewTwins(p, liars(p.Replicas),
					func() step.Core[streamlet.Record] {
						return streamlet.New(cfg, nil)
					})
			}}.Replicated(epoch).Start(p)
		}
		return common
	}
}

// conflict divides the honest players into two halves, while the last ones, who lie, talk to both.
func conflict(c *agreetest.Cluster, liars int) {
	groups := [][]string{c.Replicas[len(c.Replicas)-liars:], c.Replicas[len(c.Replicas)-liars:]}
	for i, name := range c.Replicas[:len(c.Replicas)-liars] {
		groups[i%2] = append(groups[i%2][:len(groups[i%2]):len(groups[i%2])], name)
	}
	c.Inject(fault.Schedule{{Kind: fault.KindPartition, Groups: groups}})
	c.Sleep(2 * time.Second)
	c.Heal()
	c.Sleep(200 * time.Millisecond)
}

// clientsVote offers two of four players the signature of a client as the third vote.
func clientsVote(c *agreetest.Cluster) {
	c.AtLeast(countOffered, 1)
	chaintest.Split(c, 2)
	var block auth.Digest
	c.OnEvent(func(e sim.Event) {
		if v, ok := e.State.(streamlet.Voted); ok && e.Node == c.Replicas[0] {
			block = v.Block
			c.Count(countOffered)
		}
	})
	c.Sleep(20*epoch + epoch/2)
	client := step.ID(len(c.Replicas))
	c.World.Dial("client/voter", c.Replicas[0]).Send("Replica.Ballot", &streamlet.Ballot{From: 1,
		Vote: streamlet.Vote{Voter: client, Block: block,
			Signature: chaintest.KeysOf(client).Sign(block)}})
	c.Sleep(epoch)
	if c.Counter(countNotarizedBlocks) > 0 {
		c.FailCheck(notarizationNeedsQuorum, "two players and a client notarize one")
	}
	c.Recover(nil)
}

// restarts also checks that leaders sign one block per epoch, since that signature is a vote.
func restarts(c *agreetest.Cluster) {
	proposed := map[int]auth.Digest{}
	c.Net().Hook(func(m *labrpc.Message) (pass labrpc.Verdict) {
		if p, ok := m.Body.(*streamlet.Proposal); ok {
			epoch := p.Block.Epoch
			id := p.Block.Digest()
			if other, known := proposed[epoch]; known && other != id {
				c.FailCheck(oneVotePerEpoch, "the leader of epoch %d signs %v and %v", epoch,
					other, id)
			}
			proposed[epoch] = id
		}
		return pass
	})
	chaintest.Restarts(c)
}
