package runner

import (
	"maps"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
)

// A Tally holds the results of a job so far.
type Tally struct {
	Job Job
	// Stopped is true if the job was stopped, because of its own failures or those of other jobs.
	Stopped bool
	// Aborted is true if the job has no verdict, because it was stopped for another job's failure.
	Aborted bool
	// OverBudget is true if the job was stopped by [Options.FailureBudget].
	OverBudget bool
	// IsTimedSearch is true if the job ran for a fixed time instead of a fixed range of seeds.
	// Job.Seeds is then just the number of seeds that ran.
	IsTimedSearch bool
	Sums
}

// NewTally returns the initial tally of job, which includes the results in [Job.PriorResults].
func NewTally(job Job) *Tally {
	tally := &Tally{Job: job, Sums: newSums()}
	for _, result := range job.PriorResults {
		tally.Add(result.Sums)
	}
	return tally
}

// AnyFailed reports whether any of tallies has a failed seed.
func AnyFailed(tallies []*Tally) bool {
	return slices.ContainsFunc(tallies, func(t *Tally) bool { return t.Failed > 0 })
}

// Caveats returns warnings in lang about how the results may differ from those of the MIT course's
// own tests. Each warning occurs once.
func Caveats(tallies []*Tally, lang contract.Translation) []string {
	var lines []string
	for _, tally := range tallies {
		test := tally.Job.Binary.NameInYear(tally.Job.Scenario.Name)
		caveats := contract.Caveats(test, tally.Done, tally.Counters)
		if tally.MayBeSpurious() {
			caveats = append(caveats, tally.Job.Binary.SharedVarsNote)
		}
		for _, caveat := range caveats {
			if line := caveat.In(lang); !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	return lines
}

func (t *Tally) ranAllSeeds() bool { return t.Done >= t.Job.Seeds }

// OK reports whether all seeds ran and passed, and the pass was not vacuous.
func (t *Tally) OK() bool { return !t.Aborted && t.ranAllSeeds() && !t.IsFailing() }

// IsFailing reports whether a seed failed or the job passed vacuously; see [Tally.VacuityMessage].
func (t *Tally) IsFailing() bool { return t.Failed > 0 || t.VacuityText() != "" }

// VacuityMessage explains why a passed job proves nothing: some event, such as an election, was
// rarer than the scenario requires. It returns the zero message if all events were frequent
// enough, or if the counts are incomplete because a seed failed or too few seeds ran.
func (t *Tally) VacuityMessage() contract.Message {
	hasEnoughSeeds := t.ranAllSeeds() && t.Done >= t.Job.Scenario.Seeds
	if t.Failed > 0 || t.Aborted || !hasEnoughSeeds {
		return contract.Message{}
	}
	for _, event := range slices.Sorted(maps.Keys(t.MinCounters)) {
		if minimum := t.MinCounters[event]; t.Counters[event] < minimum {
			return contract.Say("vacuous: %d seeds had %d %q, and the scenario needs at least %d "+
				"to test what it claims", t.Done, t.Counters[event], event, minimum)
		}
	}
	return contract.Message{}
}

// VacuityText returns [Tally.VacuityMessage] in English, or "".
func (t *Tally) VacuityText() string { return t.VacuityMessage().String() }

// MissingFeatures returns the features, such as snapshots, that some seeds had to skip because the
// code does not implement them. Features that the job disables on purpose are not included.
func (t *Tally) MissingFeatures() []contract.Part {
	return slices.DeleteFunc(contract.Parts(), func(feature contract.Part) bool {
		isDisabled := slices.Contains(t.Job.Binary.DisabledFeatures, feature)
		return isDisabled || t.Counters[feature.Missed()] == 0
	})
}

// MayBeSpurious reports whether the job has failures that the simulator may have caused. That is
// possible if the code's servers share global variables in the simulator, but not in the course's
// tests.
func (t *Tally) MayBeSpurious() bool {
	return t.Failed > 0 && !t.Job.Binary.SharedVarsNote.IsZero()
}

// HasRace reports whether a seed has found a data race.
func (t *Tally) HasRace() bool {
	return slices.ContainsFunc(t.Failures(), func(f *Failure) bool { return f.Class == Race })
}

// IsBeyondCourse reports whether the job has failures, but none that the course's tests would
// detect. A data race is never beyond the course, which forbids races.
func (t *Tally) IsBeyondCourse() bool {
	if t.Failed == 0 || t.HasRace() {
		return false
	}
	return !t.Job.Scenario.Course || t.CountedFailures() == 0
}

// Rate returns the number of seeds that one core runs per second.
func (t *Tally) Rate() float64 {
	if t.Wall <= 0 {
		return 0
	}
	return float64(t.Done) / t.Wall.Seconds()
}

// A Snapshot is a copy of the figures in a [Tally] that a progress display needs. See [Sums] for
// their meaning.
type Snapshot struct {
	Done, Failed int
	Virtual      time.Duration
	Lost         int64
	FirstFailure *Failure
	Remaining    int // number of seeds that will still run
}

func (t *Tally) snapshot() Snapshot {
	snapshot := Snapshot{
		Done:         t.Done,
		Failed:       t.Failed,
		Virtual:      t.Virtual,
		Lost:         t.Lost,
		FirstFailure: t.FirstFailure,
	}
	if !t.Stopped {
		snapshot.Remaining = max(0, t.Job.Seeds-t.Done)
	}
	return snapshot
}
