package linear

import (
	"context"
	"slices"

	"github.com/anishathalye/porcupine"
)

// With ties, each part may have an order although the whole history has none. For example, two
// clients write different keys and are answered at one moment. At once, each reads the other's key
// and misses that write. This takes two clients that change parts at the same moment.

// jointSteps bounds the search of several parts together, which can be exponential in their number.
const jointSteps = 200_000

// A jointInput is the input of an operation, and the index of its part.
type jointInput struct {
	input any
	part  int
}

// searchJointly returns Illegal if it finds that the orders of legal parts contradict each other.
func (c *checker) searchJointly(parts [][]porcupine.Operation) porcupine.CheckResult {
	linked := linkedByTies(parts)
	if linked == nil {
		return porcupine.Ok
	}
	joint := &checker{model: jointModel(c.model, len(linked))}
	marked, _ := markTies([][]porcupine.Operation{joined(linked)})
	found, inSteps := c.askFor(jointSteps, 1, joint.keepingTies().model, marked, false)
	if !inSteps {
		return porcupine.Ok
	}
	return found.result
}

// joined returns the operations of all parts, each with a [jointInput].
func joined(parts [][]porcupine.Operation) (all []porcupine.Operation) {
	for i, part := range parts {
		for _, op := range part {
			op.Input = jointInput{op.Input, i}
			all = append(all, op)
		}
	}
	return all
}

// linkedByTies returns the parts between which several clients change at one moment.
func linkedByTies(parts [][]porcupine.Operation) (linked [][]porcupine.Operation) {
	if len(parts) < 2 {
		return nil
	}
	type change struct{ client, from, to int }
	byTime := map[int64][]change{}
	all := joined(parts)
	for _, t := range findTies(all) {
		first, second := all[t.first], all[t.second]
		from, to := first.Input.(jointInput).part, second.Input.(jointInput).part
		if from != to {
			byTime[second.Call] = append(byTime[second.Call], change{second.ClientId, from, to})
		}
	}
	isLinked := make([]bool, len(parts))
	for _, changes := range byTime {
		byAnother := func(c change) bool { return c.client != changes[0].client }
		if slices.ContainsFunc(changes, byAnother) {
			for _, c := range changes {
				isLinked[c.from], isLinked[c.to] = true, true
			}
		}
	}
	for i, part := range parts {
		if isLinked[i] {
			linked = append(linked, part)
		}
	}
	return linked
}

// jointModel returns a model whose state is a slice, with a state of the given model for each part.
func jointModel(model porcupine.Model, parts int) porcupine.Model {
	return porcupine.Model{
		Init:  func() any { return slices.Repeat([]any{model.Init()}, parts) },
		Equal: func(a, b any) bool { return slices.EqualFunc(a.([]any), b.([]any), model.Equal) },
		Hash:  func(any) uint64 { return 0 },
		StepContext: func(ctx context.Context, state, input, output any) (bool, any) {
			in := input.(jointInput)
			states := slices.Clone(state.([]any))
			legal, next := model.StepContext(ctx, states[in.part], in.input, output)
			states[in.part] = next
			return legal, states
		},
	}
}
