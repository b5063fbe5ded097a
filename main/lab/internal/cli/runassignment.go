package cli

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/here"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/explain/steps"
	"6.824/main/lab/internal/learn/handout"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/lastrun"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// An assignment is the sequence of steps in a module that "lab new" created. A plain "lab run" in
// such a module tests the steps in order, and tells the learner which step to work on next.
type assignment struct {
	lab   string
	parts []skeleton.Part

	// Set once the suites have been built.
	progress    *steps.Progress
	suite       *workspace.BuiltSuite   // the suite that tests the assignment
	extraSuites []*workspace.BuiltSuite // suites that the learner has added to the module
}

// includes reports whether job belongs to the assignment's suite.
func (a *assignment) includes(job runner.Job) bool {
	return job.Binary.Path == a.suite.Binary.Path
}

// run runs the steps, beginning where the last run has left the learner.
func (a *assignment) run(ctx context.Context, jobs []runner.Job,
	opts runner.Options) ([]*runner.Tally, error) {
	last := steps.Memory{Steps: lastrun.LoadSteps(a.cacheKey()), FailedSeed: lastrun.FailedSeed}
	return a.progress.Run(ctx, jobs, a.includes, last, opts)
}

// cacheKey returns a job that stands for the assignment in the cache of package lastrun.
func (a *assignment) cacheKey() runner.Job {
	return runner.Job{Binary: a.suite.Binary, Scenario: a.suite.Scenarios[0]}
}

// moduleLab returns the lab for which "lab new" created the module under test, or "" if the code
// is not such a module.
func (r *runCommand) moduleLab() string {
	if r.subject.Project.Kind != here.UserModule {
		return ""
	}
	return skeleton.LabOf(r.subject.Project.Root)
}

// findAssignment returns the assignment that the run should follow. It returns nil if the code has
// no assignment, or if the user has asked for specific tests, seeds or faults.
func (r *runCommand) findAssignment() *assignment {
	lab := r.moduleLab()
	if lab == "" {
		return nil
	}
	testsRootPackage := r.subject.Arg == "" && r.subject.PathToRootPackage() != ""
	isCustomized := r.hasCustomSeeds() || r.isMergeable() || r.altersScenarios()
	if !testsRootPackage || isCustomized {
		return nil
	}

	parts := skeleton.Parts(lab, r.hints.lang)
	if parts == nil {
		return nil
	}
	return &assignment{lab: lab, parts: parts}
}

// planAssignmentSteps adds the jobs that the assignment's steps need to the plan. If the learner
// removed the lab's suite from the module, it sets r.assignment to nil, and the run continues as
// an ordinary run.
func (r *runCommand) planAssignmentSteps() {
	suiteName := syllabus.Base(r.assignment.lab)
	i := slices.IndexFunc(r.suites, func(suite *workspace.BuiltSuite) bool {
		return suite.Scenarios[0].Suite == suiteName
	})
	if i < 0 {
		r.assignment = nil
		return
	}

	a := r.assignment
	a.suite = r.suites[i]
	a.extraSuites = slices.Delete(slices.Clone(r.suites), i, i+1)
	a.progress = steps.New(a.parts, a.suite.Scenarios)
	r.shard.jobs = a.progress.Plan(r.shard.jobs, a.includes)
}

// formatNextStep returns the text that follows the verdict: the state of the steps, and the step
// to work on next. It first marks the steps that have a relapse as failed. A relapse is a failure
// from an earlier run that recurred when lab rechecked it. The next run begins at the step to work
// on.
func (r *runCommand) formatNextStep(verdict *report.Verdict) string {
	progress := r.assignment.progress
	for _, relapse := range r.changes.Relapses {
		progress.MarkFailed(relapse.Tally)
	}
	if !verdict.Interrupted {
		// Without the record, the next run only takes longer.
		_ = lastrun.RecordSteps(r.assignment.cacheKey(), progress.Record())
	}

	return report.Capture(r.out, func(out screen.Screen) {
		if verdict.Short && verdict.Failed() {
			progress.PrintBrief(out, r.describeModule())
		} else {
			progress.Print(out, r.describeModule())
		}
	})
}

// adaptVerdictToAssignment removes the information that the overview of the steps already shows
// from verdict. In particular, the steps that the learner has not reached are not listed as
// untested (Gaps) or skipped.
func (r *runCommand) adaptVerdictToAssignment(verdict *report.Verdict) {
	progress := r.assignment.progress
	verdict.SetGuided(progress.Finished())
	if !progress.HasInconclusiveStep() {
		verdict.Gaps = workspace.DescribeSkipped(r.assignment.extraSuites, r.ws.SkippedLabs)
	}
	if verdict.Short {
		_, skipped := planJobs(r.assignment.extraSuites, seedRange{})
		obstacles := slices.DeleteFunc(slices.Clone(r.skipped), func(skip testbin.Skip) bool {
			return !testbin.IsObstacle(skip.Reason)
		})
		verdict.Skipped = slices.Concat(obstacles, skipped, r.ws.SkipReasons)
	}
}

// printFirstStep tells a learner who has not written any code yet where to begin.
func (r *runCommand) printFirstStep() {
	fmt.Fprintln(r.out, r.out.Say("Your code is still the skeleton, so no test has run."))
	r.assignment.progress = steps.New(r.assignment.parts, nil)
	r.printNextStep()
}

// printNextStepAfterProcesses tells the learner what to do after the MapReduce tests have run as
// real processes, with the result testErr. It prints nothing if the tests could not finish.
func (r *runCommand) printNextStepAfterProcesses(testErr error) {
	switch {
	case testErr == nil:
		r.assignment.progress = steps.New(r.assignment.parts, nil)
		r.assignment.progress.MarkPassedAsProcesses()
		r.printNextStep()
	case errors.Is(testErr, errFailed):
		fmt.Fprintln(r.out)
		printParagraph(r.out, contract.Say("Real processes run all tests of part %s at once. "+
			"Next: the first step in %s that has a test that failed.",
			r.assignment.parts[0].DisplayName, r.assignmentFile()))
	}
}

// printNextStep prints the learner's progress, and the step to work on next.
func (r *runCommand) printNextStep() {
	r.assignment.progress.Print(r.out, r.describeModule())
}

// describeModule returns what the advice on the next step needs to know about the module.
func (r *runCommand) describeModule() steps.Module {
	return steps.Module{
		Lab:             r.assignment.lab,
		AssignmentFile:  r.assignmentFile(),
		Race:            r.race,
		SupportsCompare: supportsCompare(r.assignment.lab),
		IsFullInstall:   hasReferences(),
		CanBeBaseOf: func(nextLab string) bool {
			_, err := handout.ReadEarlier(r.subject.Project.Root, nextLab, "")
			return err == nil
		},
	}
}

// assignmentFile returns the path of the assignment's text, relative to the working directory.
func (r *runCommand) assignmentFile() string {
	return path.Join(r.subject.PathToRootPackage(),
		skeleton.ReadmeIn(r.subject.Project.Root, r.hints.lang))
}
