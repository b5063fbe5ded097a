package labtest

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// An invocation holds the state that all scenarios of one test process share, and prints the
// totals when the last test ends. Scenarios are parallel tests, so all of them register before any
// of them ends.
type invocation struct {
	hasScenario           atomic.Bool  // whether the test of any scenario has begun
	hasViolation          atomic.Bool  // whether a run has failed a check
	hasUnexplainedFailure atomic.Bool  // whether a test has failed without a failed run
	skippedScenarios      atomic.Int64 // number of scenarios skipped because of -lab.inject

	mu              sync.Mutex                  // guards the fields below
	pending         int                         // number of calls of begin without a matching end
	deferredReports []string                    // reports to print after all others
	counterSums     map[string]int64            // the counters of all runs, summed by name
	figures         map[string]contract.Figures // the figures of all runs, summed by suite
	failedRuns      int
}

// thisInvocation is the invocation of the current process.
var thisInvocation = invocation{
	counterSums: map[string]int64{},
	figures:     map[string]contract.Figures{},
}

// register calls begin now, and calls end when t finishes, so the totals are not printed while t
// is running. If that call of end returns false, t fails.
func (in *invocation) register(t *testing.T) {
	in.hasScenario.Store(true)
	in.begin()
	t.Cleanup(func() {
		ok := in.end()
		if !ok {
			t.Fail()
		}
	})
}

// begin records the start of a test, or of [Main]. The totals are not printed until every call of
// begin has been matched by a call of end.
func (in *invocation) begin() {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.pending++
}

// end records the end of a test, or of [Main]. The last call prints the deferred reports and the
// totals.
//
// A result of false means that the test binary must fail: the faults added with -lab.inject kept
// the system from completing any work, so nothing was tested, or a file of a sweep could not be
// written. Only the last call can return false.
func (in *invocation) end() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.pending--
	if in.pending > 0 || !printsReports() || *flags.list {
		return true
	}

	for _, report := range in.deferredReports {
		fmt.Println(report)
	}
	in.deferredReports = nil

	for _, line := range contract.DescribeFaults(in.counterSums) {
		fmt.Println(line)
	}
	noWorkWarning := contract.NothingDone(in.counterSums)
	if !noWorkWarning.IsZero() && in.failedRuns == 0 {
		fmt.Println(noWorkWarning)
	}
	skipped := int(in.skippedScenarios.Load())
	runsWithAddedFaults := in.counterSums[contract.Disturbed]
	hadAddedFaults := runsWithAddedFaults > 0 || skipped > 0
	if hadAddedFaults {
		fmt.Println(contract.SumsOfAdded(in.counterSums, in.failedRuns, skipped))
		if in.hasUnexplainedFailure.Load() {
			fmt.Println("A test has also failed through t, which these counts can't include.")
		}
		in.printFigures()
	}
	if in.failedRuns == 0 {
		if err := printSweep(in.figures); err != nil {
			fmt.Println(err)
			return false
		}
	}
	// A fault that never strikes fails no test, unless go test would then hide that it did not.
	isExcused := !contract.AnyFaultStruck(in.counterSums) && goTestShowsOutput()
	return noWorkWarning.IsZero() || isExcused
}

// printFigures prints the figures of each suite, unless a run has failed and so ended early. The
// caller holds in.mu.
func (in *invocation) printFigures() {
	if in.failedRuns > 0 {
		return
	}
	for _, suite := range slices.Sorted(maps.Keys(in.figures)) {
		if line := in.figures[suite].Line(suite); !line.IsZero() {
			fmt.Println(line)
		}
	}
}

// addResults adds the runs of a scenario to the totals.
func (in *invocation) addResults(suite string, results []*result) {
	in.mu.Lock()
	defer in.mu.Unlock()
	figures := in.figures[suite]
	figures.Add(sumFigures(results))
	in.figures[suite] = figures
	for counter, n := range sumCounters(results) {
		in.counterSums[counter] += n
	}
	for _, res := range results {
		if !res.OK {
			in.failedRuns++
		}
	}
}

// deferReport arranges for report to be printed when the last test has ended.
func (in *invocation) deferReport(report string) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.deferredReports = append(in.deferredReports, report)
}

// recordFailure records a failed run for -failfast. It ignores a vacuous run, in which too little
// happened to test anything. Testing should continue after such a run, because a later run may
// reveal the underlying bug.
func (in *invocation) recordFailure(res *result) {
	if res.Check != sim.NotVacuous {
		in.hasViolation.Store(true)
	}
}

// shouldFailFast reports whether -failfast forbids further seeds. The runner must check this
// itself, because package testing does not stop parallel tests that have already begun.
func (in *invocation) shouldFailFast() bool {
	return in.hasViolation.Load() && flag.Lookup("test.failfast").Value.String() == "true"
}
