package triage

import (
	"context"
	"os"
	"runtime"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// shrinkGrace is how long a process that shrinks may outlive its budget. The kit ends its runs in
// time, but not one whose virtual time stands still, nor a slow check of linearizability.
const shrinkGrace = 10 * time.Second

// shrink replaces a failure's report by that of a smaller run. Some failures can't be shrunk, such
// as the death of a process or an undecided history; they stay as they are.
func shrink(ctx context.Context, f runner.FailedSeed, opt testbin.ShrinkOptions,
	out screen.Screen) {
	t := f.Tally
	if f.Frozen() || f.Report().Undecided || ctx.Err() != nil {
		return
	}
	if t.Wall > time.Duration(t.Done)*opt.Budget && !f.Died() {
		f.Report().Add(contract.ShrunkField,
			contract.Say("no: one run takes longer than -budget %v", opt.Budget))
		return
	}
	start := time.Now()
	meter := progress.Start(out, func(int) string {
		return out.Say("shrinking %s/%s seed=%d · %s of at most %s",
			t.Job.Scenario.Suite, t.Job.Scenario.Name, f.Seed,
			number.Clock(time.Since(start)), number.Clock(opt.Budget))
	})
	defer meter.Stop()
	b := t.Job.Binary
	if b.Code == "" { // in code for the course, runs share a source of random numbers
		b.Cores = runtime.GOMAXPROCS(0)
	}
	limited, cancel := context.WithTimeout(ctx, opt.Budget+shrinkGrace)
	defer cancel()
	// The process writes the trace anew, and may be stopped in the middle of it.
	whole := f.Report().Trace
	aside := whole + ".whole"
	if os.Rename(whole, aside) == nil {
		defer os.Remove(aside)
	}
	res, err := b.Shrink(limited, t.Job.Scenario.Test, f.Seed, opt)
	if limited.Err() != nil && ctx.Err() == nil {
		f.Report().Add(contract.ShrunkField,
			contract.Say("no: the time ran out (a budget of %v)", opt.Budget))
	} else if err != nil && ctx.Err() == nil && !f.Died() {
		f.Missing = contract.Say("shrinking has failed: %v", err)
	} else if res.Suite == "" && ctx.Err() == nil && !f.Died() {
		f.Missing = contract.Say("shrinking has failed: %v",
			contract.Say("the process exited without a result for this seed"))
	}
	if err != nil || res.Failure == "" || (res.Shrunk == nil && res.Check != f.Check) {
		_ = os.Rename(aside, whole) // if there is one
		return
	}
	f.Rewrite(res)
	f.Shrunk, f.Page = res.Shrunk, res.Page // which the first run did not draw
}
