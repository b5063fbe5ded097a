package ctrltest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/linear"
)

// A specification is the controller, written without the model's code.
type specification struct {
	changes int
	joined  [9]bool // by group
}

func (s *specification) do(r request) (answer any) {
	if r.Kind != "query" {
		s.changes++
		for _, gid := range r.Groups {
			s.joined[gid] = r.Kind == "join"
		}
		return nil
	}
	var groups []int
	for gid, joined := range s.joined {
		if joined {
			groups = append(groups, gid)
		}
	}
	return latest{Num: s.changes, Groups: fmt.Sprint(groups)}
}

// explains tries every order of the operations, and leaves out any of those without an answer.
func (s specification) explains(ops []*linear.Operation) bool {
	for i, op := range ops {
		precedes := func(other *linear.Operation) bool {
			ownEarlier := other.Client == op.Client && other.N < op.N
			return other.Answered && (ownEarlier || other.Return.Seq < op.Call.Seq)
		}
		next := s
		fits := next.do(op.Input.(request)) == op.Output || !op.Answered
		if fits && !slices.ContainsFunc(ops, precedes) &&
			next.explains(slices.Concat(ops[:i], ops[i+1:])) {
			return true
		}
	}
	return !slices.ContainsFunc(ops, func(op *linear.Operation) bool { return op.Answered })
}

// drawHistory returns six operations within a few moments. Their answers are those of a random
// order, which may be a wrong one. As in the suite's load, a group joins at most once.
func drawHistory(r *rand.Rand) (history []*linear.Operation) {
	for client := range 3 {
		var now linear.Moment
		for n := range uint64(2) {
			choices := []request{{Kind: "query"}, {Kind: "query"}, {Kind: "move"},
				{"join", []int{len(history)}}, {"leave", []int{r.IntN(6), r.IntN(6)}}}
			op := &linear.Operation{Client: client, N: n, Input: choices[r.IntN(len(choices))],
				Call: now, Answered: r.IntN(6) > 0}
			now.Seq += r.IntN(2)
			op.Return = now
			history = append(history, op)
		}
	}
	var s specification
	for _, i := range r.Perm(len(history)) {
		if answer := s.do(history[i].Input.(request)); history[i].Answered {
			history[i].Output = answer
		}
	}
	return history
}

func TestModelAgreesWithBruteForce(t *testing.T) {
	const histories = 2000
	r := rand.New(rand.NewPCG(1, 2))
	seen := map[bool]int{}
	for i := range histories {
		history := drawHistory(r)
		legal := specification{}.explains(history)
		seen[legal]++
		if failure := linear.Check(model, history, time.Minute); legal {
			require.Empty(t, failure, "history %d", i)
		} else {
			require.NotEmpty(t, failure, "history %d", i)
		}
	}
	require.Greater(t, min(seen[true], seen[false]), histories/10)
}
