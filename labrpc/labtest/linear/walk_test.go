package linear

import (
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"
)

// Porcupine is the independent judge of the walk. Both must ask the model the same questions in the
// same order, and find the same orders.
func TestWalkTakesPorcupinesSteps(t *testing.T) {
	r, seen := rand.New(rand.NewPCG(1, 2)), map[porcupine.CheckResult]int{}
	for seed := range uint64(400) {
		history := busyRegister(seed, 4+r.IntN(70), 1+r.IntN(4), r.IntN(3))
		for range r.IntN(3) {
			op := history[r.IntN(len(history))]
			op.Input, op.Output = 0, history[r.IntN(len(history))].Output
		}
		ops := toPorcupine(history)

		var questions [][3]any
		model := register
		model.Step = func(state, input, output any) (bool, any) {
			questions = append(questions, [3]any{state, input, output})
			return register.Step(state, input, output)
		}
		model.Equal = func(a, b any) bool {
			questions = append(questions, [3]any{a, b})
			return a == b
		}
		model.Hash = func(state any) uint64 { return uint64(state.(int)) % (1 + seed%3) }
		result, info := porcupine.CheckOperationsVerbose(model, ops, 0)
		porcupines := questions
		questions = nil
		found := searchWhole(t.Context(), withDefaults(model), ops, withOrders)

		require.Equal(t, result, found.result, "seed %d", seed)
		require.Equal(t, porcupines, questions, "seed %d", seed)
		require.ElementsMatch(t, info.PartialLinearizationsOperations()[0], found.orders(),
			"seed %d", seed)
		seen[result]++
	}
	require.Greater(t, min(seen[porcupine.Ok], seen[porcupine.Illegal]), 100)
}

func TestEmptyPartitionIsLinearizable(t *testing.T) {
	model := register
	model.Partition = func(ops []porcupine.Operation) [][]porcupine.Operation {
		return [][]porcupine.Operation{nil, ops}
	}
	history := busyRegister(1, 10, 2, 0)
	require.Zero(t, Judge(model, history, time.Minute))
	require.True(t, Orders(model, history)[0].Legal)
}

func TestMemoryGrowsWithTheHistory(t *testing.T) {
	allocated := func(n int, want porcupine.CheckResult) uint64 {
		history := busyRegister(1, n, 2, 0)
		if want == porcupine.Illegal {
			history[n-1].Input, history[n-1].Output = 0, -1
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		require.Equal(t, want, newChecker(register, time.Minute).checkHistory(toPorcupine(history)))
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	for _, want := range []porcupine.CheckResult{porcupine.Ok, porcupine.Illegal} {
		require.Less(t, allocated(20_000, want), 15*allocated(2000, want), want)
	}
}
