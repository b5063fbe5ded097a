package labtest

import (
	"fmt"
	"strings"
	"testing"

	"6.824/labrpc/labtest/contract"
)

// All seeds of a scenario share one testing.T. This file copes with tests that use that T as an
// ordinary test would, by calling t.Parallel or t.Errorf.

// tryParallel calls t.Parallel if that is allowed. The call panics if the test has already called
// t.Parallel, t.Setenv or t.Chdir. Package testing offers no way to ask beforehand, so tryParallel
// recovers from the panic. The call also panics inside synctest.Test. A suite can't run there, so
// in that case tryParallel fails t.
func tryParallel(t *testing.T) {
	defer func() {
		p := recover()
		isInsideSynctest := p != nil && strings.Contains(fmt.Sprint(p), "synctest")
		if isInsideSynctest {
			t.Fatal("a suite gives each run its own bubble: call it outside of synctest.Test")
		}
	}()
	t.Parallel()
}

// watchForFailure returns a function that reports whether t has gone from passing to failing since
// the call of watchForFailure. Note that a data race also fails t.
func watchForFailure(t *testing.T) (hasFailed func() bool) {
	failedBefore := t.Failed()
	return func() bool { return !failedBefore && t.Failed() }
}

// printSharedTAdvice is called when t has failed, but no failure report explains why. It records
// that fact for the final totals, and suggests that the scenario used t directly. The suggestion
// is a guess: the cause may also be a data race, or another subtest.
func printSharedTAdvice(t *testing.T) {
	thisInvocation.hasUnexplainedFailure.Store(true)
	fmt.Fprintln(t.Output(), "A run may have failed t itself.", sharedTAdvice)
}

// sharedTAdvice tells the author of a scenario how to report failures.
var sharedTAdvice = contract.Say("In a run, don't call t.Errorf or assert on t, which all seeds " +
	"share. With the World w in its place, as in w.Errorf or assert.Equal(w, …), a failure gets " +
	"its seed, story and page.")
