package linear

import (
	"context"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/contract"
)

// stepExited is recorded in place of a panic if the model's Step calls runtime.Goexit.
var stepExited = contract.Say(
	"Step has ended its goroutine, as t.Fatal does. Let it return false.")

// guardModel returns a copy of model whose functions recover from panics, and record the first
// panic in c.firstPanic. This is needed because a search calls the functions on its own
// goroutines, where an unrecovered panic would end the process. A step that panics counts as
// illegal.
func (c *checker) guardModel(model porcupine.Model) porcupine.Model {
	guarded := model
	guarded.Init = func() any {
		defer c.recordPanic("Init")
		return model.Init()
	}
	guarded.StepContext = func(ctx context.Context, state, input, output any) (bool, any) {
		returned := false
		defer func() {
			if returned {
				return
			}
			// If Step did not return and no panic was recorded, it must have called Goexit.
			exited := c.firstPanic.CompareAndSwap(nil, stepExited)
			if exited {
				c.abort()
			}
		}()
		defer c.recordPanic("Step at input %+v, output %+v, state %+v", input, output, state)
		legal, next := model.StepContext(ctx, state, input, output)
		returned = true
		return legal, next
	}
	guarded.Hash = func(state any) uint64 {
		if model.Hash == nil {
			return 0
		}
		defer c.recordPanic("Hash of %+v", state)
		return model.Hash(state)
	}
	guarded.Equal = func(a, b any) (equal bool) {
		// If Equal panics, report the states as equal, because that ends the search sooner.
		equal = true
		defer c.recordPanic("Equal of %+v and %+v", a, b)
		return model.Equal(a, b)
	}
	return guarded
}

// recordPanic must be deferred. It recovers from a panic and stores it in c.firstPanic, unless
// that is already set. format and args describe the call of the model that panicked.
func (c *checker) recordPanic(format string, args ...any) {
	if p := recover(); p != nil {
		call := contract.Say(format, args...)
		c.firstPanic.CompareAndSwap(nil, contract.Say("%v, in %s", p, call))
	}
}

// knownEqual reports whether two states are equal, and returns false if the comparison panics. The
// panic is not recorded, because only optional optimizations call knownEqual. They must not fail a
// model that would work without them.
func (c *checker) knownEqual(a, b any) bool {
	defer func() { _ = recover() }()
	return c.unguardedEqual(a, b)
}
