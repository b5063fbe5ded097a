package linear

import (
	"context"
	"math"
	"slices"
	"sync/atomic"

	"github.com/anishathalye/porcupine"
)

// This file implements a pruned search for histories with many open (unanswered) operations.
//
// In the plain search, each open operation can double the work, even if no client observed
// its effect, as with a write that was overwritten. The pruned search adds an end marker after all
// answered operations. It places an open operation before the marker only if
//
//   - the operation changes the state, and
//   - without the operation, the next step would be illegal or would lead to a different state.
//
// All other open operations are placed after the marker.
//
// The pruned search is sound: any order that it finds is also legal in the plain search. The
// pruned search is also complete: an open operation that breaks the rules above can be moved to
// the end of a linearization, and all steps stay legal, provided that the model accepts [Unknown]
// in any state.

// prunedIllegalPerStep discounts rejected steps: this many of them count as one step towards the
// search's limit. The pruned search rejects a great many steps, since it tries every pair of open
// writes at every point of a history. But a rejection is fast and uses no memory.
const prunedIllegalPerStep = 16

// endMarker is the input of the artificial operation that follows all answered operations.
type endMarker struct{}

// optionalOutput replaces the output of an open operation that may be placed after the end marker.
type optionalOutput struct{}

// A prunedState is a state of the pruned search.
type prunedState struct {
	state       any  // state of the user's model
	isAfterOpen bool // whether the last step was an open operation
	beforeOpen  any  // model state before that open operation; set only if isAfterOpen
	isAfterEnd  bool // whether the end marker has been placed
}

// searchPruned runs the pruned search on the partitions in parts. ok is false if the search needs
// more than the given number of steps, or if the model rejects [Unknown] after the end marker.
func (c *checker) searchPruned(steps int64, parts [][]porcupine.Operation,
	mode searchMode) (outcome searchOutcome, ok bool) {
	var rejectsUnknown atomic.Bool
	model := porcupine.Model{
		Init: func() any { return prunedState{state: c.model.Init()} },
		StepContext: func(ctx context.Context, state, input, output any) (bool, any) {
			if rejectsUnknown.Load() {
				return false, nil
			}
			from := state.(prunedState)
			to, legal := c.stepPruned(ctx, from, input, output)
			if legal {
				return true, to
			}
			if from.isAfterEnd {
				rejectsUnknown.Store(true)
			}
			return false, nil
		},
		Equal: func(a, b any) bool { return c.equalPruned(a.(prunedState), b.(prunedState)) },
		Hash:  func(state any) uint64 { return c.model.Hash(state.(prunedState).state) },
	}

	marked := make([][]porcupine.Operation, len(parts))
	for i, part := range parts {
		marked[i] = addEndMarker(part)
	}
	limit := stepLimit{steps: steps, illegalPerStep: prunedIllegalPerStep}
	outcome, finished := c.searchWithLimit(limit, model, marked, mode)
	outcome.isPruned = true
	return outcome, finished && !rejectsUnknown.Load()
}

// equalPruned reports whether two states of the pruned search are equivalent.
func (c *checker) equalPruned(a, b prunedState) bool {
	if a.isAfterEnd != b.isAfterEnd || a.isAfterOpen != b.isAfterOpen {
		return false
	}
	if !c.model.Equal(a.state, b.state) {
		return false
	}
	return !a.isAfterOpen || c.model.Equal(a.beforeOpen, b.beforeOpen)
}

// stepPruned applies one operation to the state from. The step is legal if the model accepts the
// operation and the step obeys the two rules at the top of this file.
func (c *checker) stepPruned(ctx context.Context, from prunedState,
	input, output any) (to prunedState, legal bool) {
	if input == (endMarker{}) {
		return prunedState{state: from.state, isAfterEnd: true}, true
	}
	isOptional := output == optionalOutput{}
	if isOptional {
		output = Unknown{}
	}
	legal, next := c.model.StepContext(ctx, from.state, input, output)
	if !legal {
		return prunedState{}, false
	}
	if from.isAfterEnd {
		return prunedState{state: next, isAfterEnd: true}, true
	}

	if isOptional && c.knownEqual(from.state, next) {
		return prunedState{}, false // This open operation changes nothing.
	}
	if from.isAfterOpen {
		legalWithout, nextWithout := c.model.StepContext(ctx, from.beforeOpen, input, output)
		if legalWithout && c.knownEqual(nextWithout, next) {
			return prunedState{}, false // The preceding open operation was not needed.
		}
	}

	if isOptional {
		return prunedState{state: next, isAfterOpen: true, beforeOpen: from.state}, true
	}
	return prunedState{state: next}, true
}

// addEndMarker returns a copy of part with the end marker appended. The return times of the open
// operations are moved past the marker, so that these operations can be placed on either side of
// it. The ordering constraints among the original operations are unchanged.
func addEndMarker(part []porcupine.Operation) []porcupine.Operation {
	const endTime = math.MaxInt64 - 1
	lastCall := int64(math.MinInt64)
	for _, op := range part {
		lastCall = max(lastCall, op.Call)
	}

	part = slices.Clone(part)
	for i, op := range part {
		// An open operation normally returns after the last call. If the model's Partition
		// function gave it an earlier return time, leave the operation unchanged.
		if isOpen(op) && op.Return >= lastCall {
			part[i].Output = optionalOutput{}
			part[i].Return = endTime + 1
		}
	}
	return append(part, porcupine.Operation{Input: endMarker{}, Call: endTime, Return: endTime})
}

// removeEndMarker removes the end marker from an order that the pruned search has found, and
// restores the original outputs. It modifies order in place.
func removeEndMarker(order []porcupine.Operation) []porcupine.Operation {
	isMarker := func(op porcupine.Operation) bool { return op.Input == endMarker{} }
	isOptional := func(op porcupine.Operation) bool { return op.Output == optionalOutput{} }

	if i := slices.IndexFunc(order, isMarker); i >= 0 {
		order = slices.Delete(order, i, i+1)
	} else {
		// The order is partial. Open operations at its end were tried, but enabled no further
		// step.
		for len(order) > 0 && isOptional(order[len(order)-1]) {
			order = order[:len(order)-1]
		}
	}
	for i, op := range order {
		if isOptional(op) {
			order[i].Output = Unknown{}
		}
	}
	return order
}
