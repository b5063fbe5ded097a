package linear

import (
	"math/rand/v2"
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
			ops := operations(history)
			found, ok := newChecker(model, time.Minute).pruned([][]porcupine.Operation{ops}, true)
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
