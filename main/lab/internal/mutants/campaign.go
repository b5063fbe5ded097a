package mutants

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/main/lab/internal/mutants/mutate"
	"6.824/main/lab/internal/run/runner"
)

// progressTimeout is the CPU time without progress after which a run counts as frozen. It is
// short, because many generated mutants loop forever.
const progressTimeout = 3 * time.Second

// ErrTooSlow means that testing the unmutated code used up the campaign's whole CPU budget.
var ErrTooSlow = errors.New("the unmutated code alone needs more processor time")

// A Campaign runs a suite against the generated mutants of a program, within a CPU budget. Call
// [Campaign.RunBaseline] and [Campaign.RunUnitBaseline] to test the unmutated code, and then
// [Campaign.Run].
type Campaign struct {
	Program   *mutate.Program
	Plan      []runner.Job // scenarios and seeds to run, with the binary of Program
	UnitTests []*UnitTest  // ordinary Go tests, which run against mutants that survive the plan
	Workers   int          // number of concurrent processes
	TopUp     bool         // whether scenarios that tested too little get extra seeds
	TraceDir  string       // directory for the traces of failures, or "" for none

	// MutantBudget is the CPU budget for one mutant. If it is 0, [Campaign.RunBaseline] chooses a
	// value.
	MutantBudget time.Duration
	// TotalBudget is the CPU budget for the whole campaign.
	TotalBudget time.Duration
	// OnTrial is called, possibly concurrently, for each finished trial. Any time that it adds to
	// [Trial.CPU] is charged to the budget.
	OnTrial func(*Trial)

	baselines []baseline // one for each job of Plan

	mu    sync.Mutex    // guards spent, and the kills of each baseline
	spent time.Duration // CPU time used so far
}

// A baseline holds the results and the coverage of one job of the plan on the unmutated code, and
// counts the mutants that the job later kills.
type baseline struct {
	job           runner.Job
	tally         *runner.Tally  // results with the unmutated code
	reachesMutant []bool         // by mutant index: whether the job executes its statement
	kills         map[string]int // number of mutants that the job has killed, by operator
}

// RunBaseline runs the plan on the unmutated code, up to the first failure, and records which jobs
// reach which mutants. The campaign may go on only if all returned tallies are OK.
func (c *Campaign) RunBaseline(ctx context.Context) ([]*runner.Tally, error) {
	var jobs []runner.Job
	var coverageFiles []string
	for i, job := range c.Plan {
		file := filepath.Join(job.Binary.Scratch, fmt.Sprintf("reached-%d", i))
		coverageFiles = append(coverageFiles, file)
		jobs = append(jobs, withVariant(job, c.Program.UnmutatedEnv(file)))
	}

	tallies, err := runner.Run(ctx, jobs, runner.Options{
		Workers:  c.Workers,
		FailFast: true,
		CPULimit: c.TotalBudget,
		Record: func(_ int, batch runner.BatchResult) error {
			c.charge(batch.CPU)
			if c.remainingCPU() <= 0 || batch.TimedOut {
				return ErrTooSlow
			}
			return nil
		},
	})
	if err != nil || runner.AnyFailed(tallies) {
		return tallies, err
	}

	for i, tally := range tallies {
		if _, err := c.runExtraSeeds(ctx, tally); err != nil {
			return tallies, err
		}
		reaches, err := c.Program.ReadCoverage(coverageFiles[i])
		if err != nil {
			return nil, err
		}
		c.baselines = append(c.baselines, baseline{
			job:           c.Plan[i],
			tally:         tally,
			reachesMutant: reaches,
			kills:         map[string]int{},
		})
	}
	if c.MutantBudget == 0 {
		// Allow a mutant to be twice as slow as the unmutated code, and to freeze four times.
		c.MutantBudget = 2*c.Spent() + 4*progressTimeout
	}
	return tallies, nil
}

// withVariant returns job with the environment env, which selects a mutant or the unmutated code.
// Both variants get the same [progressTimeout]. A step that is too slow in the original code thus
// fails the baseline, instead of appearing to kill every mutant.
func withVariant(job runner.Job, env []string) runner.Job {
	timeoutFlag := "-lab.patience=" + progressTimeout.String()
	job.Binary.Env = env
	job.Binary.Flags = append(slices.Clone(job.Binary.Flags), timeoutFlag)
	return job
}

// Run tests the program's mutants in order, until the budget is used up. It returns a trial for
// every mutant, even after an error.
func (c *Campaign) Run(ctx context.Context) ([]*Trial, error) {
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(max(1, c.Workers))

	var trials []*Trial
	for i, mutant := range c.Program.Mutants {
		trial := &Trial{Mutant: mutant, index: i}
		trials = append(trials, trial)
		workers.Go(func() error {
			if c.remainingCPU() <= 0 || ctx.Err() != nil {
				return nil
			}
			return c.runTrial(ctx, trial)
		})
	}
	err := workers.Wait()
	return trials, err
}

// runExtraSeeds runs more seeds of a scenario that passed without producing the events that it is
// meant to test, provided that c.TopUp is set. It charges their CPU time to the budget, and also
// returns that time.
func (c *Campaign) runExtraSeeds(ctx context.Context, tally *runner.Tally) (time.Duration, error) {
	if !c.TopUp {
		return 0, nil
	}
	cpuBefore := tally.CPU
	err := runner.TopUp(ctx, []*runner.Tally{tally}, runner.Options{FailFast: true})
	c.charge(tally.CPU - cpuBefore)
	return tally.CPU - cpuBefore, err
}

// charge counts cpu against the campaign's budget.
func (c *Campaign) charge(cpu time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.spent += cpu
}

// Spent returns the CPU time that the campaign has used.
func (c *Campaign) Spent() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.spent
}

// remainingCPU returns what is left of the budget. The result may be negative.
func (c *Campaign) remainingCPU() time.Duration { return c.TotalBudget - c.Spent() }
