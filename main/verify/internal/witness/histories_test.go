package witness

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"6.824/kvraft/kvtest"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/tier"
)

// A store is the specification, written without the models' code: each key that exists has the
// answer to a get.
type store map[string]kvtest.Answer

func (s store) do(op kvtest.Op) (answer kvtest.Answer) {
	old, exists := s[op.Key]
	conditional := op.Kind == "putif" || op.Kind == "delete"
	switch {
	case !exists && (op.Kind == "get" || op.Kind == "delete" || conditional && op.Version > 0):
		answer.Refused = "not found"
	case conditional && op.Version != old.Version:
		answer.Refused = "version"
	case op.Kind == "get":
		answer = old
	case op.Kind == "delete":
		delete(s, op.Key)
	default:
		if op.Kind == "append" {
			op.Value = old.Value + op.Value
		}
		answer.Version = old.Version + 1
		s[op.Key] = kvtest.Answer{Value: op.Value, Version: answer.Version}
	}
	if !op.Rich {
		return kvtest.Answer{Value: answer.Value}
	}
	return answer
}

// explains tries every order of the operations, and leaves out any of those without an answer.
func (s store) explains(ops []*linear.Operation) bool {
	if !slices.ContainsFunc(ops, func(op *linear.Operation) bool { return op.Answered }) {
		return true
	}
	for i, op := range ops {
		precedes := func(other *linear.Operation) bool {
			ownEarlier := other.Client == op.Client && other.N < op.N
			return other.Answered && (ownEarlier || other.Return.Seq < op.Call.Seq)
		}
		if slices.ContainsFunc(ops, precedes) {
			continue
		}
		next := maps.Clone(s)
		fits := next.do(op.Input.(kvtest.Op)) == op.Output || !op.Answered
		if fits && next.explains(slices.Concat(ops[:i], ops[i+1:])) {
			return true
		}
	}
	return false
}

// drawHistory returns up to nine operations within a few moments. Their answers are those of a
// random order, which may be a wrong one.
func drawHistory(r *rand.Rand, kinds []string) (history []*linear.Operation) {
	keys, lostInTen, ticksInFour := 1+r.IntN(2), []int{0, 0, 2, 7}[r.IntN(4)], r.IntN(3)
	for client := range 2 + r.IntN(2) {
		var now linear.Moment
		tick := func() linear.Moment {
			if r.IntN(4) < ticksInFour {
				now.Seq++
			}
			return now
		}
		for n := range 2 + r.Uint64N(2) {
			op := kvtest.Op{Kind: kinds[r.IntN(len(kinds))], Key: fmt.Sprint(r.IntN(keys)),
				Value: fmt.Sprintf("<%d>", len(history)), Version: r.Int64N(3),
				Rich: slices.Contains(kinds, "putif")}
			history = append(history, &linear.Operation{Client: client, N: n, Input: op,
				Call: tick(), Return: tick(), Answered: r.IntN(10) >= lostInTen})
		}
	}
	r.Shuffle(len(history), func(i, j int) { history[i], history[j] = history[j], history[i] })
	s := store{}
	for _, op := range history {
		if op.Answered || r.IntN(2) == 0 {
			op.Output = s.do(op.Input.(kvtest.Op))
		}
	}
	return history
}

type printedHistory []*linear.Operation

func (h printedHistory) String() string {
	var b strings.Builder
	for _, op := range h {
		fmt.Fprintf(&b, "%+v\n", *op)
	}
	return b.String()
}

// registers is the model of shardkv, kvsrv and the agreement protocols.
var registers = linear.Registers(func(op kvtest.Op) string { return op.Key },
	func(old kvtest.Answer, op kvtest.Op) (kvtest.Answer, bool) {
		switch op.Kind {
		case "put":
			return kvtest.Answer{Value: op.Value}, false
		case "append":
			return kvtest.Answer{Value: old.Value + op.Value}, false
		}
		return old, true
	})

func TestCheckAgreesWithBruteForce(t *testing.T) {
	histories := 2000
	if _, long := tier.Chosen(t); long {
		histories = 10_000
	}
	for name, c := range map[string]struct {
		model porcupine.Model
		kinds string
	}{
		"registers":            {registers, "get get put append"},
		"kvraft":               {kvtest.Model(), "get get put append"},
		"kvraft with versions": {kvtest.Model(), "get put append putif delete"},
	} {
		t.Run(name, func(t *testing.T) {
			r, seen := rand.New(rand.NewPCG(1, 2)), map[bool]int{}
			for range histories {
				history := drawHistory(r, strings.Fields(c.kinds))
				legal := store{}.explains(history)
				seen[legal]++
				failure := linear.Check(c.model, history, time.Minute)
				require.Equal(t, legal, failure == "", "%v%s", printedHistory(history), failure)
				require.Equal(t, !legal, strings.Contains(failure, "until this returns"), failure)
			}
			require.Greater(t, min(seen[true], seen[false]), histories/10)
		})
	}
}
