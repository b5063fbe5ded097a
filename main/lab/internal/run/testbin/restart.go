package testbin

import (
	"context"
	"regexp"

	"6.824/main/internal/killed"
)

// Run runs a batch in a new process on one core and calls each with every result as it arrives.
// It returns an error if the process can't be started, if its results can't be read, or if ctx
// ends.
//
// If the process is ended from outside, another one continues the batch, and each still gets every
// result once. Run gives up on a seed in which [killed.Attempts] processes in a row have ended so.
// The outcome's status, output and times are those of the last process.
func (b Binary) Run(ctx context.Context, batch Batch, each func(Result)) (Outcome, error) {
	type run struct {
		suite, scenario string
		seed            int64
	}
	reportedBy := map[run]int{} // the number of the process
	reported := 0
	deaths := 0 // since the latest result
	for process := 1; ; process++ {
		out, err := b.runProcess(ctx, batch.after(reported), func(r Result) {
			key := run{r.Suite, r.Scenario, r.Seed}
			if earlier, ok := reportedBy[key]; ok && earlier < process {
				return
			}
			reportedBy[key] = process
			reported++
			deaths = 0
			each(r)
		})
		endedFromOutside := err == nil && b.endedFromOutside(out)
		out.Reported = reported
		if !endedFromOutside {
			return out, err
		}
		deaths++
		if deaths == killed.Attempts {
			out.KilledEachTime = true
			return out, nil
		}
		if !batch.NoPauses {
			_ = killed.Pause(ctx, deaths) // its error is that of ctx
		}
		if ctx.Err() != nil {
			return out, ctx.Err()
		}
	}
}

// after returns what must still run when a batch has had some results. That is at least its last
// seed, since the exit status is a verdict, too. A batch that is no single range runs again whole.
func (batch Batch) after(results int) Batch {
	if len(batch.Tests) == 1 && batch.Seeds > 0 {
		done := min(results, batch.Seeds-1)
		batch.First += int64(done)
		batch.Seeds -= done
	}
	return batch
}

// outOfMemory matches how the Go runtime ends a process to which the system refuses memory.
var outOfMemory = regexp.MustCompile(`(?m)^fatal error: .*(out of|cannot allocate) memory`)

// endedFromOutside reports whether the end of a process may have nothing to do with its seed.
func (b Binary) endedFromOutside(out Outcome) bool {
	switch {
	case out.Exit == nil || out.stuck:
		return false
	case killed.BySignal(out.Exit, out.Output):
		return true
	}
	// If a seed has exceeded our own limit in a new process, nothing else has taken that memory.
	ownFault := b.Memory > 0 && !b.Race && out.Reported == 0
	return outOfMemory.MatchString(out.Output) && !ownFault
}
