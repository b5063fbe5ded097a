package mutants

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"6.824/main/lab/internal/mutants/mutate"
	"6.824/main/lab/internal/run/runner"
)

// Outcome is the result of testing a generated mutant.
type Outcome int

// The possible results.
const (
	Untried   Outcome = iota // The campaign ended before the mutant had a result.
	Killed                   // A scenario or an ordinary test failed.
	Survived                 // All tests that reach the mutant passed.
	TimedOut                 // No test failed, but time ran out before all had finished.
	Unreached                // No test executes the mutated statement.
)

// A Trial is the test of one generated mutant in a [Campaign].
type Trial struct {
	*mutate.Mutant
	Outcome Outcome
	CPU     time.Duration

	Killer       *runner.Tally // scenario that failed, or nil
	Seeds        int           // number of planned seeds that ran
	PlannedSeeds int           // number of planned seeds in the scenarios that reach the mutant

	FailedTest  *UnitTest // ordinary Go test that failed, or nil
	Output      string    // output of the failed test
	PassedTests int       // number of ordinary tests that passed

	index int // position among the program's mutants
}

// runTrial runs the scenarios against a mutant and then, unless they kill it, the ordinary tests.
func (c *Campaign) runTrial(ctx context.Context, trial *Trial) error {
	outcome, err := c.runScenarios(ctx, trial)
	if err != nil {
		return err
	}
	if outcome != Killed {
		outcome, err = c.runUnitTests(ctx, trial, outcome)
		if err != nil {
			return err
		}
	}
	trial.Outcome = outcome

	// OnTrial may do further work and add its CPU time to the trial.
	cpuBefore := trial.CPU
	c.OnTrial(trial)
	c.charge(trial.CPU - cpuBefore)
	return nil
}

// roundFractions gives the fraction of its seeds that each scenario has run after each round. The
// fraction 0 means a single seed, which is enough to kill most mutants.
var roundFractions = []float64{0, 1.0 / 8, 1}

// runScenarios runs the jobs that reach the mutant, in rounds, until one of them fails.
func (c *Campaign) runScenarios(ctx context.Context, trial *Trial) (Outcome, error) {
	baselines := c.rankJobs(trial)
	if len(baselines) == 0 {
		return Unreached, nil
	}
	tallies := make([]*runner.Tally, len(baselines))
	for i, base := range baselines {
		tallies[i] = runner.NewTally(c.mutantJob(base.job, trial))
		trial.PlannedSeeds += base.job.Seeds
	}

	for _, fraction := range roundFractions {
		for i, tally := range tallies {
			if err := c.runSeeds(ctx, trial, tally, baselines[i], fraction); err != nil {
				return Untried, err
			}
			cpu, err := c.runExtraSeeds(ctx, tally)
			trial.CPU += cpu
			if err != nil {
				return Untried, err
			}
			if tally.IsFailing() {
				trial.Killer = tally
				c.countKill(baselines[i], trial.Operator)
				return Killed, nil
			}
		}
	}
	if trial.Seeds < trial.PlannedSeeds {
		return TimedOut, nil
	}
	return Survived, nil
}

// mutantJob returns job with the trial's mutant selected.
func (c *Campaign) mutantJob(job runner.Job, trial *Trial) runner.Job {
	job = withVariant(job, c.Program.Env(trial.index))
	job.Binary.TraceDir = os.DevNull
	if c.TraceDir != "" {
		job.Binary.TraceDir = filepath.Join(c.TraceDir, strconv.Itoa(trial.index+1))
	}
	return job
}

// runSeeds continues the job of tally until a fraction of its seeds are done, a seed fails, or the
// time runs out. It adds the results to tally. A seed that crashes the process is retried once if
// the crash may be spurious.
func (c *Campaign) runSeeds(
	ctx context.Context, trial *Trial, tally *runner.Tally, base baseline, fraction float64,
) error {
	target := max(1, int(fraction*float64(tally.Job.Seeds)))
	var retriedSeed int64 // Seeds begin at 1, so 0 means none.
	for {
		job := tally.Job
		job.FirstSeed += int64(tally.Done)
		job.Seeds = target - tally.Done
		limit := min(c.MutantBudget-trial.CPU, c.remainingCPU())
		if job.Seeds <= 0 || limit <= 0 {
			return nil
		}
		if fraction < 1 {
			limit = min(limit, c.earlyRoundLimit(base, job.Seeds))
		}

		options := runner.Options{MaxFailures: 1, OneProcess: true, CPULimit: limit}
		tallies, err := runner.Run(ctx, []runner.Job{job}, options)
		sums := tallies[0].Sums
		trial.CPU += sums.CPU
		c.charge(sums.CPU)
		if err != nil {
			return err
		}

		shouldRetry := false
		if failed := sums.FirstFailure; failed != nil {
			shouldRetry = mayBeSpuriousCrash(failed) && failed.Seed != retriedSeed
			retriedSeed = failed.Seed
			if shouldRetry || sums.TimedOut || failed.Undecided() {
				// The seed neither passed nor failed, so count only the seeds before it.
				sums.Done = int(failed.Seed - job.FirstSeed)
				sums.Failed = 0
				sums.FirstFailure = nil
				sums.OtherFailures = nil
			}
		}
		tally.Add(sums)
		trial.Seeds += sums.Done
		if !shouldRetry {
			return nil
		}
	}
}

// earlyRoundLimit returns the CPU limit for the given number of seeds in any round but the last.
// The limit postpones a scenario that the mutant slows down, since another scenario may kill the
// mutant sooner.
func (c *Campaign) earlyRoundLimit(base baseline, seeds int) time.Duration {
	const (
		allowedSlowdown    = 4
		timeToDetectFreeze = 2 * progressTimeout
	)
	expected := base.tally.CPU * time.Duration(seeds) / time.Duration(base.tally.Done)
	halfOfBudget := c.MutantBudget / 2
	return min(allowedSlowdown*expected+timeToDetectFreeze, halfOfBudget)
}

// mayBeSpuriousCrash reports whether the process may have been killed from outside, or may have
// run out of memory because of earlier seeds. Such a crash counts only if a new process repeats
// it.
func mayBeSpuriousCrash(failed *runner.Failure) bool {
	return failed.ProcessDied() && (failed.Class == runner.Exit || failed.Class == runner.Memory)
}
