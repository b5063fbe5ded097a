package linear

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/anishathalye/porcupine"
)

// A client's operation follows its last one, even if it is called at the moment at which that
// returns. porcupine knows only times, and they can't always say this without also ordering the
// operations of other clients. In those cases, this file lets the model keep the order.

// A tie is two operations of one client that have an order, although their times touch. They are
// given as indexes into a part of the history.
type tie struct{ first, second int }

// findTies returns the ties of a part.
func findTies(part []porcupine.Operation) (ties []tie) {
	var byNumber []int
	for i, op := range part {
		if _, ok := op.Metadata.(*Operation); ok { // a Partition may have dropped it
			byNumber = append(byNumber, i)
		}
	}
	number := func(i int) uint64 { return part[i].Metadata.(*Operation).N }
	slices.SortFunc(byNumber, func(i, j int) int { return cmp.Compare(number(i), number(j)) })
	lastAnswered := map[int]int{} // by client
	for _, i := range byNumber {
		op := part[i]
		last, ok := lastAnswered[op.ClientId]
		if ok && number(last) < number(i) && part[last].Return == op.Call {
			ties = append(ties, tie{last, i})
		}
		if !isOpen(op) {
			lastAnswered[op.ClientId] = i
		}
	}
	return ties
}

// A tiedInput is the input of an operation that is in a tie. Turns count the ties of a part from 1.
type tiedInput struct {
	input  any
	client int
	needs  int // the turn that the client must have reached
	grants int // the turn that it reaches by this operation
}

// markTies returns the parts with a [tiedInput] for each operation in a tie, and whether there is
// one.
func markTies(parts [][]porcupine.Operation) (marked [][]porcupine.Operation, found bool) {
	for _, part := range parts {
		ties := findTies(part)
		if ties != nil {
			part = slices.Clone(part)
			found = true
		}
		for i, t := range ties {
			markTied(&part[t.first]).grants = i + 1
			markTied(&part[t.second]).needs = i + 1
		}
		marked = append(marked, part)
	}
	return marked, found
}

func markTied(op *porcupine.Operation) *tiedInput {
	tied, ok := op.Input.(*tiedInput)
	if !ok {
		tied = &tiedInput{input: op.Input, client: op.ClientId}
		op.Input = tied
	}
	return tied
}

// unmarkTies gives operations their own inputs again.
func unmarkTies(ops []porcupine.Operation) {
	for i, op := range ops {
		if tied, ok := op.Input.(*tiedInput); ok {
			ops[i].Input = tied.input
		}
	}
}

// A tiedState is a state of the model, and the turn that each client has reached. The turns follow
// from the set of answered operations that have been placed, so they need no comparison.
type tiedState struct {
	state any
	turns map[int]int
}

// keepingTies returns a checker for the result of [markTies].
func (c *checker) keepingTies() *checker {
	own := func(state any) any { return state.(tiedState).state }
	return &checker{
		deadline: c.deadline,
		aborted:  c.aborted,
		equal:    func(a, b any) bool { return c.equal(own(a), own(b)) },
		model: porcupine.Model{
			Init:        func() any { return tiedState{c.model.Init(), map[int]int{}} },
			Equal:       func(a, b any) bool { return c.model.Equal(own(a), own(b)) },
			Hash:        func(state any) uint64 { return c.model.Hash(own(state)) },
			StepContext: c.stepInTurn,
		},
	}
}

// stepInTurn is the model's step, but refuses the second operation of a tie before the first.
func (c *checker) stepInTurn(ctx context.Context, state, input, output any) (bool, any) {
	from := state.(tiedState)
	turns := from.turns
	if tied, ok := input.(*tiedInput); ok {
		if turns[tied.client] < tied.needs {
			return false, nil
		}
		if turns[tied.client] < tied.grants {
			turns = maps.Clone(turns)
			turns[tied.client] = tied.grants
		}
		input = tied.input
	}
	legal, next := c.model.StepContext(ctx, from.state, input, output)
	return legal, tiedState{next, turns}
}
