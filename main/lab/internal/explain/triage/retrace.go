package triage

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// This file reruns a failed seed to record its trace, if the first run left no trace or an
// incomplete one. All of it is best effort: if a rerun does not work, the report stays as it is.

// retrace reruns a failure (its minimized case if there is one, or else its seed), and writes the
// trace to dir. It reports whether the rerun had exactly the same events as the original.
func retrace(ctx context.Context, binary testbin.Binary, f runner.FailedSeed,
	dir string) (testbin.Result, bool) {
	binary = binary.WithTracing(dir)
	test := f.Tally.Job.Scenario.Test
	if f.Shrunk != nil {
		result, _, err := binary.Replay(ctx, test, f.Shrunk.File)
		return result, err == nil && result.Digest == f.Shrunk.Digest
	}
	result, _, err := binary.RunSeed(ctx, test, f.Seed)
	return result, err == nil && result.Digest == f.Digest
}

// isSlowToRerun reports whether rerunning a failure would delay its report by many seconds.
func isSlowToRerun(f runner.FailedSeed) bool {
	const maxEvents = 500_000
	return f.Frozen() || f.Events > maxEvents
}

// retraceViolation records the trace of a run that failed a check, if the first run could not save
// its trace for lack of space.
func retraceViolation(ctx context.Context, f runner.FailedSeed) {
	if f.Report().Trace != "" || f.Class != contract.Violation || isSlowToRerun(f) {
		return
	}
	binary := f.Tally.Job.Binary
	if binary.TraceDir == "" || binary.TraceDir == os.DevNull {
		return
	}

	result, reproduced := retrace(ctx, binary, f, binary.TraceDir)
	if reproduced && result.Report != nil {
		f.Report().Trace = result.Report.Trace
	}
}

// retraceCrash records the events that led to the death of the test process. A panic in the code
// under test ends the process before it can write its trace.
func retraceCrash(ctx context.Context, f runner.FailedSeed) {
	if !f.ProcessDied() || f.Shrunk != nil {
		return
	}

	const noCPULimit = 0
	job := f.Tally.Job
	path, diedAgain, err := job.Binary.Trace(ctx, job.Scenario.Test, f.Seed, noCPULimit)
	if err != nil {
		return
	}

	text := contract.Say("%s  (up to the step in which the process died; lab view shows it)", path)
	if !diedAgain {
		text = contract.Say("%s  (of a second run, which survived; lab view shows it)", path)
	}
	f.Report().Trace = path
	f.Report().Add(contract.TraceField, text)
}

// retraceBeginning records the first seconds of a failure that has no trace, usually because the
// run hung or exceeded its CPU budget. If the rerun finds a stuck client, that diagnosis is added
// to the report.
func retraceBeginning(ctx context.Context, f runner.FailedSeed) {
	const cpuLimit = 8 * time.Second

	job := f.Tally.Job
	report := f.Report()
	if report.Trace != "" || job.Scenario.Races || ctx.Err() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()

	// End the rerun early if virtual time stops advancing, or if a client is stuck.
	job.Binary.Flags = append(slices.Clip(job.Binary.Flags), "-lab.patience=1s")
	job.Binary.Env = append(slices.Clip(job.Binary.Env), contract.ImpatientVariable+"=1")
	path, _, err := job.Binary.Trace(ctx, job.Scenario.Test, f.Seed, cpuLimit)
	if err != nil {
		return
	}
	report.Trace = path
	report.Add(contract.TraceField,
		contract.Say("%s  (of a second run, which had at most %v of CPU time)", path, cpuLimit))

	// If the rerun found a stuck client, that explains why the first run exceeded its budget.
	rerun, err := trace.Read(path)
	if err != nil || !f.OverBudget() || !HasFailureReport(rerun) {
		return
	}
	cause := rerun.Footer.Failure
	report.What = contract.Say("Before the run was cut off: %s\n%s", cause.What, report.What)
	report.Code = cause.Code
	report.Locks = cause.Locks
}

// addFailedCall adds the first call that could never succeed to the report on a run that was cut
// off or whose process died. The simulator reports such calls only if it ends the run itself.
func addFailedCall(report *contract.Report, run *trace.Trace) {
	endedByItself := HasFailureReport(run) && run.Footer.Check == report.Check
	if endedByItself || report.Errors != nil {
		return
	}
	for _, e := range run.Events {
		causes := func(err error) bool { return strings.Contains(e.Text, err.Error()) }
		mistakes := []error{labrpc.ErrBadType, labrpc.ErrNoMethod, labrpc.ErrNoService}
		if e.Kind == trace.KindFailed && slices.ContainsFunc(mistakes, causes) {
			report.Errors = []string{e.Method + ": " + trace.Printable(e.Text)}
			return
		}
	}
}

// retraceWithoutRaceDetector adds the values of the servers' struct fields to the trace and the
// HTML page of a failure that was found with -race. The first run could not record these values,
// because the race detector would have reported reading them as a data race.
func retraceWithoutRaceDetector(ctx context.Context, f runner.FailedSeed) {
	binary := f.Tally.Job.Binary
	traceFile := f.Report().Trace
	if binary.BuildWithoutRace == nil || f.ProcessDied() || traceFile == "" {
		return
	}

	tempDir, err := os.MkdirTemp(filepath.Dir(traceFile), "fields-")
	if err != nil {
		return
	}
	defer os.RemoveAll(tempDir)

	binary.Path, err = binary.BuildWithoutRace()
	if err != nil {
		return
	}
	binary.Race = false
	result, reproduced := retrace(ctx, binary, f, tempDir)
	if !reproduced {
		return
	}

	// If a file cannot be replaced, the version from the first run is still usable.
	if f.Page != "" {
		// Replaying a minimized case writes only a trace, so render the page from that trace.
		if f.Shrunk != nil {
			_ = SaveViewerPage(f.Page, tempDir, "")
		} else {
			_ = os.Rename(result.Page, f.Page)
		}
	}
	_ = os.Rename(filepath.Join(tempDir, filepath.Base(traceFile)), traceFile)
}
