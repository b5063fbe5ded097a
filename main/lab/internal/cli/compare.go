package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/compare"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// compareSeeds is the default of -seeds with -compare.
const compareSeeds = 10

// hasSolutions reports whether this lab carries our solutions.
func hasSolutions() bool {
	root, err := home.Own()
	return err == nil && home.RequireSolutions(root) == nil
}

// compare is lab run -compare.
func (r *seedRun) compare(ctx context.Context) (err error) {
	refuse := func(m contract.Message) error { return errors.New(m.In(r.out.Words)) }
	switch own := r.moduleLab(); {
	case own != "" && r.what.Arg == "" && !hasComparison(own):
		return refuse(noComparison(own))
	case !hasSolutions():
		return refuse(contract.Say("-compare runs our solutions, which this copy of lab does " +
			"not carry: use a lab that make install has installed"))
	case !r.what.IsUsers() && !suites.IsPackage(r.what.Arg):
		return refuse(contract.Say("-compare needs your code: run it in the folder of your lab, " +
			"or pass -code DIR"))
	case r.what.Repo != nil && r.what.Arg == "":
		return refuse(needsOneLab)
	}
	if r.ws, r.all, err = r.what.Open(ctx, gotool.BuildOptions{}, r.out); err != nil {
		return err
	}
	defer r.ws.Close()
	r.out = r.ws.Out
	yours := r.all[0]
	lab, ok := compare.Of(yours.Scenarios[0].Suite)
	switch {
	case len(r.all) > 1:
		return refuse(needsOneLab)
	case !ok:
		return refuse(noComparison(yours.Scenarios[0].Suite))
	case slices.Contains(yours.Unwritten, contract.Log):
		return refuse(contract.Say("nothing to compare yet: Start accepts no command"))
	}
	r.setPatience()
	yours.Renumber()
	if err := r.requireGreen(ctx, yours); err != nil {
		return err
	}
	return r.measureAll(ctx, lab, yours)
}

var needsOneLab = contract.Say("-compare takes one lab: name it, as in lab run raft -compare")

func hasComparison(lab string) bool {
	_, ok := compare.Of(skeleton.SuiteOf(lab))
	return ok
}

func noComparison(lab string) contract.Message {
	return contract.Say("%s has no comparison; these labs have one: %s", lab, compare.Names())
}

// sayLine prints a paragraph.
func (r *seedRun) sayLine(m contract.Message) {
	fmt.Fprintln(r.out, screen.Wrap(m.In(r.out.Words), report.Width, "\n"))
}

// runQuietly runs jobs under a progress line, without traces, until each has a failure.
func (r *seedRun) runQuietly(ctx context.Context, jobs []runner.Job) ([]*runner.Tally, error) {
	for i := range jobs {
		jobs[i].Binary.Traces = os.DevNull
	}
	watch := newWatch(jobs, r.out)
	meter := progress.Start(r.out, watch.line)
	defer meter.Stop()
	opt := runner.Options{Workers: r.jobs, MaxFailures: 1, Clock: &watch.clock,
		Notify: func(_ int, before, after runner.Snapshot) { watch.update(before, after) }}
	opt.MaxHung, _ = hangLimits(r.patience, false)
	return runner.Run(ctx, jobs, opt)
}

// requireGreen runs one seed of each of the course's tests, since wrong code is easily fast. A
// failure beyond the course gets only a note.
func (r *seedRun) requireGreen(ctx context.Context, o *workspace.Built) error {
	jobs, _ := jobsOf([]*workspace.Built{o}, 1, 1)
	tallies, err := r.runQuietly(ctx,
		slices.DeleteFunc(jobs, func(j runner.Job) bool { return !j.Scenario.Course }))
	if err != nil {
		return err
	}
	failures := runner.MostTelling(tallies)
	if failures == nil {
		r.sayLine(contract.Say(
			"One seed of each of the course's tests that ran (%d) found nothing.", len(tallies)))
		return nil
	}
	f := failures[0]
	name := f.Tally.Job.Scenario.Name
	again := r.out.Command(contract.AgainField, f.Command)
	if f.Beyond() && !slices.ContainsFunc(tallies, func(t *runner.Tally) bool { return t.Cut }) {
		r.sayLine(contract.Say("%s fails beyond the course, which does not stop the comparison.",
			name))
		fmt.Fprint(r.out, again)
		return nil
	}
	r.sayLine(contract.Say("No comparison, since %s fails. Make the tests green first.", name))
	fmt.Fprint(r.out, again)
	return errFailed
}

// measureAll measures the user's code and our solutions, and prints their figures.
func (r *seedRun) measureAll(ctx context.Context, lab compare.Lab, yours *workspace.Built) error {
	ws, err := workspace.InSourceTree(ctx, r.out)
	if err != nil {
		return err
	}
	defer ws.Close()
	ours, err := ws.Solutions(ctx, lab.Name, lab.Small, lab.SmallTest)
	if err != nil {
		return err
	}
	first := max(r.seed, 1)
	seeds := cmp.Or(r.seeds, compareSeeds)
	if r.seed > 0 && r.seeds == 0 {
		seeds = 1
	}
	var jobs []runner.Job
	for _, o := range append([]*workspace.Built{yours}, ours...) {
		// With the flag, any test of the suite runs the scenario that measures.
		job := runner.Job{Binary: o.Binary, First: first, Seeds: seeds, Scenario: testbin.Scenario{
			Suite: lab.Name, Name: "-compare", Test: o.Scenarios[0].Test}}
		job.Binary.Flags = append(slices.Clone(job.Binary.Flags), "-lab.measure")
		jobs = append(jobs, job)
	}
	tallies, err := r.runQuietly(ctx, jobs)
	if err != nil {
		return err
	}
	for _, t := range tallies {
		if f := t.First; f != nil {
			r.sayLine(contract.Say("No comparison, since %s fails in the run that measures, with "+
				"seed %d:", cmp.Or(t.Job.Binary.Code, t.Job.Binary.Package), f.Seed))
			f.Command = ""
			fmt.Fprint(r.out, report.Gist(r.out, f))
			return errFailed
		}
	}
	if slices.Contains(yours.Unwritten, contract.Persistence) {
		r.sayLine(contract.Say("Persistence is not written yet, so your figures lack its cost."))
	}
	r.sayLine(contract.Say("%s on a healthy network, in virtual time; %s, the same for all three:",
		lab.Name, number.Seeds(seeds)))
	fmt.Fprintln(r.out)
	result := compare.Result{Lab: lab, Yours: tallies[0].Happened, Small: tallies[1].Happened,
		Full: tallies[2].Happened}
	result.Print(r.out, report.Width)
	return nil
}
