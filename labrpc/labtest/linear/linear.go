// Package linear checks whether a history of concurrent client operations is linearizable, and
// explains any violation. It takes the models of github.com/anishathalye/porcupine, and uses the
// same search algorithm.
package linear

import (
	"time"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/cputime"
)

// Unknown is the output of an open operation, that is, an operation that never got an answer. Such
// an operation may have taken effect at any time since its call, or not at all. A model's Step
// must accept Unknown as the output of any input in any state, and return the state after the
// operation. (The checker covers the case of no effect by ordering the operation after all
// others.)
type Unknown struct{}

// ReadOnly is an optional interface for inputs. Its method reports whether the operation leaves
// the state unchanged. A read without an answer constrains nothing, so the checker omits it, which
// saves work. See the example of [Registers].
type ReadOnly interface{ ReadOnly() bool }

// Check returns "" if history is linearizable with respect to model, and an explanation otherwise.
// A history that is still undecided after timeout counts as a failure. The timeout is extended on
// a busy machine. Check needs real time, so it must not be called in a testing/synctest bubble.
//
// An operation is ordered after every operation that returned at an earlier [Moment], and after
// the earlier answered operations of its own client. For the second rule, the model's Partition
// must preserve the Metadata of the operations.
//
// Partitions are checked separately. If several clients switch between partitions at the same
// moment, those partitions are also checked together. If that joint search exceeds its step limit,
// Check relies on the results for the separate partitions.
func Check(model porcupine.Model, history []*Operation, timeout time.Duration) (failure string) {
	failure, _ = Blame(model, history, timeout)
	return failure
}

// Blame is like [Check], but also returns the first operation whose answer fits no linearization,
// or nil if that operation could not be identified.
func Blame(model porcupine.Model, history []*Operation, timeout time.Duration) (failure string,
	wrong *Operation) {
	verdict := Judge(model, history, timeout)
	return verdict.What.String(), verdict.Wrong
}

// A Verdict is the result of [Judge]. The zero Verdict means that the history is linearizable.
type Verdict struct {
	What      contract.Message // explanation of the failure
	Wrong     *Operation       // first operation whose answer fits no linearization; may be nil
	Undecided bool             // whether the search timed out
}

// Judge is like [Check], but returns a structured result.
func Judge(model porcupine.Model, history []*Operation, timeout time.Duration) (verdict Verdict) {
	defer func() {
		// Some functions of the model, such as Partition, run on this goroutine.
		if p := recover(); p != nil {
			verdict = Verdict{What: describePanic(p)}
		}
	}()
	ops := toPorcupine(history)
	if len(ops) == 0 {
		return Verdict{}
	}

	c := newChecker(model, timeout)
	var result porcupine.CheckResult
	cputime.Allow(timeout, func(realTimeout time.Duration) (finished bool) {
		c.deadline = time.Now().Add(realTimeout)
		result = c.checkHistory(ops)
		return result != porcupine.Unknown || c.abortCtx.Err() != nil
	})
	if p := c.firstPanic.Load(); p != nil {
		return Verdict{What: describePanic(p)}
	}
	switch result {
	case porcupine.Ok:
		return Verdict{}
	case porcupine.Unknown:
		return Verdict{Undecided: true, What: c.explainUndecided(ops, timeout)}
	}

	verdict = c.explainViolation(ops)
	if p := c.firstPanic.Load(); p != nil {
		// The violation is real, but the panic may have distorted its explanation.
		verdict.What = contract.Join("\n", verdict.What, describePanic(p))
	}
	return verdict
}

func describePanic(value any) contract.Message {
	return contract.Say("the model panicked: %v", value)
}
