package triage

import (
	"context"
	"os"
	"runtime"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	cases "6.824/labrpc/labtest/shrink"
	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// shrinkGrace is how long the shrinking process may exceed its time budget before it is killed.
// The process normally enforces the budget itself, but it cannot interrupt a run that hangs, or a
// slow linearizability check.
const shrinkGrace = 10 * time.Second

// shrink removes faults and client operations from a failing run for as long as the run still
// fails. It then replaces the failure's report with the report of the smaller run. If the failure
// cannot be shrunk, the original report stays.
func shrink(ctx context.Context, f runner.FailedSeed, opts testbin.ShrinkOptions,
	out screen.Screen) {
	if f.Frozen() || f.Report().Undecided || ctx.Err() != nil {
		return // Every attempt would hang, or end without a verdict.
	}
	averageRunExceedsBudget := f.Tally.Wall > time.Duration(f.Tally.Done)*opts.Budget
	if averageRunExceedsBudget && !f.ProcessDied() {
		f.Report().Add(contract.ShrunkField,
			contract.Say("no: one run takes longer than -budget %v", opts.Budget))
		return
	}

	scenario := f.Tally.Job.Scenario
	start := time.Now()
	meter := progress.Start(out, func(int) string {
		return out.Say("shrinking %s/%s seed=%d · %s of at most %s", scenario.Suite, scenario.Name,
			f.Seed, number.Clock(time.Since(start)), number.Clock(opts.Budget))
	})
	defer meter.Stop()

	// The shrinking process overwrites the trace, and may be killed while it does so. Keep a
	// backup.
	traceFile := f.Report().Trace
	backupFile := traceFile + ".whole"
	if err := os.Rename(traceFile, backupFile); err == nil {
		defer os.Remove(backupFile)
	}

	result, ok := runShrinkProcess(ctx, f, opts)
	if !ok {
		_ = os.Rename(backupFile, traceFile) // There is no backup if the run had no trace.
		return
	}
	f.ReplaceReport(result)
	if result.Shrunk != nil {
		f.ExtendReproCommand(f.Tally.Job.Binary.ReplayArgs())
	}
	f.Shrunk = result.Shrunk
	f.Page = result.Page
}

// runShrinkProcess runs the test binary to shrink a failure. It reports whether the result can
// replace the original report. If the process times out or fails, it adds a note to the report.
func runShrinkProcess(ctx context.Context, f runner.FailedSeed,
	opts testbin.ShrinkOptions) (testbin.Result, bool) {
	// Code that was written for the course uses a global source of random numbers, so its runs are
	// not deterministic if they execute concurrently.
	binary := f.Tally.Job.Binary
	isCourseCode := binary.CodeDir != ""
	if !isCourseCode {
		binary.Cores = runtime.GOMAXPROCS(0)
	}

	shrinkCtx, cancel := context.WithTimeout(ctx, opts.Budget+shrinkGrace)
	defer cancel()
	result, err := binary.Shrink(shrinkCtx, f.Tally.Job.Scenario.Test, f.Seed, opts)

	// An interrupt needs no note. Neither does a crash, if the original run crashed too.
	if ctx.Err() == nil {
		switch {
		case shrinkCtx.Err() != nil:
			f.Report().Add(contract.ShrunkField,
				contract.Say("no: the time ran out (a budget of %v)", opts.Budget))
		case err != nil && !f.ProcessDied():
			f.MissingNote = contract.Say("shrinking has failed: %v", err)
		case result.Suite == "" && !f.ProcessDied():
			f.MissingNote = contract.Say("shrinking has failed: %v",
				contract.Say("the process exited without a result for this seed"))
		}
	}

	// The result is usable if it is a failure that was either shrunk, or failed the original
	// check.
	if err != nil || result.Failure == "" {
		return result, false
	}
	return result, result.Shrunk != nil || result.Check == f.Check
}

// EnsureCase saves the whole seed of a failure as a case in dir, unless the failure has a shrunk
// one. The debugger starts from a case.
func EnsureCase(f runner.FailedSeed, dir string) {
	job := f.Tally.Job
	if f.Shrunk != nil || job.Scenario.Races { // The seed of a data race does not repeat it.
		return
	}
	file, err := job.Binary.SaveWhole(dir, job.Scenario,
		cases.Case{Seed: f.Seed, Check: f.FirstCheck(), Digest: f.Digest})
	if err != nil {
		f.MissingNote = contract.Say("the case could not be saved: %v", err)
		return
	}
	f.DebugCommand = "lab replay " + shell.Quote(file) + " -debug" + job.Binary.ReplayArgs()
}
