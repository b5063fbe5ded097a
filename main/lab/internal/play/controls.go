package play

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play/catalog"
)

// A view is the world at one hold, as far as it decides which controls apply.
type view struct {
	*Playground
	names   []string
	flights map[string]labrpc.Event // by ID
}

// refuse says why an action is impossible now, or returns nil. The arguments may be missing.
func (v *view) refuse(c *catalog.Control, a Action) *Text {
	named := []string{a.Node}
	for _, f := range c.Fields {
		if f.Kind == catalog.OneNode && a.Arg != nil {
			named = append(named, a.Text(f.Name))
		}
		named = append(named, a.Nodes(f.Name)...)
	}
	if c.On != catalog.Node {
		named = named[1:]
	}
	for _, name := range named {
		if !slices.Contains(v.names, name) {
			return Say("play.error.node", "node", short(name))
		}
	}
	if _, ok := v.flights[a.Message]; !ok && c.On == catalog.Message {
		return Say("play.error.message", "message", short(a.Message))
	}
	if !v.applies(a) {
		return Say("play.error.now", "op", a.Op)
	}
	if v.lab.Refuse != nil {
		return v.lab.Refuse(a)
	}
	return nil
}

// applies reports whether a built-in control would change something.
func (v *view) applies(a Action) bool {
	m := v.Machine(a.Node)
	switch a.Op {
	case "crash":
		return m != nil && m.Up()
	case "restart":
		return m != nil && !m.Up()
	case "pause":
		return m != nil && m.Up() && !m.Paused()
	case "resume":
		return m != nil && m.Up() && m.Paused()
	case "timeout":
		return m != nil && !m.Paused() && v.timer(m) != nil
	case "isolate":
		return !v.cuts.has(a.Node, a.Node)
	case "rejoin":
		return v.cuts.has(a.Node, "")
	case "cut":
		to := a.Text("to")
		return to == "" || (to != a.Node && !v.cuts.has(a.Node, to))
	case "partition":
		return len(a.Nodes("side")) < len(v.names)
	}
	return true
}

// selfEvident are the controls that have events of their own.
var selfEvident = []string{"crash", "restart", "pause", "resume", "isolate", "rejoin", "cut",
	"partition", "heal"}

// perform begins an action, the n-th. It is called during a hold.
func (g *Playground) perform(n int, a Action) {
	if !slices.Contains(selfEvident, a.Op) {
		g.Record(sim.Event{Kind: trace.KindAsked, Node: a.Node, Text: a.operation().String()})
	}
	verdict, ok := map[string]labrpc.Verdict{"drop": {Drop: true}, "duplicate": {Duplicates: 1},
		"delay": {Delay: time.Duration(a.Int("ms")) * time.Millisecond}}[a.Op]
	if ok {
		if m, ok := g.Message(a.Message); ok {
			g.Net().Intercept(m, verdict)
		}
		return
	}
	g.Go(fmt.Sprintf("client/%06d", n), func(actor *sim.Actor) { g.Act(actor, a) })
}

// Act performs an action on a node or on the world. A lab may call it to set a scene.
func (g *Playground) Act(actor *sim.Actor, a Action) {
	switch m := g.Machine(a.Node); a.Op {
	case "crash":
		m.Crash(disk.Lose)
	case "restart":
		m.Start()
	case "pause":
		m.Pause()
	case "resume":
		m.Resume()
	case "timeout":
		g.timeOut(actor, m)
	case "isolate":
		g.cuts.add(g, a.Node, a.Node,
			fault.Fault{Kind: fault.KindIsolate, Nodes: []string{a.Node}})
	case "cut":
		to := a.Text("to")
		g.cuts.add(g, a.Node, to,
			fault.Fault{Kind: fault.KindPartition, Groups: [][]string{{a.Node}, {to}}})
	case "partition":
		side := a.Nodes("side")
		v, _ := g.look()
		rest := slices.DeleteFunc(v.names, func(n string) bool { return slices.Contains(side, n) })
		g.cuts.end(func(c cut) bool { return c.a == "" })
		g.cuts.add(g, "", "",
			fault.Fault{Kind: fault.KindPartition, Groups: [][]string{side, rest}})
	case "rejoin":
		g.cuts.end(func(c cut) bool { return c.a == a.Node || c.b == a.Node })
	case "heal":
		g.cuts.end(func(cut) bool { return true })
	default:
		g.lab.Do(actor, a)
	}
}

// timeOut makes a machine's timer fire, by moving the machine's clock forward.
func (g *Playground) timeOut(actor *sim.Actor, m *sim.Machine) {
	var d time.Duration
	if g.lab.Leap != nil {
		d = g.lab.Leap(m.Name())
	}
	if t := g.timer(m); d == 0 && t != nil {
		d = time.Duration(float64(t.Due-g.Now()) * m.Process().Pace())
	}
	for _, alarm := range g.live.Alarms(m.Process()) {
		alarm.Leap(d)
		actor.Yield() // one loop at a time
	}
}

// timer returns the timer of a machine's first loop that has one, or nil.
func (g *Playground) timer(m *sim.Machine) *Timer {
	for _, alarm := range g.live.Alarms(m.Process()) {
		if at, due, ok := alarm.Set(); ok && m.Up() {
			return &Timer{From: g.live.Time(at), Due: g.live.Time(due)}
		}
	}
	return nil
}

// Message returns a message in flight. Call it only while the world stands still, or first thing
// in [Lab.Do].
func (g *Playground) Message(id string) (labrpc.Event, bool) {
	for _, m := range g.Net().InFlight() {
		if idOf(m) == id {
			return m, true
		}
	}
	return labrpc.Event{}, false
}

// idOf names a message by its call, as in "request 12 raft/0 raft/1".
func idOf(m labrpc.Event) string {
	what := "request"
	if m.Reply {
		what = "reply"
	}
	id := fmt.Sprintf("%s %d %s %s", what, m.N, m.From, m.To)
	if m.Copy > 0 {
		id += fmt.Sprint(" copy ", m.Copy)
	}
	return id
}

// cuts are the faults of the network that the controls have begun.
type cuts struct {
	mu  sync.Mutex
	all []cut
}

// A cut is between a and b. If they are equal, it isolates that node. If they are "", it is the
// partition.
type cut struct {
	a, b string
	end  func()
}

func (cs *cuts) add(g *Playground, a, b string, f fault.Fault) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	cs.all = append(cs.all, cut{a, b, g.live.Begin(f)})
}

// has reports whether there is a cut between a and b; b may be "" for anybody.
func (cs *cuts) has(a, b string) bool {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	return slices.ContainsFunc(cs.all, func(c cut) bool {
		return (c.a == a && (b == "" || c.b == b)) || (c.b == a && (b == "" || c.a == b))
	})
}

func (cs *cuts) end(which func(cut) bool) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	cs.all = slices.DeleteFunc(cs.all, func(c cut) bool {
		if which(c) {
			c.end()
		}
		return which(c)
	})
}
