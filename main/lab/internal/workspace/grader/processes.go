package grader

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/killed"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// A MapReduce submission that the simulator cannot run is tested with real processes, in real time
// and without seeds.

// runAsProcesses runs the course's MapReduce tests, and records their results in a.tests.
func (a *attempt) runAsProcesses(ctx context.Context, built *BuildResult) error {
	if pattern := a.Scheme.SimulatorOnlyPattern(); pattern != "" {
		return handin.Refuse(
			"-parts has %q, but only the course's tests run as real processes: %s",
			pattern, built.ProcessReason)
	}

	results, outcome, err := built.Binary.RunInRealTime(ctx,
		testbin.RealTimeTest{Name: built.Scenarios[0].Test, Limit: a.CPULimit})
	if ctx.Err() != nil {
		return ctx.Err()
	}
	timedOut := errors.Is(err, context.DeadlineExceeded)
	if err != nil && !timedOut {
		return err
	}
	if err := a.checkProcessRun(results, outcome, timedOut); err != nil {
		return err
	}

	var tests []grade.Test
	for _, result := range results {
		test := grade.Test{Name: result.Scenario, Result: grade.Passed, Seeds: 1}
		if !result.OK {
			test.Result, test.Failed, test.Class = grade.Failed, 1, contract.Violation
		}
		tests = append(tests, test)
	}
	a.tests = a.completeProcessResults(tests)
	for i, result := range results {
		part := a.partOfTest(result.Scenario)
		if test := a.tests[i]; test.Result == grade.Failed && a.failures[part] == nil {
			a.failures[part] = &grade.Failure{Test: test.Name, Class: test.Class,
				Text:         a.hidePaths(result.Report.What.String()),
				ReproCommand: built.Binary.ReproTemplate}
		}
	}
	return nil
}

// hidePaths hides where this machine keeps the code, and the directories of the jobs.
func (a *attempt) hidePaths(text string) string {
	tempDir := regexp.MustCompile(regexp.QuoteMeta(filepath.Clean(os.TempDir())) + `\b`)
	return tempDir.ReplaceAllString(a.portablePaths().Replace(text), "TMPDIR")
}

// checkProcessRun returns nil if the results of a run can be graded. Otherwise it returns a
// [studentError], or an ordinary error if the machine may be at fault.
func (a *attempt) checkProcessRun(results []testbin.Result, outcome testbin.Outcome,
	timedOut bool) error {
	output, hasFailure := outcome.Output, false
	for _, result := range results {
		if result.OK {
			continue
		}
		what := result.Report.What.String()
		if result.Class == contract.Freeze { // The tests have not begun.
			return studentErrorf("%s", a.hidePaths(what))
		}
		for _, field := range result.Report.More {
			what += "\n" + field.Text(nil)
		}
		output, hasFailure = output+"\n"+what, true
		exceededMemoryLimit := killed.Starved(what) && a.limitsMemory()
		if result.Class == contract.Killed && !exceededMemoryLimit && !a.canKillItself() {
			return fmt.Errorf("the machine failed in %s: a process was ended from outside",
				result.Scenario)
		}
	}
	if !hasFailure && outcome.ExitErr == nil && !timedOut {
		return nil
	}
	for _, line := range machineFaultPattern.FindAllString(output, -1) {
		// The class of a result tells of signals. The tests themselves kill processes, too.
		if !strings.Contains(line, "signal: ") {
			return errors.New("the machine failed: " + strings.TrimSpace(line))
		}
	}
	switch {
	case isMachineOverloaded():
		return errors.New("the machine is too busy for processes that run in real time")
	case timedOut:
		return studentErrorf("its tests took longer than %v", a.CPULimit)
	case outcome.ExitErr != nil && mayBeMachineFault(outcome.ExitErr):
		return fmt.Errorf("the machine failed: %w", outcome.ExitErr)
	case !hasFailure: // The binary failed outside of any test.
		return studentErrorf("%s", a.hidePaths(runner.DescribeDeath(outcome).String()))
	}
	return nil
}

// completeProcessResults returns tests with a result for each of the course's MapReduce tests. A
// result is missing if the student's code made the test binary exit early. Tests that the graded
// year did not have are marked as skipped.
func (a *attempt) completeProcessResults(tests []grade.Test) []grade.Test {
	for _, simulatorName := range grade.ProcessTests() {
		name := grade.GradedName("mr", simulatorName)
		i := slices.IndexFunc(tests, func(test grade.Test) bool { return test.Name == name })
		if i < 0 {
			missing := grade.Test{Name: name}
			missing.SetResult(grade.Blocked,
				grade.NotRunPrefix+"the process of the tests ended early")
			i = len(tests)
			tests = append(tests, missing)
		}
		if !a.isRequired(simulatorName) {
			tests[i] = otherYearResult(name)
		}
	}
	return tests
}
