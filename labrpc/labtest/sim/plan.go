package sim

import (
	"fmt"
	"sync"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
)

// A Plan describes a run as data. Shrinking edits plans, and case files store them. With
// [Config.Plan], it overrides the choices that the scenario would make.
type Plan struct {
	Nodes  int            // how many machines there are; 0 means as many as the scenario has
	Sizes  map[string]int // replace those of the scenario: see World.Size
	Until  time.Duration  // when the run ends; 0 means when the scenario does
	Faults fault.Schedule // replace those that the scenario injects
	Varied bool           // the seed decides the setup: see World.Varies

	// Played says that clients ask for Ops, by the scenario's [Player]. Otherwise the scenario
	// drives its clients and causes its own faults, and there are no Ops.
	Played bool
	Ops    []Operation
}

// Player sets up a scenario's world with the given number of machines, or as many as the scenario
// has if nodes is 0, and starts them. It returns a function that performs one operation that a
// client asked for, as [World.Asks] noted it. That function runs at the operation's time, on an
// actor of its own.
//
// Parts of the faults and operations may be missing. So a Player checks only what holds in any
// world, such as invariants and linearizability.
type Player func(w *World, nodes int) (do func(a *Actor, op Operation))

// InTurn returns the function of a [Player] whose clients do one operation at a time, in the order
// in which they asked for them. An operation's client is its Node; client makes it when its first
// operation comes.
func InTurn[C any](client func(name string) C,
	do func(a *Actor, c C, op Operation)) func(*Actor, Operation) {
	type turn struct {
		client  C
		waiting []Operation // the first of them is in progress
	}
	var mu sync.Mutex
	turns := map[string]*turn{}
	return func(a *Actor, op Operation) {
		if a != nil {
			a.newOwner(op.Node, nil) // stalls name the client
		}
		mu.Lock()
		t := turns[op.Node]
		if t == nil {
			t = &turn{client: client(op.Node)}
			turns[op.Node] = t
		}
		t.waiting = append(t.waiting, op)
		if len(t.waiting) > 1 { // the actor of the first waiting operation will do this one, too
			mu.Unlock()
			return
		}
		for len(t.waiting) > 0 {
			next := t.waiting[0]
			mu.Unlock()
			do(a, t.client, next)
			mu.Lock()
			t.waiting = t.waiting[1:]
		}
		mu.Unlock()
	}
}

// play is a scenario that plays the plan.
func (w *World) play(player Player) {
	do := player(w, w.config.Plan.Nodes)
	for i, op := range InOrder(w.config.Plan.Ops) {
		w.Go(fmt.Sprintf("client/%06d", i), func(a *Actor) {
			a.Sleep(max(0, op.At-w.Now()))
			w.Record(Event{Kind: trace.KindAsked, Node: op.Node, Text: op.String()})
			do(a, op)
		})
	}
	w.Sleep(max(0, w.config.Plan.Until-w.Now()) + time.Second) // the plan ends it
}

// Size returns how large something in the scenario is, normally n: the number of machines, say, or
// the amount of work. Shrinking may replace it by a smaller number, at least 1, so everything that
// the scenario checks must hold for that, too.
func (w *World) Size(name string, n int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.config.Plan != nil && w.config.Plan.Sizes[name] > 0 {
		n = w.config.Plan.Sizes[name]
	}
	w.replay.sizes[name] = n
	return n
}

// Varies reports whether the seed may decide the scenario's setup, such as whether servers take
// snapshots. It is false only in a plan that is not [Plan.Varied]. So a case that was saved before
// its scenario had several setups keeps the one in which it failed.
func (w *World) Varies() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.replay.varied = w.config.Plan == nil || w.config.Plan.Varied
	return w.replay.varied
}
