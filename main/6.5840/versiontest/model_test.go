package versiontest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.5840/kvsrv1/rpc"
	"6.824/labrpc/labtest/linear"
)

// written is the specification of one key: all values that it has had.
type written []string

// do returns the answers that the course allows.
func (w written) do(op Op) (written, []Answer) {
	version := rpc.Tversion(len(w))
	switch {
	case op.Put && op.Version == version:
		return append(slices.Clip(w), op.Value), []Answer{{Err: rpc.OK}, {Err: rpc.ErrMaybe}}
	case op.Put && version == 0:
		return w, []Answer{{Err: rpc.ErrNoKey}, {Err: rpc.ErrVersion}, {Err: rpc.ErrMaybe}}
	case op.Put:
		return w, []Answer{{Err: rpc.ErrVersion}, {Err: rpc.ErrMaybe}}
	case version == 0:
		return w, []Answer{{Err: rpc.ErrNoKey}, {Err: rpc.OK}}
	}
	return w, []Answer{{rpc.OK, w[version-1], version}}
}

// explains tries every order of the operations.
func (w written) explains(ops []*linear.Operation) bool {
	for i, op := range ops {
		isEarlier := func(o *linear.Operation) bool {
			return o.Answered && (o.Return.Seq < op.Call.Seq || o.Client == op.Client && o.N < op.N)
		}
		next, allowed := w.do(op.Input.(Op))
		fits := !op.Answered || slices.Contains(allowed, op.Output.(Answer))
		if fits && !slices.ContainsFunc(ops, isEarlier) &&
			next.explains(slices.Concat(ops[:i], ops[i+1:])) {
			return true
		}
	}
	return len(ops) == 0
}

func TestModelAgreesWithBruteForce(t *testing.T) {
	r, seen := rand.New(rand.NewPCG(1, 2)), map[bool]int{}
	for range 2000 {
		history := make([]*linear.Operation, 7)
		var state written
		for _, n := range r.Perm(len(history)) { // the answers are those of any order
			op := Op{Put: r.IntN(3) > 0, Value: fmt.Sprint(n), Version: rpc.Tversion(r.IntN(3))}
			next, allowed := state.do(op)
			state = next
			history[n] = &linear.Operation{Client: n % 3, N: uint64(n), Input: op,
				Output: allowed[r.IntN(len(allowed))], Answered: r.IntN(8) > 0}
		}
		var now [3]linear.Moment // by client
		for _, op := range history {
			op.Call = now[op.Client]
			now[op.Client].Seq += r.IntN(2)
			op.Return = now[op.Client]
		}
		legal := written{}.explains(history)
		seen[legal]++
		require.Equal(t, legal, linear.Check(Model, history, time.Minute) == "")
	}
	require.Greater(t, min(seen[true], seen[false]), 200)
}
