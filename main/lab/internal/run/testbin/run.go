package testbin

import (
	"context"
	"time"

	"6.824/main/internal/killed"
)

// A Batch is a range of seeds for one process to run.
type Batch struct {
	Tests     []string // full names of the tests, which must have the same parent test
	FirstSeed int64
	Seeds     int // number of seeds per test, or 0 for the seeds that "go test" would run

	// CPULimit, if positive, limits the CPU time of the process. It is enforced only if
	// [MeasuresCPU] is true.
	CPULimit time.Duration
	// PageDir, if not empty, is the absolute path of a directory for the page and the trace of
	// each seed.
	PageDir string
	// IsPlainGoTest is true for ordinary Go tests, which need not use labtest and report no
	// results.
	IsPlainGoTest bool
	// NoRestartDelay restarts a killed process immediately, without waiting for the machine to
	// recover. It is for code that is known to kill itself.
	NoRestartDelay bool
}

// An Outcome describes how the process of a batch ended.
type Outcome struct {
	// Reported is the number of seeds whose result was reported. A single test reports its seeds
	// in ascending order.
	Reported int
	ExitErr  error  // result of waiting for the process; nil for exit status 0
	Output   string // standard output and standard error
	Wall     time.Duration
	CPU      time.Duration
	// KilledEachTime is true if [Binary.Run] gave up, because every restart was killed too.
	KilledEachTime bool

	stuckAtStartup bool // whether we killed the process because it never reached its tests
}

// A resultKey identifies the result of one seed.
type resultKey struct {
	suite, scenario string
	seed            int64
}

// Run runs batch in a new process, and calls onResult with each result as it arrives. A failed
// test is not an error. Run returns an error if the process cannot be started, if its results
// cannot be read, if it exceeds its CPU limit, or if ctx ends.
//
// If the process is killed from outside, a new one continues the batch, and no result is reported
// twice. Run gives up once [killed.Attempts] processes in a row are killed in the same seed. The
// outcome has the exit status and output of the last process. Its CPU and wall times exclude the
// seeds that were interrupted and run again.
func (b Binary) Run(ctx context.Context, batch Batch, onResult func(Result)) (Outcome, error) {
	var outcome Outcome
	err := b.Sandbox.Use(b.TraceDir, func() (err error) {
		outcome, err = b.runWithRestarts(ctx, batch, onResult)
		return err
	})
	return outcome, err
}

func (b Binary) runWithRestarts(
	ctx context.Context, batch Batch, onResult func(Result),
) (Outcome, error) {
	var (
		reportingAttempt      = map[resultKey]int{} // attempt in which each result first arrived
		reported              int
		killsSinceResult      int
		usefulCPU, usefulWall time.Duration // time that killed processes spent on finished seeds
	)
	for attempt := 1; ; attempt++ {
		last, err := b.runProcess(ctx, batch.remainder(reported, usefulCPU), func(result Result) {
			key := resultKey{suite: result.Suite, scenario: result.Scenario, seed: result.Seed}
			if earlier, ok := reportingAttempt[key]; ok && earlier < attempt {
				return
			}
			reportingAttempt[key] = attempt
			reported++
			killsSinceResult = 0
			b.dropForeignPaths(&result)
			onResult(result)
		})

		total := last
		total.Reported = reported
		total.CPU += usefulCPU
		total.Wall += usefulWall
		if err != nil || last.stuckAtStartup || !killed.FromOutside(last.ExitErr, last.Output) {
			return total, err
		}

		killsSinceResult++
		if killsSinceResult == killed.Attempts {
			total.KilledEachTime = true
			return total, nil
		}
		if !batch.NoRestartDelay {
			_ = killed.Pause(ctx, killsSinceResult) // It fails only if ctx ends.
		}
		if err := ctx.Err(); err != nil {
			return total, err
		}

		// Discount the interrupted seed, on the assumption that all seeds took equally long.
		seedsStarted := time.Duration(last.Reported + 1)
		usefulCPU = total.CPU - last.CPU/seedsStarted
		usefulWall = total.Wall - last.Wall/seedsStarted
	}
}

// remainder returns the part of the batch that must still run after the given number of results
// arrived, with usedCPU deducted from its CPU limit. It always includes the last seed, because the
// exit status is part of the verdict. A batch with several tests or with default seeds cannot be
// resumed, and runs again in full.
func (b Batch) remainder(results int, usedCPU time.Duration) Batch {
	if b.CPULimit > 0 {
		b.CPULimit = max(b.CPULimit-usedCPU, time.Millisecond)
	}
	if len(b.Tests) == 1 && b.Seeds > 0 {
		done := min(results, b.Seeds-1)
		b.FirstSeed += int64(done)
		b.Seeds -= done
	}
	return b
}

// RunSeed is like [Binary.Run] for a single seed. The result is zero if the process reports none.
func (b Binary) RunSeed(ctx context.Context, test string, seed int64) (Result, Outcome, error) {
	var result Result
	batch := Batch{Tests: []string{test}, FirstSeed: seed, Seeds: 1}
	outcome, err := b.Run(ctx, batch, func(r Result) { result = r })
	return result, outcome, err
}
