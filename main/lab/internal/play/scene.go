package play

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/main/lab/internal/play/catalog"
)

// Scene is the world at one instant.
type Scene struct {
	Nodes    []Node      `json:"nodes"`
	Messages []Flight    `json:"messages"`
	Cuts     [][2]string `json:"cuts"` // links that carry nothing, from and to
	Panels   []Panel     `json:"-"`
	Extra    any         `json:"extra,omitempty"`
	// Unchecked is what the checks don't cover. If there is any, never say that all of them hold.
	Unchecked []*Text `json:"unchecked,omitempty"`
	Warnings  []*Text `json:"warnings,omitempty"` // see Lab
}

// mostFlights bounds the messages of a scene. The user's code may send thousands at once.
const mostFlights = 500

// Node is a machine or a client.
type Node struct {
	ID     string   `json:"id"`
	Group  string   `json:"group"` // by default, the ID up to its last slash
	Client bool     `json:"client"`
	State  string   `json:"state"`          // up, down or paused
	Role   string   `json:"role,omitempty"` // the key of a text
	Tone   string   `json:"tone,omitempty"` // lead, busy or bad
	Lines  []*Text  `json:"lines,omitempty"`
	Timer  *Timer   `json:"timer,omitempty"`
	Can    []string `json:"can"`             // the controls that apply to it
	Facts  any      `json:"facts,omitempty"` // of the user's own Raft: a raftplay.State
}

// Timer runs down.
type Timer struct {
	From time.Duration `json:"from"`
	Due  time.Duration `json:"due"`
}

// Flight is a message on its way.
type Flight struct {
	ID     string          `json:"id"`
	Seq    int             `json:"seq"`  // of the event that sent it
	From   string          `json:"from"` // the server, for a reply
	To     string          `json:"to"`
	Method string          `json:"method"`
	Reply  bool            `json:"reply"`
	Copy   int             `json:"copy"`
	Sent   time.Duration   `json:"sent"`
	Due    time.Duration   `json:"due"`
	Held   bool            `json:"held"` // it waits at the end of its link
	Says   json.RawMessage `json:"says,omitempty"`
	Can    []string        `json:"can"`
}

// names lists the machines, and then the clients.
func (g *Playground) names() (names []string) {
	for _, m := range g.Machines() {
		names = append(names, m.Name())
	}
	clients := g.lab.Clients
	if clients == nil {
		clients = g.live.Names
	}
	return withNew(names, clients()...)
}

// withNew appends those names that the list lacks.
func withNew(list []string, names ...string) []string {
	for _, name := range names {
		if !slices.Contains(list, name) {
			list = append(list, name)
		}
	}
	return list
}

// look returns the view of this hold, and the messages in flight.
func (g *Playground) look() (*view, []labrpc.Event) {
	v := &view{Playground: g, names: g.names(), flights: map[string]labrpc.Event{}}
	flights := g.Net().InFlight()
	for _, m := range flights {
		v.flights[idOf(m)] = m
		v.names = withNew(v.names, m.From, m.To)
	}
	return v, flights
}

// scene describes the world during a hold.
func (g *Playground) scene(controls []catalog.Control) *Scene {
	v, flights := g.look()
	can := func(on catalog.Target, a Action) []string {
		ops := []string{}
		for i, c := range controls {
			a.Op = c.Op
			if c.On == on && v.refuse(&controls[i], a) == nil {
				ops = append(ops, c.Op)
			}
		}
		return ops
	}
	s := &Scene{Messages: []Flight{}, Cuts: [][2]string{}}
	for _, name := range v.names {
		n := g.node(name)
		n.Can = can(catalog.Node, Action{Node: name})
		s.Nodes = append(s.Nodes, n)
		for _, to := range v.names {
			if to != name && g.Cut(name, to) {
				s.Cuts = append(s.Cuts, [2]string{name, to})
			}
		}
	}
	for _, m := range flights[:min(len(flights), mostFlights)] {
		left := g.recorder.departure(call{m.From, m.To, m.N}, m.Copy)
		f := Flight{ID: idOf(m), Seq: left.seq, From: m.From, To: m.To, Method: m.Method,
			Reply: m.Reply, Copy: m.Copy, Sent: left.at, Due: g.Now(), Held: m.Kind == labrpc.Held,
			Says: content(&m)}
		f.Can = can(catalog.Message, Action{Message: f.ID})
		if m.Reply {
			f.From, f.To = f.To, f.From
		}
		if !f.Held {
			f.Due = g.live.Time(m.Due)
		}
		s.Messages = append(s.Messages, f)
	}
	slices.SortStableFunc(s.Messages, func(a, b Flight) int { return cmp.Compare(a.Seq, b.Seq) })
	if g.lab.Panels != nil {
		s.Panels = g.lab.Panels()
	}
	if g.lab.Extra != nil {
		s.Extra = g.lab.Extra()
	}
	if g.lab.Unchecked != nil {
		s.Unchecked = g.lab.Unchecked()
	}
	if g.lab.Warnings != nil {
		s.Warnings = g.lab.Warnings()
	}
	return s
}

func (g *Playground) node(name string) Node {
	n := Node{ID: name, Group: name, Client: fault.IsClient(name), State: "up"}
	if i := strings.LastIndexByte(name, '/'); i > 0 {
		n.Group = name[:i]
	}
	if m := g.Machine(name); m != nil {
		n.Timer = g.timer(m)
		if !m.Up() {
			n.State = "down"
		} else if m.Paused() {
			n.State = "paused"
		}
	}
	if g.lab.Node != nil {
		g.lab.Node(&n)
	}
	return n
}
