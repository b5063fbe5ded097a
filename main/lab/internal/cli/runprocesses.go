package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"6.824/labrpc/labtest/shell"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// Some MapReduce implementations use features of the operating system that the simulator does not
// model. This file tests them as the course does: as real processes, in real time. Such a run has
// no seeds, and its failures cannot be minimized or replayed.

// fallBackToProcesses prints why a MapReduce cannot be simulated, and tests it as real processes.
func (r *runCommand) fallBackToProcesses(ctx context.Context,
	reason *workspace.NeedsProcessesError) error {
	fmt.Fprintln(r.out, "mr runs as real processes, without seeds:", reason.Reason)
	return r.runAsProcesses(ctx, reason.CodePath)
}

// runSkippedMapReduce tests MapReduce as real processes, if a run of several labs had to skip it.
// If the processes cannot run either, MapReduce remains skipped.
func (r *runCommand) runSkippedMapReduce(ctx context.Context) report.ProcessResult {
	runWasStopped := r.shard.stoppedByFailFast || ctx.Err() != nil
	if r.ws.NeedsProcessesErr == nil || !r.allowsFallback || runWasStopped {
		return report.ProcessesNotRun
	}

	err := r.fallBackToProcesses(ctx, r.ws.NeedsProcessesErr)
	testsFailed := errors.Is(err, errFailed)
	if err != nil && !testsFailed {
		fmt.Fprintln(r.out, "mr:", err)
		return report.ProcessesNotRun
	}

	r.ws.UnskipMapReduce()
	if testsFailed {
		return report.ProcessesFail
	}
	return report.ProcessesPass
}

// runAsProcesses builds the MapReduce in codeDir, and runs the course's tests on it. It returns
// errFailed if a test fails.
func (r *runCommand) runAsProcesses(ctx context.Context, codeDir string) error {
	ws, err := workspace.InSourceTree(ctx, r.out)
	if err != nil {
		return err
	}
	defer ws.Close()
	suite, err := r.subject.BuildProcesses(ctx, ws, codeDir, r.race)
	if err != nil {
		return err
	}

	verdict := &report.ProcessVerdict{Race: r.race, Short: !r.verbose, FailFast: r.failFast,
		Command: "lab run mr -processes -code " + shell.Path(codeDir)}
	if r.race {
		verdict.Command += " -race"
	}
	if err := r.runProcessTests(ctx, suite, ws.Out, verdict); err != nil {
		return err
	}
	verdict.Print(ws.Out, ws.Traces)
	if !verdict.OK() {
		return errFailed
	}
	return nil
}

// runProcessTests runs the tests once, and adds their results to verdict.
func (r *runCommand) runProcessTests(ctx context.Context, suite *workspace.BuiltSuite,
	out screen.Screen, verdict *report.ProcessVerdict) error {
	meter := progress.StartTask(out, out.Say("running mr as real processes"))
	defer meter.Stop()

	// Tests that are ended early can't remove their files. The name is short, because the tests
	// make Unix sockets below this directory.
	tempDir, err := os.MkdirTemp("", "")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tempDir)
	binary := suite.Binary
	binary.Env = append(slices.Clip(binary.Env), "TMPDIR="+tempDir)

	test := testbin.RealTimeTest{Name: suite.Scenarios[0].Test, FailFast: r.failFast}
	if r.verbose {
		test.OnResult = func(result testbin.Result) {
			meter.Say("%s", report.FormatProcessResult(out, result))
		}
	}
	verdict.Results, verdict.Outcome, err = binary.RunInRealTime(ctx, test)
	if ctx.Err() != nil {
		return errInterrupted
	}
	return err
}
