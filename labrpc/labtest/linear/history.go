package linear

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// An Operation is one call made by a client. A history is a list of operations.
type Operation struct {
	Client   int
	N        uint64 // 0-based sequence number among the client's operations
	Input    any
	Output   any // valid only if Answered is true
	Call     Moment
	Return   Moment // valid only if Answered is true
	Answered bool
}

// ClientName returns the name under which a client appears in traces, such as "client/3".
func ClientName(client int) string { return fmt.Sprintf("client/%d", client) }

// A Moment is a point in a simulated run. Everything that happens within one step of the simulator
// has the same Moment, so the operations of different clients in that step count as concurrent.
type Moment struct {
	At  time.Duration // virtual time
	Seq int           // number of events recorded so far; orders steps at the same virtual time
}

// Compare returns -1 if m is before n, +1 if m is after n, and 0 if they are equal.
func (m Moment) Compare(n Moment) int {
	return cmp.Or(cmp.Compare(m.At, n.At), cmp.Compare(m.Seq, n.Seq))
}

// toPorcupine converts a history to porcupine's format, sorted by call time and without unanswered
// reads. The Metadata of each result is the original *Operation.
func toPorcupine(history []*Operation) []porcupine.Operation {
	history = slices.Clone(history)
	slices.SortStableFunc(history, func(a, b *Operation) int {
		return cmp.Or(a.Call.Compare(b.Call), cmp.Compare(a.Client, b.Client),
			cmp.Compare(a.N, b.N))
	})

	var moments []Moment
	returnsAt := map[Moment][]*Operation{}
	for _, op := range history {
		moments = append(moments, op.Call)
		if op.Answered {
			moments = append(moments, op.Return)
			returnsAt[op.Return] = append(returnsAt[op.Return], op)
		}
	}
	slices.SortFunc(moments, Moment.Compare)
	moments = slices.Compact(moments)

	// Moments get even timestamps, which leaves room to place a call just after a moment.
	timestamp := func(m Moment) int64 {
		rank, _ := slices.BinarySearchFunc(moments, m, Moment.Compare)
		return 2 * int64(rank)
	}
	endOfHistory := 2 * int64(len(moments))

	var ops []porcupine.Operation
	for _, op := range history {
		if !op.Answered && isReadOnly(op.Input) {
			continue
		}
		converted := porcupine.Operation{
			ClientId: op.Client,
			Input:    op.Input,
			Call:     timestamp(op.Call),
			Output:   Unknown{},
			Return:   endOfHistory,
			Metadata: op,
		}
		if op.Answered {
			converted.Output = op.Output
			converted.Return = timestamp(op.Return)
		}
		// If a client makes a call at the moment at which its previous call returns, the new call
		// must still be ordered second. Advancing the call's timestamp achieves that, but is
		// correct only if no other operation returns at that moment. Otherwise [tieModel] enforces
		// the order during the search.
		returns := returnsAt[op.Call]
		followsOnlyOwnReturn := len(returns) == 1 &&
			returns[0].Client == op.Client && returns[0].N < op.N
		if followsOnlyOwnReturn {
			converted.Call++
		}
		ops = append(ops, converted)
	}
	return ops
}

// isReadOnly reports whether input declares that its operation leaves the state unchanged.
func isReadOnly(input any) bool {
	r, ok := input.(ReadOnly)
	return ok && r.ReadOnly()
}

// isOpen reports whether op has no answer.
func isOpen(op porcupine.Operation) bool { return op.Output == Unknown{} }

// countOpen returns the number of operations without an answer.
func countOpen(ops []porcupine.Operation) int {
	count := 0
	for _, op := range ops {
		if isOpen(op) {
			count++
		}
	}
	return count
}

// historyUpTo returns the history as it was at the timestamp end. Operations called later are
// omitted. Operations that returned later lose their answer. Read-only operations without an
// answer are omitted.
func historyUpTo(ops []porcupine.Operation, end int64) []porcupine.Operation {
	var prefix []porcupine.Operation
	for _, op := range ops {
		if op.Call > end {
			continue
		}
		if op.Return > end {
			if isReadOnly(op.Input) {
				continue
			}
			op.Output = Unknown{}
			op.Return = end + 1
		}
		prefix = append(prefix, op)
	}
	return prefix
}
