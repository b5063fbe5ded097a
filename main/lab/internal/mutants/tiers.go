package mutants

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/run/testbin"
)

// A plain "go test" runs only a few seeds of each scenario, which are called the quick tier. Very
// expensive tests run only in the long tier. Both tiers include the seeds in [tier.SeedsFile].
// This file checks that these few seeds are enough to kill each mutant.

// The values of the environment variable [tier.Variable].
const (
	quickTier = "quick"
	longTier  = "long"
)

// A tierRun identifies one test in one tier.
type tierRun struct{ tier, test string }

// checkTiers checks that "go test" also kills a mutant, given the failure with which the full
// suite killed it. If neither tier does, it sets verdict.MissingSeed to the seed of that failure.
// If only the long tier does, it sets verdict.LongTierOnly.
func (t *Tester) checkTiers(
	ctx context.Context, binary testbin.Binary, failed *failure, verdict *Verdict,
) error {
	// "go test" skips the scenarios that pause goroutines for long periods, so it cannot kill
	// their mutants.
	if t.GoTestScenarios == nil || failed.scenario.LongStalls {
		return nil
	}
	for _, test := range t.likelyKillers(verdict.Mutant, failed.scenario) {
		killed, err := t.tierKills(ctx, binary, tierRun{tier: quickTier, test: test})
		if killed || err != nil {
			return err
		}
	}

	killed, err := t.longTierKills(ctx, binary, verdict.Mutant)
	if err != nil {
		return err
	}
	if killed {
		verdict.LongTierOnly = true
		return nil
	}
	verdict.MissingSeed = &tier.Seed{
		Test:  failed.scenario.Test,
		Seed:  failed.Seed,
		Why:   verdict.Mutant.Name,
		Twice: failed.Class == contract.Differs, // It takes two runs to detect nondeterminism.
	}
	return nil
}

// likelyKillers returns the tests that run killer, the scenario that killed mutant, followed by
// those that run the mutant's other expected killers.
func (t *Tester) likelyKillers(mutant *Mutant, killer testbin.Scenario) []string {
	var first, others []string
	for _, scenario := range t.GoTestScenarios {
		if scenario.Name == killer.Name {
			first = append(first, scenario.Test)
		} else if slices.Contains(mutant.KilledBy, scenario.Name) && !scenario.LongStalls {
			others = append(others, scenario.Test)
		}
	}
	return append(first, others...)
}

// longTierKills reports whether the long tier kills mutant in a test that has a recorded seed for
// it. Only tests that are too expensive for the quick tier count.
func (t *Tester) longTierKills(
	ctx context.Context, binary testbin.Binary, mutant *Mutant,
) (bool, error) {
	recorded, err := readSeeds(filepath.Join(binary.Dir, tier.SeedsFile))
	if err != nil {
		return false, err
	}
	for _, seed := range recorded {
		// A seed's Why is the name of the mutant that it was recorded for.
		if seed.Why != mutant.Name {
			continue
		}
		_, quickSeeds, err := runTier(ctx, t.Reference, tierRun{tier: quickTier, test: seed.Test})
		if err != nil {
			return false, err
		}
		if quickSeeds > 0 {
			continue
		}
		killed, err := t.tierKills(ctx, binary, tierRun{tier: longTier, test: seed.Test})
		if killed || err != nil {
			return killed, err
		}
	}
	return false, nil
}

// tierKills reports whether the mutant's binary fails the given test and tier. It returns an error
// if the reference implementation fails too, since the failure then says nothing about the mutant.
func (t *Tester) tierKills(ctx context.Context, mutant testbin.Binary, run tierRun) (bool, error) {
	mutantFailed, _, err := runTier(ctx, mutant, run)
	if err != nil || !mutantFailed {
		return false, err
	}
	if _, ok := t.referenceTiers.Load(run); ok {
		return true, nil
	}

	referenceFailed, _, err := runTier(ctx, t.Reference, run)
	if err != nil {
		return false, err
	}
	if referenceFailed {
		return false, fmt.Errorf("the reference fails as well, in the %s tier: go test %s -run %s",
			run.tier, t.Reference.Package, shell.Quote(testbin.RunPattern(run.test)))
	}
	t.referenceTiers.Store(run, true)
	return true, nil
}

// runTier runs one tier of a test up to its first failure, and counts the seeds that ran.
func runTier(
	ctx context.Context, binary testbin.Binary, run tierRun,
) (failed bool, seeds int, err error) {
	binary.Env = append(slices.Clone(binary.Env), tier.Variable+"="+run.tier)
	binary.TraceDir = os.DevNull
	ctx, stopProcess := context.WithCancel(ctx)
	defer stopProcess()

	request := testbin.Batch{Tests: []string{run.test}}
	outcome, err := binary.Run(ctx, request, func(result testbin.Result) {
		seeds++
		if !result.OK {
			failed = true
			stopProcess()
		}
	})
	if failed {
		return true, seeds, nil // Any error comes from stopping the process.
	}
	return outcome.ExitErr != nil, seeds, err
}
