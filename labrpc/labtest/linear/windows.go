package linear

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/anishathalye/porcupine"
)

// At each step, porcupine stores a bit for each operation, which is quadratic. So a long part is
// first searched a window of operations at a time. The last lookahead operations of a window's
// order are searched again with the next window, whose answers may need them in another order.
const window, lookahead = 1024, 128

// windowSteps bounds the search of a window, whose time is lost if a later one fails.
const windowSteps = 500 * window

// askByWindows is ask, but first tries the windows of long parts, with a model that does not use up
// the steps of the full search. As in porcupine, all parts run at once until one is illegal.
func (c *checker) askByWindows(forWindows, model porcupine.Model, parts [][]porcupine.Operation,
	orders bool) search {
	long := func(part []porcupine.Operation) bool { return len(part) > window }
	if orders || !slices.ContainsFunc(parts, long) {
		return c.ask(model, parts, orders)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var searches sync.WaitGroup
	defer searches.Wait()
	defer cancel()
	results := make(chan search, len(parts))
	for i, part := range parts {
		searches.Go(func() {
			if long(part) && c.fitsByWindows(until(ctx, forWindows), part) {
				results <- search{result: porcupine.Ok}
			} else {
				results <- c.ask(until(ctx, model), parts[i:i+1], false)
			}
		})
	}
	for range parts {
		if s := <-results; s.result != porcupine.Ok {
			return s
		}
	}
	return search{result: porcupine.Ok}
}

// until returns a model that has no legal step after ctx has ended.
func until(ctx context.Context, model porcupine.Model) porcupine.Model {
	step := model.StepContext
	model.StepContext = func(inner context.Context, state, input, output any) (bool, any) {
		if ctx.Err() != nil {
			return false, nil
		}
		return step(inner, state, input, output)
	}
	return model
}

// A path is a state of the model, and the order of a window's operations that led to it.
type path struct {
	state      any
	op, length int // the index of the last operation; the number of operations
	before     *path
}

// fitsByWindows reports whether it has found a linearization of a long part. False proves nothing,
// since it never revises the order of an earlier window.
func (c *checker) fitsByWindows(model porcupine.Model, part []porcupine.Operation) bool {
	part = slices.Clone(part)
	slices.SortStableFunc(part,
		func(a, b porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) })
	for len(part) > window {
		p := c.pathToLast(model, part[:window])
		if p == nil || p.length < 2*lookahead {
			return false
		}
		for range lookahead {
			p = p.before
		}
		state := p.state
		placed := [window]bool{}
		model.Init = func() any { return state }
		for ; p.length > 0; p = p.before {
			placed[p.op] = true
		}
		first := window
		for i, op := range slices.Backward(part[:window]) {
			if !placed[i] {
				first--
				part[first] = op
			}
		}
		part = part[first:]
	}
	s, _ := c.askFor(windowSteps, 1, model, [][]porcupine.Operation{part}, false)
	return s.result == porcupine.Ok
}

// pathToLast returns a legal order that has all operations which return before the last one is
// called, and perhaps others. It returns nil if it finds none.
func (c *checker) pathToLast(model porcupine.Model, ops []porcupine.Operation) *path {
	ops, inputs := slices.Clone(ops), make([]any, len(ops))
	for i := range ops {
		inputs[i], ops[i].Input = ops[i].Input, i
	}
	var found *path
	tracing := porcupine.Model{
		Init:  func() any { return &path{state: model.Init()} },
		Equal: func(a, b any) bool { return model.Equal(a.(*path).state, b.(*path).state) },
		Hash:  func(p any) uint64 { return model.Hash(p.(*path).state) },
		StepContext: func(ctx context.Context, state, input, output any) (bool, any) {
			p, i := state.(*path), input.(int)
			if i == len(ops)-1 || found != nil {
				found = p
				return true, p
			}
			if legal, next := model.StepContext(ctx, p.state, inputs[i], output); legal {
				return true, &path{next, i, p.length + 1, p}
			}
			return false, nil
		},
	}
	s, _ := c.askFor(windowSteps, 1, tracing, [][]porcupine.Operation{ops}, false)
	if s.result != porcupine.Ok {
		return nil
	}
	return found
}
