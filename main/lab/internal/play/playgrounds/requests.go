package playgrounds

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play"
)

// requests are two clients of a service, which a suite's player drives, and what they were told.
type requests struct {
	player func(*sim.Actor, sim.Operation)
	all    []*request
	latest map[string]*request // by client
	busy   map[string]bool     // by client
}

type request struct {
	client, asked string
	reads         bool
	answer        *play.Cell // nil until there is one
}

var clients = []string{"client/0", "client/1"}

// newRequests takes requests and answers from the history. read returns the value in an answer.
func newRequests(g *play.Playground, player func(*sim.Actor, sim.Operation),
	read func(answer any) string) *requests {
	r := &requests{player: player, latest: map[string]*request{}, busy: map[string]bool{}}
	g.OnEvent(func(e sim.Event) {
		switch q := r.latest[e.Node]; e.Kind {
		case trace.KindInvoke:
			q = &request{client: e.Node, asked: fmt.Sprint(e.State)}
			r.all = append(r.all, q)
			r.latest[e.Node] = q
			q.reads = e.State.(interface{ ReadOnly() bool }).ReadOnly()
			if q.reads {
				q.asked = strings.TrimSuffix(q.asked, ` ""`) // it has no value
			}
		case trace.KindReturn:
			q.answer = &play.Cell{Text: play.Say("play.requests.done")}
			if q.reads {
				q.answer = &play.Cell{Literal: fmt.Sprintf("%q", read(e.State))}
			}
		}
	})
	return r
}

func asText(answer any) string { return fmt.Sprint(answer) }

// ask has a client make a request, and waits for the answer.
func (r *requests) ask(a *sim.Actor, client, op string, arg map[string]any) {
	if r.busy[client] { // with another action of this instant
		return
	}
	r.busy[client] = true
	text, _ := json.Marshal(arg) // of texts and numbers
	r.player(a, sim.Operation{Op: op, Node: client, Arg: text})
	r.busy[client] = false
}

func (r *requests) do(actor *sim.Actor, a play.Action) { r.ask(actor, a.Node, a.Op, a.Arg) }

// refuse lets only clients ask, each for one thing at a time.
func (r *requests) refuse(a play.Action) *play.Text {
	switch {
	case !slices.Contains([]string{"get", "put", "append", "fill", "read", "write"}, a.Op):
		return nil
	case !slices.Contains(clients, a.Node):
		return play.Say("play.requests.no-client", "node", a.Node)
	case r.busy[a.Node]:
		return play.Say("play.requests.busy", "node", a.Node)
	}
	return nil
}

func (r *requests) describe(n *play.Node) {
	if r.busy[n.ID] {
		n.Role, n.Tone = "play.requests.waits", "busy"
	}
}

// panel lists the latest requests, the newest first.
func (r *requests) panel() play.Panel {
	const most = 8
	p := play.Table("play.requests", "client", "request", "answer")
	for _, q := range slices.Backward(r.all[max(0, len(r.all)-most):]) {
		answer := cmp.Or(q.answer, &play.Cell{Text: play.Say("play.requests.waits")})
		p.Rows = append(p.Rows, append(play.Literals(q.client, q.asked), *answer))
	}
	return p
}

// playerOf returns the player of one of a suite's scenarios, with its machines started.
func playerOf(g *play.Playground, s *labtest.Suite, scenario string,
	nodes int) func(*sim.Actor, sim.Operation) {
	i := slices.IndexFunc(s.Scenarios,
		func(sc labtest.Scenario) bool { return sc.Name == scenario })
	return s.Scenarios[i].Play(g.World, nodes)
}
