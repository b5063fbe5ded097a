package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/trace"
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

	tests, err := r.runProcessTests(ctx, suite, ws.Out)
	if errors.Is(err, testbin.ErrKilledExternally) {
		fmt.Fprintln(ws.Out, r.out.Say("a process was ended from outside, so the tests run again"))
		// Pause backs off by attempt number, so this is its longest delay.
		const lastRetry = killed.Attempts - 1
		if err := killed.Pause(ctx, lastRetry); err != nil {
			return errInterrupted
		}
		tests, err = r.runProcessTests(ctx, suite, ws.Out)
	}
	if ctx.Err() != nil {
		return errInterrupted
	}
	if tests == nil {
		return err
	}
	if err != nil && !r.verbose {
		tests.SaveOutput(ws.Traces)
	}
	r.printProcessVerdict(ws.Out, tests, codeDir, err)
	if err != nil {
		return errFailed
	}
	return nil
}

// printProcessVerdict prints the results of testing the MapReduce in codeDir as real processes.
// runErr is the error with which the test binary ended.
func (r *runCommand) printProcessVerdict(out screen.Screen, tests *report.ProcessTests,
	codeDir string, runErr error) {
	counts := out.Say("of the course's tests, %d passed and %d failed as real processes",
		len(tests.Passed), len(tests.Failed))
	if runErr == nil {
		if !r.race {
			fmt.Fprintln(out, report.RaceReminder(out))
		}
		fmt.Fprintln(out, out.Say("%s: %s", out.Paint(screen.Good, out.Say("ok")), counts))
		return
	}

	command := "lab run mr -processes -code " + shell.Path(codeDir)
	if r.race {
		command += " -race"
	}
	if !r.verbose {
		tests.PrintFailure(out, command)
	}
	status := out.Paint(screen.Bad, out.Say("FAIL"))
	if len(tests.Failed) == 0 {
		fmt.Fprintln(out, out.Say("the tests could not finish: %v", runErr))
	} else if r.failFast {
		status = out.Say("%s, stopped by -failfast", status)
	}
	fmt.Fprintln(out, out.Say("%s: %s", status, counts))
}

// runProcessTests runs the tests once. With -v, it prints their output as it arrives, and with
// -failfast it ends all of them when one fails. The results are nil if the tests could not start.
func (r *runCommand) runProcessTests(ctx context.Context, suite *workspace.BuiltSuite,
	out screen.Screen) (*report.ProcessTests, error) {
	meter := progress.StartTask(out, out.Say("running mr as real processes"))
	defer meter.Stop()
	ctx, stop := context.WithCancel(ctx)
	defer stop()

	// Tests that are ended early can't remove their files. The name is short, because the tests
	// make Unix sockets below this directory.
	tempDir, err := os.MkdirTemp("", "")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(tempDir)

	binary := suite.Binary
	binary.Env = append(slices.Clip(binary.Env), "TMPDIR="+tempDir)
	// In this mode, each subtest prints its result when it ends, and not when its parent ends.
	binary.Flags = append(slices.Clip(binary.Flags), "-test.v=test2json")

	tests := &report.ProcessTests{}
	parentTest := suite.Scenarios[0].Test
	willRerun := false
	err = binary.RunVerbose(ctx, parentTest, func(line string) {
		tests.Add(line)
		isProgress := strings.HasPrefix(line, report.FramingMark+"=== ")
		line = trace.Printable(line)
		// Hide the name of the parent test, and lines such as "=== RUN".
		if r.verbose && !isProgress {
			meter.Say("%s", strings.Replace(line, parentTest+"/", "", 1))
		}
		willRerun = willRerun || testbin.ReportsKill(line)
		if r.failFast && len(tests.Failed) > 0 && !willRerun {
			stop()
		}
	})
	return tests, err
}
