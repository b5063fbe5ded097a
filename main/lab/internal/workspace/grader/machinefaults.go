package grader

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"time"

	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// A student must not lose points because the grading machine is broken or busy. This file detects
// failures that the machine may have caused. They become errors, and leave the submission
// ungraded.

// machineFaultPattern matches a whole line that reports a lack of resources, an external signal,
// or a failure to start a process.
var machineFaultPattern = regexp.MustCompile(
	`(?i).*(no space left on device|disk quota exceeded|` +
		`not enough space on the disk|input/output error|too many open files in system|` +
		`signal: (killed|terminated|hangup)|exit status 137|failed to create new OS thread|` +
		`resource temporarily unavailable|fork/exec |ulimit: |bwrap: |-lab\.results: ).*`)

// startupFaultPattern matches further errors that point to the machine if they occur outside of a
// test. A shell exits with status 126 or 127 if it cannot execute a program.
var startupFaultPattern = regexp.MustCompile(
	`out of memory|cannot allocate memory|failed to reserve|exit status 12[67]|signal: `)

// maxSlowdown is the ratio of wall time to CPU time above which the machine counts as overloaded.
const maxSlowdown = 3

// mayBeMachineFault reports whether the machine may have caused the failure of a whole test
// binary.
func mayBeMachineFault(err error) bool {
	text := err.Error()
	return machineFaultPattern.MatchString(text) || startupFaultPattern.MatchString(text)
}

// checkFailureIsGenuine returns an error if the machine may have caused the failure of a test. It
// looks only at the first failure, because one genuine failure is enough to lose the points.
func (a *attempt) checkFailureIsGenuine(tally *runner.Tally) error {
	test := tally.Job.Scenario.Name
	failure := tally.FirstFailure
	if failure == nil || !failure.KilledEachTime {
		return a.checkMachineFault(test, tally.Sums)
	}

	// The process was killed in every attempt. The student is responsible only if the code
	// exceeded our memory limit, or may have sent the signal itself.
	exceededMemoryLimit := failure.OutOfResources && failure.Class == runner.Memory &&
		a.limitsMemory()
	mayHaveKilledItself := !failure.OutOfResources && a.canKillItself()
	if exceededMemoryLimit || mayHaveKilledItself {
		return nil
	}
	statusAndReason := firstLines(failure.Report().What.String(), 2)
	return fmt.Errorf("the machine failed in %s: %s", test, statusAndReason)
}

// checkMachineFault returns an error if the first failure of test mentions a fault of the machine,
// or if the test or its linearizability checker timed out because it got too little CPU time.
func (s Settings) checkMachineFault(test string, sums runner.Sums) error {
	if sums.FirstFailure == nil {
		return nil
	}
	if line := machineFaultPattern.FindString(failureMessages(sums.FirstFailure)); line != "" {
		return fmt.Errorf("the machine failed in %s: %s", test, strings.TrimSpace(line))
	}

	mostOfLimit := s.CPULimit * 9 / 10
	timedOutWithCPULeft := sums.TimedOut && sums.CPU < mostOfLimit
	checkerLackedCPU := sums.FirstFailure.Undecided() && sums.CPU < sums.Wall/maxSlowdown
	if timedOutWithCPULeft || checkerLackedCPU {
		return fmt.Errorf("the machine is too busy: %s had a core for only %v of %v",
			test, sums.CPU.Round(time.Millisecond), sums.Wall.Round(time.Millisecond))
	}
	return nil
}

// failureMessages returns the failure messages of a test. It omits the source code that the report
// quotes, because code that handles an error such as a full disk may contain its message.
func failureMessages(failure *runner.Failure) string {
	report := failure.Report()
	text := report.What.String()
	if report.Then != nil {
		text += "\n" + report.Then.What.String()
	}
	return text
}

// isMachineOverloaded spins briefly, and reports whether this process is slowed down by more than
// [maxSlowdown]. It returns false on systems where CPU time cannot be measured.
func isMachineOverloaded() bool {
	const probeDuration = 500 * time.Millisecond
	if !testbin.MeasuresCPU {
		return false
	}
	cpuBefore := testbin.CPUTime(os.Getpid())
	for start := time.Now(); time.Since(start) < probeDuration; {
		if testbin.CPUTime(os.Getpid())-cpuBefore >= probeDuration/maxSlowdown {
			return false
		}
	}
	return true
}
