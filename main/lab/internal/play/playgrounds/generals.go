//go:build !part || part_agreement

package playgrounds

import (
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/generals"
	"6.824/main/agreement/generals/generalstest"
	"6.824/main/agreement/step"
	"6.824/main/lab/internal/play"
)

// army is generals at war, of whom the user plays the last.
type army struct {
	*traitors
	forge   func(from, to string, message any)
	battles []map[string]generals.Order // what each general has ordered or obeyed
	ended   int                         // how many battles are over
	endedAt time.Duration
}

func startGenerals(g *play.Playground) play.Lab {
	n := 3
	if g.Setup.ID == "free" {
		n = 4
	}
	a := &army{traitors: newTraitors(g, "generals", "general", n)}
	a.lie = a.betray
	g.OnEvent(a.see)
	im := generalstest.Implementation{
		Start: func(p *sim.Process, machine step.Config, c generals.Config) (func(), error) {
			r, err := generals.Start(a.connect(machine), c)
			if err != nil {
				return nil, err
			}
			p.Serve(r)
			return r.Close, nil
		},
	}
	a.forge = generalstest.ByHand(g.World, im, n, g.Setup.ID == "signed", time.Second)
	a.turn(g.Self(), a.replicas[n-1])
	return play.Lab{Do: a.tell, Node: a.describe, Panels: a.panels,
		Extra:  func() any { return extra{a.latestLies(), a.present()} },
		Refuse: func(act play.Action) *play.Text { return a.refuse(act, 1) },
		Tell:   generalstest.Suite(im).Tell()}
}

// betray changes the order in a message. The traitor can sign only for itself.
func (a *army) betray(from, to step.ID, says string, message any) (lie any, changed string) {
	order, was := generals.Retreat, generals.Retreat
	if says == "attack" {
		order = generals.Attack
	}
	switch m := message.(type) {
	case *generals.Oral:
		was = m.Order
		lie = &generals.Oral{Battle: m.Battle, Order: order,
			Path: slices.Clone(m.Path)}
	case *generals.Signed:
		was = m.Order
		lie = &generals.Signed{Battle: m.Battle, Order: order,
			Signers: slices.Clone(m.Signers), Signatures: slices.Clone(m.Signatures)}
	}
	if was == order {
		return nil, ""
	}
	a.forge(a.replicas[from], a.replicas[to], lie)
	return lie, "the order is " + order.String() + ", not " + was.String()
}

func (a *army) see(e sim.Event) {
	note := func(battle int, o generals.Order) {
		for len(a.battles) <= battle {
			a.battles = append(a.battles, map[string]generals.Order{})
		}
		a.battles[battle][e.Node] = o
	}
	switch r := e.State.(type) {
	case generals.Ordered:
		note(r.Battle, r.Order)
	case generals.Decided:
		note(r.Battle, r.Order)
		a.ended = r.Battle + 1
		a.endedAt = e.At
	}
}

// present returns the battle to show. A new battle begins as soon as the last one is decided. The
// decided one is shown for another millisecond, so that a pause at that moment shows its result.
func (a *army) present() int {
	if a.ended > 0 && a.g.Now() < a.endedAt+time.Millisecond {
		return a.ended - 1
	}
	return a.ended
}

func (a *army) commander(battle int) string {
	return a.replicas[generals.Config{Generals: len(a.replicas)}.Commander(battle)]
}

func (a *army) describe(n *play.Node) {
	n.Role = "play.generals.lieutenant"
	if n.ID == a.commander(a.present()) {
		n.Role, n.Tone = "play.generals.commander", "lead"
	}
	a.traitors.describe(n)
}

// panels shows the latest battles, the newest first, and the standing orders.
func (a *army) panels() []play.Panel {
	const most = 5
	p := play.Table("play.generals.battles", "battle")
	for _, name := range a.replicas {
		p.Columns = append(p.Columns, play.Say("play.generals.battles.general", "node", name))
	}
	last := min(a.present(), len(a.battles)-1)
	for b := last; b > max(-1, last-most); b-- {
		row := play.Literals(b)
		for _, name := range a.replicas {
			order, known := a.battles[b][name]
			key := strings.ToLower(order.String())
			traitor := slices.Contains(a.names, name)
			switch commands := name == a.commander(b); {
			case traitor && commands:
				key = "you-command"
			case traitor:
				key = "you"
			case commands:
				key = "orders-" + key
			case !known:
				key = "undecided"
			}
			row = append(row, play.Cell{Text: play.Say("play.generals.battles." + key)})
		}
		p.Rows = append(p.Rows, row)
	}
	return []play.Panel{p, a.panel()}
}
