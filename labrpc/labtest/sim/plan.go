package sim

import (
	"fmt"
	"sync"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/trace"
)

// A Plan describes a run as data, so that a failure can be saved, replayed and shrunk (reduced to
// a smaller run). In [Config.Plan], it overrides the choices that the scenario would make.
type Plan struct {
	Nodes  int            // the number of machines; 0 means the scenario's default
	Sizes  map[string]int // overrides size parameters, such as the number of files
	Until  time.Duration  // the time at which the run ends; 0 lets the scenario finish
	Faults fault.Schedule // replaces the faults that the scenario injects
	Varied bool           // whether the scenario may choose its setup at random

	// Played is true if a [Player] replays Ops in place of the scenario. Otherwise the scenario
	// runs, drives its own clients and causes its own faults.
	Played bool
	// Ops lists the clients' requests. It is empty unless Played is true.
	Ops []Operation
}

// A Player replays the clients' requests of a saved run. It creates and starts the given number of
// machines, or the scenario's default number if nodes is 0. It returns a function that performs
// one operation. That function is called on a new actor at the time of each operation.
//
// Shrinking may remove any fault or operation, so a Player must check only properties that hold in
// every run, such as invariants and linearizability.
type Player func(w *World, nodes int) (do func(a *Actor, op Operation))

// InTurn builds the function that a [Player] returns. That function queues the operations of each
// client, and passes them to do one at a time, in order. [Operation.Node] names the client.
// newClient is called once for each client, before the client's first operation.
func InTurn[C any](newClient func(name string) C,
	do func(a *Actor, c C, op Operation)) func(*Actor, Operation) {
	type clientQueue struct {
		client  C
		waiting []Operation // waiting[0] is in progress
	}
	var mu sync.Mutex
	queues := map[string]*clientQueue{}
	return func(a *Actor, op Operation) {
		if a != nil {
			a.newOwner(op.Node, nil) // Attribute this goroutine and its delays to the client.
		}
		mu.Lock()
		queue := queues[op.Node]
		if queue == nil {
			queue = &clientQueue{client: newClient(op.Node)}
			queues[op.Node] = queue
		}
		queue.waiting = append(queue.waiting, op)
		if len(queue.waiting) > 1 { // The actor that is performing waiting[0] will also perform op.
			mu.Unlock()
			return
		}
		for len(queue.waiting) > 0 {
			next := queue.waiting[0]
			mu.Unlock()
			do(a, queue.client, next)
			mu.Lock()
			queue.waiting = queue.waiting[1:]
		}
		mu.Unlock()
	}
}

// play replays the operations of the run's plan. It runs in place of the scenario.
func (w *World) play(player Player) {
	do := player(w, w.config.Plan.Nodes)
	for i, op := range InOrder(w.config.Plan.Ops) {
		w.Go(fmt.Sprintf("client/%06d", i), func(a *Actor) {
			a.Sleep(max(0, op.At-w.Now()))
			call := w.describeOperation(op)
			w.Record(Event{Kind: trace.KindAsked, Node: op.Node, Text: op.String(), Words: &call})
			do(a, op)
		})
	}
	w.Sleep(max(0, w.config.Plan.Until-w.Now()) + time.Second) // Outlast Until, which ends the run.
}

// DescribeOperations adds a function that words operations of a replayed case for the timeline. A
// [Player] may call it before it returns. An operation for which all such functions return "" is
// shown by its name and its argument, as in Put("x", "a").
func (w *World) DescribeOperations(describe func(Operation) string) {
	w.replay.describers = append(w.replay.describers, describe)
}

// describeOperation shows op as a call.
func (w *World) describeOperation(op Operation) contract.Message {
	for _, describe := range w.replay.describers {
		if call := describe(op); call != "" {
			return contract.Verbatim(call)
		}
	}
	return contract.Verbatim(wording.Request(op.Op, op.Arg))
}

// Size declares a named size parameter of the scenario, such as the number of machines or files,
// and returns its value. The value is n, unless the run's plan overrides it. Shrinking may reduce
// the value to as little as 1, and the scenario's checks must still hold then.
func (w *World) Size(name string, n int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.config.Plan != nil && w.config.Plan.Sizes[name] > 0 {
		n = w.config.Plan.Sizes[name]
	}
	w.replay.sizes[name] = n
	return n
}

// Varies reports whether the scenario may choose its setup at random, such as whether servers take
// snapshots. It is false only when replaying a plan without [Plan.Varied]. Such a plan may date
// from a release in which the scenario had only one setup, and must be replayed with that setup.
// The result is stored in any plan that is saved from this run.
func (w *World) Varies() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.replay.varied = w.config.Plan == nil || w.config.Plan.Varied
	return w.replay.varied
}
