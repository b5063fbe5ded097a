package linear

import (
	"context"
	"slices"

	"github.com/anishathalye/porcupine"
)

// This file searches several partitions of a history together. A partition is a part of the
// history that is normally checked by itself, such as all operations on one key.
//
// Normally a history is linearizable if each of its partitions is. That rule does not hold if
// there are ties. In a tie, a client makes its next call at the very moment at which its previous
// call returns. For example, two clients write different keys and are answered at the same moment.
// Each immediately reads the other's key and misses the write. Either key alone is linearizable,
// but the history is not. Such a cycle needs at least two clients that switch partitions at the
// same moment.

// maxJointSteps limits the joint search, whose cost can be exponential in the number of
// partitions.
const maxJointSteps = 200_000

// A jointInput wraps the input of an operation with the index of the operation's partition.
type jointInput struct {
	input any
	part  int
}

// searchJointly checks whether partitions that are linearizable separately are also linearizable
// together. If the search exceeds maxJointSteps, searchJointly accepts the separate results and
// returns Ok.
func (c *checker) searchJointly(parts [][]porcupine.Operation) porcupine.CheckResult {
	linked := linkedParts(parts)
	if linked == nil {
		return porcupine.Ok
	}
	model := tieModel(jointModel(c.model, len(linked)))
	merged, _ := markTies([][]porcupine.Operation{mergeParts(linked)})
	outcome, finished := c.searchWithLimit(stepLimit{steps: maxJointSteps}, model, merged,
		resultOnly)
	if !finished {
		return porcupine.Ok
	}
	return outcome.result
}

// mergeParts concatenates the partitions, and wraps each input in a [jointInput].
func mergeParts(parts [][]porcupine.Operation) []porcupine.Operation {
	var merged []porcupine.Operation
	for i, part := range parts {
		for _, op := range part {
			op.Input = jointInput{input: op.Input, part: i}
			merged = append(merged, op)
		}
	}
	return merged
}

// A partSwitch is a tie whose two operations are in different partitions.
type partSwitch struct {
	client   int
	from, to int // indexes of the partitions
}

// findSwitches returns the switches between partitions, grouped by timestamp.
func findSwitches(parts [][]porcupine.Operation) map[int64][]partSwitch {
	byTime := map[int64][]partSwitch{}
	ops := mergeParts(parts)
	for _, t := range findTies(ops) {
		first, second := ops[t.first], ops[t.second]
		s := partSwitch{
			client: second.ClientId,
			from:   first.Input.(jointInput).part,
			to:     second.Input.(jointInput).part,
		}
		if s.from != s.to {
			byTime[second.Call] = append(byTime[second.Call], s)
		}
	}
	return byTime
}

// linkedParts returns the partitions that are involved when several clients switch partitions at
// the same moment.
func linkedParts(parts [][]porcupine.Operation) [][]porcupine.Operation {
	if len(parts) < 2 {
		return nil
	}
	isLinked := make([]bool, len(parts))
	for _, switches := range findSwitches(parts) {
		hasSeveralClients := slices.ContainsFunc(switches,
			func(s partSwitch) bool { return s.client != switches[0].client })
		if !hasSeveralClients {
			continue
		}
		for _, s := range switches {
			isLinked[s.from] = true
			isLinked[s.to] = true
		}
	}

	var linked [][]porcupine.Operation
	for i, part := range parts {
		if isLinked[i] {
			linked = append(linked, part)
		}
	}
	return linked
}

// jointModel returns a model for the result of [mergeParts]. Its state is a slice that holds one
// state of model per partition.
func jointModel(model porcupine.Model, numParts int) porcupine.Model {
	return porcupine.Model{
		Init:  func() any { return slices.Repeat([]any{model.Init()}, numParts) },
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
