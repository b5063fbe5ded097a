package lastrun

import (
	"context"
	"os"
	"time"

	"6.824/labrpc/labtest/shell"
	"6.824/main/lab/internal/runner"
)

// margin is how many times as many seeds as it took to find a bug must pass before the bug counts
// as fixed. A bug that is as frequent as before passes them with a chance of e⁻⁵, below 1 %.
const margin = 5

// A Sighting says how often a rule broke in one scenario.
type Sighting struct {
	Seed   int64  `json:"-"`      // in which it broke
	Failed int    `json:"failed"` // seeds that broke it
	Of     int    `json:"of"`     // seeds that ran; 0 if an earlier release made the record
	Case   string `json:"case"`   // the file of the shrunk failure, if there is one
}

// took returns the number of seeds that it took to find the bug. Whoever runs seed 79 alone has
// learned of it from a longer search.
func (s Sighting) took() int64 { return max(s.Seed, int64(s.Of/max(s.Failed, 1))) }

// A Doubt is a rule that holds now, but in too few runs to call it fixed.
type Doubt struct {
	Rule
	Seeds  int // that pass now
	Before Sighting
}

// A Relapse is a failure that the run itself has missed, and a [Recheck] has found.
type Relapse struct {
	Rule
	Again string // the command that shows it
}

// A Recheck looks harder for the bugs that a run no longer shows. Any edit can give a seed another
// history, so a seed that passes now says little about a rare bug.
type Recheck struct {
	Workers int
	CPU     time.Duration // what is left for further seeds; with none, nothing runs

	passed map[*runner.Tally]*runner.Sums // the further seeds of each scenario
}

// check replays a bug's case, and runs further seeds of its scenario, which has passed. It returns
// the failure that it finds, or else the seeds that have passed and whether that is evidence
// enough.
func (r *Recheck) check(ctx context.Context, t *runner.Tally, before Sighting) (found *Relapse,
	seeds int, enough bool) {
	job := t.Job
	job.Binary.Traces, job.Before = os.DevNull, nil
	found, replayed := r.replay(ctx, job, before.Case)
	if r.passed[t] == nil {
		r.passed[t] = &runner.NewTally(job).Sums
	}
	further := r.passed[t]
	missing := margin*min(before.took(), rounds) - int64(t.Done+further.Done)
	if found == nil && missing > 0 && r.CPU > 0 {
		job.First, job.Seeds = job.First+int64(job.Seeds+further.Done), int(missing)
		ran, _ := runner.Run(ctx, []runner.Job{job}, // after an error, too few seeds have passed
			runner.Options{Workers: r.Workers, MaxFailures: 1, Limit: r.CPU})
		more := ran[0].Sums
		r.CPU -= more.CPU
		for _, f := range more.Failures() {
			if found == nil && !dependsOnMachine(f) {
				found = &Relapse{Rule{job.Scenario.Suite, f.Rule()}, f.Command}
			}
		}
		further.Done += more.Done - more.Failed
		further.Untried += more.Untried
	}
	seeds = t.Done + further.Done - t.Untried - further.Untried
	return found, seeds, replayed && int64(seeds) >= margin*before.took()
}

// replay runs a case, and returns its failure. passed is also true if the case does not exist.
func (r *Recheck) replay(ctx context.Context, job runner.Job, file string) (found *Relapse,
	passed bool) {
	if _, err := os.Stat(file); err != nil || r.CPU <= 0 {
		return nil, err != nil
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute) // the edited code may hang
	defer cancel()
	result, _, err := job.Binary.Replay(ctx, job.Scenario.Test, file)
	f := runner.FailureOf(result)
	if err != nil || result.Replayed == "" || dependsOnMachine(f) {
		return nil, false
	}
	if !result.OK {
		return &Relapse{Rule{job.Scenario.Suite, f.Rule()}, "lab replay " + shell.Path(file)}, false
	}
	return nil, true
}
