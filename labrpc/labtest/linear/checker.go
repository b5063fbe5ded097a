package linear

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"
)

// A checker checks histories against one model, with a deadline.
type checker struct {
	// model is the user's model, with its functions wrapped to catch panics. Its Partition
	// function is removed, because the checker partitions histories itself.
	model porcupine.Model
	// partition is the user's function that splits a history into independent parts, or nil.
	partition func([]porcupine.Operation) [][]porcupine.Operation
	// unguardedEqual compares two states. Unlike model.Equal, it may panic.
	unguardedEqual func(a, b any) bool

	deadline   time.Time    // real time at which searches give up
	firstPanic atomic.Value // contract.Message that describes the model's first panic

	// abortCtx is canceled if the model's Step calls runtime.Goexit. The search must then be
	// abandoned, because the goroutine that exited will never report a result.
	abortCtx context.Context
	abort    context.CancelFunc
}

// newChecker returns a checker for model whose searches give up after timeout.
func newChecker(model porcupine.Model, timeout time.Duration) *checker {
	model = withDefaults(model)
	c := &checker{
		partition:      model.Partition,
		unguardedEqual: model.Equal,
		deadline:       time.Now().Add(timeout),
	}
	c.abortCtx, c.abort = context.WithCancel(context.Background())

	model.Partition = nil
	model.PartitionEvent = nil
	c.model = c.guardModel(model)
	return c
}

// withDefaults returns model with StepContext and Equal filled in, if they are nil.
func withDefaults(model porcupine.Model) porcupine.Model {
	if model.StepContext == nil {
		model.StepContext = func(_ context.Context, state, input, output any) (bool, any) {
			return model.Step(state, input, output)
		}
	}
	if model.Equal == nil {
		model.Equal = func(a, b any) bool { return a == b } // Panics for states such as maps.
	}
	return model
}

// checkHistory checks whether ops is linearizable. It first checks each partition separately. If
// all pass, it runs one combined search over the partitions whose orders may depend on each other.
func (c *checker) checkHistory(ops []porcupine.Operation) porcupine.CheckResult {
	parts := c.split(ops)
	if result := c.search(parts, resultOnly).result; result != porcupine.Ok {
		return result
	}
	return c.searchJointly(parts)
}

// split divides ops into the model's partitions. Without a Partition function there is only one.
func (c *checker) split(ops []porcupine.Operation) [][]porcupine.Operation {
	if c.partition == nil {
		return [][]porcupine.Operation{ops}
	}
	return c.partition(ops)
}

// smallestIllegalPart returns the index of the smallest partition that is not linearizable, or -1
// if there is none.
func (c *checker) smallestIllegalPart(parts [][]porcupine.Operation) int {
	smallest := -1
	for i, part := range parts {
		if smallest >= 0 && len(part) >= len(parts[smallest]) {
			continue
		}
		if c.search(parts[i:i+1], resultOnly).result == porcupine.Illegal {
			smallest = i
		}
	}
	return smallest
}
