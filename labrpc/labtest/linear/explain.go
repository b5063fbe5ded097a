package linear

import (
	"context"
	"slices"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

// asCalled returns the operations of a part as they were called and answered. A Partition may have
// added what it knows from later answers, which would make an operation look wrong before anybody
// could see it.
func asCalled(part, ops []porcupine.Operation) []porcupine.Operation {
	in := map[any]bool{}
	for _, op := range part {
		if op.Metadata == nil { // the Partition dropped it
			return ops
		}
		in[op.Metadata] = true
	}
	others := func(op porcupine.Operation) bool { return !in[op.Metadata] }
	return slices.DeleteFunc(slices.Clone(ops), others)
}

// explain shows why a history is not linearizable: the smallest partition that is not, up to the
// first answer that fits no order, and the operations around it.
func (c *checker) explain(ops []porcupine.Operation) (v Verdict) {
	c.deadline = time.Now().Add(explainPatience)
	parts := c.parts(ops)
	part := ops
	if which := c.illegal(parts); which >= 0 {
		part = asCalled(parts[which], ops)
	} else if c.searchJointly(parts) != porcupine.Illegal {
		return Verdict{What: contract.Say(
			"no order of the %d operations explains what the clients saw", len(ops))}
	}
	until := c.breaks(part)
	begun := upTo(part, until)

	lines := []contract.Message{contract.Say(
		"no order explains what the clients saw in %d of their %d operations.", len(part),
		len(ops))}
	if len(part) == len(ops) {
		lines[0] = contract.Say("no order explains what the clients saw in their %d operations.",
			len(ops))
	}
	var last []porcupine.Operation // those that return when it goes wrong
	for _, op := range begun {
		if op.Return == until {
			last = append(last, op)
		}
	}
	if len(last) > 0 {
		lines = append(lines, contract.Say("All is well until this returns:"), c.list(last))
		v.Wrong, _ = last[0].Metadata.(*Operation)
	}
	// A short report has only the first lines.
	lines = append(lines, contract.Say(
		"By then %d had been called%s.\nThe last calls, newest first:", len(begun),
		c.longest(begun)))
	slices.SortStableFunc(begun,
		func(a, b porcupine.Operation) int { return int(b.Call - a.Call) })
	lines = append(lines, c.list(begun[:min(len(begun), shownOperations)]))
	if more := len(begun) - shownOperations; more > 0 {
		lines = append(lines, contract.Say("  (%d earlier ones)", more))
	}
	v.What = contract.Join("\n", lines...)
	return v
}

// longestOrder returns the longest partial linearization.
func longestOrder(s search) (longest []porcupine.Operation) {
	for _, order := range s.orders() {
		if len(order) > len(longest) {
			longest = order
		}
	}
	return longest
}

// explainPatience is the real time that an explanation may take, shownOperations how many
// operations it shows.
const (
	explainPatience = 20 * time.Second
	shownOperations = 16
)

// breaks returns the first time by which the history is not linearizable.
func (c *checker) breaks(ops []porcupine.Operation) int64 {
	var returns []int64
	for _, op := range ops {
		if !isOpen(op) {
			returns = append(returns, op.Return)
		}
	}
	slices.Sort(returns)
	i := sort.Search(len(returns)-1, func(i int) bool {
		return c.run(upTo(ops, returns[i])) == porcupine.Illegal
	})
	return returns[i]
}

// upTo returns the history as it was at a time: operations that returned later are still open.
func upTo(ops []porcupine.Operation, t int64) (begun []porcupine.Operation) {
	for _, op := range ops {
		if op.Call > t {
			continue
		}
		if op.Return > t {
			if r, ok := op.Input.(ReadOnly); ok && r.ReadOnly() {
				continue
			}
			op.Output = Unknown{}
			op.Return = t + 1
		}
		begun = append(begun, op)
	}
	return begun
}

// longest describes the longest partial linearization of a history that is not linearizable.
func (c *checker) longest(ops []porcupine.Operation) (m contract.Message) {
	parts := c.parts(ops)
	which := c.illegal(parts)
	if which < 0 {
		return m
	}
	found := c.search(parts[which:which+1], true)
	longest := longestOrder(found)
	if len(longest) == 0 {
		return m
	}
	state := c.model.Init()
	for _, op := range longest {
		_, state = c.model.StepContext(context.Background(), state, op.Input, op.Output)
	}
	text := contract.Say("%+v", state)
	if c.model.DescribeState != nil {
		text = described(text, c.model.DescribeState(state))
	}
	if found.pruned { // with more open operations, another order may be longer
		return contract.Say("; an order that fits has %d of them and leaves the state %s",
			len(longest), text)
	}
	return contract.Say("; the longest order that fits has %d of them and leaves the state %s",
		len(longest), text)
}

// described returns a model's text for a value, in a form that can be translated if the value's
// own words read the same.
func described(own contract.Message, text string) contract.Message {
	if own.String() == text {
		return own
	}
	return contract.Verbatim(text)
}

// list returns operations, one per line.
func (c *checker) list(ops []porcupine.Operation) contract.Message {
	var lines []contract.Message
	for _, op := range ops {
		call, back := "", "…"
		open := isOpen(op)
		if was, ok := op.Metadata.(*Operation); ok { // a Partition may have dropped it
			call = trace.Stamp(was.Call.At)
			if !open {
				back = trace.Stamp(was.Return.At)
			}
		}
		what := contract.Say("%+v → %+v", op.Input, op.Output)
		switch {
		case open:
			what = contract.Say("%+v, no answer yet", op.Input)
		case c.model.DescribeOperation != nil:
			what = described(what, c.model.DescribeOperation(op.Input, op.Output))
		}
		lines = append(lines,
			contract.Say("  client %-3d %12s – %-12s  %s", op.ClientId, call, back, what))
	}
	return contract.Join("\n", lines...)
}
