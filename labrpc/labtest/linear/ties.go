package linear

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/anishathalye/porcupine"
)

// A tie is a pair of operations by one client in which the second is called at the same timestamp
// at which the first returns.
//
// The two operations must be linearized in that order, but a walk treats them as concurrent.
// Shifting a timestamp could wrongly order the operations of other clients as well. So this file
// wraps the model. The wrapper rejects the second operation until the first has been placed in the
// linearization.
type tie struct {
	first, second int // indexes into a partition of the history
}

// findTies returns the ties in a partition, with each client's ties in program order. It ignores
// operations whose Metadata the model's Partition has dropped.
func findTies(part []porcupine.Operation) []tie {
	var indexes []int
	for i, op := range part {
		if _, ok := op.Metadata.(*Operation); ok {
			indexes = append(indexes, i)
		}
	}
	seqNum := func(i int) uint64 { return part[i].Metadata.(*Operation).N }
	slices.SortFunc(indexes, func(i, j int) int { return cmp.Compare(seqNum(i), seqNum(j)) })

	var ties []tie
	lastAnswered := map[int]int{} // maps a client to the index of its latest answered operation
	for _, i := range indexes {
		op := part[i]
		previous, ok := lastAnswered[op.ClientId]
		if ok && seqNum(previous) < seqNum(i) && part[previous].Return == op.Call {
			ties = append(ties, tie{first: previous, second: i})
		}
		if !isOpen(op) {
			lastAnswered[op.ClientId] = i
		}
	}
	return ties
}

// A tieInput wraps the input of an operation that is in a tie. Ties are numbered from 1 within a
// partition, and 0 means none.
type tieInput struct {
	input     any
	client    int
	startsTie int // the tie in which this operation comes first
	endsTie   int // the tie in which this operation comes second
}

// markTies returns a copy of the partitions in which the ties are marked: both operations of each
// tie have their input wrapped in a [tieInput]. It does not modify parts.
func markTies(parts [][]porcupine.Operation) (marked [][]porcupine.Operation, hasTies bool) {
	for _, part := range parts {
		ties := findTies(part)
		if ties != nil {
			part = slices.Clone(part)
			hasTies = true
		}
		for i, t := range ties {
			wrapInput(&part[t.first]).startsTie = i + 1
			wrapInput(&part[t.second]).endsTie = i + 1
		}
		marked = append(marked, part)
	}
	return marked, hasTies
}

// wrapInput wraps the input of op in a tieInput, unless it already is one, and returns the
// wrapper.
func wrapInput(op *porcupine.Operation) *tieInput {
	wrapper, ok := op.Input.(*tieInput)
	if !ok {
		wrapper = &tieInput{input: op.Input, client: op.ClientId}
		op.Input = wrapper
	}
	return wrapper
}

// unmarkTies restores, in place, the inputs that [markTies] has wrapped.
func unmarkTies(ops []porcupine.Operation) {
	for i, op := range ops {
		if wrapper, ok := op.Input.(*tieInput); ok {
			ops[i].Input = wrapper.input
		}
	}
}

// A tieState is a state of the model that [tieModel] returns.
type tieState struct {
	state any // state of the wrapped model
	// latestTie holds, for each client, the number of the latest tie that has begun. A tie begins
	// when its first operation is placed. Equal and Hash can ignore this map, because it is
	// determined by the set of placed operations, and a walk already compares those sets.
	latestTie map[int]int
}

func unwrapState(state any) any { return state.(tieState).state }

// tieChecker returns a checker like c for partitions that have passed through [markTies].
func (c *checker) tieChecker() *checker {
	return &checker{
		model:    tieModel(c.model),
		deadline: c.deadline,
		abortCtx: c.abortCtx,
		unguardedEqual: func(a, b any) bool {
			return c.unguardedEqual(unwrapState(a), unwrapState(b))
		},
	}
}

// tieModel wraps model so that it rejects the second operation of a tie before the first.
func tieModel(model porcupine.Model) porcupine.Model {
	step := func(ctx context.Context, state, input, output any) (bool, any) {
		from := state.(tieState)
		latestTie := from.latestTie
		if wrapper, ok := input.(*tieInput); ok {
			if latestTie[wrapper.client] < wrapper.endsTie {
				return false, nil
			}
			if latestTie[wrapper.client] < wrapper.startsTie {
				latestTie = maps.Clone(latestTie)
				latestTie[wrapper.client] = wrapper.startsTie
			}
			input = wrapper.input
		}
		legal, next := model.StepContext(ctx, from.state, input, output)
		return legal, tieState{state: next, latestTie: latestTie}
	}
	return porcupine.Model{
		Init:        func() any { return tieState{state: model.Init(), latestTie: map[int]int{}} },
		Equal:       func(a, b any) bool { return model.Equal(unwrapState(a), unwrapState(b)) },
		Hash:        func(state any) uint64 { return model.Hash(unwrapState(state)) },
		StepContext: step,
	}
}
