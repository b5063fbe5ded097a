// Package linear decides whether what concurrent clients saw is linearizable, and explains why
// not. porcupine does the search.
package linear

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/cputime"
)

// Unknown is the output of an operation without an answer: it may have taken effect at any time
// since its call, may still, or never will. A model's Step must accept it as the output of any
// input in any state, and return the state after the operation. (The checker may also put such an
// operation after all others, as if it never happened.)
type Unknown struct{}

// ReadOnly may be implemented by the input of an operation that changes nothing. Without an answer
// such an operation says nothing and is left out, which saves the checker work. The example of
// [Registers] has such an input.
type ReadOnly interface{ ReadOnly() bool }

// An Operation is one call of a client.
type Operation struct {
	Client   int
	N        uint64 // its number among the client's operations, from 0
	Input    any
	Output   any // if Answered
	Call     Moment
	Return   Moment // if Answered
	Answered bool
}

// ClientName returns the name of a client in the record.
func ClientName(client int) string { return fmt.Sprintf("client/%d", client) }

// A Moment is a point of a run: the virtual time, and how many events had been recorded. Whatever
// happens in one step of the world has one moment, so the order of different clients is left open.
// Two steps at one instant are told apart.
type Moment struct {
	At  time.Duration
	Seq int
}

// Compare orders moments.
func (m Moment) Compare(n Moment) int {
	return cmp.Or(cmp.Compare(m.At, n.At), cmp.Compare(m.Seq, n.Seq))
}

// Check returns "" if the history is linearizable, otherwise what is wrong with it. It may take
// patience, or longer on a busy machine; not to decide in time is a failure. It must be called
// outside of a bubble.
//
// An operation follows those that have returned at an earlier moment, and the answered ones of its
// own client with a lower number. For the latter, a Partition must keep the operations' Metadata.
// If several clients go from one partition to another at the same moment, these partitions are
// also searched together. That search is bounded: if it is undecided, their own verdicts stand.
func Check(model porcupine.Model, history []*Operation, patience time.Duration) (failure string) {
	failure, _ = Blame(model, history, patience)
	return failure
}

// Blame is [Check], and also returns the operation whose answer is the first that fits no order,
// or nil if that is unknown.
func Blame(model porcupine.Model, history []*Operation, patience time.Duration) (failure string,
	wrong *Operation) {
	v := Judge(model, history, patience)
	return v.What.String(), v.Wrong
}

// A Verdict is the result of [Judge]. It is zero if the history is linearizable.
type Verdict struct {
	What      contract.Message // is wrong with the history
	Wrong     *Operation       // its answer is the first that fits no order; may be nil
	Undecided bool             // the time ran out
}

// Judge is [Check] with a value for its result.
func Judge(model porcupine.Model, history []*Operation, patience time.Duration) (v Verdict) {
	panicked := func(p any) Verdict {
		return Verdict{What: contract.Say("the model panicked: %v", p)}
	}
	defer func() {
		if p := recover(); p != nil { // in Partition, say
			v = panicked(p)
		}
	}()
	ops := operations(history)
	if len(ops) == 0 {
		return Verdict{}
	}
	c := newChecker(model, patience)
	var result porcupine.CheckResult
	cputime.Allow(patience, func(timeout time.Duration) bool {
		c.deadline = time.Now().Add(timeout)
		result = c.run(ops)
		return result != porcupine.Unknown || c.aborted.Err() != nil
	})
	switch {
	case c.panic.Load() != nil:
		return panicked(c.panic.Load())
	case result == porcupine.Ok:
		return Verdict{}
	case result == porcupine.Unknown:
		return Verdict{Undecided: true, What: c.undecided(ops, patience)}
	}
	v = c.explain(ops)
	if p := c.panic.Load(); p != nil { // the history is wrong, but so may the explanation be
		v.What = contract.Join("\n", v.What, panicked(p).What)
	}
	return v
}

// undecided says that the time has run out, and what would make the history easier to decide.
func (c *checker) undecided(ops []porcupine.Operation, patience time.Duration) contract.Message {
	open, unmarked := countOpen(ops), slices.ContainsFunc(ops, func(op porcupine.Operation) bool {
		_, marked := op.Input.(ReadOnly)
		return isOpen(op) && !marked
	})
	lines := []contract.Message{contract.Say("undecided after %v: %d operations, %d without an "+
		"answer (partitions: %d).\nA history that stays undecided is a failure. To make it "+
		"easier to decide:", patience, len(ops), open, len(c.parts(ops)))}
	if unmarked {
		lines = append(lines, contract.Say("- Give the inputs a method ReadOnly() bool, so that "+
			"reads without an answer are left out: see linear.ReadOnly."))
	}
	if open > 0 {
		lines = append(lines, contract.Say("- Let clients wait or retry until they have an "+
			"answer. Each operation without one can double the work."))
	}
	if c.partition == nil {
		lines = append(lines, contract.Say("- If keys are independent, give the model a "+
			"Partition, or make it with linear.Registers."))
	}
	return contract.Join("\n", append(lines,
		contract.Say("- Run fewer clients at a time, or spread them over more keys."))...)
}

// operations converts a history for porcupine. Times are twice the ranks of the moments; the
// metadata is the *Operation.
func operations(history []*Operation) (ops []porcupine.Operation) {
	history = slices.SortedStableFunc(slices.Values(history), func(a, b *Operation) int {
		return cmp.Or(a.Call.Compare(b.Call), cmp.Compare(a.Client, b.Client),
			cmp.Compare(a.N, b.N))
	})
	var moments []Moment
	returns := map[Moment][]*Operation{}
	for _, op := range history {
		moments = append(moments, op.Call)
		if op.Answered {
			moments = append(moments, op.Return)
			returns[op.Return] = append(returns[op.Return], op)
		}
	}
	slices.SortFunc(moments, Moment.Compare)
	moments = slices.Compact(moments)
	rank := func(m Moment) int64 {
		i, _ := slices.BinarySearchFunc(moments, m, Moment.Compare)
		return 2 * int64(i)
	}
	for _, op := range history {
		x := porcupine.Operation{ClientId: op.Client, Input: op.Input, Call: rank(op.Call),
			Output: Unknown{}, Return: 2 * int64(len(moments)), Metadata: op}
		if op.Answered {
			x.Output, x.Return = op.Output, rank(op.Return)
		} else if r, ok := op.Input.(ReadOnly); ok && r.ReadOnly() {
			continue
		}
		// A client's next operation follows its last one, also in one step. Times can express that
		// only if no other operation returns in that step. For the rest, see ties.go.
		if r := returns[op.Call]; len(r) == 1 && r[0].Client == op.Client && r[0].N < op.N {
			x.Call++
		}
		ops = append(ops, x)
	}
	return ops
}
