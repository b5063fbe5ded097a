package cli

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/build/here"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/explain/steps"
	"6.824/main/lab/internal/learn/handout"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/workspace"
)

// A guide leads a plain lab run through the assignment of a module from lab new.
type guide struct {
	lab      string
	parts    []skeleton.Part
	progress *steps.Progress    // nil until the suite is built
	suite    *workspace.Built   // the assignment's
	others   []*workspace.Built // the suites that the learner has added to the module
}

// moduleLab returns the lab that the module around the current directory was begun for, "" if the
// run is not about such a module.
func (r *seedRun) moduleLab() string {
	if r.what.Place.Kind != here.Module {
		return ""
	}
	return skeleton.LabOf(r.what.Place.Root)
}

// findGuide returns the guide of a run in a module's own package that names neither tests nor
// seeds, and nil for any other.
func (r *seedRun) findGuide() *guide {
	lab := r.moduleLab()
	if lab == "" || r.what.Arg != "" || r.what.WayUp() == "" ||
		r.seed != 0 || r.seeds != 0 || r.limit != 0 || r.fixedSeeds() || r.processes ||
		r.what.Without != nil || !r.what.Added.IsZero() {
		return nil
	}
	if parts := skeleton.Parts(lab, r.hint.lang); parts != nil {
		return &guide{lab: lab, parts: parts}
	}
	return nil
}

// begin says where to begin with an untouched skeleton. Its tests would fail, so the status is
// that of a failure.
func (r *seedRun) begin() error {
	fmt.Fprintln(r.out, r.out.Say("Your code is still the skeleton, so no test has run."))
	r.guide.progress = steps.New(r.guide.parts, nil)
	r.printProgress()
	return errFailed
}

// planSteps fits the plan to the steps of the assignment. A module whose own package does not run
// the lab's suite gets no guide.
func (r *seedRun) planSteps() {
	g := r.guide
	suite := skeleton.SuiteOf(r.guide.lab)
	i := slices.IndexFunc(r.all,
		func(o *workspace.Built) bool { return o.Scenarios[0].Suite == suite })
	if i < 0 {
		r.guide = nil
		return
	}
	g.suite = r.all[i]
	g.others = slices.Delete(slices.Clone(r.all), i, i+1)
	g.progress = steps.New(g.parts, g.suite.Scenarios)
	r.shard.plan = g.progress.Plan(r.shard.plan, g.isOurs)
}

// isOurs reports whether a job is of the assignment's suite.
func (g *guide) isOurs(j runner.Job) bool { return j.Binary.Path == g.suite.Binary.Path }

// runSteps is [runner.Run] in the order of the assignment.
func (r *seedRun) runSteps(ctx context.Context, plan []runner.Job,
	opt runner.Options) ([]*runner.Tally, error) {
	return r.guide.progress.Run(ctx, plan, r.guide.isOurs, opt)
}

// guideVerdict takes out of a verdict what the progress says of the assignment's suite. That suite
// makes the run incomplete only if a step that the run has reached is untested.
func (r *seedRun) guideVerdict(v *report.Verdict) {
	v.Guide(r.guide.progress.Finished())
	if !r.guide.progress.Untested() {
		v.Gaps = workspace.Gaps(r.guide.others, r.ws.Untested)
	}
	if v.Short {
		_, skipped := jobsOf(r.guide.others, 0, 0)
		v.Skipped = slices.Concat(skipped, r.ws.Skipped)
	}
}

// printProgressOfProcesses ends a run that has fallen back to real processes, with their result.
func (r *seedRun) printProgressOfProcesses(result error) {
	switch {
	case result == nil:
		r.guide.progress = steps.New(r.guide.parts, nil)
		r.guide.progress.PassedAsProcesses()
		r.printProgress()
	case errors.Is(result, errFailed):
		fmt.Fprintln(r.out)
		r.sayLine(contract.Say("Real processes run all tests of part %s at once. Next: the first "+
			"step in %s that has a test that failed.", r.guide.parts[0].As, r.page()))
	}
}

// page returns the module's file with the assignment.
func (r *seedRun) page() string {
	return path.Join(r.what.WayUp(), skeleton.PageIn(r.what.Place.Root, r.hint.lang))
}

// printProgress prints the progress and the next step.
func (r *seedRun) printProgress() {
	r.guide.progress.Print(r.out, steps.Module{Lab: r.guide.lab, Page: r.page(), Race: r.race,
		Comparable: hasComparison(r.guide.lab), Installed: hasSolutions(),
		BuildsOn: func(next string) bool {
			_, err := handout.ReadEarlier(r.what.Place.Root, next, "")
			return err == nil
		}})
}
