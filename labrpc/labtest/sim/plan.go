package sim

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/jsonl"
	"6.824/labrpc/labtest/trace"
)

// Plan is a run as data, to be run again instead of the scenario as it is.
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

// Operation is one thing that a client asked of a machine. The suite defines what Op and Arg mean.
type Operation struct {
	At   time.Duration   // since the world began
	Op   string          // the request
	Node string          // the machine or the client, "" if it does not matter
	Arg  json.RawMessage // the argument, nil if there is none
}

// operationJSON is an Operation as written.
type operationJSON struct {
	At   string          `json:"at"`
	Op   string          `json:"op"`
	Node string          `json:"node,omitempty"`
	Arg  json.RawMessage `json:"arg,omitempty"`
}

// MarshalJSON writes o as one object, its time as Go formats durations.
func (o Operation) MarshalJSON() ([]byte, error) {
	return jsonl.Marshal(operationJSON{o.At.String(), o.Op, o.Node, o.Arg})
}

// UnmarshalJSON reads what MarshalJSON writes. Unknown and missing fields are errors.
func (o *Operation) UnmarshalJSON(b []byte) error {
	var j operationJSON
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(&j); err != nil {
		return err
	}
	at, err := time.ParseDuration(j.At)
	if err != nil || at < 0 {
		return fmt.Errorf(`"at" must be a time such as "1.5s", not %q`, j.At)
	}
	if j.Op == "" {
		return fmt.Errorf(`an operation needs "op"`)
	}
	*o = Operation{at, j.Op, j.Node, j.Arg}
	return nil
}

// String returns o as one readable line, without its time.
func (o Operation) String() string {
	text := o.Op
	if len(o.Arg) > 0 {
		arg := string(o.Arg)
		if len(arg) > 60 {
			arg = fmt.Sprintf("%.57s… (%d bytes)", arg, len(o.Arg))
		}
		text += " " + arg
	}
	return text
}

// InOrder sorts operations by time, and those of one instant by content: the scheduler decides
// which of them was noted first.
func InOrder(ops []Operation) []Operation {
	return slices.SortedStableFunc(slices.Values(ops), func(a, b Operation) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Node, b.Node),
			cmp.Compare(a.Op, b.Op), bytes.Compare(a.Arg, b.Arg))
	})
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
			a.own(op.Node, nil) // stalls name the client
		}
		mu.Lock()
		t := turns[op.Node]
		if t == nil {
			t = &turn{client: client(op.Node)}
			turns[op.Node] = t
		}
		t.waiting = append(t.waiting, op)
		for first := len(t.waiting) == 1; first && len(t.waiting) > 0; t.waiting = t.waiting[1:] {
			next := t.waiting[0]
			mu.Unlock()
			do(a, t.client, next)
			mu.Lock()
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
	w.script.sizes[name] = n
	return n
}

// Varies reports whether the seed may decide the scenario's setup, such as whether servers take
// snapshots. It is false only in a plan that is not [Plan.Varied]. So a case that was saved before
// its scenario had several setups keeps the one in which it failed.
func (w *World) Varies() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.script.varied = w.config.Plan == nil || w.config.Plan.Varied
	return w.script.varied
}
