package agreetest

import (
	"slices"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

var quorumMakesProgress = checks.Add(sim.Check{
	Name: "a connected quorum makes progress",
	Kind: contract.Liveness,
})

// AnyQuorum is the ability to serve a single client as long as a quorum is connected, whatever the
// links and disks of the other replicas do.
const AnyQuorum labtest.Ability = "any quorum"

// quorumScenarios returns the scenarios that need [AnyQuorum].
func (p Protocol) quorumScenarios() []Scenario {
	if p.Quorum == nil {
		return nil
	}
	needs := []labtest.Ability{AnyQuorum}
	return []Scenario{
		{Name: "TestOneWay", Seeds: 1, Needs: needs, Run: oneWay,
			Doc: "each replica in turn is deaf, mute, hidden from the client, or has a hung disk"},
		{Name: "TestQuorumSwarm", Seeds: 2, Needs: needs, Replicas: AnySize,
			Run: func(c *Cluster) { p.quorumSwarm(c) },
			Doc: "a random mix of faults, which then end only for a quorum"},
	}
}

// Progress checks that running clients complete some operations while the present faults last.
func (c *Cluster) Progress(despite string) { c.progress(contract.Term(despite)) }

func (c *Cluster) progress(despite contract.Message) {
	goal := c.completed.Load() + 2 // the first may have been decided before
	if !c.Eventually(patience, func() bool { return c.completed.Load() >= goal }) {
		c.FailAndExit(quorumMakesProgress, "A client has waited for %v while %s.",
			patience, despite)
	}
}

// oneWay hits every leader with each fault, since a leader stays until it is its turn.
func oneWay(c *Cluster) {
	l := c.Load(Load{Clients: 1, Gap: time.Millisecond})
	c.Progress("nothing fails")
	for _, trouble := range []string{"deaf", "mute", "hidden", "waiting for its disk"} {
		for i, name := range c.Replicas {
			one := []string{name}
			rest := slices.Concat(c.Replicas[:i], c.Replicas[i+1:])
			c.Inject(map[string]fault.Schedule{
				"deaf": {{Kind: fault.KindCut, From: rest, To: one}},
				"mute": {{Kind: fault.KindCut, From: one, To: rest}},
				// The first forwarded request is lost.
				"hidden": {{Kind: fault.KindClients, Nodes: one},
					{Kind: fault.KindCut, From: rest, To: one, For: 300 * time.Millisecond}},
				"waiting for its disk": {{Kind: fault.KindHangDisk, Nodes: one}},
			}[trouble])
			c.progress(contract.Say("%s is %s", name, contract.Term(trouble)))
			c.Heal()
		}
	}
	c.Recover(l)
}

func (p Protocol) quorumSwarm(c *Cluster) {
	const span = 2 * time.Second
	c.AtLeast(fault.HitCounter(fault.KindQuorum), 1)
	leader := c.Replicas[0] // probably: it has answered last
	c.OnEvent(func(e sim.Event) {
		if e.Kind == trace.KindSent && fault.IsClient(e.To) {
			leader = e.Node
		}
	})
	l := c.Load(Load{Clients: 1, Reads: 0.3})
	c.Inject(fault.VariedSwarm(c.Rand, c.Replicas, span, 3,
		append(c.suite.Generators(), "stragglers", "zeroed-tails", "hung-disks")...))
	c.Sleep(span)
	names := slices.Clone(c.Replicas)
	c.Rand.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	if i, last := slices.Index(names, leader), len(names)-1; c.Rand.IntN(2) == 0 {
		names[i], names[last] = names[last], names[i]
	}
	c.Inject(fault.OnlyQuorum(c.Rand, c.Replicas, names[:p.Quorum(len(names))]))
	for range 2 {
		c.Progress("only a quorum is healed")
	}
	c.Recover(l)
}
