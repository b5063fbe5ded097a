package triage

import (
	"context"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/run/runner"
)

// traceDeath runs a seed again if its process died, to record what led there. A panic in the code
// under test leaves no time to write a trace.
func traceDeath(ctx context.Context, f runner.FailedSeed) {
	if !f.Died() || f.Shrunk != nil {
		return
	}
	path, died, err := f.Tally.Job.Binary.Trace(ctx, f.Tally.Job.Scenario.Test, f.Seed, 0)
	if err != nil {
		return
	}
	line := contract.Say("%s  (up to the step in which the process died; lab view shows it)", path)
	if !died {
		line = contract.Say("%s  (of a second run, which survived; lab view shows it)", path)
	}
	f.Report().Trace = path
	f.Report().Add(contract.TraceField, line)
}

// traceBriefly runs a seed again for a few seconds if it has no trace, as when it was frozen or
// cut off. If that shows a client that is stuck, the report gets its lines.
func traceBriefly(ctx context.Context, f runner.FailedSeed) {
	const cpu = 8 * time.Second
	job := f.Tally.Job
	if f.Report().Trace != "" || job.Scenario.Races || ctx.Err() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	job.Binary.Flags = append(slices.Clip(job.Binary.Flags), "-lab.patience=1s")
	job.Binary.Env = append(slices.Clip(job.Binary.Env), contract.Impatient+"=1")
	path, _, err := job.Binary.Trace(ctx, job.Scenario.Test, f.Seed, cpu)
	if err != nil {
		return
	}
	r := f.Report()
	r.Trace = path
	r.Add(contract.TraceField,
		contract.Say("%s  (of a second run, which had at most %v of CPU time)", path, cpu))
	if t, err := trace.Read(path); err == nil && f.OverBudget() && OpensOnFailure(t) {
		r.What = contract.Say("Before the run was cut off: %s\n%s", t.Footer.Failure.What, r.What)
		r.Code, r.Locks = t.Footer.Failure.Code, t.Footer.Failure.Locks
	}
}
