package linear

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/anishathalye/porcupine"
)

// At each step, porcupine stores one bit per operation, so its memory use is quadratic in the
// length of a history. This file first tries to linearize a long partition one window of
// operations at a time, and falls back to the full search if that fails.

const (
	// windowSize is the number of operations in a window.
	windowSize = 1024
	// windowOverlap is the number of operations that consecutive windows share. The last
	// operations of a window's order are not final, because later answers may require a different
	// order. They are searched again as part of the next window.
	windowOverlap = 128
	// maxWindowSteps limits the search of one window. The limit is needed because the work is
	// wasted if a later window fails.
	maxWindowSteps = 500 * windowSize
)

// searchWindowsFirst looks for a linearization of each partition. As in porcupine, the partitions
// are searched concurrently until one fails. A long partition is first searched window by window,
// with windowModel. If that fails, the whole partition is searched with fullModel. There are two
// models because fullModel may enforce a step limit, which the windows must not use up.
func (c *checker) searchWindowsFirst(windowModel, fullModel porcupine.Model,
	parts [][]porcupine.Operation, mode searchMode) searchOutcome {
	isLong := func(part []porcupine.Operation) bool { return len(part) > windowSize }
	if mode == withOrders || !slices.ContainsFunc(parts, isLong) {
		return c.runPorcupine(fullModel, parts, mode)
	}

	ctx, cancel := context.WithCancel(context.Background())
	var searches sync.WaitGroup
	defer searches.Wait()
	defer cancel()
	outcomes := make(chan searchOutcome, len(parts))
	for i, part := range parts {
		searches.Go(func() {
			if isLong(part) && c.linearizesByWindows(cancelableModel(ctx, windowModel), part) {
				outcomes <- searchOutcome{result: porcupine.Ok}
				return
			}
			outcomes <- c.runPorcupine(cancelableModel(ctx, fullModel), parts[i:i+1], resultOnly)
		})
	}

	for range parts {
		outcome := <-outcomes
		if outcome.result != porcupine.Ok {
			return outcome
		}
	}
	return searchOutcome{result: porcupine.Ok}
}

// cancelableModel returns a copy of model that rejects every step once ctx is canceled.
func cancelableModel(ctx context.Context, model porcupine.Model) porcupine.Model {
	step := model.StepContext
	model.StepContext = func(stepCtx context.Context, state, input, output any) (bool, any) {
		if ctx.Err() != nil {
			return false, nil
		}
		return step(stepCtx, state, input, output)
	}
	return model
}

// A path is a legal order of some of a window's operations. It is a linked list that starts at the
// last operation.
type path struct {
	state    any   // model state after the last operation
	lastOp   int   // index of the last operation in the window
	length   int   // number of operations
	previous *path // the path without its last operation
}

// linearizesByWindows reports whether it finds a linearization of part, window by window. A false
// result proves nothing, because the order of an earlier window is never revised.
func (c *checker) linearizesByWindows(model porcupine.Model, part []porcupine.Operation) bool {
	remaining := slices.Clone(part)
	slices.SortStableFunc(remaining,
		func(a, b porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) })

	for len(remaining) > windowSize {
		order := c.orderWindow(model, remaining[:windowSize])
		// Give up unless the window finalizes at least as many operations as it searches again.
		if order == nil || order.length < 2*windowOverlap {
			return false
		}
		for range windowOverlap {
			order = order.previous
		}
		state := order.state
		model.Init = func() any { return state }
		remaining = removePlaced(remaining, order)
	}
	return c.linearizesWindow(model, remaining)
}

// removePlaced removes the operations of order from the first window of ops. It shifts the
// window's other operations to the right, so that the long remainder of ops is not copied.
func removePlaced(ops []porcupine.Operation, order *path) []porcupine.Operation {
	var isPlaced [windowSize]bool
	for p := order; p.length > 0; p = p.previous {
		isPlaced[p.lastOp] = true
	}
	start := windowSize
	for i, op := range slices.Backward(ops[:windowSize]) {
		if !isPlaced[i] {
			start--
			ops[start] = op
		}
	}
	return ops[start:]
}

// orderWindow returns a legal order of part of window, which must be sorted by call time. The
// order includes every operation that returned before the window's last call. It returns nil if it
// finds no such order.
func (c *checker) orderWindow(model porcupine.Model, window []porcupine.Operation) *path {
	// Replace each input by its index, so that the model below can record the order.
	indexed := slices.Clone(window)
	for i := range indexed {
		indexed[i].Input = i
	}

	var found *path
	recorder := porcupine.Model{
		Init:  func() any { return &path{state: model.Init()} },
		Equal: func(a, b any) bool { return model.Equal(a.(*path).state, b.(*path).state) },
		Hash:  func(p any) uint64 { return model.Hash(p.(*path).state) },
		StepContext: func(ctx context.Context, state, input, output any) (bool, any) {
			from := state.(*path)
			i := input.(int)
			// porcupine tries the last operation only after placing all operations that returned
			// before its call. The current path is then the result. Accept all further steps, so
			// that the search ends.
			if i == len(window)-1 || found != nil {
				found = from
				return true, from
			}
			legal, next := model.StepContext(ctx, from.state, window[i].Input, output)
			if !legal {
				return false, nil
			}
			return true, &path{state: next, lastOp: i, length: from.length + 1, previous: from}
		},
	}
	if !c.linearizesWindow(recorder, indexed) {
		return nil
	}
	return found
}

// linearizesWindow reports whether a linearization of window is found within maxWindowSteps.
func (c *checker) linearizesWindow(model porcupine.Model, window []porcupine.Operation) bool {
	parts := [][]porcupine.Operation{window}
	outcome, _ := c.searchWithLimit(stepLimit{steps: maxWindowSteps}, model, parts, resultOnly)
	return outcome.result == porcupine.Ok
}
