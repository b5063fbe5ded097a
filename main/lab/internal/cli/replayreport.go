package cli

import (
	"context"
	"fmt"
	"path/filepath"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// A replayReporter presents the result of "lab replay" for a case (a saved run) of a test suite.
type replayReporter struct {
	options   *replayCommand
	out       screen.Screen
	ws        *workspace.Workspace
	explainer *triage.Explainer

	// announcement is the line that has said whose code is tested.
	announcement string
	// restorePaths replaces the paths of lab's temporary copy of the code with the user's paths.
	restorePaths func(text string) string

	savedCase caseFile       // the case that was replayed
	binary    testbin.Binary // the test binary that ran the case
	result    testbin.Result
	traceDir  string // directory that holds the trace of the replay
}

// report prints the result. Depending on the flags, it also saves an HTML page and starts the
// debugger. It returns errFailed if the case failed.
func (r *replayReporter) report(ctx context.Context) error {
	failure := r.newFailure()
	var failedRun *trace.Trace
	if !r.result.OK {
		r.investigate(ctx, failure)
		failedRun = r.saveLog(failure)
	}
	truncated := r.printResult(failure)

	if r.options.pageFile != "" {
		if err := r.savePage(ctx, failure, failedRun); err != nil {
			return fmt.Errorf("replay: -o: %w", err)
		}
		fmt.Fprint(r.out, r.out.Field(contract.PageField, r.options.pageFile))
	}

	if r.options.debug {
		stop, err := findDebuggerStop(r.traceDir, r.options.stopAtEvent)
		if err == nil {
			err = startDebugger(ctx, r.ws, r.binary, r.savedCase, stop)
		}
		if err != nil {
			return fmt.Errorf("replay: -debug: %w", err)
		}
	} else if truncated {
		fmt.Fprintln(r.out, r.out.Paint(screen.Faint, r.out.Say(
			"-v prints the whole report, and -debug opens a debugger at the failing event.")))
	}

	if !r.result.OK {
		return errFailed
	}
	return nil
}

// newFailure returns the report of the replay, adjusted to the flags -v and -code. Package report
// formats only values of type Failure, so a passing case is wrapped in a Failure too.
func (r *replayReporter) newFailure() *runner.Failure {
	verbose := r.options.verbose
	failure := runner.FailureOf(r.result)

	fields := failure.Report().More // shares its elements with the report, which is edited in place
	for i, field := range fields {
		if field.Label == contract.StoryField && verbose && r.result.WholeStory != nil {
			fields[i].Lines = r.result.WholeStory // Show the complete timeline.
		}
	}
	if r.options.codeDir != "" { // The repro command must use the same code as this replay.
		failure.ExtendReproCommand(" -code " + shell.Path(r.options.codeDir))
	}
	return failure
}

// investigate adds evidence and hints to the report of a failed case.
func (r *replayReporter) investigate(ctx context.Context, failure *runner.Failure) {
	failure.Report().Trace, _ = testbin.FindTrace(r.traceDir) // The trace is optional.

	// A saved case was already shrunk (minimized). Set Stopped, which means
	// "possibly not minimal", because the code may have changed since then.
	failure.Shrunk = &contract.Shrunk{
		File:    r.savedCase.path,
		Digest:  r.result.Digest,
		Stopped: true,
	}

	job := runner.Job{
		Binary: r.binary,
		Scenario: testbin.Scenario{
			Suite: r.result.Suite,
			Name:  r.result.Scenario,
			Test:  r.savedCase.header.Test,
		},
	}
	// Prevent Investigate from rebuilding the binary without -race, which would take too long.
	job.Binary.BuildWithoutRace = nil

	failedSeed := runner.FailedSeed{Tally: runner.NewTally(job), Failure: failure}
	r.explainer.Investigate(ctx, failedSeed, triage.Options{}, r.out)
}

// saveLog saves the log output of the code under test, and names the file in the report. It
// returns the trace from which it read the log, or nil if the trace is unreadable.
func (r *replayReporter) saveLog(failure *runner.Failure) *trace.Trace {
	run, err := triage.ReadTraceIn(r.traceDir)
	if err != nil {
		return nil
	}
	failure.LogNote = triage.SaveLog(run, filepath.Join(r.ws.Traces, "replay.log"))
	return run
}

// printResult prints the report, and reports whether any of it was left out. Without -v, the
// report of a failed case is shortened to one screen.
func (r *replayReporter) printResult(failure *runner.Failure) (truncated bool) {
	out := r.out
	status := out.Paint(screen.Good, out.Say("ok"))
	if !r.result.OK {
		status = out.Paint(screen.Bad, out.Say("FAIL"))
	}

	var text string
	if r.result.OK || r.options.verbose {
		text = report.Full(out, failure)
	} else {
		const reservedRows = 3 // for the line on a mutant, the page's path, and the tip about -v
		title := failure.Report().Title.In(out.Words) + "\n"
		usedRows := report.CountRows(out,
			r.announcement+status+" "+title+report.Warnings(out, failure))
		brief, omitsLines := report.Brief(out, failure, report.ScreenRows-reservedRows-usedRows)
		text = title + brief
		truncated = omitsLines || r.result.WholeStory != nil
	}

	fmt.Fprintf(out, "%s %s%s", status, r.restorePaths(text), report.Notes(out, failure))
	return truncated
}

// savePage writes the HTML page for -o. If failedRun is nil, the page has no failure report.
func (r *replayReporter) savePage(ctx context.Context, failure *runner.Failure,
	failedRun *trace.Trace) error {
	if failedRun == nil {
		return triage.SaveViewerPage(r.options.pageFile, r.traceDir, r.options.hints.lang)
	}

	page := triage.Page{
		Trace:        failedRun,
		Failure:      failure,
		RewritePaths: r.restorePaths,
		ScenarioName: r.binary.NameInYear(r.result.Scenario),
	}
	// A mutant is patched in at build time, so the files on disk would not be the code that ran.
	if r.savedCase.header.Mutant == "" {
		page.SourceDir = r.binary.CodeDir
	}
	return r.explainer.SavePage(ctx, r.options.pageFile, page, r.out)
}
