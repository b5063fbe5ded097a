package linear

import (
	"slices"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/trace"
)

// Orders returns an order of the operations of each partition, for those who look at a run: a
// linearization if there is one, otherwise the longest partial one, as far as time allows.
func Orders(model porcupine.Model, history []*Operation) (orders []trace.Order) {
	defer func() {
		if recover() != nil { // in Partition; Check reports it
			orders = nil
		}
	}()
	ops := operations(history)
	if len(ops) == 0 {
		return nil
	}
	c := newChecker(model, explainPatience)
	for _, part := range c.parts(ops) {
		if order, ok := c.order(part, ops); ok {
			orders = append(orders, order)
		}
	}
	return orders
}

// order finds the longest order of a part of ops. ok is false if the time was up or the Partition
// has dropped the operations' metadata.
func (c *checker) order(part, ops []porcupine.Operation) (o trace.Order, ok bool) {
	found := c.search([][]porcupine.Operation{part}, true)
	if found.result == porcupine.Unknown {
		return o, false
	}
	in := map[*Operation]bool{}
	for _, op := range longestOrder(found) {
		was, known := op.Metadata.(*Operation)
		if !known {
			return o, false
		}
		in[was] = true
		o.Order = append(o.Order, was.inTrace())
	}
	for _, op := range part {
		if was, known := op.Metadata.(*Operation); known && !in[was] && was.Answered {
			o.Left = append(o.Left, was.inTrace())
		}
	}
	o.Legal = found.result == porcupine.Ok
	if !o.Legal {
		called := asCalled(part, ops)
		until := c.breaks(called)
		for _, op := range called {
			if was, known := op.Metadata.(*Operation); known && was.Answered &&
				op.Return == until {
				o.Breaks = append(o.Breaks, was.inTrace())
			}
		}
		o.Partial = partials(found.orders(), in)
	}
	return o, true
}

// partials returns, the longest first, the partial linearizations that contain operations which no
// earlier one has. The operations in seen are those of the longest.
func partials(found [][]porcupine.Operation, seen map[*Operation]bool) (all [][]trace.Operation) {
	slices.SortStableFunc(found, func(a, b []porcupine.Operation) int { return len(b) - len(a) })
	for _, partial := range found {
		fresh := false
		var order []trace.Operation
		for _, op := range partial {
			was := op.Metadata.(*Operation)
			fresh = fresh || !seen[was]
			seen[was] = true
			order = append(order, was.inTrace())
		}
		if fresh {
			all = append(all, order)
		}
	}
	return all
}

func (op *Operation) inTrace() trace.Operation {
	return trace.Operation{Client: ClientName(op.Client), N: op.N}
}
