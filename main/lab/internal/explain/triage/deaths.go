package triage

import (
	"context"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/runner"
)

// traceDeath runs a seed again if its process died, to record what led there. A panic in the code
// under test leaves no time to write a trace.
func traceDeath(ctx context.Context, f runner.FailedSeed) {
	if !f.Died() || f.Shrunk != nil {
		return
	}
	path, died, err := f.Tally.Job.Binary.Trace(ctx, f.Tally.Job.Scenario.Test, f.Seed)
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
