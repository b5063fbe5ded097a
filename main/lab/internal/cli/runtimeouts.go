package cli

import (
	"fmt"
	"slices"
	"time"
)

// learnerHangTimeout is the default of the -patience flag for a learner's code. A seed counts as
// hanging if it uses this much CPU time while virtual time does not advance.
const learnerHangTimeout = 10 * time.Second

// raceSlowdown is the factor by which the limits grow under the race detector.
const raceSlowdown = 4

// setHangTimeouts passes -patience on to the test binaries. If the flag is not set, a learner's
// code gets [learnerHangTimeout]. Other code, and any code under the race detector, keeps the test
// binary's longer default.
func (r *runCommand) setHangTimeouts() {
	for _, suite := range r.suites {
		binary := &suite.Binary
		isLearnerCode := binary.CodeDir != "" || r.moduleLab() != ""

		timeout := r.hangTimeout
		if timeout == 0 && isLearnerCode && !binary.Race {
			timeout = learnerHangTimeout
		}
		if timeout > 0 {
			binary.Flags = append(slices.Clone(binary.Flags),
				fmt.Sprint("-lab.patience=", timeout))
		}
	}
}

// cpuLimits bounds the CPU time that a run spends on code that is already known to fail. Each test
// binary has its own budgets.
type cpuLimits struct {
	// slowThreshold is the CPU time above which a failing seed is treated like a hanging seed.
	slowThreshold time.Duration
	// hangBudget is the total CPU time for hanging seeds. When it is used up, the binary is
	// stopped.
	hangBudget time.Duration
	// failureBudget is the CPU time for a binary with a failed seed. When it is used up, the
	// binary runs only the scenarios that have not started yet.
	failureBudget time.Duration
}

// newCPULimits returns limits that are proportional to hangTimeout, the value of -patience. With
// the default timeout and without the race detector, they are 2, 40 and 90 seconds.
func newCPULimits(hangTimeout time.Duration, race bool) cpuLimits {
	if hangTimeout == 0 {
		hangTimeout = learnerHangTimeout
	}
	if race {
		hangTimeout *= raceSlowdown
	}
	return cpuLimits{
		slowThreshold: hangTimeout / 5,
		hangBudget:    4 * hangTimeout,
		failureBudget: 9 * hangTimeout,
	}
}
