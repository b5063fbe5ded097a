package generalstest

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/generals"
	"6.824/main/agreement/internal/byzantine"
	"6.824/main/agreement/step"
)

var messagesPerDecision = checks.Add(sim.Check{
	Name:  "messages per decision",
	Kind:  contract.Cost,
	Paper: "The Byzantine Generals Problem, §3, §4",
})

// army says how many generals there are, and how many traitors they are configured to tolerate.
type army struct {
	n, m   int
	more   int // traitors than that
	signed bool
	breaks bool // there are too many traitors

	slowRound time.Duration // replaces round, unless it is 0
}

// round is how long one takes.
func (a army) round() time.Duration { return cmp.Or(a.slowRound, round) }

// battle is how long one takes.
func (a army) battle() time.Duration { return a.round() * time.Duration(a.m+1) }

// messages is how many messages a battle takes without traitors.
func (a army) messages() (sum int) {
	if a.signed { // the commander tells all, and each lieutenant tells all others, once
		return (a.n - 1) * (a.n - 1)
	}
	for k, paths := 0, 1; k <= a.m; k++ { // all tell what came along each path of k generals
		paths *= a.n - 1 - k
		sum += paths
	}
	return sum
}

// battles is how many there are in a run.
func (a army) battles() int { return 20 + 300/a.messages() }

// war is how long they take together.
func (a army) war() time.Duration { return time.Duration(a.battles()) * a.battle() }

// council is an army at war.
type council struct {
	*sim.World
	army
	generals []string // names of the machines
	invariants
}

// keysOf returns a general's own copy of its keys.
var keysOf = auth.Dealer(16, 1982)

func newCouncil(w *sim.World, im Implementation, a army) *council {
	c := &council{World: w, army: a}
	for i := range a.n {
		c.generals = append(c.generals, fmt.Sprintf("general/%d", i))
	}
	c.watch()
	w.OnLie(c.forge())
	for id, name := range c.generals {
		w.AddMachine(name, func(p *sim.Process) (stop func()) {
			own := generals.Config{ID: step.ID(id), Generals: a.n, Traitors: a.m, Round: a.round(),
				Late: w.Now(), Order: c.order}
			if a.signed {
				own.Keys = keysOf(own.ID)
			}
			stop, err := im.Start(p, agreetest.Connect(p, w, c.generals, own.ID), own)
			if err != nil {
				w.Errorf("%s: %v", name, err)
			}
			return stop
		}).Start()
	}
	return c
}

// order is what a commander orders. It depends on the seed and the battle only, so that twins
// agree.
func (c *council) order(battle int) generals.Order {
	return generals.Order(rand.New(rand.NewPCG(uint64(c.Seed()), uint64(battle))).IntN(2))
}

// forge returns what makes a lie look genuine. A traitor can't pretend that somebody else has sent
// its message (A2), nor sign for a loyal general (A4). But traitors know each other's keys.
func (c *council) forge() func(from, to string, message any) {
	return func(from, _ string, message any) {
		id := step.ID(0)
		_, _ = fmt.Sscanf(from, "general/%d", &id)
		switch m := message.(type) {
		case *generals.Oral:
			if n := len(m.Path); n > 0 {
				m.Path[n-1] = id
			}
		case *generals.Signed:
			n := min(len(m.Signers), len(m.Signatures))
			if n > 0 {
				m.Signers[n-1] = id
			}
			if n == 1 && m.Battle%3 == 0 { // it signs twice, so that two seem to know the order
				m.Signers = append(m.Signers, id)
				m.Signatures = append(m.Signatures, nil)
				n++
			}
			for i, signer := range m.Signers[:n] {
				if signer >= 0 && int(signer) < c.n && c.traitor(c.generals[signer]) {
					m.Signatures[i] = keysOf(signer).Sign(m.Digest(i + 1))
				}
			}
		}
	}
}

// fight lets the war go on until all messages of the last battle have been sent, and then until it
// is over.
func (c *council) fight() (sent int64) {
	c.Sleep(c.war() - round/2)
	sent = c.Counter(trace.KindSent)
	c.Sleep(round)
	c.ended()
	return sent
}

// loyal is a war without traitors. It takes exactly as many messages as the algorithms say.
func (c *council) loyal() {
	if got := c.fight(); got != int64(c.messages()*c.battles()) {
		c.FailCheck(messagesPerDecision, "%d battles took %d messages, not %d each",
			c.battles(), got, c.messages())
	}
}

// betrayed is a war with traitors.
func (c *council) betrayed() {
	r := c.Rand("traitors")
	traitors := byzantine.Liars(r, c.generals, c.m+c.more)
	c.Inject(byzantine.Campaign(r, c.generals, traitors, c.war()))
	for _, kind := range []string{fault.KindLie, fault.KindTwin, fault.KindCut} {
		c.AtLeastOverall(fault.HitCounter(kind), 1)
	}
	c.fight()
}

// silent is a war with traitors whom half of the others don't hear.
func (c *council) silent() {
	c.afflict(func(others []string) fault.Fault {
		return fault.Fault{Kind: fault.KindCut, To: others[len(others)/2:]}
	})
}

// late is a war with traitors whose messages take up to three rounds.
func (c *council) late() {
	c.afflict(func(others []string) fault.Fault {
		return fault.Fault{Kind: fault.KindLink, To: others,
			Link: &labrpc.Conditions{Delay: labrpc.Uniform(0, 3*round)}}
	})
}

// afflict is a war in which a fault hits what each traitor sends.
func (c *council) afflict(with func(others []string) fault.Fault) {
	r := c.Rand("traitors")
	for _, traitor := range byzantine.Liars(r, c.generals, c.m) {
		others := slices.DeleteFunc(byzantine.Liars(r, c.generals, c.n),
			func(name string) bool { return name == traitor })
		f := with(others)
		f.From = []string{traitor}
		c.Inject(fault.Schedule{f})
	}
	c.fight()
}

// traitor reports whether a general is one: a fault makes it lie, be silent or be late.
func (c *council) traitor(name string) bool {
	faults := c.Injected()
	if len(faults) != c.faults { // a run injects them all at once
		c.faults = len(faults)
		c.traitors = map[string]bool{}
		for _, f := range faults {
			for _, name := range c.generals {
				if f.Liar(name) || fault.Among(slices.Concat(f.Nodes, f.From), name) {
					c.traitors[name] = true
				}
			}
		}
	}
	return c.traitors[strings.TrimSuffix(name, "'")]
}
