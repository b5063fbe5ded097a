package protocol

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/generals"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/step"
)

// The Byzantine generals decide once, in rounds, without a service and its clients.
var (
	// Oral is OM(m), with as many generals as it takes.
	Oral = Protocol{Name: "om", Least: 4, Largest: 10, Limit: 13,
		Lies: quorum.ByzantineFaults, Attacks: []Attack{equivocate, misquote},
		DecideOnce: loyal(oral), Executes: is[generals.Decided],
		Formula: "(n-1)+(n-1)(n-2)+…",
		Messages: func(n int) (sum float64) {
			for k, paths := 0, 1.; k <= quorum.ByzantineFaults(n); k++ {
				paths *= float64(n - 1 - k)
				sum += paths
			}
			return sum
		}}
	// Signed is SM(m), which tolerates any number of traitors that it has rounds for: here, almost
	// half of the generals.
	Signed = Protocol{Name: "sm", Least: 4, Lies: quorum.CrashFaults,
		Attacks:    []Attack{withhold(0), withhold(1), forge},
		DecideOnce: loyal(signed), Executes: is[generals.Decided],
		Formula:  "(n-1)²",
		Messages: func(n int) float64 { return float64((n - 1) * (n - 1)) }}
)

// round is just longer than a message takes.
const round = Delta + time.Microsecond

// A battle is one decision of the generals. General 0 commands, and orders ATTACK.
type battle struct {
	w        *sim.World
	m        int // how many traitors the algorithm has rounds for
	names    []string
	traitors []string
	keys     []*auth.Keys // nil if nobody signs
	tally    auth.Tally

	mu      sync.Mutex
	obeyed  map[generals.Order][]string // by the loyal lieutenants
	decided int                         // lieutenants, traitors too
	work    Work
}

func oral(w *sim.World, n int) *battle { return newBattle(w, n, quorum.ByzantineFaults(n)) }

func signed(w *sim.World, n int) *battle {
	b := newBattle(w, n, quorum.CrashFaults(n))
	b.keys = auth.NewKeys(n, 1)
	for _, k := range b.keys {
		k.Tally = &b.tally
	}
	return b
}

func newBattle(w *sim.World, n, m int) *battle {
	b := &battle{w: w, m: m, obeyed: map[generals.Order][]string{}}
	for id := range n {
		b.names = append(b.names, fmt.Sprintf("general/%d", id))
	}
	w.OnEvent(b.see)
	return b
}

// loyal returns the [Protocol].DecideOnce of an algorithm.
func loyal(algorithm func(*sim.World, int) *battle) func(*sim.World, int) Work {
	return func(w *sim.World, n int) Work {
		b := algorithm(w, n)
		b.start(nil, nil)
		return b.finish()
	}
}

// start starts the generals. lie returns what a traitor sends instead of a message.
func (b *battle) start(traitors []string, lie func(to step.ID, message any) any) {
	if b.traitors = traitors; len(traitors) > 0 {
		b.w.NoteFault(true, fault.Fault{Kind: fault.KindLie, Nodes: traitors})
	}
	for id, name := range b.names {
		cfg := generals.Config{ID: step.ID(id), Generals: len(b.names), Traitors: b.m,
			Round: round, Order: b.order}
		if b.keys != nil {
			cfg.Keys = b.keys[id]
		}
		b.w.AddMachine(name, func(p *sim.Process) (stop func()) {
			machine := agreetest.Connect(p, b.w, b.names, cfg.ID)
			if send := machine.Send; slices.Contains(traitors, name) {
				machine.Send = func(to step.ID, message any) { send(to, lie(to, message)) }
			}
			general, err := generals.Start(firstBattleOnly(machine), cfg)
			if err != nil {
				panic(err) // the world reports it
			}
			p.Serve(general)
			return general.Close
		}).Start()
	}
}

// firstBattleOnly drops the messages and reports of later battles: generals begin the next one at
// the instant in which they decide.
func firstBattleOnly(machine step.Config) step.Config {
	first := func(x any) bool {
		switch x := x.(type) {
		case *generals.Oral:
			return x.Battle == 0
		case *generals.Signed:
			return x.Battle == 0
		case generals.Ordered:
			return x.Battle == 0
		case generals.Decided:
			return x.Battle == 0
		}
		return true
	}
	filtered := machine
	filtered.Send = func(to step.ID, message any) {
		if first(message) {
			machine.Send(to, message)
		}
	}
	filtered.Observe = func(event any) {
		if first(event) {
			machine.Observe(event)
		}
	}
	return filtered
}

// order returns a commander's order. Before the second one is signed, it notes the work so far.
func (b *battle) order(number int) generals.Order {
	b.mu.Lock()
	defer b.mu.Unlock()
	if number == 1 {
		b.work = signatures(&b.tally)
	}
	return generals.Attack
}

func (b *battle) see(e sim.Event) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if d, ok := e.State.(generals.Decided); ok {
		b.decided++
		if !slices.Contains(b.traitors, e.Node) {
			b.obeyed[d.Order] = append(b.obeyed[d.Order], e.Node)
		}
	}
}

// finish waits for all decisions and checks interactive consistency (§1).
func (b *battle) finish() Work {
	Await(b.w, time.Second, "decision of every lieutenant", func() bool {
		b.mu.Lock()
		defer b.mu.Unlock()
		return b.decided == len(b.names)-1
	})
	b.mu.Lock()
	obeyed, work := b.obeyed, b.work
	b.mu.Unlock()
	who := func(o generals.Order) string { return strings.Join(obeyed[o], ", ") }
	army := fmt.Sprintf("%d of %d generals are traitors.", len(b.traitors), len(b.names))
	switch {
	case len(obeyed) > 1:
		b.w.FailCheck(sameOrder, "%s ATTACK is obeyed by %s, and RETREAT by %s.", army,
			who(generals.Attack), who(generals.Retreat))
	case len(obeyed) == 1 && who(generals.Attack) == "" &&
		!slices.Contains(b.traitors, b.names[0]):
		b.w.FailCheck(loyalOrder, "%s No loyal lieutenant obeys the loyal commander.", army)
	}
	return work
}
