package mutants

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// DefaultKillerSeeds is the value of [Tester.KillerSeeds] when "lab mutants" is run without
// -seeds.
const DefaultKillerSeeds = 200

// A Tester runs a suite against the mutants that are stored as patch files.
type Tester struct {
	Suite     suites.Suite
	Scenarios []testbin.Scenario
	Reference testbin.Binary // test binary of the unmutated code

	// Build builds the suite's test binary at the path out, passing the file overlay to "go build
	// -overlay".
	Build func(ctx context.Context, overlay, out string) error
	// Prebuilt, if not nil, holds mutants that need no separate build.
	Prebuilt *Bundle

	KillerSeeds int // seeds for each scenario in [Mutant.KilledBy]
	OtherSeeds  int // seeds for each other scenario
	Workers     int // number of mutants that are tested concurrently

	// Shrink, if not nil, turns on the minimization of each failure.
	Shrink *testbin.ShrinkOptions
	// GoTestScenarios lists the scenarios of all tests in the suite's package. If it is not nil,
	// the tester also checks that the few seeds of a plain "go test" kill each mutant.
	GoTestScenarios []testbin.Scenario
	// OnVerdict, if not nil, is called with each verdict. Calls do not overlap.
	OnVerdict func(*Verdict)

	// These maps cache the results of the reference, which is the unmutated code.
	referenceSeeds sync.Map // maps a testSeed to whether the reference passes it
	referenceTiers sync.Map // holds each tierRun that the reference passes
}

// A testSeed identifies one seed of one test.
type testSeed struct {
	test string
	seed int64
}

// A Verdict is the result of testing one mutant.
type Verdict struct {
	Mutant      *Mutant
	Err         error         // reason why the mutant could not be tested, such as a stale patch
	Runs        int           // number of seeds that ran, over all scenarios
	Duration    time.Duration // wall time for building and running
	FalseAlarms []string      // commands for seeds that fail even without the mutant

	// These fields are set if the mutant was killed.
	Killer           string // name of the scenario that failed
	Failure          *runner.Failure
	Seeds            int  // number of seeds that Killer ran, including the failing one
	KilledAsExpected bool // whether [Mutant.KilledBy] is empty or includes Killer

	// These fields are set only with [Tester.Shrink].
	Shrunk         *testbin.Shrunk // minimized failure, or nil
	ReferenceFails bool            // whether the reference also fails the minimized case
	ReplayDiffers  bool            // whether two runs of the minimized case differ

	// These fields are set only with [Tester.GoTestScenarios].
	MissingSeed  *tier.Seed // seed that "go test" must add to kill the mutant, or nil
	LongTierOnly bool       // whether "go test" kills the mutant only in the long tier
}

// Killed reports whether the suite found the bug, with a seed that the reference passes.
func (v *Verdict) Killed() bool { return v.Err == nil && v.Killer != "" }

// Test returns a verdict for each mutant. If ctx ends, the verdicts of unfinished mutants are nil.
func (t *Tester) Test(ctx context.Context, mutants []*Mutant) ([]*Verdict, error) {
	verdicts := make([]*Verdict, len(mutants))
	if t.Prebuilt == nil && len(mutants) > 1 {
		bundle, err := t.BuildBundle(ctx, mutants)
		if err != nil {
			return verdicts, err
		}
		t.Prebuilt = bundle
	}

	var callbackMu sync.Mutex
	var workers errgroup.Group
	workers.SetLimit(max(1, t.Workers))
	for i, mutant := range mutants {
		workers.Go(func() error {
			if ctx.Err() != nil {
				return nil
			}
			start := time.Now()
			verdict := &Verdict{Mutant: mutant}
			verdict.Err = t.testMutant(ctx, verdict)
			verdict.Duration = time.Since(start)
			if ctx.Err() != nil && !verdict.Killed() {
				return nil
			}

			verdicts[i] = verdict
			if t.OnVerdict != nil {
				callbackMu.Lock()
				defer callbackMu.Unlock()
				t.OnVerdict(verdict)
			}
			return nil
		})
	}
	_ = workers.Wait() // Errors are stored in the verdicts.
	return verdicts, ctx.Err()
}

// testMutant builds verdict.Mutant, runs the suite against it, and fills in the verdict.
func (t *Tester) testMutant(ctx context.Context, verdict *Verdict) error {
	mutant := verdict.Mutant
	batches, err := t.plan(mutant)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp(t.Reference.Scratch, "mutant-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	binary, err := t.buildMutant(ctx, mutant, scratch)
	if err != nil {
		return err
	}

	kill, err := t.runUntilKilled(ctx, binary, batches, verdict)
	if err != nil || kill == nil {
		return err
	}
	verdict.Killer = kill.scenario.Name
	verdict.Failure = kill.Failure
	verdict.Seeds = int(kill.Seed) // Seeds run in order, beginning with 1.
	verdict.KilledAsExpected = len(mutant.KilledBy) == 0 ||
		slices.Contains(mutant.KilledBy, verdict.Killer)

	if err := t.checkTiers(ctx, binary, kill, verdict); err != nil {
		return err
	}
	if t.Shrink == nil {
		return nil
	}
	return t.shrinkFailure(ctx, binary, kill.scenario.Test, verdict)
}

// runUntilKilled runs the batches in queue, and returns the first failure in a seed that the
// reference passes. It returns nil if the mutant survives. It also updates verdict.Runs and
// verdict.FalseAlarms.
func (t *Tester) runUntilKilled(
	ctx context.Context, binary testbin.Binary, queue []batch, verdict *Verdict,
) (*failure, error) {
	for len(queue) > 0 {
		result, err := queue[0].run(ctx, binary)
		verdict.Runs += result.seedsRun
		if err != nil {
			return nil, err
		}
		queue = slices.Concat(result.remaining, queue[1:])
		failed := result.failure
		if failed == nil {
			continue
		}

		isKill, err := t.referencePasses(ctx, failed.scenario, failed.Seed)
		if err != nil {
			return nil, err
		}
		if isKill {
			return failed, nil
		}
		command := t.Reference.ReproCommand(failed.scenario.Test, failed.Seed)
		verdict.FalseAlarms = append(verdict.FalseAlarms, command)
	}
	return nil, nil
}

// referencePasses reports whether the unmutated code passes a seed of scenario.
func (t *Tester) referencePasses(
	ctx context.Context, scenario testbin.Scenario, seed int64,
) (bool, error) {
	key := testSeed{test: scenario.Test, seed: seed}
	if passed, ok := t.referenceSeeds.Load(key); ok {
		return passed.(bool), nil
	}
	single := batch{scenarios: []testbin.Scenario{scenario}, firstSeed: seed, seeds: 1}
	result, err := single.run(ctx, t.Reference)
	if err != nil {
		return false, err
	}
	passed := result.failure == nil
	t.referenceSeeds.Store(key, passed)
	return passed, nil
}

// Binary returns the test binary of mutant. Its files are in the scratch directory of t.Reference.
func (t *Tester) Binary(ctx context.Context, mutant *Mutant) (testbin.Binary, error) {
	scratch, err := os.MkdirTemp(t.Reference.Scratch, "mutant-")
	if err != nil {
		return testbin.Binary{}, err
	}
	return t.buildMutant(ctx, mutant, scratch)
}

// buildMutant returns the test binary of mutant. Unless [Tester.Prebuilt] contains the mutant, it
// is built in the directory scratch.
func (t *Tester) buildMutant(
	ctx context.Context, mutant *Mutant, scratch string,
) (testbin.Binary, error) {
	binary := t.Reference
	binary.Scratch = scratch
	if binary.TraceDir != "" && binary.TraceDir != os.DevNull {
		// Two mutants may fail the same seed, so each needs a directory of its own.
		binary.TraceDir = filepath.Join(binary.TraceDir, mutant.baseName())
	}
	binary.ReproTemplate = mutant.ReproCommand(t.Suite.Name)
	if t.KillerSeeds > DefaultKillerSeeds {
		binary.ReproTemplate += " -seeds " + strconv.Itoa(t.KillerSeeds)
	}
	if binary.CodeDir != "" {
		binary.ReproTemplate += " -code " + shell.Path(binary.CodeDir)
	}

	if t.Prebuilt != nil {
		if selector, ok := t.Prebuilt.selectors[mutant.File]; ok {
			binary.Path = t.Prebuilt.Path
			binary.Env = []string{selector}
			return binary, nil
		}
	}
	overlay, err := mutant.Patch.Overlay(t.Suite.Root, scratch)
	if err != nil {
		return binary, err
	}
	binary.Path = filepath.Join(scratch, "mutant.test")
	return binary, t.Build(ctx, overlay, binary.Path)
}
