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

func init() { All["generals"] = startGenerals }

// A generalsLab is a running playground of the Byzantine generals problem. The algorithm runs
// repeatedly, and each instance is called a battle. The user controls the last general, the
// traitor.
type generalsLab struct {
	names     []string
	adversary *adversary

	// sign re-signs a forged message with the traitor's key. It cannot forge the signatures of
	// loyal generals.
	sign func(from, to string, message any)

	orders         []map[string]generals.Order // orders[battle][general]: given or obeyed
	numDecided     int                         // number of battles that have been decided
	lastDecisionAt time.Duration
}

// startGenerals starts the generals. With oral messages, four of them tolerate a traitor and three
// do not. With signed messages, three are enough.
func startGenerals(world *play.Playground) play.Lab {
	const (
		maxTraitors   = 1
		roundDuration = time.Second
	)
	numGenerals := 3
	if world.Setup.ID == "free" { // the default setup
		numGenerals = 4
	}
	lab := &generalsLab{names: replicaNames("general", numGenerals)}
	lab.adversary = newAdversary(world, "generals", lab.names, maxTraitors, lab.forgeOrder)
	world.OnEvent(lab.handleEvent)

	impl := generalstest.Implementation{Start: lab.startGeneral}
	usesSignatures := world.Setup.ID == "signed"
	lab.sign = generalstest.ByHand(world.World, impl, numGenerals, usesSignatures, roundDuration)
	lab.adversary.corrupt(world.Self(), lab.names[numGenerals-1])

	return play.Lab{
		Perform:       lab.adversary.perform,
		Validate:      lab.adversary.validate,
		DescribeNode:  lab.describeNode,
		DescribeEvent: generalstest.Suite(impl).Tell(),
		Panels:        lab.panels,
		DrawingData:   lab.view,
	}
}

// startGeneral starts the reference implementation, with its messages routed through the
// adversary.
func (l *generalsLab) startGeneral(process *sim.Process, machine step.Config,
	config generals.Config) (stop func(), err error) {
	general, err := generals.Start(l.adversary.interceptSends(machine), config)
	if err != nil {
		return nil, err
	}
	process.Serve(general)
	return general.Close, nil
}

// forgeOrder is the [forgeFunc] for the generals. The strategy is the order that the traitor
// sends.
func (l *generalsLab) forgeOrder(from, to step.ID, strategy string, original any) (any, string) {
	falseOrder := generals.Retreat
	if strategy == "attack" {
		falseOrder = generals.Attack
	}

	var trueOrder generals.Order
	var forgery any
	switch original := original.(type) {
	case *generals.Oral:
		trueOrder = original.Order
		forgery = &generals.Oral{
			Battle: original.Battle,
			Order:  falseOrder,
			Path:   slices.Clone(original.Path),
		}
	case *generals.Signed:
		trueOrder = original.Order
		forgery = &generals.Signed{
			Battle:     original.Battle,
			Order:      falseOrder,
			Signers:    slices.Clone(original.Signers),
			Signatures: slices.Clone(original.Signatures),
		}
	}
	if forgery == nil || trueOrder == falseOrder {
		return nil, ""
	}

	l.sign(l.names[from], l.names[to], forgery)
	return forgery, "the order is " + falseOrder.String() + ", not " + trueOrder.String()
}

// handleEvent records the commander's order and the lieutenants' decisions.
func (l *generalsLab) handleEvent(event sim.Event) {
	switch report := event.State.(type) {
	case generals.Ordered:
		l.recordOrder(report.Battle, event.Node, report.Order)
	case generals.Decided:
		l.recordOrder(report.Battle, event.Node, report.Order)
		l.numDecided = report.Battle + 1
		l.lastDecisionAt = event.At
	}
}

func (l *generalsLab) recordOrder(battle int, general string, order generals.Order) {
	for len(l.orders) <= battle {
		l.orders = append(l.orders, map[string]generals.Order{})
	}
	l.orders[battle][general] = order
}

// visibleBattle returns the battle to display. The next battle starts as soon as one is decided.
// The decided battle stays visible for a millisecond, so that a pause at that moment shows it.
func (l *generalsLab) visibleBattle() int {
	now := l.adversary.world.Now()
	if l.numDecided > 0 && now < l.lastDecisionAt+time.Millisecond {
		return l.numDecided - 1
	}
	return l.numDecided
}

func (l *generalsLab) commanderOf(battle int) string {
	config := generals.Config{Generals: len(l.names)}
	return l.names[config.Commander(battle)]
}

// describeNode labels a general as the commander or as a lieutenant.
func (l *generalsLab) describeNode(node *play.Node) {
	node.RoleKey = "play.generals.lieutenant"
	if node.ID == l.commanderOf(l.visibleBattle()) {
		node.RoleKey = "play.generals.commander"
		node.Tone = play.ToneLeader
	}
	l.adversary.describeNode(node)
}

func (l *generalsLab) view() any {
	view := l.adversary.view()
	view.Battle = l.visibleBattle()
	return view
}

// panels returns a table of the latest battles, newest first, and the traitor's strategies.
func (l *generalsLab) panels() []play.Panel {
	const maxRows = 5
	table := play.NewTable("play.generals.battles", "battle")
	for _, name := range l.names {
		header := play.NewText("play.generals.battles.general", "node", name)
		table.Columns = append(table.Columns, header)
	}

	newest := min(l.visibleBattle(), len(l.orders)-1)
	for battle := newest; battle >= 0 && len(table.Rows) < maxRows; battle-- {
		row := play.LiteralCells(battle)
		for _, name := range l.names {
			text := play.NewText("play.generals.battles." + l.outcomeKey(battle, name))
			row = append(row, play.Cell{Text: text})
		}
		table.Rows = append(table.Rows, row)
	}
	return []play.Panel{table, l.adversary.panel()}
}

// outcomeKey returns the last part of the text key that says what a general did in a battle.
func (l *generalsLab) outcomeKey(battle int, general string) string {
	order, hasDecided := l.orders[battle][general]
	isTraitor := l.adversary.isTraitor(general)
	isCommander := general == l.commanderOf(battle)
	switch {
	case isTraitor && isCommander:
		return "you-command"
	case isTraitor:
		return "you"
	case isCommander:
		return "orders-" + strings.ToLower(order.String())
	case !hasDecided:
		return "undecided"
	default:
		return strings.ToLower(order.String())
	}
}
