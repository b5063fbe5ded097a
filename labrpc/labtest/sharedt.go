package labtest

import (
	"fmt"
	"strings"
	"testing"

	"6.824/labrpc/labtest/contract"
)

// All seeds of a scenario share one testing.T. This file deals with what tests do with it by habit.

// tryParallel calls t.Parallel, unless the test has called that itself, or must run alone because
// of t.Setenv or t.Chdir. Package testing tells of those only by a panic.
func tryParallel(t *testing.T) {
	defer func() {
		if p := recover(); p != nil && strings.Contains(fmt.Sprint(p), "synctest") {
			t.Fatal("a suite gives each run its own bubble: call it outside of synctest.Test")
		}
	}()
	t.Parallel()
}

// watchErrors returns a function that reports whether t has begun to fail since this call. A data
// race also makes it fail.
func watchErrors(t *testing.T) (hasError func() bool) {
	failed := t.Failed()
	return func() bool { return !failed && t.Failed() }
}

// adviseOnErrors is for a test that has failed in a way that no report explains. The cause may also
// be a data race, or another subtest.
func adviseOnErrors(t *testing.T) {
	thisRun.unexplained.Store(true)
	fmt.Fprintln(t.Output(), "A run may have failed t itself.", adviceOnErrors)
}

var adviceOnErrors = contract.Say("In a run, don't call t.Errorf or assert on t, which all seeds " +
	"share. With the World w in its place, as in w.Errorf or assert.Equal(w, …), a failure gets " +
	"its seed, story and page.")
