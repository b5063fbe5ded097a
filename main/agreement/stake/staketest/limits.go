package staketest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/internal/chaintest"
	"6.824/main/agreement/internal/progress"
	"6.824/main/agreement/stake"
	"6.824/main/agreement/step"
)

// limits returns the scenarios in which something could run out: numbers, funds or validators.
func (im Implementation) limits() []agreetest.Scenario {
	short := Implementation{func(cfg stake.Config, log []stake.Record) step.Core[stake.Record] {
		for id := range cfg.Genesis {
			cfg.Genesis[id].Tickets = 6
		}
		return im.New(cfg, log)
	}}
	return []agreetest.Scenario{
		{Name: "TestRenewal", Doc: "validators use up their numbers many times, and restart",
			Seeds: 1, With: short.with(cast{}), Run: func(c *agreetest.Cluster) {
				c.AtLeast(countRenewals, 4)
				chaintest.Restarts(c)
			}},
		{Name: "TestDeposits", Doc: "a newcomer offers several deposits, one beyond its funds",
			Paper: "§3", Seeds: 1, Run: deposits,
			With: im.with(cast{stakes: func(int) []int { return []int{10, 10, 10, 0} }})},
		{Name: "TestExodus", Doc: "all validators want to leave, while one of them is down",
			Paper: "§3", Seeds: 1, Run: exodus},
		{Name: "TestOnlyVotes", Doc: "a validator learns of a later checkpoint only from votes",
			Paper: "§2.2", Seeds: 1, Run: onlyVotes},
	}
}

// wish sends a replica a participant's change.
func wish(c *agreetest.Cluster, replica int, id step.ID, deposit int) {
	m := stake.NewChange(id, deposit, chaintest.KeysOf(id))
	c.World.Dial("client/validators", c.Replicas[replica]).Send("Replica.Change", &m)
}

func deposits(c *agreetest.Cluster) {
	c.AtLeast(countValidatorsJoined, 1)
	c.AtLeast(countDeclined, 1)
	c.Net().Hook(func(m *labrpc.Message) (pass labrpc.Verdict) {
		if m.Method == "Replica.Change" {
			c.Count(countChanges)
			if c.Counter(countChanges) > 100 {
				c.FailCheck(progress.ChangeIsPassedOnOnce, "three changes make 100 messages")
				pass.Drop = true
			}
		}
		return pass
	})
	for replica, deposit := range []int{1000, 4, 5} {
		wish(c, replica, 3, deposit)
	}
	c.Sleep(500 * time.Millisecond)
	c.Inject(fault.Schedule{{Kind: fault.KindCrash, Nodes: c.Replicas[3:]}})
	l := c.Load(agreetest.Load{Clients: 1})
	c.Progress("the newcomer is down")
	c.Recover(l)
}

func exodus(c *agreetest.Cluster) {
	c.AtLeast(countValidatorsLeft, 3)
	c.Inject(fault.Schedule{{Kind: fault.KindCrash, Nodes: c.Replicas[3:]}})
	for id := range step.ID(3) {
		wish(c, int(id), id, 0)
	}
	c.Sleep(500 * time.Millisecond)
	l := c.Load(agreetest.Load{Clients: 1})
	c.Progress("all but a validator that is down want to leave")
	c.Heal()
	wish(c, 0, 3, 0)
	c.Sleep(time.Second)
	c.Recover(l)
}

// onlyVotes keeps all proposals from one validator, as if the others had left and led no more.
func onlyVotes(c *agreetest.Cluster) {
	behind := c.Replicas[0]
	release := c.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.Method == "Replica.Proposal" && m.To == behind}
	})
	if !c.Eventually(3*time.Second,
		func() bool { return c.Counter(progress.CountFinalizedBy(behind)) > 0 }) {
		c.FailCheck(progress.MissedBlocksAreFetched,
			"%s hears the others' votes, but has finalized nothing", behind)
	}
	release()
	c.Recover(nil)
}
