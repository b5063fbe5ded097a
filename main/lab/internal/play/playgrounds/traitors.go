//go:build !part || part_agreement

package playgrounds

import (
	"cmp"
	"fmt"
	"slices"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/agreement/step"
	"6.824/main/lab/internal/play"
)

// traitors are the replicas that the user plays. They run the reference, and the user's standing
// orders change the messages that they send. A traitor never becomes loyal again, and the checks
// ignore its reports.
type traitors struct {
	g        *play.Playground
	lab      string
	replicas []string
	names    []string             // of the traitors
	says     map[[2]string]string // by sender and receiver: a choice of the control "tell"
	// lie returns what a traitor sends instead of a message, which it must not modify, and what
	// has changed. The description is "" if the choice does not apply to the message.
	lie func(from, to step.ID, says string, message any) (lie any, changed string)

	// The network records a message some events after it was sent, but in the order of sending.
	unrecorded map[[2]string][]bool // by sender and receiver: whether each is a lie
	lies       []int                // the events that have sent one
}

// extra is what the pictures of the labs with traitors need beside the events.
type extra struct {
	Lies   []int `json:"lies"`   // the latest events that have sent one
	Battle int   `json:"battle"` // of the generals: the one to show
}

// The choices that all labs have.
const truth, silence = "truth", "silence"

func newTraitors(g *play.Playground, lab, prefix string, replicas int) *traitors {
	t := &traitors{g: g, lab: lab, says: map[[2]string]string{},
		unrecorded: map[[2]string][]bool{}}
	for i := range replicas {
		t.replicas = append(t.replicas, fmt.Sprint(prefix, "/", i))
	}
	g.OnAll(t.findLie)
	return t
}

// findLie notes an event that sends a lie.
func (t *traitors) findLie(e sim.Event) {
	link := [2]string{e.Node, e.To}
	if waiting := t.unrecorded[link]; e.Kind == trace.KindSent && len(waiting) > 0 {
		t.unrecorded[link] = waiting[1:]
		if waiting[0] {
			t.lies = append(t.lies, e.Seq)
		}
	}
}

func (t *traitors) latestLies() []int {
	const most = 1000
	return t.lies[max(0, len(t.lies)-most):]
}

// turn makes a replica a traitor.
func (t *traitors) turn(a *sim.Actor, name string) {
	if !slices.Contains(t.names, name) {
		t.names = append(t.names, name)
		// This is how the suites know a liar. It changes no message that matters.
		a.Inject(fault.Schedule{
			{Kind: fault.KindLie, From: []string{name}, To: []string{"client/none"}, N: 1}})
	}
}

// connect returns a replica's machine, on which it may lie to the other replicas.
func (t *traitors) connect(machine step.Config) step.Config {
	send, from := machine.Send, t.replicas[machine.ID]
	machine.Send = func(to step.ID, message any) {
		if int(to) >= len(t.replicas) {
			send(to, message)
			return
		}
		says := t.said(from, t.replicas[to])
		lied := false
		if says == silence {
			return
		}
		if says != truth {
			if lie, changed := t.lie(machine.ID, to, says, message); changed != "" {
				message, lied = lie, true
				t.g.Record(sim.Event{Kind: trace.KindLie, Node: from,
					Text: fmt.Sprintf("to %s: %s", t.replicas[to], changed)})
			}
		}
		link := [2]string{from, t.replicas[to]}
		t.unrecorded[link] = append(t.unrecorded[link], lied)
		send(to, message)
	}
	return machine
}

func (t *traitors) said(from, to string) string {
	return cmp.Or(t.says[[2]string{from, to}], truth)
}

// tell performs the control of that name.
func (t *traitors) tell(actor *sim.Actor, a play.Action) {
	t.turn(actor, a.Node)
	t.says[[2]string{a.Node, a.Text("to")}] = a.Text("says")
}

// refuse lets replicas lie to each other, but no more than most of them.
func (t *traitors) refuse(a play.Action, most int) *play.Text {
	switch to := a.Text("to"); {
	case a.Op != "tell":
	case !slices.Contains(t.replicas, a.Node),
		a.Arg != nil && (to == a.Node || !slices.Contains(t.replicas, to)):
		return play.Say("play.traitors.whom")
	case len(t.names) >= most && !slices.Contains(t.names, a.Node):
		return play.Say("play.traitors.loyal", "node", a.Node)
	}
	return nil
}

func (t *traitors) describe(n *play.Node) {
	if slices.Contains(t.names, n.ID) {
		n.Tone = "bad"
		n.Lines = append([]*play.Text{play.Say("play.traitors.you")}, n.Lines...)
	}
}

// panel shows the standing orders.
func (t *traitors) panel() play.Panel {
	p := play.Table("play.traitors", "from", "to", "says")
	for _, from := range t.names {
		for _, to := range t.replicas {
			says := t.said(from, to)
			cell := play.Cell{Text: play.Say("play." + t.lab + ".op.tell.says." + says)}
			if says != truth {
				cell.Tone = "bad"
			}
			if to != from {
				p.Rows = append(p.Rows, append(play.Literals(from, to), cell))
			}
		}
	}
	return p
}
