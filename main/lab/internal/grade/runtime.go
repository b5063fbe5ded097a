package grade

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// A Runtime names the version of Go and the kind of its runtime on which a submission's tests ran,
// as in "go1.27.5 seeded". A seed gives another history on another runtime, so grades of two
// runtimes can't be compared.
type Runtime string

// NoRuntime is the runtime of a submission whose tests did not run.
const NoRuntime Runtime = "none"

// The kinds of runtime, for [NewRuntime].
const (
	SeededRuntime = "seeded"    // the simulator, with the runtime that makes seeds repeat
	StockRuntime  = "stock"     // the simulator, with Go's own runtime
	RealProcesses = "processes" // a MapReduce outside of the simulator, which has no seeds
)

// NewRuntime returns the runtime of the given kind in a version of Go.
func NewRuntime(goVersion, kind string) Runtime { return Runtime(goVersion + " " + kind) }

// ranSeeds reports whether the runtime is known, and was that of the simulator.
func (r Runtime) ranSeeds() bool {
	return r != "" && r != NoRuntime && !strings.HasSuffix(string(r), " "+RealProcesses)
}

func (r Runtime) conflictsWith(other Runtime) bool {
	return r != other && r.ranSeeds() && other.ranSeeds()
}

// CheckRuntime returns an error if a grade of submission on runtime would not fit the grades of
// the others. Grades that name no runtime fit, since they are about to be replaced.
func (c *ClassResults) CheckRuntime(submission string, runtime Runtime) error {
	for _, report := range c.Reports {
		if report.Submission != submission && report.Runtime.conflictsWith(runtime) {
			return fmt.Errorf("%s was graded on the runtime %q, but %s would be on %q; "+
				"use the same Go and LAB_RUNTIME, or grade everybody again with a new -result",
				report.Submission, report.Runtime, submission, runtime)
		}
	}
	return nil
}

// checkOneRuntime returns an error unless all reports are known to be of one runtime, or all are
// of releases that did not record it.
func checkOneRuntime(reports []*Report) error {
	i := slices.IndexFunc(reports, func(report *Report) bool { return report.Runtime.ranSeeds() })
	if i < 0 {
		return nil
	}
	first := reports[i]
	for _, report := range reports {
		if report.Runtime == "" {
			return errors.New("the grade of " + report.Submission +
				" is of an earlier release, and names no runtime; run its share again")
		}
		if report.Runtime.conflictsWith(first.Runtime) {
			return fmt.Errorf("%s was graded on the runtime %q, but %s on %q; "+
				"grade all shares with the same Go and LAB_RUNTIME",
				first.Submission, first.Runtime, report.Submission, report.Runtime)
		}
	}
	return nil
}
