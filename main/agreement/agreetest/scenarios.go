package agreetest

import (
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// common returns the scenarios that every protocol for replicated state machines must pass.
func common() []Scenario {
	under := func(name, doc string, trouble ...string) Scenario {
		return Scenario{Name: name, Doc: doc,
			Run: func(c *Cluster) { c.Endure(5*time.Second, trouble...) }}
	}
	return []Scenario{
		{Name: "TestAgreement", Doc: "nothing fails", Replicas: AnySize, Run: func(c *Cluster) {
			c.AtLeast(sim.CountOperations, 60)
			l := c.Load(Load{Operations: 20, Reads: 0.3})
			c.Sleep(3 * time.Second)
			c.Recover(l)
		}},
		under("TestLostMessages", "messages are lost, late, duplicated and out of order",
			"flaky-links", "duplicates", "reorder"),
		under("TestPartitions", "some replicas can't hear others",
			"random-partitions", "one-way-cuts", "bridge"),
		under("TestCrashes", "replicas crash, and disks lose their last writes",
			"churn", "disk-faults"),
		under("TestPauses", "replicas stand still, and clocks are wrong", "pauses", "clock-skew"),
		{Name: "TestSwarm", Doc: "a random mix of all faults, in clusters of all sizes", Seeds: 20,
			Replicas: AnySize, Run: func(c *Cluster) { c.Endure(5 * time.Second) }},
		operatorSwarm,
		clientRestarts,
		{Name: "TestStalls", Doc: "goroutines stall between their critical sections",
			Stalls: sim.LongStalls, Run: func(c *Cluster) {
				const span = 5 * time.Second
				l := c.Load(Load{Reads: 0.3})
				c.Stall(span)
				c.Sleep(span)
				c.Recover(l)
			}},
	}
}

// Endure runs clients for a span under a random mix of some kinds of trouble, or of all that make
// sense if none is named. Then the cluster must recover.
func (c *Cluster) Endure(span time.Duration, trouble ...string) {
	if len(trouble) == 0 {
		trouble = c.suite.Generators()
	}
	c.AtLeastInTen(sim.CountOperations, c.operations)
	l := c.Load(Load{Clients: 1 + c.Rand.IntN(4), Keys: 1 + c.Rand.IntN(3),
		Reads: 0.6 * c.Rand.Float64()})
	c.Inject(fault.VariedSwarm(c.Rand, c.Replicas, span, 3, trouble...))
	c.Sleep(span)
	c.Recover(l)
}
