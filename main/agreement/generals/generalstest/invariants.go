package generalstest

import (
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/generals"
)

var (
	roundsPerDecision = checks.Add(sim.Check{
		Name:  "m+1 rounds",
		Kind:  contract.Cost,
		Paper: "The Byzantine Generals Problem, §3: OM(m) invokes OM(m-1) … OM(0)",
	})
	loyalCommanderIsObeyed = checks.Add(sim.Check{
		Name:  "IC2: loyal lieutenants obey a loyal commander",
		Kind:  contract.Safety,
		Paper: "The Byzantine Generals Problem, §1",
	})
	lieutenantsAgree = checks.Add(sim.Check{
		Name:  "IC1: loyal lieutenants obey the same order",
		Kind:  contract.Safety,
		Paper: "The Byzantine Generals Problem, §1",
	})
	allDecide = checks.Add(sim.Check{
		Name:  "all decide",
		Kind:  contract.Liveness,
		Paper: "The Byzantine Generals Problem, §1",
	})
)

// invariants are the conditions of interactive consistency, checked with each decision.
type invariants struct {
	ordered  map[int]generals.Order // by battle
	agreed   map[int]generals.Order // what the first loyal lieutenant to decide has obeyed
	decided  map[int]int            // how many loyal lieutenants have
	faults   int                    // when traitors was made
	traitors map[string]bool
}

func (c *council) watch() {
	c.ordered = map[int]generals.Order{}
	c.agreed = map[int]generals.Order{}
	c.decided = map[int]int{}
	c.OnEvent(func(e sim.Event) {
		switch r := e.State.(type) {
		case generals.Ordered:
			c.ordered[r.Battle] = r.Order
		case generals.Decided:
			if !c.traitor(e.Node) {
				c.obeys(e, r)
			}
		}
	})
}

// obeys checks a decision of a loyal lieutenant.
func (c *council) obeys(e sim.Event, d generals.Decided) {
	c.Count(countDecisions)
	c.decided[d.Battle]++
	if end := c.battle() * time.Duration(d.Battle+1); e.At < end || e.At > end+time.Millisecond {
		c.violate(roundsPerDecision,
			"%s decides battle %d at %v, not at %v", e.Node, d.Battle, e.At, end)
	}
	commander := c.generals[d.Battle%c.n]
	if order := c.ordered[d.Battle]; d.Order != order && !c.traitor(commander) {
		c.violate(loyalCommanderIsObeyed,
			"In battle %d the order is %v, and %s obeys %v.", d.Battle, order, e.Node, d.Order)
	}
	first, ok := c.agreed[d.Battle]
	if !ok {
		c.agreed[d.Battle] = d.Order
	} else if d.Order != first {
		c.violate(lieutenantsAgree,
			"In battle %d %s obeys %v, and another one %v.", d.Battle, e.Node, d.Order, first)
	}
}

// ended checks that all loyal lieutenants have decided a battle that is over.
func (c *council) ended() {
	loyal := 0
	for _, name := range c.generals {
		if !c.traitor(name) {
			loyal++
		}
	}
	for b := range c.battles() {
		lieutenants := loyal
		if !c.traitor(c.generals[b%c.n]) {
			lieutenants--
		}
		if c.decided[b] != lieutenants {
			c.violate(allDecide, "%d of %d loyal lieutenants have decided battle %d",
				c.decided[b], lieutenants, b)
		}
	}
}

// violate reports a violation. In a schedule by hand there may be too many traitors for one.
func (c *council) violate(check sim.Check, format string, args ...any) {
	if c.breaks || len(c.traitors) <= c.m {
		c.FailCheck(check, format, args...)
	}
}
