package lastrun

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"time"

	"6.824/labrpc/labtest/shell"
	"6.824/main/lab/internal/runner"
)

// margin is how many times as many seeds as it took to find a bug must pass before the bug counts
// as fixed.
const margin = 5

// A Sighting says how often a rule broke in one scenario.
type Sighting struct {
	Seed   int64  `json:"-"`      // in which it broke
	Failed int    `json:"failed"` // seeds that broke it
	Of     int    `json:"of"`     // seeds that ran; 0 if an earlier release made the record
	Late   int64  `json:"late"`   // the seed of its last [Relapse]; 0 if none
	Case   string `json:"case"`   // the file of the shrunk failure, if there is one
}

// took returns the number of seeds that it took to find the bug.
func (s Sighting) took() int64 {
	n := max(s.Late, int64(s.Of/max(s.Failed, 1)))
	if s.Failed <= 1 { // a seed that is run alone was found by a search of that many seeds
		n = max(n, s.Seed)
	}
	return min(n, rounds)
}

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
	Seed  int64  // 0 if a case has failed
}

// A Recheck looks harder for the bugs that a run no longer shows. Any edit can give a seed another
// history, so a seed that passes now says little about a rare bug.
type Recheck struct {
	Workers int
	CPU     time.Duration // what is left for further seeds

	passed map[*runner.Tally]int // further seeds
	idle   map[*runner.Tally]int // those of them that have tested nothing
}

// search runs further seeds of a scenario that has passed. It returns the failure that it finds,
// or else the number of seeds that have passed, and whether they are evidence enough.
func (r *Recheck) search(ctx context.Context, t *runner.Tally, before Sighting) (found *Relapse,
	seeds int, enough bool) {
	need := max(margin*int(before.took()), t.Job.Scenario.Seeds)
	if missing := need - t.Done - r.passed[t]; missing > 0 && r.CPU > 0 {
		job := runner.Job{Binary: t.Job.Binary, Scenario: t.Job.Scenario,
			First: t.Job.First + int64(t.Job.Seeds+r.passed[t]), Seeds: missing}
		job.Binary.Traces = os.DevNull
		ran, _ := runner.Run(ctx, []runner.Job{job}, // after an error, too few seeds have passed
			runner.Options{Workers: r.Workers, MaxFailures: 1, Limit: r.CPU})
		more := ran[0].Sums
		r.CPU -= more.CPU
		for _, f := range more.Failures() {
			if !dependsOnMachine(f) {
				return &Relapse{Rule{job.Scenario.Suite, f.Rule()}, f.Command, f.Seed}, 0, false
			}
		}
		r.passed[t] += more.Done - more.Failed
		r.idle[t] += more.Untried
		for block, n := range more.Ran { // or the verdict would say that no seed has run it
			t.Ran[block] += n
		}
	}
	seeds = t.Done + r.passed[t] - t.Untried - r.idle[t]
	return nil, seeds, seeds >= need
}

// replay runs the case in which a rule broke, and returns its failure. passed is also true if there
// is no case, and false if it does not fit the scenario any more.
func replay(ctx context.Context, job runner.Job, rule Rule, file string) (found *Relapse,
	passed bool) {
	if _, err := os.Stat(file); err != nil {
		return nil, true
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute) // the edited code may hang
	defer cancel()
	job.Binary.Traces = os.DevNull
	result, out, err := job.Binary.Replay(ctx, job.Scenario.Test, file)
	exit, exited := errors.AsType[*exec.ExitError](out.Exit)
	died := exited && exit.ExitCode() > 1 // 1 is a test's own failure
	switch f := runner.FailureOf(result); {
	case err != nil, result.Replayed == "" && !died, dependsOnMachine(f):
		return nil, false
	case result.OK:
		return nil, true
	case result.Replayed != "":
		rule.Check = f.Rule()
	}
	return &Relapse{Rule: rule, Again: "lab replay " + shell.Path(file)}, false
}
