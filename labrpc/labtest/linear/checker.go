package linear

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/contract"
)

// A checker runs porcupine over a history and its partitions.
type checker struct {
	model porcupine.Model // guarded, without a Partition
	// the model's; nil if it has none
	partition func([]porcupine.Operation) [][]porcupine.Operation
	deadline  time.Time           // in real time
	equal     func(a, b any) bool // the model's, unguarded

	panic atomic.Value // the model's first

	// aborted ends when a step has ended its goroutine, for which porcupine would wait for ever.
	aborted context.Context
	abort   context.CancelFunc
}

func newChecker(model porcupine.Model, patience time.Duration) *checker {
	c := &checker{model: model, deadline: time.Now().Add(patience)}
	c.aborted, c.abort = context.WithCancel(context.Background())
	c.guard()
	return c
}

var stepExited = contract.Say("Step has ended its goroutine, as t.Fatal does. Let it return false.")

// guard keeps a panic of the model from ending the process: porcupine calls the model on its own
// goroutines.
func (c *checker) guard() {
	c.partition, c.model.Partition, c.model.PartitionEvent = c.model.Partition, nil, nil
	step := c.model.Step
	inContext := c.model.StepContext
	equal := c.model.Equal
	if inContext == nil {
		inContext = func(_ context.Context, state, input, output any) (bool, any) {
			return step(state, input, output)
		}
	}
	c.model.StepContext = func(ctx context.Context, state, input, output any) (bool, any) {
		returned := false
		defer func() {
			if !returned && c.panic.CompareAndSwap(nil, stepExited) {
				c.abort()
			}
		}()
		defer c.catch("Step at input %+v, output %+v, state %+v", input, output, state)
		legal, next := inContext(ctx, state, input, output)
		returned = true
		return legal, next
	}
	initial, hash := c.model.Init, c.model.Hash
	c.model.Init = func() any {
		defer c.catch("Init")
		return initial()
	}
	c.model.Hash = func(state any) uint64 {
		if hash == nil {
			return 0
		}
		defer c.catch("Hash of %+v", state)
		return hash(state)
	}
	if equal == nil {
		equal = func(a, b any) bool { return a == b } // which panics for states such as maps
	}
	c.equal = equal
	c.model.Equal = func(a, b any) (same bool) {
		same = true // after a panic, which ends the search soonest
		defer c.catch("Equal of %+v and %+v", a, b)
		return equal(a, b)
	}
}

// same reports whether two states are known to be equal. A model whose states can't be compared
// fails only if porcupine itself has to compare them.
func (c *checker) same(a, b any) bool {
	defer func() { _ = recover() }()
	return c.equal(a, b)
}

// catch, deferred, keeps the first panic. A step that has panicked is illegal.
func (c *checker) catch(where string, args ...any) {
	if p := recover(); p != nil {
		c.panic.CompareAndSwap(nil, contract.Say("%v, in %s", p, contract.Say(where, args...)))
	}
}

// run checks ops, partition by partition.
func (c *checker) run(ops []porcupine.Operation) porcupine.CheckResult {
	parts := c.parts(ops)
	result := c.search(parts, false).result
	if result == porcupine.Ok {
		return c.searchJointly(parts)
	}
	return result
}

// parts partitions ops as the model does.
func (c *checker) parts(ops []porcupine.Operation) [][]porcupine.Operation {
	if c.partition == nil {
		return [][]porcupine.Operation{ops}
	}
	return c.partition(ops)
}

// illegal returns the index of the smallest part that is not linearizable, -1 if there is none.
func (c *checker) illegal(parts [][]porcupine.Operation) int {
	which := -1
	for i, part := range parts {
		if which >= 0 && len(part) >= len(parts[which]) {
			continue
		}
		if c.search(parts[i:i+1], false).result == porcupine.Illegal {
			which = i
		}
	}
	return which
}
