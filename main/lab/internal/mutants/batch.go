package mutants

import (
	"context"

	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// A batch is a range of seeds that one process runs for one or more scenarios.
type batch struct {
	scenarios []testbin.Scenario
	firstSeed int64
	seeds     int // number of seeds per scenario
}

// A failure is a failed seed together with its scenario.
type failure struct {
	*runner.Failure
	scenario testbin.Scenario
}

// A batchResult is the outcome of running a batch up to its first failure.
type batchResult struct {
	failure   *failure // nil if no seed failed
	seedsRun  int
	remaining []batch // seeds that still have to run
}

// run runs the batch up to its first failure.
func (b batch) run(ctx context.Context, binary testbin.Binary) (batchResult, error) {
	if len(b.scenarios) == 1 {
		return b.runOneScenario(ctx, binary)
	}
	return b.runManyScenarios(ctx, binary)
}

// runOneScenario runs a batch that has a single scenario. If the process crashes, the seed that
// was running counts as failed.
func (b batch) runOneScenario(ctx context.Context, binary testbin.Binary) (batchResult, error) {
	scenario := b.scenarios[0]
	job := runner.Job{Binary: binary, Scenario: scenario, FirstSeed: b.firstSeed, Seeds: b.seeds}
	options := runner.Options{Workers: 1, MaxFailures: 1, OneProcess: true}
	tallies, err := runner.Run(ctx, []runner.Job{job}, options)
	tally := tallies[0]
	if err != nil || tally.FirstFailure == nil {
		return batchResult{seedsRun: tally.Done}, err
	}

	done := int(tally.FirstFailure.Seed-b.firstSeed) + 1
	return batchResult{
		failure:   &failure{Failure: tally.FirstFailure, scenario: scenario},
		seedsRun:  done,
		remaining: b.remainder([]int{done}),
	}, nil
}

// runManyScenarios runs all scenarios in one process. If that process crashes, the responsible
// seed is unknown, so no failure is returned. Instead, the unfinished seeds are returned as
// single-scenario batches, which identify the seed when they run.
func (b batch) runManyScenarios(ctx context.Context, binary testbin.Binary) (batchResult, error) {
	request := testbin.Batch{FirstSeed: b.firstSeed, Seeds: b.seeds}
	for _, scenario := range b.scenarios {
		request.Tests = append(request.Tests, scenario.Test)
	}

	var result batchResult
	done := make([]int, len(b.scenarios)) // finished seeds, by scenario
	processCtx, stopProcess := context.WithCancel(ctx)
	defer stopProcess()
	outcome, err := binary.Run(processCtx, request, func(seed testbin.Result) {
		i := indexOfScenario(b.scenarios, seed.Scenario)
		if result.failure != nil || i < 0 {
			return
		}
		result.seedsRun++
		done[i]++
		if !seed.OK {
			result.failure = &failure{Failure: runner.FailureOf(seed), scenario: b.scenarios[i]}
			result.failure.Command = binary.ReproCommand(b.scenarios[i].Test, seed.Seed)
			stopProcess()
		}
	})
	if err != nil && result.failure == nil {
		return result, err
	}

	allSeedsPassed := result.failure == nil && outcome.Reported == b.seeds*len(b.scenarios)
	if allSeedsPassed && outcome.ExitErr != nil {
		clear(done) // All seeds passed but a test failed. Rerun each test alone to find it.
	}
	result.remaining = b.remainder(done)
	return result, ctx.Err()
}

// remainder returns a separate batch for each scenario that has seeds left, given the number of
// seeds that each has finished.
func (b batch) remainder(done []int) []batch {
	var batches []batch
	for i, scenario := range b.scenarios {
		if done[i] < b.seeds {
			batches = append(batches, batch{
				scenarios: []testbin.Scenario{scenario},
				firstSeed: b.firstSeed + int64(done[i]),
				seeds:     b.seeds - done[i],
			})
		}
	}
	return batches
}
