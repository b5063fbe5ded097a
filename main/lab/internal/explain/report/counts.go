package report

import (
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// conclusiveSeeds returns the number of a scenario's finished seeds that were not vacuous. A seed
// is vacuous if it passed only because the situation that the scenario tests never occurred.
func conclusiveSeeds(tally *runner.Tally) int {
	return tally.Done - tally.VacuousSeeds
}

// hasPassed reports whether all seeds of a scenario passed, and at least one was conclusive.
func hasPassed(tally *runner.Tally) bool {
	return tally.OK() && conclusiveSeeds(tally) > 0
}

// isUndecided reports whether a scenario was stopped early without a failure that counts against
// it. Only failures of checks that the MIT course's tests also make are counted.
func isUndecided(tally *runner.Tally) bool {
	stoppedEarly := tally.Aborted || tally.Done < tally.Job.Seeds
	return stoppedEarly && tally.CountedFailures() == 0
}

// allInconclusive reports whether at least one seed ran, and all seeds were vacuous.
func allInconclusive(sums runner.Sums) bool {
	return sums.Done > 0 && sums.VacuousSeeds == sums.Done
}

// totals adds up the seeds, times and counters of all scenarios.
func (v *Verdict) totals() runner.Sums {
	total := runner.NewTally(runner.Job{})
	for _, tally := range v.Tallies {
		total.Add(runner.Sums{
			Done:         tally.Done,
			Failed:       tally.Failed,
			VacuousSeeds: tally.VacuousSeeds,
			Virtual:      tally.Virtual,
			Wall:         tally.Wall,
			Counters:     tally.Counters,
		})
	}
	return total.Sums
}

// An outcome is the result of a scenario. A higher value is a worse result.
type outcome int

const (
	outcomePassed outcome = iota
	outcomeUndecided
	outcomeFailed
)

func outcomeOf(tally *runner.Tally) outcome {
	switch {
	case tally.IsFailing():
		return outcomeFailed
	case hasPassed(tally):
		return outcomePassed
	default:
		return outcomeUndecided
	}
}

// countScenarios returns the number of scenarios with each outcome. A scenario that ran several
// times, once for each part of the lab that it tests, counts once, with its worst outcome.
func (v *Verdict) countScenarios() map[outcome]int {
	worst := map[testbin.Scenario]outcome{}
	for _, tally := range v.Tallies {
		scenario := tally.Job.Scenario
		worst[scenario] = max(worst[scenario], outcomeOf(tally))
	}

	counts := map[outcome]int{}
	for _, result := range worst {
		counts[result]++
	}
	return counts
}
