package lastrun

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"time"

	"6.824/labrpc/labtest/shell"
	"6.824/main/lab/internal/run/runner"
)

const (
	// confidenceFactor determines when a bug counts as fixed. If it took n seeds to find the bug,
	// then confidenceFactor*n seeds must pass.
	confidenceFactor = 5
	// maxSeedsToFind caps the estimated number of seeds that it took to find a bug.
	maxSeedsToFind = 100_000
	// replayTimeout limits the replay of a saved failure, since the edited code may hang.
	replayTimeout = time.Minute
)

// A Recheck runs additional tests to confirm that a bug which no longer appears is really fixed.
// Any edit can change the schedule that a seed produces, so a rare bug may remain even though the
// seed that exposed it now passes.
type Recheck struct {
	Workers   int           // number of concurrent processes
	CPUBudget time.Duration // remaining budget for extra seeds

	// extraSeeds counts the extra seeds of each scenario. They serve as evidence for every rule of
	// that scenario.
	extraSeeds map[*runner.Tally]seedCounts
}

// seedCounts counts the seeds that passed, and those among them that tested nothing.
type seedCounts struct{ passed, vacuous int }

// A Relapse is a failure that the main run missed but a [Recheck] found.
type Relapse struct {
	Rule
	ReproCommand string        // shell command that reproduces the failure
	Seed         int64         // failed seed, or 0 if a saved case file failed
	Tally        *runner.Tally // the scenario's results in the main run
}

// A ruleResult is the outcome of rechecking one rule in all scenarios that used to violate it.
type ruleResult struct {
	recheckedTests int
	relapse        *Relapse        // failure that was found, or nil
	unconfirmed    *UnconfirmedFix // first scenario with too little evidence for a fix, or nil
	// isMasked is true if some scenario fails in another way, which may hide the bug.
	isMasked      bool
	isNewlyMasked bool // whether such a scenario was not masked in the previous run
}

// recheckRule rechecks rule in each scenario that used to violate it and has run again. It updates
// h, and stops at the first relapse. The only possible error is that of ctx.
func (r *Recheck) recheckRule(
	ctx context.Context, h history, tallies []*runner.Tally, rule Rule,
) (ruleResult, error) {
	var result ruleResult
	for _, tally := range tallies {
		past := h[tally.Job.Scenario.Test]
		stats := past.Stats[rule.Check]
		stats.Seed = past.FailedSeeds[rule.Check]
		if !past.hasViolated(rule.Check) || !hasRetested(tally, stats.Seed) {
			continue
		}
		result.recheckedTests++

		relapse, isFixed := r.recheckScenario(ctx, tally, rule, stats)
		switch {
		case ctx.Err() != nil:
			return ruleResult{}, ctx.Err()
		case relapse != nil:
			if relapse.Seed != 0 {
				stats.RelapseSeed = relapse.Seed
			}
			stats.IsMasked = false
			past.Stats[rule.Check] = stats
			return ruleResult{relapse: relapse}, nil
		case tally.Failed > 0:
			result.isMasked = true
			result.isNewlyMasked = result.isNewlyMasked || !stats.IsMasked
			stats.IsMasked = true
			past.Stats[rule.Check] = stats
		case isFixed:
			delete(past.FailedSeeds, rule.Check)
		case result.unconfirmed == nil:
			result.unconfirmed = &UnconfirmedFix{
				Rule:     rule,
				Seeds:    r.meaningfulSeeds(tally),
				Previous: stats,
				Scenario: tally.Job.Scenario.Name,
			}
		}
	}
	return result, nil
}

// hasRetested reports whether tally tested enough to find a bug that seed once exposed. The tally
// must include that seed, or must have passed either a timed search or the scenario's default
// number of seeds.
func hasRetested(tally *runner.Tally, seed int64) bool {
	if coversSeed(tally, seed) {
		return true
	}
	isThorough := tally.IsTimedSearch || tally.Done >= tally.Job.Scenario.Seeds
	return isThorough && tally.OK() && tally.VacuousSeeds < tally.Done
}

// recheckScenario replays the saved case of an old failure. If the scenario passed in the main
// run, it also runs the seeds that used to fail, and then new ones. It returns the first failure
// that it finds. Without a failure, isFixed reports whether the evidence for a fix is sufficient.
func (r *Recheck) recheckScenario(
	ctx context.Context, tally *runner.Tally, rule Rule, stats ViolationStats,
) (relapse *Relapse, isFixed bool) {
	relapse, oldFailuresPass := replayCase(ctx, tally, rule, stats.CaseFile)
	// If the scenario fails anyway, a violation of some other rule is nothing new.
	if relapse != nil && (tally.Failed == 0 || relapse.Rule == rule) {
		return relapse, false
	}
	if tally.Failed > 0 {
		return nil, false
	}

	for _, seed := range []int64{stats.Seed, stats.RelapseSeed} {
		if seed == 0 || coversSeed(tally, seed) {
			continue
		}
		const noCPULimit = 0
		rerun, relapse := r.runSeeds(ctx, tally, seed, 1, noCPULimit)
		if relapse != nil {
			return relapse, false
		}
		oldFailuresPass = oldFailuresPass && rerun.OK()
	}

	required := max(confidenceFactor*stats.seedsToFind(), tally.Job.Scenario.Seeds)
	if relapse := r.runExtraSeeds(ctx, tally, required); relapse != nil {
		return relapse, false
	}
	return nil, oldFailuresPass && r.meaningfulSeeds(tally) >= required
}

// seedsToFind estimates how many seeds it took to find the bug.
func (s ViolationStats) seedsToFind() int {
	seedsPerFailure := int64(s.Total / max(s.Failed, 1))
	estimate := max(seedsPerFailure, s.RelapseSeed)
	if s.Failed <= 1 {
		// A user who runs only seed 500 probably found it by searching 500 seeds.
		estimate = max(estimate, s.Seed)
	}
	return int(min(estimate, maxSeedsToFind))
}

// meaningfulSeeds counts the scenario's seeds, including extra ones, that have tested something.
func (r *Recheck) meaningfulSeeds(tally *runner.Tally) int {
	extra := r.extraSeeds[tally]
	return (tally.Done - tally.VacuousSeeds) + (extra.passed - extra.vacuous)
}

// runExtraSeeds runs new seeds until the scenario has the required total, a seed fails, or the CPU
// budget is used up. It returns the failure, or nil.
func (r *Recheck) runExtraSeeds(ctx context.Context, tally *runner.Tally, required int) *Relapse {
	extra := r.extraSeeds[tally]
	missing := required - tally.Done - extra.passed
	if missing <= 0 || r.CPUBudget <= 0 {
		return nil
	}
	first := tally.Job.FirstSeed + int64(tally.Job.Seeds+extra.passed)
	results, relapse := r.runSeeds(ctx, tally, first, missing, r.CPUBudget)
	if relapse != nil {
		return relapse
	}
	extra.passed += results.Done - results.Failed
	extra.vacuous += results.VacuousSeeds
	r.extraSeeds[tally] = extra
	return nil
}

// runSeeds runs count seeds of the tally's scenario, up to the first failure, and charges them to
// the budget. It returns their results, and the failure or nil.
func (r *Recheck) runSeeds(
	ctx context.Context, tally *runner.Tally, first int64, count int, cpuLimit time.Duration,
) (*runner.Tally, *Relapse) {
	job := runner.Job{
		Binary:    tally.Job.Binary,
		Scenario:  tally.Job.Scenario,
		FirstSeed: first,
		Seeds:     count,
	}
	job.Binary.TraceDir = os.DevNull
	options := runner.Options{Workers: r.Workers, MaxFailures: 1, CPULimit: cpuLimit}
	// An error needs no handling, because it leaves too few passed seeds to confirm a fix.
	tallies, _ := runner.Run(ctx, []runner.Job{job}, options)
	results := tallies[0]
	r.CPUBudget -= results.CPU

	for _, failure := range results.Failures() {
		if !dependsOnMachine(failure) {
			return results, &Relapse{
				Rule:         Rule{Suite: job.Scenario.Suite, Check: failure.FirstCheck()},
				ReproCommand: failure.Command,
				Seed:         failure.Seed,
				Tally:        tally,
			}
		}
	}
	// Merge the coverage, or the report would claim that these blocks were never executed.
	for block, seeds := range results.Coverage {
		tally.Coverage[block] += seeds
	}
	return results, nil
}

// replayCase runs the saved case file in which rule was violated, and returns any failure. Having
// no case counts as a pass. A case that is lost or no longer runs neither passes nor fails.
func replayCase(
	ctx context.Context, tally *runner.Tally, rule Rule, caseFile string,
) (relapse *Relapse, passed bool) {
	if caseFile == "" {
		return nil, true
	}
	if _, err := os.Stat(caseFile); err != nil {
		return nil, false
	}

	ctx, cancel := context.WithTimeout(ctx, replayTimeout)
	defer cancel()
	binary := tally.Job.Binary
	binary.TraceDir = os.DevNull
	result, outcome, err := binary.Replay(ctx, tally.Job.Scenario.Test, caseFile)
	if err != nil {
		return nil, false
	}

	exitErr, isExitStatus := errors.AsType[*exec.ExitError](outcome.ExitErr)
	crashed := isExitStatus && exitErr.ExitCode() > 1 // Status 1 is an ordinary test failure.
	hasReport := result.Replayed != ""
	failure := runner.FailureOf(result)
	if (!hasReport && !crashed) || dependsOnMachine(failure) {
		return nil, false
	}
	if result.OK {
		return nil, true
	}
	if hasReport {
		rule.Check = failure.FirstCheck()
	}
	command := "lab replay " + shell.Path(caseFile) + binary.ReplayArgs()
	return &Relapse{Rule: rule, ReproCommand: command, Tally: tally}, false
}
