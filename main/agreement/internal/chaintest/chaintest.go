// Package chaintest, for suites, is what the suites of the blockchains have in common.
package chaintest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/chain"
	"6.824/main/agreement/internal/progress"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// Participants is how many replicas and clients there can be.
const Participants = 96

// KeysOf returns a participant's own copy of its keys.
var KeysOf = auth.Dealer(Participants, 1)

// Now returns the virtual time since a simulated world began. Each begins with the year 2000.
func Now() time.Duration { return time.Since(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)) }

// Implementation returns one with clients for package chain.
func Implementation(start func(agreetest.Peer) (stop func(), err error)) agreetest.Implementation {
	return agreetest.Implementation{
		Start: start,
		Client: func(cfg service.ClientConfig) service.ClientConfig {
			return chain.Client(KeysOf(cfg.ID), cfg)
		},
	}
}

// Forge makes a changed message genuine if all chains have it: see [agreetest.Implementation].
func Forge(liar, to step.ID, message any) {
	switch m := message.(type) {
	case *chain.Relay:
		m.From = liar
	case *service.Reply:
		m.Vouch(KeysOf(liar), to)
	}
}

// TooMany is one more liar than a chain with n replicas tolerates.
func TooMany(n int) int { return quorum.ByzantineFaults(n) + 1 }

// Split cuts the replicas into the first k and the others.
func Split(c *agreetest.Cluster, k int) {
	c.Inject(fault.Schedule{{Kind: fault.KindPartition,
		Groups: [][]string{c.Replicas[:k], c.Replicas[k:]}}})
}

// Restarts crashes replicas again and again, and starts them at once, while messages take longer
// than they should. So a replica that has forgotten what it has signed signs something else.
func Restarts(c *agreetest.Cluster) {
	c.AtLeast(trace.KindRestart, 50)
	l := c.Load(agreetest.Load{})
	c.Inject(fault.Schedule{{Kind: fault.KindLink, Nodes: c.Replicas,
		Link: &labrpc.Conditions{Delay: labrpc.Uniform(0, 15*time.Millisecond)}}})
	for range 100 {
		c.Inject(fault.Schedule{{Kind: fault.KindRestart, Mode: disk.Lose,
			Nodes: []string{c.Replicas[c.Rand.IntN(len(c.Replicas))]}}})
		c.Sleep(time.Duration(1+c.Rand.IntN(20)) * time.Millisecond)
	}
	c.Recover(l)
}

// Return checks that a replica that has heard nothing for a while catches up with the others,
// which go on without it. The suite must count "finalized by NAME".
func Return(c *agreetest.Cluster) {
	lost := c.Replicas[c.Rand.IntN(len(c.Replicas))]
	final := func() int64 { return c.Counter(progress.CountFinalizedBy(lost)) }
	l := c.Load(agreetest.Load{})
	c.Sleep(500 * time.Millisecond)
	c.Inject(fault.Schedule{{Kind: fault.KindIsolate, Nodes: []string{lost}}})
	c.Sleep(2 * time.Second)
	before := final()
	all := c.Counter(progress.CountFinalized)
	c.Heal()
	if all == 0 || !c.Eventually(5*time.Second, func() bool { return final() > before }) {
		c.FailCheck(progress.MissedBlocksAreFetched, "%s has finalized nothing since it is back",
			lost)
	}
	c.Recover(l)
}
