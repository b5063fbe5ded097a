package agreetest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/agreement/internal/byzantine"
	"6.824/main/agreement/step"
)

var correctReplicasAgree = checks.Add(sim.Check{
	Name: "correct replicas agree",
	Kind: contract.Safety,
})

// Decides says which decision a report of a replica is, if it is one: the value at a position.
type Decides func(report any) (position int, value string, ok bool)

// Liars returns the scenarios in which replicas lie, as package byzantine draws it. Tolerates
// returns how many of n replicas may do so. With one more, the protocol must break; one that
// trusts everybody breaks with a single liar.
//
// The protocol's own checks see no reports of liars. If they need their votes, decides replaces
// these checks: no two correct replicas may decide differently. Otherwise it is nil.
func Liars(tolerates func(replicas int) int, decides Decides) []Scenario {
	lie := func(more int) func(*Cluster) {
		return func(c *Cluster) { c.lie(5*time.Second, tolerates(len(c.Replicas))+more) }
	}
	all := []Scenario{{Name: "TestOneLiarTooMany", Seeds: 20, Breaks: true, Run: lie(1),
		Doc: "one more replica lies than the protocol tolerates"}}
	if tolerates(100) > 0 {
		all = append(all, Scenario{Name: "TestCampaigns", Seeds: 10, Replicas: AnySize,
			Run: lie(0),
			Doc: "as many replicas lie as the protocol tolerates"})
	}
	if decides != nil {
		for i := range all {
			all[i].Watch = decides.watch
		}
	}
	return all
}

// watch checks that correct replicas agree.
func (d Decides) watch(c *Cluster) {
	type decision struct{ value, who string }
	first := map[int]decision{}
	c.OnEvent(func(e sim.Event) {
		if e.Kind != trace.KindReport {
			return
		}
		position, value, ok := d(e.State)
		if !ok {
			return
		}
		if f, known := first[position]; !known {
			first[position] = decision{value, e.Node}
		} else if f.value != value {
			c.FailCheck(correctReplicasAgree, "%s decides %s at %d, and %s decides %s",
				f.who, f.value, position, e.Node, value)
		}
	})
}

// lie runs clients for a span while some replicas lie and, half of the time, others have trouble
// with the network. Then the cluster must recover.
func (c *Cluster) lie(span time.Duration, liars int) {
	c.AtLeastInTen(sim.CountOperations, c.operations)
	c.AtLeastInTen(fault.HitCounter(fault.KindLie), 4)
	c.AtLeastInTen(fault.HitCounter(fault.KindTwin), 4)
	// Requests that arrive together are in another order elsewhere: liars thrive on that.
	l := c.Load(Load{Clients: 2 + c.Rand.IntN(3), Reads: 0.6 * c.Rand.Float64(),
		Gap: 10 * time.Millisecond})
	names := byzantine.Liars(c.Rand, c.Replicas, liars)
	c.Inject(byzantine.Campaign(c.Rand, c.Replicas, names, span))
	if c.Rand.IntN(2) == 0 {
		c.Inject(fault.Swarm(c.Rand, c.Replicas, span, "flaky-links", "random-partitions",
			"one-way-cuts", "reorder", "duplicates"))
	}
	c.Sleep(span)
	c.Recover(l)
}

// Connect connects a participant to its machine, for suites that do without a Cluster: replicas
// are the names of the machines, by ID.
func Connect(p *sim.Process, w *sim.World, replicas []string, id step.ID) step.Config {
	return (&Cluster{World: w, Replicas: replicas}).machine(p, id)
}

// twin returns the name of a participant's twin, which hears everything that is sent to it. It is
// "" if none runs.
func (c *Cluster) twin(id step.ID) string {
	if id < 0 || int(id) >= len(c.Replicas) || !c.Lies(c.Replicas[id]) {
		return ""
	}
	name := fault.TwinOf(c.Replicas[id])
	if m := c.Machine(name); m == nil || !m.Up() {
		return ""
	}
	return name
}

// OnEvent is [sim.World.OnEvent] without what liars report: checks are about correct replicas.
func (c *Cluster) OnEvent(check func(sim.Event)) {
	c.World.OnEvent(func(e sim.Event) {
		if e.Kind != trace.KindReport || !c.Lies(e.Node) {
			check(e)
		}
	})
}

// forge lets liars sign what they say.
func (c *Cluster) forge() {
	if c.im.Forge == nil {
		return
	}
	id := func(name string) step.ID {
		name = strings.TrimSuffix(name, fault.TwinOf(""))
		if i := slices.Index(c.Replicas, name); i >= 0 {
			return step.ID(i)
		}
		number := 0
		_, _ = fmt.Sscanf(name, "client/%d", &number)
		return step.ID(len(c.Replicas) + number)
	}
	c.OnLie(func(from, to string, message any) {
		c.im.Forge(len(c.Replicas), id(from), id(to), message)
	})
}
