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
	Masked bool   `json:"masked"` // a run has said that it is no longer seen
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
	Seeds    int // that pass now
	Before   Sighting
	Scenario string // that these counts are of
}

// A Relapse is a failure that the run itself has missed, and a [Recheck] has found.
type Relapse struct {
	Rule
	Again string // the command that shows it
	Seed  int64  // 0 if a case has failed

	Tally *runner.Tally // of the scenario, in the run itself
}

// A Recheck looks harder for the bugs that a run no longer shows. Any edit can give a seed another
// history, so a seed that passes now says little about a rare bug.
type Recheck struct {
	Workers int
	CPU     time.Duration // what is left for further seeds

	passed map[*runner.Tally]int // further seeds
	idle   map[*runner.Tally]int // those of them that have tested nothing
}

// look replays the case in which a rule broke. If the scenario has passed, it also runs the seeds
// that have failed, and further ones. It returns the failure that it finds, or else the number of
// seeds that have passed, and whether all this is evidence enough.
func (r *Recheck) look(ctx context.Context, t *runner.Tally, rule Rule, before Sighting) (
	found *Relapse, seeds int, enough bool) {
	found, passed := replay(ctx, t, rule, before.Case)
	switch {
	case found != nil && (t.Failed == 0 || found.Rule == rule):
		return found, 0, false
	case t.Failed > 0:
		return nil, 0, false
	}
	for _, seed := range []int64{before.Seed, before.Late} {
		if seed == 0 || ran(t, seed) {
			continue
		}
		again, found := r.run(ctx, t, seed, 1, 0)
		if found != nil {
			return found, 0, false
		}
		passed = passed && again.OK()
	}
	need := max(margin*int(before.took()), t.Job.Scenario.Seeds)
	if missing := need - t.Done - r.passed[t]; missing > 0 && r.CPU > 0 {
		more, found := r.run(ctx, t, t.Job.First+int64(t.Job.Seeds+r.passed[t]), missing, r.CPU)
		if found != nil {
			return found, 0, false
		}
		r.passed[t] += more.Done - more.Failed
		r.idle[t] += more.Untried
	}
	seeds = t.Done + r.passed[t] - t.Untried - r.idle[t]
	return nil, seeds, passed && seeds >= need
}

// run runs seeds of a tally's scenario until one fails, within a CPU time unless that is 0.
func (r *Recheck) run(ctx context.Context, t *runner.Tally, first int64, seeds int,
	limit time.Duration) (*runner.Tally, *Relapse) {
	job := runner.Job{Binary: t.Job.Binary, Scenario: t.Job.Scenario, First: first, Seeds: seeds}
	job.Binary.Traces = os.DevNull
	tallies, _ := runner.Run(ctx, []runner.Job{job}, // after an error, too few seeds have passed
		runner.Options{Workers: r.Workers, MaxFailures: 1, Limit: limit})
	more := tallies[0]
	r.CPU -= more.CPU
	for _, f := range more.Failures() {
		if !dependsOnMachine(f) {
			return more, &Relapse{Rule{job.Scenario.Suite, f.Rule()}, f.Command, f.Seed, t}
		}
	}
	for block, n := range more.Ran { // or the verdict would say that no seed has run it
		t.Ran[block] += n
	}
	return more, nil
}

// replay runs the case in which a rule broke, and returns its failure. passed is also true if there
// never was a case, and false if it is gone or does not fit the scenario any more.
func replay(ctx context.Context, t *runner.Tally, rule Rule, file string) (found *Relapse,
	passed bool) {
	if _, err := os.Stat(file); err != nil {
		return nil, file == ""
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute) // the edited code may hang
	defer cancel()
	job := t.Job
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
	return &Relapse{Rule: rule, Again: "lab replay " + shell.Path(file), Tally: t}, false
}
