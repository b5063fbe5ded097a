package cli

import (
	"context"
	"fmt"
	"slices"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/reach"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/hints"
	"6.824/main/lab/internal/run/lastrun"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// reportResults investigates the failures of a finished run, and prints the verdict. It returns
// the error that determines lab's exit status.
func (r *runCommand) reportResults(ctx context.Context) error {
	shrinkBudget, jobs := r.investigationLimits()
	groups := r.investigateFailures(ctx, shrinkBudget, jobs)
	lastrun.RecordCases(r.tallies)
	processResult := r.runSkippedMapReduce(ctx)

	verdict := r.newVerdict(ctx, groups, processResult)
	epilogue := report.Capture(r.out, r.printPages) + report.Capture(r.out, r.warnIfNotUserCode)
	if r.assignment != nil {
		epilogue += r.formatNextStep(verdict)
		r.adaptVerdictToAssignment(verdict)
	}
	// Cross-check the failures against the original course tests in the user's repository.
	r.runRecovering(func() {
		verdict.SecondOpinions = triage.SecondOpinions(ctx, &r.subject, r.tallies, jobs, r.out)
	})
	r.runRecovering(func() {
		if r.hints.level == 0 && r.explainer.HasHints(ctx, groups) {
			verdict.Tip = hints.Texts.Say(r.hints.lang, "hint.tip")
		}
		verdict.SaveDetails(r.out, r.ws.Traces)
	})

	note := r.shard.describe()
	verdict.OtherOutput = r.subject.Announced + r.earlyNotices + note + epilogue
	printVerdictWithNote(r.out, verdict, note)
	if !verdict.Failed() { // A failure ends the runs of its seed early.
		if err := r.printSweep(seriesBySuite(r.tallies)); err != nil {
			return err
		}
	}
	fmt.Fprint(r.out, epilogue)
	return verdict.Err()
}

// newVerdict collects the results of the run. groups holds the failures, grouped by cause.
func (r *runCommand) newVerdict(ctx context.Context, groups []runner.Group,
	processResult report.ProcessResult) *report.Verdict {
	interrupted := ctx.Err() != nil // read early: a Ctrl-C after this point loses no results
	isUnstarted := func(t *runner.Tally) bool { return t.Done == 0 }
	verdict := &report.Verdict{
		Tallies:   r.tallies,
		Groups:    groups,
		Processes: processResult,
		Changes:   r.describeChanges(ctx),

		Skipped:    r.allSkipped(),
		Gaps:       r.describeUntested(),
		BrokenLabs: r.ws.BrokenLabs,
		Unreached:  reach.Gaps(r.tallies),

		Interrupted:       interrupted,
		StoppedByFailFast: r.shard.stoppedByFailFast,
		StoppedByHangs:    r.shard.stoppedByHangs,
		Partial:           r.timeLimit > 0 && slices.ContainsFunc(r.tallies, isUnstarted),

		Race:         r.race,
		IsUserCode:   !allReferences(r.suites),
		IsAssignment: r.moduleLab() != "",

		Short: !r.verbose,
		Labs:  r.labsToSummarize(),
		Notes: r.notes,
	}

	// If the run resumed an earlier one, the elapsed time covers only some of the seeds.
	if r.shard.resumedSeeds == 0 {
		verdict.Elapsed = r.elapsed
	}
	return verdict
}

// labsToSummarize returns the suites whose results are shown per part (2A, 2B, ...) instead of per
// scenario. These are the suites that ran all unmodified tests of a lab, or of one part, on the
// user's code.
func (r *runCommand) labsToSummarize() []report.Lab {
	ranRegularTests := r.share.Count <= 1 && !r.subject.UseRepoTests && !r.altersScenarios()
	if r.verbose || !ranRegularTests || r.subject.IsLibraryCode() {
		return nil
	}

	var labs []report.Lab
	for _, suite := range r.suites {
		if suite.IsReference() || suite.IsFiltered {
			continue
		}
		lab := report.Lab{Binary: suite.Binary, Scenarios: suite.Scenarios, Part: suite.Part}
		hasParts := suite.Part != "" || slices.ContainsFunc(suite.Scenarios, belongsToRegularPart)
		if hasParts && slices.ContainsFunc(r.tallies, lab.Has) {
			labs = append(labs, lab)
		}
	}
	return labs
}

// belongsToRegularPart reports whether the grading rubric assigns scenario to a part such as 2A,
// rather than to the catch-all part "beyond". The scenarios of a user-written suite belong to no
// part, even if the suite is named after a lab.
func belongsToRegularPart(scenario testbin.Scenario) bool {
	part := grade.GradedPart(scenario)
	return part != "" && part != "beyond"
}

// runRecovering runs an optional step that adds to the verdict. If the step panics, it prints a
// note and returns, so that a bug in lab does not prevent the test results from being printed.
func (r *runCommand) runRecovering(step func()) {
	defer func() {
		if value := recover(); value != nil {
			fmt.Fprintln(r.out,
				r.out.Say("a part of this report is missing, because of a bug in lab: %v", value))
		}
	}()
	step()
}

// printVerdictWithNote prints a verdict and a note, which is empty or ends with a newline. The
// note normally comes last. If the run was incomplete, the note comes first, so that the verdict's
// warning remains the last line.
func printVerdictWithNote(out screen.Screen, verdict *report.Verdict, note string) {
	if verdict.Omissions() != nil {
		fmt.Fprint(out, note)
		verdict.Print(out)
		return
	}
	verdict.Print(out)
	fmt.Fprint(out, note)
}

// warnIfNotUserCode warns if the run tested our code although the user did not ask for that, which
// usually means that lab was started in the wrong directory.
func (r *runCommand) warnIfNotUserCode(out screen.Screen) {
	if r.subject.WantsReference() {
		return
	}
	if allReferences(r.suites) {
		fmt.Fprintln(out, out.Say("That was our reference, not your code: -code DIR tests yours."))
	} else if r.subject.IsLibraryCode() {
		fmt.Fprintln(out, out.Say("That was the library's code, not yours."))
	}
}
