package linear

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"
)

// A search is what porcupine has found out about a history.
type search struct {
	result porcupine.CheckResult
	info   porcupine.LinearizationInfo // only if orders were asked for
	pruned bool                        // partial orders lack the open operations that nobody saw
}

// orders returns the partial linearizations that a search has found, complete ones included.
func (s search) orders() (orders [][]porcupine.Operation) {
	for _, order := range slices.Concat(s.info.PartialLinearizationsOperations()...) {
		if s.pruned {
			order = restored(order)
		}
		unmarkTies(order)
		orders = append(orders, order)
	}
	slices.SortFunc(orders, func(a, b []porcupine.Operation) int { // porcupine has them in a map
		return slices.CompareFunc(a, b, func(x, y porcupine.Operation) int {
			return cmp.Or(cmp.Compare(x.Call, y.Call), cmp.Compare(x.ClientId, y.ClientId),
				cmp.Compare(x.Return, y.Return))
		})
	})
	return orders
}

// With more than fewOpen open operations, either search can be the faster one by far. So they take
// turns, with four times as many steps in each round. Counting steps, and not time, makes the same
// search win on every machine. If neither wins, the plain search gets the remaining time.
const (
	fewOpen    = 4
	firstSteps = 200 // per operation
	mostSteps  = 4_000_000
)

// refusalsPerStep is how many illegal steps of the pruned search count as one. It refuses each
// pair of open writes at each point of a history, which is quick and takes no memory.
const refusalsPerStep = 16

// search looks for a linearization of each part. With orders, it keeps the longest ones.
func (c *checker) search(parts [][]porcupine.Operation, orders bool) search {
	if marked, found := markTies(parts); found {
		return c.keepingTies().searchBothWays(marked, orders)
	}
	return c.searchBothWays(parts, orders)
}

// searchBothWays runs the plain search, and the pruned one if there are many open operations.
func (c *checker) searchBothWays(parts [][]porcupine.Operation, orders bool) search {
	all := slices.Concat(parts...)
	if countOpen(all) <= fewOpen {
		return c.askByWindows(c.model, c.model, parts, orders)
	}
	for steps := int64(firstSteps * len(all)); ; steps *= 4 {
		if s, ok := c.askFor(steps, 1, c.model, parts, orders); ok {
			return s
		}
		if s, ok := c.pruned(steps, parts, orders); ok {
			return s
		}
		if 4*steps > mostSteps {
			return c.askByWindows(c.model, c.model, parts, orders)
		}
	}
}

// ask runs porcupine until the deadline.
func (c *checker) ask(model porcupine.Model, parts [][]porcupine.Operation, orders bool) search {
	model.Partition = func([]porcupine.Operation) [][]porcupine.Operation { return parts }
	left := time.Until(c.deadline)
	if left <= 0 || c.aborted.Err() != nil {
		return search{result: porcupine.Unknown}
	}
	done := make(chan search, 1)
	go func() {
		var s search
		if orders {
			s.result, s.info = porcupine.CheckOperationsVerbose(model, nil, left)
		} else {
			s.result = porcupine.CheckOperationsTimeout(model, nil, left)
		}
		done <- s
	}()
	select {
	case s := <-done:
		return s
	case <-c.aborted.Done():
		return search{result: porcupine.Unknown}
	}
}

// askFor is askByWindows with a limit on the steps. A comparison of two states counts as one, and
// so do perStep illegal steps. ok is false if the search needs more.
func (c *checker) askFor(steps, perStep int64, model porcupine.Model,
	parts [][]porcupine.Operation, orders bool) (s search, ok bool) {
	var left atomic.Int64 // in illegal steps
	left.Store(steps * perStep)
	unlimited := model
	step := model.StepContext
	equal := model.Equal
	model.StepContext = func(ctx context.Context, state, input, output any) (bool, any) {
		if left.Add(-1) < 0 {
			return false, nil // without any legal step, porcupine soon ends
		}
		legal, next := step(ctx, state, input, output)
		if legal {
			left.Add(1 - perStep)
		}
		return legal, next
	}
	model.Equal = func(a, b any) bool {
		left.Add(-perStep)
		return equal(a, b)
	}
	s = c.askByWindows(unlimited, model, parts, orders)
	return s, left.Load() >= 0
}

func isOpen(op porcupine.Operation) bool { return op.Output == Unknown{} }

func countOpen(ops []porcupine.Operation) (n int) {
	for _, op := range ops {
		if isOpen(op) {
			n++
		}
	}
	return n
}

// lastAnswer is the input of an operation that the pruned search adds after all answers.
type lastAnswer struct{}

// optional is the output of an open operation that may come after lastAnswer.
type optional struct{}

// withLastAnswer returns a part as the pruned search needs it. The added operation changes no
// constraint among the others.
func withLastAnswer(part []porcupine.Operation) []porcupine.Operation {
	part = slices.Clone(part)
	lastCall := int64(math.MinInt64)
	for _, op := range part {
		lastCall = max(lastCall, op.Call)
	}
	for i, op := range part {
		if isOpen(op) && op.Return >= lastCall { // a Partition may have set an earlier end
			part[i].Output, part[i].Return = optional{}, math.MaxInt64
		}
	}
	return append(part, porcupine.Operation{Input: lastAnswer{}, Call: math.MaxInt64 - 1,
		Return: math.MaxInt64 - 1})
}

// restored returns an order with the outputs of the history, and without lastAnswer. From a
// partial order, it drops the open operations at the end, which were only an attempt.
func restored(order []porcupine.Operation) []porcupine.Operation {
	if i := slices.IndexFunc(order,
		func(op porcupine.Operation) bool { return op.Input == lastAnswer{} }); i >= 0 {
		order = slices.Delete(order, i, i+1)
	} else {
		for len(order) > 0 && order[len(order)-1].Output == (optional{}) {
			order = order[:len(order)-1]
		}
	}
	for i, op := range order {
		if op.Output == (optional{}) {
			order[i].Output = Unknown{}
		}
	}
	return order
}

// A position is a state of the pruned search.
type position struct {
	state  any  // the model's
	unseen bool // the last step was an open operation, which the next step must depend on
	before any  // if unseen, the state before that step
	ended  bool // lastAnswer has passed
}

// pruned is a search in which open operations that nobody saw, such as overwritten writes, don't
// double the work. It puts an open operation before the last answer only if it changes the state,
// and if the next step would be illegal or lead to another state without it. All others come at the
// end.
//
// Each order that it finds is one of the plain search. And if there is any order, it finds one: an
// open operation that breaks the rule can move to the end, and all steps stay legal. That takes a
// model that accepts [Unknown] in any state, so ok is false if the model refuses it at the end,
// or if the steps run out.
func (c *checker) pruned(steps int64, parts [][]porcupine.Operation,
	orders bool) (s search, ok bool) {
	var refused atomic.Bool
	model := porcupine.Model{
		Init: func() any { return position{state: c.model.Init()} },
		StepContext: func(ctx context.Context, state, input, output any) (bool, any) {
			if refused.Load() {
				return false, nil
			}
			from := state.(position)
			to, legal := c.advance(ctx, from, input, output)
			if !legal {
				refused.CompareAndSwap(false, from.ended)
				return false, nil
			}
			return true, to
		},
		Equal: func(a, b any) bool {
			p, q := a.(position), b.(position)
			return p.ended == q.ended && p.unseen == q.unseen && c.model.Equal(p.state, q.state) &&
				(!p.unseen || c.model.Equal(p.before, q.before))
		},
		Hash: func(p any) uint64 { return c.model.Hash(p.(position).state) },
	}
	parts = slices.Clone(parts)
	for i := range parts {
		parts[i] = withLastAnswer(parts[i])
	}
	s, ok = c.askFor(steps, refusalsPerStep, model, parts, orders)
	s.pruned = true
	return s, ok && !refused.Load()
}

// advance takes a step of the pruned search.
func (c *checker) advance(ctx context.Context, from position,
	input, output any) (to position, legal bool) {
	if input == (lastAnswer{}) {
		return position{state: from.state, ended: true}, true
	}
	open := output == optional{}
	if open {
		output = Unknown{}
	}
	legal, next := c.model.StepContext(ctx, from.state, input, output)
	if !legal || from.ended {
		return position{state: next, ended: from.ended}, legal
	}
	if open && c.same(from.state, next) {
		return to, false
	}
	if from.unseen {
		legal, without := c.model.StepContext(ctx, from.before, input, output)
		if legal && c.same(without, next) {
			return to, false
		}
	}
	if open {
		return position{state: next, unseen: true, before: from.state}, true
	}
	return position{state: next}, true
}
