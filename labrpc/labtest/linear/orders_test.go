package linear

import (
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/trace"
)

// A register's input is the value to write, 0 to read. A read's output is the value.
var register = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, input, output any) (bool, any) {
		if written := input.(int); written != 0 {
			return true, written
		}
		return output == state, state
	},
}

// Two clients see two concurrent writes in opposite orders. No linearization has both, so those
// who look at the run get one for each.
func TestPartialOrdersOfAHistory(t *testing.T) {
	clients := map[int]uint64{}
	op := func(client, input, output int, from, to time.Duration) *Operation {
		o := &Operation{Client: client, N: clients[client], Input: input, Output: output,
			Call: Moment{At: from}, Return: Moment{At: to}, Answered: true}
		clients[client]++
		return o
	}
	history := []*Operation{
		op(0, 1, 0, 0, 9), op(1, 2, 0, 0, 9),
		op(2, 0, 1, 1, 2), op(2, 0, 2, 3, 4),
		op(3, 0, 2, 1, 2), op(3, 0, 1, 3, 4),
	}
	orders := Orders(register, history)
	require.Len(t, orders, 1)
	require.False(t, orders[0].Legal)
	require.NotEmpty(t, orders[0].Partial)
	shown := map[trace.Operation]bool{}
	for _, order := range append(orders[0].Partial, orders[0].Order) {
		for _, o := range order {
			shown[o] = true
		}
	}
	for _, o := range history[:4] {
		require.Contains(t, shown, o.traceID())
	}
	require.Greater(t, len(shown), len(orders[0].Order), "the partial orders add something")
}
