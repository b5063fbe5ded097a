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
	// Stopped is true if the job was told to stop, whether for its own failures or for others'.
	Stopped bool
	// Cut is true if the job has no verdict, because it was stopped for another job's failure.
	Cut bool
	// Overtime is true if the job was stopped by [Options.Enough].
	Overtime bool
	// Searched is true if the job ran for a fixed time instead of a fixed range of seeds. Job.Seeds
	// is then just the number of seeds that ran.
	Searched bool
	Sums
}

// NewTally returns the initial tally of job, which includes the results in [Job.Before].
func NewTally(job Job) *Tally {
	tally := &Tally{Job: job, Sums: newSums()}
	for _, result := range job.Before {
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
		test := tally.Job.Binary.InYear(tally.Job.Scenario.Name)
		caveats := contract.Caveats(test, tally.Done, tally.Happened)
		if tally.MayBeOurs() {
			caveats = append(caveats, tally.Job.Binary.Sharing)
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

// OK reports whether all seeds have run, have passed, and have tested enough.
func (t *Tally) OK() bool { return !t.Cut && t.ranAllSeeds() && !t.Red() }

// Red reports whether a seed has failed, or the job has passed only vacuously.
func (t *Tally) Red() bool { return t.Failed > 0 || t.Vacuous() != "" }

// WhyVacuous explains why a passed job proves nothing: some event, such as an election, was rarer
// than the scenario requires. It returns the zero message if all events were frequent enough. It
// does so too if the counts are incomplete, because a seed has failed or too few seeds have run.
func (t *Tally) WhyVacuous() contract.Message {
	hasEnoughSeeds := t.ranAllSeeds() && t.Done >= t.Job.Scenario.Seeds
	if t.Failed > 0 || t.Cut || !hasEnoughSeeds {
		return contract.Message{}
	}
	for _, event := range slices.Sorted(maps.Keys(t.Overall)) {
		if minimum := t.Overall[event]; t.Happened[event] < minimum {
			return contract.Say("vacuous: %d seeds had %d %q, and the scenario needs at least %d "+
				"to test what it claims", t.Done, t.Happened[event], event, minimum)
		}
	}
	return contract.Message{}
}

// Vacuous returns [Tally.WhyVacuous] in English, or "".
func (t *Tally) Vacuous() string { return t.WhyVacuous().String() }

// Missed returns the features, such as snapshots, that some seeds had to skip because the code does
// not implement them. Features that the job disables on purpose are not included.
func (t *Tally) Missed() []contract.Part {
	return slices.DeleteFunc(contract.Parts(), func(feature contract.Part) bool {
		isDisabled := slices.Contains(t.Job.Binary.Without, feature)
		return isDisabled || t.Happened[feature.Missed()] == 0
	})
}

// MayBeOurs reports whether the job has failures that the simulator may have caused. That is
// possible if the code's servers share global variables here, but not in the course's tests.
func (t *Tally) MayBeOurs() bool {
	return t.Failed > 0 && !t.Job.Binary.Sharing.IsZero()
}

// Raced reports whether a seed has found a data race.
func (t *Tally) Raced() bool {
	return slices.ContainsFunc(t.Failures(), func(f *Failure) bool { return f.Class == Race })
}

// Beyond reports whether the job has failures, but none that the course's tests would detect. A
// data race always counts for the course.
func (t *Tally) Beyond() bool {
	if t.Failed == 0 || t.Raced() {
		return false
	}
	return !t.Job.Scenario.Course || t.Counted() == 0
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
	Lost, Faults int64
	First        *Failure
	Left         int // number of seeds that will still run
}

func (t *Tally) snapshot() Snapshot {
	snapshot := Snapshot{
		Done:    t.Done,
		Failed:  t.Failed,
		Virtual: t.Virtual,
		Lost:    t.Lost,
		Faults:  t.Faults,
		First:   t.First,
	}
	if !t.Stopped {
		snapshot.Left = max(0, t.Job.Seeds-t.Done)
	}
	return snapshot
}
