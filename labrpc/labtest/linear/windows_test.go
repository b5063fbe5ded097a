package linear

import (
	"math/rand/v2"
	"runtime"
	"testing"
	"time"
	"weak"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"
)

// busyRegister returns a linearizable history without a quiet moment. About as many operations as
// there are clients overlap, and open writes have taken effect but have no answer.
func busyRegister(seed uint64, n, clients, open int) (history []*Operation) {
	r, value := rand.New(rand.NewPCG(seed, 1)), 0
	for i := range n {
		op := &Operation{Input: 0, Output: value, Answered: open == 0 || i%(n/open) != 0,
			Call: Moment{Seq: i - r.IntN(clients)}, Return: Moment{Seq: i + 1 + r.IntN(clients)}}
		if !op.Answered || r.IntN(2) == 0 {
			op.Input, value = i+1, i+1
		}
		history = append(history, op)
	}
	return history
}

func TestWindowsAgreeWithPorcupine(t *testing.T) {
	seen := map[bool]int{}
	for seed := range 40 {
		history := busyRegister(uint64(seed), 2*windowSize, 3, seed%2)
		edges := []int{windowSize - windowOverlap, windowSize, 2*windowSize - 6, 9}
		at := edges[seed/10] + seed%10 - 5
		history[at].Input, history[at].Output = 0, history[at-seed%4].Output
		ops, c := toPorcupine(history), newChecker(register, time.Minute)
		legal := porcupine.CheckOperations(register, ops)
		require.Equal(t, legal, linearizesByWindows(t.Context(), c.model, ops), "seed %d", seed)
		seen[legal]++
	}
	require.Greater(t, min(seen[true], seen[false]), 5)
}

func TestLateAnswerRevisesAnEarlyWindow(t *testing.T) {
	history := []*Operation{{Input: -1}}
	for i := range 2 * windowSize {
		at := Moment{Seq: 1 + i}
		history = append(history, &Operation{Input: 1, Call: at, Return: at, Answered: true})
	}
	last := history[2*windowSize]
	last.Input, last.Output = 0, -1
	require.Zero(t, Judge(register, history, time.Minute))
	last.Output = -2
	require.Same(t, last, Judge(register, history, time.Minute).Wrong)
}

func TestWindowsLetGoOfEarlierStates(t *testing.T) {
	const n = 5 * windowSize
	var states []weak.Pointer[[64]byte]
	kept := 0
	model := porcupine.Model{Init: func() any { return nil },
		Step: func(_, _, _ any) (bool, any) {
			state := new([64]byte)
			states = append(states, weak.Make(state))
			if len(states) == n {
				runtime.GC()
				for _, s := range states {
					if s.Value() != nil {
						kept++
					}
				}
			}
			return true, state
		}}
	require.Zero(t, Judge(model, busyRegister(1, n, 1, 0), time.Minute))
	require.Positive(t, kept)
	require.LessOrEqual(t, kept, windowSize)
}

func TestSlowPartDoesNotHideAnIllegalOne(t *testing.T) {
	model := register
	model.Step = func(state, in, out any) (bool, any) {
		time.Sleep(10 * time.Millisecond)
		return register.Step(state, in, out)
	}
	for _, n := range []int{1, 2 * windowSize} {
		wrong := busyRegister(1, n, 1, 0)
		wrong[0].Input, wrong[0].Output = 0, -1
		parts := [][]porcupine.Operation{toPorcupine(busyRegister(1, 2*windowSize, 1, 0)),
			toPorcupine(wrong)}
		got := newChecker(model, 10*time.Second).search(parts, resultOnly)
		require.Equal(t, porcupine.Illegal, got.result)
	}
}

func TestWindowsLeaveTheFullSearchItsSteps(t *testing.T) {
	var history []*Operation
	for i := range 2 * windowSize {
		at := Moment{Seq: i}
		history = append(history, &Operation{Input: 1, Call: at, Return: at, Answered: true})
	}
	history[2*windowSize-1].Input, history[2*windowSize-1].Output = 0, -1
	c := newChecker(register, time.Minute)
	s, ok := c.searchWithLimit(stepLimit{steps: 3 * windowSize}, c.model,
		c.split(toPorcupine(history)), resultOnly)
	require.True(t, ok)
	require.Equal(t, porcupine.Illegal, s.result)
}
