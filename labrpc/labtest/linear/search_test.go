package linear

import (
	"context"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"
)

func TestPrunedSearchAgreesWithPorcupine(t *testing.T) {
	type step = func(state, in, out int, open bool) (legal bool, next int)
	for name, step := range map[string]step{
		"register": func(state, in, out int, open bool) (bool, int) {
			if in > 0 {
				return true, in
			}
			return open || out == state, state
		},
		"counter": func(state, in, out int, open bool) (bool, int) {
			return open || in > 0 || out == state, (state + in) % 4
		},
		"swap": func(state, in, out int, open bool) (bool, int) {
			return open || out == state, in
		},
		"maximum": func(state, in, out int, open bool) (bool, int) {
			return open || out == state, max(state, in)
		},
		"refuses Unknown": func(state, in, out int, open bool) (bool, int) {
			if in > 1 {
				return true, in
			}
			return open && state == 0 || !open && out == state, state
		},
	} {
		model := porcupine.Model{Init: func() any { return 0 },
			Step: func(state, input, output any) (bool, any) {
				out, answered := output.(int)
				return step(state.(int), input.(int), out, !answered)
			}}
		r, seen := rand.New(rand.NewPCG(1, 2)), map[porcupine.CheckResult]int{}
		for range 1000 {
			var history []*Operation
			for range 3 + r.IntN(6) {
				call := time.Duration(r.IntN(10))
				history = append(history, &Operation{Input: r.IntN(4), Output: r.IntN(4),
					Call: Moment{At: call}, Return: Moment{At: call + time.Duration(r.IntN(4))},
					Answered: r.IntN(2) == 0})
			}
			ops := toPorcupine(history)
			found, ok := newChecker(model, time.Minute).searchPruned(maxStepsPerRound,
				[][]porcupine.Operation{ops}, withOrders)
			if !ok {
				require.Equal(t, "refuses Unknown", name)
				continue
			}
			seen[found.result]++
			legal := porcupine.CheckOperations(model, ops)
			require.Equal(t, legal, found.result == porcupine.Ok, "%s: %+v", name, ops)
			if legal {
				require.Len(t, longestOrder(found), len(ops))
			}
		}
		require.Greater(t, seen[porcupine.Ok], 50, name)
		require.Greater(t, seen[porcupine.Illegal], 50, name)
	}
}

// Forty writes without an answer have 2^40 subsets.
func TestOpenWritesAreDecided(t *testing.T) {
	var history []*Operation
	add := func(input, output int, answered bool) {
		at := Moment{Seq: len(history)}
		history = append(history,
			&Operation{Input: input, Output: output, Call: at, Return: at, Answered: answered})
	}
	for value := range 40 {
		add(1+value, 0, false)
	}
	add(0, 3, true)
	add(0, 1, true)
	require.Zero(t, Judge(register, history, 5*time.Second))
	require.Len(t, Orders(register, history)[0].Order, len(history))
	add(0, 3, true) // a write happens only once
	require.Same(t, history[len(history)-1], Judge(register, history, 5*time.Second).Wrong)
}

// Writes that are lost early stay concurrent with the rest of a long history.
func TestManyOpenWritesBeforeManyAnswers(t *testing.T) {
	const open, answered = 80, 400
	var history []*Operation
	for i := range open + answered {
		op := &Operation{Call: Moment{Seq: i}, Return: Moment{Seq: i}, Input: 0, Output: 0,
			Answered: i >= open}
		if i < open {
			op.Input = 1 + i
		}
		history = append(history, op)
	}
	require.Zero(t, Judge(register, history, time.Minute))
}

// openAdds returns unanswered adds of 1 to n, and then a read.
func openAdds(n, read int) (history []*Operation) {
	for i := range n {
		history = append(history, &Operation{Client: i, Input: i + 1, Call: Moment{Seq: i}})
	}
	at := Moment{Seq: n}
	return append(history,
		&Operation{Client: n, Input: 0, Output: read, Call: at, Return: at, Answered: true})
}

func add(state, input, output any) (bool, any) {
	sum := state.(int) + input.(int)
	return output == sum || output == Unknown{}, sum
}

// In a counter each open operation matters, so pruning only adds work.
func TestOpenAddsCostLittleMoreThanInPorcupine(t *testing.T) {
	var work atomic.Int64
	model := porcupine.Model{Init: func() any { return 0 }, Step: add,
		Equal: func(a, b any) bool { work.Add(1); return a == b }}
	history := openAdds(13, 0)
	require.True(t, porcupine.CheckOperations(model, toPorcupine(history)))
	plain := work.Swap(0)
	require.Zero(t, Judge(model, history, time.Minute))
	require.Less(t, work.Load(), 8*plain)
}

func TestEachSearchCancelsTheModelsStep(t *testing.T) {
	var background atomic.Bool
	model := porcupine.Model{Init: func() any { return 0 },
		StepContext: func(ctx context.Context, state, input, output any) (bool, any) {
			background.CompareAndSwap(false, ctx.Done() == nil)
			return add(state, input, output)
		}}
	require.Zero(t, Judge(model, openAdds(10, 0), time.Minute))
	require.False(t, background.Load())
}

func TestExplanationIsAlwaysTheSame(t *testing.T) {
	swap := porcupine.Model{Init: func() any { return 0 },
		Step: func(state, input, output any) (bool, any) { return output == state, input }}
	var history []*Operation
	for i := range 4 { // any one of them can come first, and none second
		history = append(history, &Operation{Client: i, Input: i + 1, Output: 0,
			Call: Moment{Seq: i}, Return: Moment{Seq: 9}, Answered: true})
	}
	first := Check(swap, history, time.Minute)
	require.NotEmpty(t, first)
	for range 20 {
		require.Equal(t, first, Check(swap, history, time.Minute))
	}
}

// A search that has timed out says nothing about its prefix, so no operation can be blamed.
func TestNoViolationIsLocatedAfterTheDeadline(t *testing.T) {
	ops := toPorcupine(busyRegister(1, 20, 2, 0))
	_, ok := newChecker(register, -time.Second).firstViolationTime(ops)
	require.False(t, ok)
}
