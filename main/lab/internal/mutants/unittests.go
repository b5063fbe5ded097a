package mutants

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/main/lab/internal/run/testbin"
)

const (
	goTestTimeout = 10 * time.Minute // same as the default of "go test"
	unitTestCores = 2                // GOMAXPROCS of each test process
	// maxTestSlowdown is how many times longer a test may take with a mutant than without.
	maxTestSlowdown = 10
	// failuresToKill is the number of consecutive failures of a test that are needed to kill a
	// mutant. These tests run in real time, so a single failure may be due to a busy machine.
	failuresToKill = 2
)

// A UnitTest is an ordinary top-level Go test of the mutated code, as opposed to a scenario, which
// runs in the simulator.
type UnitTest struct {
	Binary testbin.Binary // test binary that contains the program's mutants
	Name   string

	baselineOutcome testbin.Outcome // outcome with the unmutated code
	reachesMutant   []bool          // whether the test executes the mutated statement, by mutant
}

// RunUnitBaseline runs [Campaign.UnitTests] on the unmutated code, and records which mutants each
// test reaches. It removes and returns the tests that fail, since they say nothing about a mutant.
// The remaining tests are sorted by their CPU time.
func (c *Campaign) RunUnitBaseline(ctx context.Context) ([]*UnitTest, error) {
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(max(1, c.Workers))
	for i, test := range c.UnitTests {
		coverageFile := filepath.Join(test.Binary.Scratch, fmt.Sprintf("reached-test-%d", i))
		workers.Go(func() error { return c.runUnmutated(ctx, test, coverageFile) })
	}
	if err := workers.Wait(); err != nil {
		return nil, err
	}

	var passed, failed []*UnitTest
	for _, test := range c.UnitTests {
		if test.baselineOutcome.ExitErr == nil {
			passed = append(passed, test)
		} else {
			failed = append(failed, test)
		}
	}
	slices.SortStableFunc(passed, func(a, b *UnitTest) int {
		return cmp.Compare(a.baselineOutcome.CPU, b.baselineOutcome.CPU)
	})
	c.UnitTests = passed
	return failed, nil
}

// runUnmutated runs test on the unmutated code, and stores its outcome and its coverage.
func (c *Campaign) runUnmutated(ctx context.Context, test *UnitTest, coverageFile string) error {
	const noCPULimit = 0
	outcome, err := test.run(ctx, c.Program.UnmutatedEnv(coverageFile), noCPULimit, goTestTimeout)
	c.charge(outcome.CPU)
	if err != nil {
		return err
	}
	if c.remainingCPU() <= 0 {
		return ErrTooSlow
	}
	test.baselineOutcome = outcome
	test.reachesMutant, err = c.Program.ReadCoverage(coverageFile)
	return err
}

// runUnitTests runs the tests that reach the trial's mutant, the cheapest first. Given the outcome
// of the scenarios, it returns the final outcome.
func (c *Campaign) runUnitTests(
	ctx context.Context, trial *Trial, outcome Outcome,
) (Outcome, error) {
	for _, test := range c.UnitTests {
		if !test.reachesMutant[trial.index] {
			continue
		}
		if c.remainingCPU() <= 0 {
			return TimedOut, nil
		}
		killed, err := c.runMutated(ctx, test, trial)
		if err != nil {
			return Untried, err
		}
		if killed {
			trial.FailedTest = test
			return Killed, nil
		}

		trial.PassedTests++
		if outcome == Unreached {
			outcome = Survived
		}
	}
	return outcome, nil
}

// runMutated runs test on the trial's mutant. The mutant is killed if the test fails repeatedly,
// or exceeds its CPU limit once.
func (c *Campaign) runMutated(
	ctx context.Context, test *UnitTest, trial *Trial,
) (killed bool, err error) {
	cpuLimit := maxTestSlowdown*test.baselineOutcome.CPU + progressTimeout
	timeout := maxTestSlowdown * (test.baselineOutcome.Wall + progressTimeout)
	for range failuresToKill {
		outcome, err := test.run(ctx, c.Program.Env(trial.index), cpuLimit, timeout)
		trial.CPU += outcome.CPU
		c.charge(outcome.CPU)
		if errors.Is(err, testbin.ErrCPULimit) {
			return true, nil
		}
		if err != nil || outcome.ExitErr == nil {
			return false, err
		}
		trial.Output = outcome.Output
	}
	return true, nil
}

// run runs the test once, as "go test" would. The environment env selects the variant of the code.
func (t *UnitTest) run(
	ctx context.Context, env []string, cpuLimit, timeout time.Duration,
) (testbin.Outcome, error) {
	// Some tests read the traces that they write, so traces cannot be turned off.
	traceDir, err := os.MkdirTemp(t.Binary.Scratch, "traces-")
	if err != nil {
		return testbin.Outcome{}, err
	}
	defer os.RemoveAll(traceDir)

	binary := t.Binary
	binary.Env = env
	binary.ReproTemplate = "" // A template adds a flag that ordinary test binaries reject.
	binary.TraceDir = traceDir
	binary.Cores = unitTestCores
	binary.Flags = []string{
		"-test.failfast", "-test.paniconexit0", "-test.timeout=" + timeout.String(),
	}
	request := testbin.Batch{Tests: []string{t.Name}, CPULimit: cpuLimit, IsPlainGoTest: true}
	return binary.Run(ctx, request, func(testbin.Result) {})
}
