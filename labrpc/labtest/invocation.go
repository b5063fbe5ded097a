package labtest

import (
	"flag"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// An invocation is what the scenarios of one go test share. They are parallel tests, so all of
// them have begun before the first one ends.
type invocation struct {
	broken  atomic.Bool  // a rule is broken
	skipped atomic.Int64 // scenarios that take no added faults
	// unexplained says that a test has failed, and that no run is known to be the cause.
	unexplained atomic.Bool

	mu      sync.Mutex
	pending int              // tests that have not ended, and [Main]
	last    []string         // reports that follow all others
	sums    map[string]int64 // of the counters of all runs
	failed  int              // runs
}

var thisRun = invocation{sums: map[string]int64{}}

// join adds a test. Without [Main], the last test to end speaks for all.
func (in *invocation) join(t *testing.T) {
	in.begin()
	t.Cleanup(func() {
		if !in.end() {
			t.Fail()
		}
	})
}

func (in *invocation) begin() {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.pending++
}

// end follows each begin. The last call prints what concerns all tests, and reports whether they
// have tested anything.
func (in *invocation) end() (ok bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.pending--
	if in.pending > 0 || !isPlain() || *flags.list {
		return true
	}
	for _, report := range in.last {
		fmt.Println(report)
	}
	in.last = nil
	idle := contract.NothingDone(in.sums)
	if !idle.IsZero() && in.failed == 0 {
		fmt.Println(idle)
	}
	if skipped := in.skipped.Load(); in.sums[contract.Disturbed]+skipped > 0 {
		fmt.Println(contract.SumsOfAdded(in.sums, in.failed, int(skipped)))
		if in.unexplained.Load() {
			fmt.Println("A test has also failed through t, which these counts can't include.")
		}
	}
	return idle.IsZero()
}

// add adds the runs of a scenario to the sums.
func (in *invocation) add(results []*result) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for counter, n := range sumsOf(results) {
		in.sums[counter] += n
	}
	for _, res := range results {
		if !res.OK {
			in.failed++
		}
	}
}

// printLast prints a report after all others.
func (in *invocation) printLast(report string) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.last = append(in.last, report)
}

// fail notes a failed run. If too little has happened in it, another run may still show why.
func (in *invocation) fail(res *result) {
	if res.Check != sim.NotVacuous {
		in.broken.Store(true)
	}
}

// failsFast reports whether no more seeds may start because of go test's -failfast, which itself
// does not stop parallel tests.
func (in *invocation) failsFast() bool {
	return in.broken.Load() && flag.Lookup("test.failfast").Value.String() == "true"
}
