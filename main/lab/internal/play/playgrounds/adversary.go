//go:build !part || part_agreement

package playgrounds

import (
	"fmt"
	"slices"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/agreement/step"
	"6.824/main/lab/internal/play"
)

// lieOp is the control with which the user sets a traitor's strategy toward another replica.
const lieOp = "tell"

// A strategy determines what a traitor does with its messages to one replica. Every lab offers
// these two. All other strategies are specific to one protocol.
const (
	honestStrategy = "truth"   // send messages unchanged
	silentStrategy = "silence" // send nothing
)

// An adversary lets the user control Byzantine replicas, called traitors. A traitor runs the
// reference implementation, but its outgoing messages are dropped or forged. A traitor never
// becomes loyal again, and the suite's checks ignore what it reports.
type adversary struct {
	world       *play.Playground
	labID       string
	replicas    []string // names of all replicas, indexed by ID
	maxTraitors int
	forge       forgeFunc

	traitors   []string
	strategies map[link]string // a link without an entry is honest

	// pendingSends has one queue per link, with an element for each message whose send event is
	// not recorded yet. The element is true if the message is forged. The network records send
	// events after Send is called, but in the same order.
	pendingSends map[link][]bool
	forgedSeqs   []int // sequence numbers of the send events of forged messages
}

// A link is the one-way connection between two replicas.
type link struct{ from, to string }

// A forgeFunc returns the message that a traitor sends instead of original, and a description of
// the change. The description is "" if the strategy does not affect this message. A forgeFunc must
// not modify original.
type forgeFunc func(from, to step.ID, strategy string, original any) (forgery any, change string)

// An adversaryView is the extra JSON that the page needs to draw a playground with traitors.
type adversaryView struct {
	ForgedSeqs []int `json:"lies"`   // the latest send events of forged messages
	Battle     int   `json:"battle"` // the round to show; only used for the Byzantine generals
}

// replicaNames returns the names "prefix/0", "prefix/1" and so on.
func replicaNames(prefix string, count int) []string {
	names := make([]string, count)
	for i := range names {
		names[i] = fmt.Sprint(prefix, "/", i)
	}
	return names
}

// newAdversary returns an adversary that controls no replicas yet.
func newAdversary(world *play.Playground, labID string, replicas []string, maxTraitors int,
	forge forgeFunc) *adversary {
	a := &adversary{
		world:        world,
		labID:        labID,
		replicas:     replicas,
		maxTraitors:  maxTraitors,
		forge:        forge,
		strategies:   map[link]string{},
		pendingSends: map[link][]bool{},
	}
	world.OnAnyEvent(a.matchSendEvent)
	return a
}

// interceptSends returns a copy of a replica's configuration in which all messages to other
// replicas pass through the adversary.
func (a *adversary) interceptSends(config step.Config) step.Config {
	send := config.Send
	config.Send = func(to step.ID, message any) {
		if isClient := int(to) >= len(a.replicas); isClient {
			send(to, message)
			return
		}
		route := link{from: a.replicas[config.ID], to: a.replicas[to]}
		strategy := a.strategyFor(route)
		if strategy == silentStrategy {
			return
		}

		isForged := false
		if strategy != honestStrategy {
			forgery, change := a.forge(config.ID, to, strategy, message)
			if change != "" {
				message = forgery
				isForged = true
				text := fmt.Sprintf("to %s: %s", route.to, change)
				a.world.Record(sim.Event{Kind: trace.KindLie, Node: route.from, Text: text})
			}
		}
		a.pendingSends[route] = append(a.pendingSends[route], isForged)
		send(to, message)
	}
	return config
}

// matchSendEvent pairs a send event with the oldest pending message on its link. If that message
// is forged, it adds the event to a.forgedSeqs.
func (a *adversary) matchSendEvent(event sim.Event) {
	route := link{from: event.Node, to: event.To}
	queue := a.pendingSends[route]
	if event.Kind != trace.KindSent || len(queue) == 0 {
		return
	}
	if isForged := queue[0]; isForged {
		a.forgedSeqs = append(a.forgedSeqs, event.Seq)
	}
	a.pendingSends[route] = queue[1:]
}

func (a *adversary) strategyFor(route link) string {
	if strategy, ok := a.strategies[route]; ok {
		return strategy
	}
	return honestStrategy
}

func (a *adversary) isTraitor(name string) bool { return slices.Contains(a.traitors, name) }

// corrupt turns a replica into a traitor.
func (a *adversary) corrupt(actor *sim.Actor, name string) {
	if a.isTraitor(name) {
		return
	}
	a.traitors = append(a.traitors, name)

	// The test suites treat the sender in a KindLie fault as a traitor. This fault only serves as
	// a marker: its receiver does not exist, so it changes no message.
	actor.Inject(fault.Schedule{
		{Kind: fault.KindLie, From: []string{name}, To: []string{"client/none"}, N: 1},
	})
}

// perform executes a [lieOp] action: it makes the node a traitor, and sets its strategy toward one
// receiver.
func (a *adversary) perform(actor *sim.Actor, action play.Action) {
	a.corrupt(actor, action.Node)
	a.strategies[link{from: action.Node, to: action.Text("to")}] = action.Text("says")
}

// validate checks that a [lieOp] action names two different replicas, and does not create too many
// traitors. It accepts all other actions.
func (a *adversary) validate(action play.Action) *play.Text {
	if action.Op != lieOp {
		return nil
	}
	if !slices.Contains(a.replicas, action.Node) {
		return play.NewText("play.traitors.whom")
	}
	receiver := action.Text("to")
	isValidReceiver := receiver != action.Node && slices.Contains(a.replicas, receiver)
	if action.Args != nil && !isValidReceiver { // Args is nil until the user chooses a receiver
		return play.NewText("play.traitors.whom")
	}
	if len(a.traitors) >= a.maxTraitors && !a.isTraitor(action.Node) {
		return play.NewText("play.traitors.loyal", "node", action.Node)
	}
	return nil
}

// describeNode highlights and labels node if it is a traitor.
func (a *adversary) describeNode(node *play.Node) {
	if a.isTraitor(node.ID) {
		node.Tone = play.ToneBad
		node.Captions = append([]*play.Text{play.NewText("play.traitors.you")}, node.Captions...)
	}
}

func (a *adversary) view() adversaryView {
	const maxEvents = 1000
	return adversaryView{ForgedSeqs: a.forgedSeqs[max(0, len(a.forgedSeqs)-maxEvents):]}
}

// panel returns a table of each traitor's strategy toward each other replica.
func (a *adversary) panel() play.Panel {
	panel := play.NewTable("play.traitors", "from", "to", "says")
	for _, from := range a.traitors {
		for _, to := range a.replicas {
			if to == from {
				continue
			}
			strategy := a.strategyFor(link{from: from, to: to})
			cell := play.Cell{Text: play.NewText("play." + a.labID + ".op.tell.says." + strategy)}
			if strategy != honestStrategy {
				cell.Tone = play.ToneBad
			}
			panel.Rows = append(panel.Rows, append(play.LiteralCells(from, to), cell))
		}
	}
	return panel
}
