package testbin

import (
	"context"
	"time"

	"6.824/main/internal/killed"
)

// Run runs a batch in a new process on one core and calls each with every result as it arrives.
// It returns an error if the process can't be started, if its results can't be read, or if ctx
// ends.
//
// If the process is ended from outside, another one continues the batch, and no result is reported
// twice. Run gives up on a seed in which [killed.Attempts] processes in a row have ended so. The
// outcome has the status and output of the last process, and its times leave out the lost work.
func (b Binary) Run(ctx context.Context, batch Batch, each func(Result)) (Outcome, error) {
	type run struct {
		suite, scenario string
		seed            int64
	}
	reportedBy := map[run]int{} // the number of the process
	reported := 0
	deaths := 0 // since the latest result
	// These estimate the time that killed processes have spent on the seeds that they finished.
	var cpu, wall time.Duration
	for process := 1; ; process++ {
		out, err := b.runProcess(ctx, batch.after(reported, cpu), func(r Result) {
			key := run{r.Suite, r.Scenario, r.Seed}
			if earlier, ok := reportedBy[key]; ok && earlier < process {
				return
			}
			reportedBy[key] = process
			reported++
			deaths = 0
			each(r)
		})
		last := out
		out.Reported = reported
		out.CPU += cpu
		out.Wall += wall
		if err != nil || out.stuck || !killed.FromOutside(out.Exit, out.Output) {
			return out, err
		}
		begun := time.Duration(last.Reported + 1) // seeds, of which one is lost
		cpu = out.CPU - last.CPU/begun
		wall = out.Wall - last.Wall/begun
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
func (batch Batch) after(results int, cpu time.Duration) Batch {
	if batch.CPU > 0 {
		batch.CPU = max(batch.CPU-cpu, time.Millisecond)
	}
	if len(batch.Tests) == 1 && batch.Seeds > 0 {
		done := min(results, batch.Seeds-1)
		batch.First += int64(done)
		batch.Seeds -= done
	}
	return batch
}
