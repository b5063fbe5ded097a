package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"6.824/main/internal/killed"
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

	err = streamProcessTests(ctx, suite, ws.Out)
	if ctx.Err() != nil {
		return errInterrupted
	}
	if err != nil {
		return errFailed // The test output already shows the reason.
	}
	if !suite.Binary.Race {
		fmt.Fprintln(ws.Out, report.RaceReminder(r.out))
	}
	return nil
}

// streamProcessTests runs the tests, and prints their output as it arrives. If another program
// kills one of the processes, it runs the tests once more.
func streamProcessTests(ctx context.Context, suite *workspace.BuiltSuite,
	out screen.Screen) error {
	meter := progress.StartTask(out, out.Say("running mr as real processes"))
	defer meter.Stop()

	// All tests are subtests of one parent. Hide the parent's name, and lines such as "=== RUN".
	parentTest := suite.Scenarios[0].Test
	printLine := func(line string) {
		line = strings.TrimSpace(line)
		if !strings.HasPrefix(line, "=== ") {
			meter.Say("%s", strings.Replace(line, parentTest+"/", "", 1))
		}
	}

	err := suite.Binary.RunVerbose(ctx, parentTest, printLine)
	if !errors.Is(err, testbin.ErrKilledExternally) {
		return err
	}

	meter.Say("%s", out.Say("a process was ended from outside, so the tests run again"))
	// Wait before the rerun. Pause backs off by attempt number, so this is its longest delay.
	const lastRetry = killed.Attempts - 1
	if err := killed.Pause(ctx, lastRetry); err != nil {
		return err
	}
	return suite.Binary.RunVerbose(ctx, parentTest, printLine)
}
