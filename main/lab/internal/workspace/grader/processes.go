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
	"6.824/main/lab/internal/run/testbin"
)

// A MapReduce submission that the simulator cannot run is tested with real processes, in real time
// and without seeds. The results are read from the output of "go test -v".

// runAsProcesses runs the course's MapReduce tests, and records their results in a.tests.
func (a *attempt) runAsProcesses(ctx context.Context, built *BuildResult) error {
	if pattern := a.Scheme.SimulatorOnlyPattern(); pattern != "" {
		return handin.Refuse(
			"-parts has %q, but only the course's tests run as real processes: %s",
			pattern, built.ProcessReason)
	}

	run := a.runProcessTests(ctx, built)
	if errors.Is(run.err, testbin.ErrKilledExternally) && ctx.Err() == nil {
		// A process was killed externally. Wait for the machine to recover, and retry once.
		if err := killed.Pause(ctx, killed.Attempts-1); err != nil {
			return err
		}
		run = a.runProcessTests(ctx, built)
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := a.checkProcessRun(run); err != nil {
		return err
	}

	a.tests = a.completeProcessResults(run.tests)
	for _, test := range a.tests {
		part := a.partOfTest(test.Name)
		if test.Result == grade.Failed && a.failures[part] == nil {
			a.failures[part] = &grade.Failure{
				Test:         test.Name,
				Class:        test.Class,
				Text:         run.output(),
				ReproCommand: built.Binary.ReproTemplate,
			}
		}
	}
	return nil
}

// A processRun is the outcome of one run of the test binary.
type processRun struct {
	err          error // nil if the binary exited successfully
	timedOut     bool
	tests        []grade.Test
	lastLines    []string // end of the output, for the report
	machineFault string   // first line of output that points to a fault of the machine, or ""
	outOfMemory  bool
}

func (r *processRun) output() string { return strings.Join(r.lastLines, "\n") }

// Patterns for single lines of output.
var (
	// logLinePattern matches the workers' log lines, and progress lines such as "=== RUN".
	logLinePattern = regexp.MustCompile(`^(\d{4}/\d\d/\d\d \d\d:|=== )`)
	// subtestPattern matches "--- FAIL: TestMR/job_count (1.2s)". It captures verdict and subtest.
	subtestPattern = regexp.MustCompile(`^--- (PASS|FAIL): \w+/(.*) \(.*s\)$`)
	// outOfMemoryPattern matches the Go runtime's "out of memory" and "cannot allocate memory".
	outOfMemoryPattern = regexp.MustCompile(`^fatal error: .*(of|allocate) memory`)
)

// runProcessTests runs the test binary once, with a.CPULimit as the limit on its wall time.
func (a *attempt) runProcessTests(ctx context.Context, built *BuildResult) *processRun {
	ctx, cancel := context.WithTimeout(ctx, a.CPULimit)
	defer cancel()

	// The tests are mostly idle. Run them all in parallel, so that their own timeouts expire
	// before our limit even if every test hangs.
	binary := built.Binary
	binary.Flags = []string{"-test.parallel=8"}

	parentTest := built.Scenarios[0].Test
	paths := a.portablePaths()
	tempDir := regexp.MustCompile(regexp.QuoteMeta(filepath.Clean(os.TempDir())) + `\b`)
	run := &processRun{}
	run.err = binary.RunVerbose(ctx, parentTest, func(line string) {
		line = strings.TrimSpace(line)
		run.parseLine(line)
		if !logLinePattern.MatchString(line) {
			line = tempDir.ReplaceAllString(paths.Replace(line), "TMPDIR")
			run.keepLine(strings.Replace(line, parentTest+"/", "", 1))
		}
	})
	run.timedOut = ctx.Err() != nil
	return run
}

// parseLine looks for a test's verdict or a fault of the machine in one line of output.
func (r *processRun) parseLine(line string) {
	// A signal does not indicate a faulty machine here, because the tests kill workers on purpose.
	if r.machineFault == "" && !strings.Contains(line, "signal: ") {
		r.machineFault = machineFaultPattern.FindString(line)
	}
	if outOfMemoryPattern.MatchString(line) {
		r.outOfMemory = true
	}

	groups := subtestPattern.FindStringSubmatch(line)
	if groups == nil {
		return
	}
	verdict, name := groups[1], groups[2]
	test := grade.Test{Name: strings.ReplaceAll(name, "_", " "), Result: grade.Passed, Seeds: 1}
	if verdict == "FAIL" {
		test.Result = grade.Failed
		test.Failed = 1
		test.Class = contract.Violation
	}
	r.tests = append(r.tests, test)
}

// keepLine appends line to r.lastLines, and drops the oldest line if there are too many.
func (r *processRun) keepLine(line string) {
	const maxLineLength = 200
	r.lastLines = append(r.lastLines, fmt.Sprintf("%.*s", maxLineLength, line))
	if len(r.lastLines) > MaxOutputLines {
		r.lastLines = r.lastLines[1:]
	}
}

// checkProcessRun returns nil if the verdicts of run can be graded. Otherwise it returns a
// [studentError], or an ordinary error if the machine may be at fault.
func (a *attempt) checkProcessRun(run *processRun) error {
	if run.err == nil {
		return nil
	}
	if errors.Is(run.err, testbin.ErrKilledExternally) {
		exceededMemoryLimit := run.outOfMemory && a.limitsMemory()
		if !exceededMemoryLimit && !a.canKillItself() {
			return fmt.Errorf("the machine failed: %w", run.err)
		}
	}

	isFailed := func(test grade.Test) bool { return test.Result == grade.Failed }
	switch {
	case run.machineFault != "":
		return errors.New("the machine failed: " + run.machineFault)
	case isMachineOverloaded():
		return errors.New("the machine is too busy for processes that run in real time")
	case run.timedOut:
		return studentErrorf("its tests took longer than %v", a.CPULimit)
	case mayBeMachineFault(run.err):
		return fmt.Errorf("the machine failed: %w", run.err)
	case !slices.ContainsFunc(run.tests, isFailed): // The binary failed outside of any test.
		return studentErrorf("%v\n%s", run.err, run.output())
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
