package linear

import (
	"slices"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/trace"
)

// Orders returns an order of the operations in each partition of history, for display in the trace
// viewer. The order is a linearization if one exists, and otherwise the longest partial
// linearization. Partitions whose search times out are omitted.
func Orders(model porcupine.Model, history []*Operation) (orders []trace.Order) {
	defer func() {
		// The model's Partition may panic. Ignore the panic here, since [Check] reports it.
		if recover() != nil {
			orders = nil
		}
	}()
	ops := toPorcupine(history)
	if len(ops) == 0 {
		return nil
	}
	c := newChecker(model, explainTimeout)
	for _, part := range c.split(ops) {
		if order, ok := c.findOrder(part, ops); ok {
			orders = append(orders, order)
		}
	}
	return orders
}

// findOrder finds the longest linearization, complete or partial, of part. part is one partition
// of the history ops. It returns false if the search times out, or if the model's Partition has
// dropped the Metadata of the operations.
func (c *checker) findOrder(part, ops []porcupine.Operation) (trace.Order, bool) {
	outcome := c.search([][]porcupine.Operation{part}, withOrders)
	if outcome.result == porcupine.Unknown {
		return trace.Order{}, false
	}

	order := trace.Order{Legal: outcome.result == porcupine.Ok}
	covered := map[*Operation]bool{}
	for _, op := range longestOrder(outcome) {
		original, ok := op.Metadata.(*Operation)
		if !ok {
			return trace.Order{}, false
		}
		covered[original] = true
		order.Order = append(order.Order, original.traceID())
	}
	// order.Left lists the answered operations that the linearization leaves out.
	for _, op := range answeredOps(part) {
		if !covered[op] {
			order.Left = append(order.Left, op.traceID())
		}
	}
	if order.Legal {
		return order, true
	}

	// There is no complete linearization. order.Breaks lists the operations with the earliest
	// impossible answers, and order.Partial lists other partial linearizations.
	originals := originalOps(part, ops)
	if timestamp, ok := c.firstViolationTime(originals); ok {
		for _, op := range answeredOps(opsReturningAt(originals, timestamp)) {
			order.Breaks = append(order.Breaks, op.traceID())
		}
	}
	order.Partial = alternativeOrders(outcome.orders(), covered)
	return order, true
}

// answeredOps returns the [Operation] in the Metadata of each element of ops that has an answer.
func answeredOps(ops []porcupine.Operation) []*Operation {
	var answered []*Operation
	for _, op := range ops {
		if original, ok := op.Metadata.(*Operation); ok && original.Answered {
			answered = append(answered, original)
		}
	}
	return answered
}

// alternativeOrders goes through the partial linearizations from longest to shortest, and returns
// each one that contains an operation not yet in covered. It adds these operations to covered.
func alternativeOrders(partials [][]porcupine.Operation,
	covered map[*Operation]bool) [][]trace.Operation {
	slices.SortStableFunc(partials,
		func(a, b []porcupine.Operation) int { return len(b) - len(a) })
	var alternatives [][]trace.Operation
	for _, partial := range partials {
		hasNewOp := false
		var order []trace.Operation
		for _, op := range partial {
			original := op.Metadata.(*Operation)
			if !covered[original] {
				covered[original] = true
				hasNewOp = true
			}
			order = append(order, original.traceID())
		}
		if hasNewOp {
			alternatives = append(alternatives, order)
		}
	}
	return alternatives
}

// traceID returns the value that identifies op in a trace.
func (op *Operation) traceID() trace.Operation {
	return trace.Operation{Client: ClientName(op.Client), N: op.N}
}
