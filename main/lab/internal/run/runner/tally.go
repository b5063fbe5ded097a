package runner

import (
	"maps"
	"slices"

	"6.824/labrpc/labtest/contract"
)

// Tally is the state of a job.
type Tally struct {
	Job      Job
	Stopped  bool // early, because of its failures or by [Options.FailFast]
	Cut      bool // it was stopped for another job's failure, and has no verdict
	Overtime bool // it was stopped by [Options.Enough]
	Searched bool // for a time, so that the job only says how many seeds have run
	Sums
}

// NewTally returns the tally of a job before it runs; it includes job.Before.
func NewTally(job Job) *Tally {
	t := &Tally{Job: job, Sums: newSums()}
	for _, p := range job.Before {
		t.Add(p.Sums)
	}
	return t
}

// AnyFailed reports whether a seed of some job has failed.
func AnyFailed(all []*Tally) bool {
	return slices.ContainsFunc(all, func(t *Tally) bool { return t.Failed > 0 })
}

// Caveats returns the [contract.Caveats] of jobs in a language, each once.
func Caveats(all []*Tally, lang contract.Translation) (lines []string) {
	for _, t := range all {
		test := t.Job.Binary.InYear(t.Job.Scenario.Name)
		caveats := contract.Caveats(test, t.Done, t.Happened)
		if t.MayBeOurs() {
			caveats = append(caveats, t.Job.Binary.Sharing)
		}
		for _, m := range caveats {
			if line := m.In(lang); !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	return lines
}

// Vacuous explains which event was too rare over all seeds for the scenario to have tested what it
// claims. It returns "" if none was, if fewer seeds ran than the scenario asks for, or if a seed
// has failed, which ends its run early.
func (t *Tally) Vacuous() string { return t.WhyVacuous().String() }

// WhyVacuous is [Tally.Vacuous] as a message.
func (t *Tally) WhyVacuous() (why contract.Message) {
	if t.Failed > 0 || t.Cut || t.Done < t.Job.Seeds || t.Done < t.Job.Scenario.Seeds {
		return why
	}
	for _, name := range slices.Sorted(maps.Keys(t.Overall)) {
		if need := t.Overall[name]; t.Happened[name] < need {
			return contract.Say("vacuous: %d seeds had %d %q, and the scenario needs at least %d "+
				"to test what it claims", t.Done, t.Happened[name], name, need)
		}
	}
	return why
}

// OK reports whether all seeds have run and none failed.
func (t *Tally) OK() bool {
	return !t.Cut && t.Done >= t.Job.Seeds && !t.Red()
}

// Red reports whether a seed has failed, or the seeds have tested too little.
func (t *Tally) Red() bool { return t.Failed > 0 || t.Vacuous() != "" }

// MayBeOurs reports whether there are failures that the code may not have in the course, because
// its servers share variables only here.
func (t *Tally) MayBeOurs() bool { return t.Failed > 0 && !t.Job.Binary.Sharing.IsZero() }

// Raced reports whether a seed has found a data race.
func (t *Tally) Raced() bool {
	return slices.ContainsFunc(t.Failures(), func(f *Failure) bool { return f.Class == Race })
}

// Beyond reports whether there are failures, and all of them go beyond what the course asks. A
// data race does not.
func (t *Tally) Beyond() bool {
	return t.Failed > 0 && !t.Raced() && (!t.Job.Scenario.Course || t.Counted() == 0)
}

// Rate returns the seeds per second and core.
func (t *Tally) Rate() float64 {
	if t.Wall <= 0 {
		return 0
	}
	return float64(t.Done) / t.Wall.Seconds()
}
