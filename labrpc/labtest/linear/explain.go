package linear

import (
	"cmp"
	"context"
	"slices"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/trace"
)

// This file explains a failed linearizability check. A partition is a part of the history that can
// be checked independently, such as all operations on one key. An operation is open if it has no
// answer.

const (
	explainTimeout = 20 * time.Second // real time allowed for the searches of an explanation
	maxListedOps   = 16               // number of recent calls that an explanation lists
)

// explainViolation explains why ops is not linearizable. The explanation covers the smallest
// partition that is not linearizable. It shows the first impossible answer and the calls that
// preceded that answer. In the result, What is the explanation, and Wrong is the operation with
// that answer.
func (c *checker) explainViolation(ops []porcupine.Operation) Verdict {
	c.deadline = time.Now().Add(explainTimeout)
	parts := c.split(ops)
	part := ops
	if i := c.smallestIllegalPart(parts); i >= 0 {
		part = originalOps(parts[i], ops)
	} else if c.searchJointly(parts) != porcupine.Illegal {
		return withoutDetails(ops)
	}
	violationTime, ok := c.firstViolationTime(part)
	if !ok {
		return withoutDetails(ops)
	}
	prefix := historyUpTo(part, violationTime)

	headline := contract.Say("no order explains what the clients saw in their %d operations.",
		len(ops))
	if len(part) != len(ops) {
		headline = contract.Say(
			"no order explains what the clients saw in %d of their %d operations.",
			len(part), len(ops))
	}
	lines := []contract.Message{headline}

	var verdict Verdict
	if wrong := opsReturningAt(prefix, violationTime); len(wrong) > 0 {
		lines = append(lines, contract.Say("All is well until this returns:"), c.formatOps(wrong))
		verdict.Wrong, _ = wrong[0].Metadata.(*Operation)
	}

	// The newest calls come first, because a short report shows only the first lines.
	lines = append(lines, contract.Say(
		"By then %d had been called%s.\nThe last calls, newest first:", len(prefix),
		c.describeLongestOrder(prefix)))
	slices.SortStableFunc(prefix,
		func(a, b porcupine.Operation) int { return cmp.Compare(b.Call, a.Call) })
	lines = append(lines, c.formatOps(prefix[:min(len(prefix), maxListedOps)]))
	if omitted := len(prefix) - maxListedOps; omitted > 0 {
		lines = append(lines, contract.Say("  (%d earlier ones)", omitted))
	}
	verdict.What = contract.Join("\n", lines...)
	return verdict
}

// originalOps returns the elements of ops that belong to the partition part. The elements of part
// are unsuitable for an explanation, because the model's Partition function may have rewritten
// them using later answers. A rewritten operation can look wrong earlier than any client could
// have noticed. If Partition has dropped the Metadata that identifies the operations, originalOps
// returns all of ops.
func originalOps(part, ops []porcupine.Operation) []porcupine.Operation {
	inPart := map[any]bool{}
	for _, op := range part {
		if op.Metadata == nil {
			return ops
		}
		inPart[op.Metadata] = true
	}
	return slices.DeleteFunc(slices.Clone(ops),
		func(op porcupine.Operation) bool { return !inPart[op.Metadata] })
}

// withoutDetails is the verdict on a history whose violation could not be located in time.
func withoutDetails(ops []porcupine.Operation) Verdict {
	return Verdict{What: contract.Say(
		"no order of the %d operations explains what the clients saw", len(ops))}
}

// firstViolationTime returns the timestamp of the earliest return after which the history is no
// longer linearizable. ops as a whole must not be linearizable. ok is false if a search times out.
func (c *checker) firstViolationTime(ops []porcupine.Operation) (timestamp int64, ok bool) {
	var returnTimes []int64
	for _, op := range ops {
		if !isOpen(op) {
			returnTimes = append(returnTimes, op.Return)
		}
	}
	slices.Sort(returnTimes)
	ok = true
	i := sort.Search(len(returnTimes)-1, func(i int) bool {
		result := c.checkHistory(historyUpTo(ops, returnTimes[i]))
		ok = ok && result != porcupine.Unknown
		return result == porcupine.Illegal
	})
	return returnTimes[i], ok
}

// opsReturningAt returns the operations that return at the given timestamp.
func opsReturningAt(ops []porcupine.Operation, timestamp int64) []porcupine.Operation {
	return slices.DeleteFunc(slices.Clone(ops),
		func(op porcupine.Operation) bool { return op.Return != timestamp })
}

// describeLongestOrder returns a clause with the length and the final state of the longest partial
// linearization of ops. The message is empty if no such linearization is found.
func (c *checker) describeLongestOrder(ops []porcupine.Operation) contract.Message {
	parts := c.split(ops)
	i := c.smallestIllegalPart(parts)
	if i < 0 {
		return contract.Message{}
	}
	outcome := c.search(parts[i:i+1], withOrders)
	longest := longestOrder(outcome)
	if len(longest) == 0 {
		return contract.Message{}
	}

	state := c.model.Init()
	for _, op := range longest {
		_, state = c.model.StepContext(context.Background(), state, op.Input, op.Output)
	}
	text := contract.Say("%+v", state)
	if c.model.DescribeState != nil {
		text = preferTranslatable(text, c.model.DescribeState(state))
	}

	if outcome.isPruned { // The search skipped some open operations, so longer orders may exist.
		return contract.Say("; an order that fits has %d of them and leaves the state %s",
			len(longest), text)
	}
	return contract.Say("; the longest order that fits has %d of them and leaves the state %s",
		len(longest), text)
}

// preferTranslatable converts text to a message. If the message translatable reads the same as
// text in English, that message is returned. Otherwise the result holds text verbatim, and cannot
// be translated.
func preferTranslatable(translatable contract.Message, text string) contract.Message {
	if translatable.String() == text {
		return translatable
	}
	return contract.Verbatim(text)
}

// formatOps formats one line per operation, with its client, times, input and output. The times
// keep their microseconds, which can decide whether two operations overlap.
func (c *checker) formatOps(ops []porcupine.Operation) contract.Message {
	var lines []contract.Message
	for _, op := range ops {
		callTime, returnTime := "", "…"
		// The model's Partition may have dropped the Metadata.
		if original, ok := op.Metadata.(*Operation); ok {
			callTime = trace.Stamp(original.Call.At)
			if !isOpen(op) {
				returnTime = trace.Stamp(original.Return.At)
			}
		}
		lines = append(lines, contract.Say("  %-9s %10s – %-10s  %s",
			wording.Name(ClientName(op.ClientId)), callTime, returnTime, c.describeOp(op)))
	}
	return contract.Join("\n", lines...)
}

// describeOp describes the input and output of op. An input's own method DescribeCall takes
// precedence over the model's DescribeOperation, so that the story uses the same words.
func (c *checker) describeOp(op porcupine.Operation) contract.Message {
	if isOpen(op) {
		return contract.Say("%+v, no answer yet", wording.Call(op.Input))
	}
	if _, isCall := op.Input.(wording.CallDescriber); isCall {
		return contract.Join(" → ", wording.Call(op.Input), wording.Result(op.Input, op.Output))
	}
	text := contract.Say("%+v → %+v", op.Input, op.Output)
	if c.model.DescribeOperation == nil {
		return text
	}
	return preferTranslatable(text, c.model.DescribeOperation(op.Input, op.Output))
}

// explainUndecided reports that the search timed out, and suggests how to make it cheaper.
func (c *checker) explainUndecided(ops []porcupine.Operation,
	timeout time.Duration) contract.Message {
	numOpen := countOpen(ops)
	mayHaveOpenReads := slices.ContainsFunc(ops, func(op porcupine.Operation) bool {
		_, hasReadOnlyMethod := op.Input.(ReadOnly)
		return isOpen(op) && !hasReadOnlyMethod
	})

	lines := []contract.Message{contract.Say("undecided after %v: %d operations, %d without an "+
		"answer (partitions: %d).\nA history that stays undecided is a failure. To make it "+
		"easier to decide:", timeout, len(ops), numOpen, len(c.split(ops)))}
	if mayHaveOpenReads {
		lines = append(lines, contract.Say("- Give the inputs a method ReadOnly() bool, so that "+
			"reads without an answer are left out: see linear.ReadOnly."))
	}
	if numOpen > 0 {
		lines = append(lines, contract.Say("- Let clients wait or retry until they have an "+
			"answer. Each operation without one can double the work."))
	}
	if c.partition == nil {
		lines = append(lines, contract.Say("- If keys are independent, give the model a "+
			"Partition, or make it with linear.Registers."))
	}
	lines = append(lines,
		contract.Say("- Run fewer clients at a time, or spread them over more keys."))
	return contract.Join("\n", lines...)
}
