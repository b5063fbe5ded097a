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

// cpuLimits bounds the CPU time that a run spends on code that is already known to fail.
type cpuLimits struct {
	// slowFailure is the time after which a failing seed counts as hanging.
	slowFailure time.Duration
	// allHangs is the time that a test binary may spend on hanging seeds before it is stopped.
	allHangs time.Duration
	// failingBinary is the time after which a test binary that has a failure runs only the
	// scenarios that have not had any seed yet.
	failingBinary time.Duration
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
		slowFailure:   hangTimeout / 5,
		allHangs:      4 * hangTimeout,
		failingBinary: 9 * hangTimeout,
	}
}
