package mutants

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/run/testbin"
)

// checkQuick finds out which tier of go test kills a mutant. It runs the quick tier of the scenario
// that has killed the mutant, and of the others that the mutant names. If the mutant survives that,
// a seed of a bulky test must be recorded for it, and the long tier of that test must kill it.
// Otherwise checkQuick notes in v which seed is missing. go test skips the scenarios about stalls,
// so it can't be asked to kill their mutants.
func (t *Tester) checkQuick(ctx context.Context, b testbin.Binary, killed *failure,
	v *Verdict) error {
	if t.Quick == nil || AboutStalls(killed.scenario) {
		return nil
	}
	var killer, others []testbin.Scenario
	for _, sc := range t.Quick {
		if sc.Name == killed.scenario.Name {
			killer = append(killer, sc)
		} else if slices.Contains(v.Mutant.KilledBy, sc.Name) && !AboutStalls(sc) {
			others = append(others, sc)
		}
	}
	for _, sc := range append(killer, others...) {
		if dies, err := t.kills(ctx, b, tierOf{"quick", sc.Test}); dies || err != nil {
			return err
		}
	}
	recorded, err := tier.ReadSeeds(filepath.Join(b.Dir, tier.SeedsFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, seed := range recorded {
		if seed.Why != v.Mutant.Name {
			continue
		}
		// Only a bulky test has no seed in the quick tier.
		if _, seeds, err := (tierOf{"quick", seed.Test}).run(ctx, t.Reference); err != nil {
			return err
		} else if seeds > 0 {
			continue
		}
		if v.OnlyLong, err = t.kills(ctx, b, tierOf{"long", seed.Test}); v.OnlyLong || err != nil {
			return err
		}
	}
	v.Missing = &tier.Seed{Test: killed.scenario.Test, Seed: killed.Seed, Why: v.Mutant.Name,
		Twice: killed.Class == contract.Differs}
	return nil
}

// tierOf is one tier of a test.
type tierOf struct{ tier, test string }

// kills reports whether a mutant fails a tier of a test. It is an error if the reference fails as
// well, since the failure then says nothing about the mutant.
func (t *Tester) kills(ctx context.Context, mutant testbin.Binary, of tierOf) (bool, error) {
	if dies, _, err := of.run(ctx, mutant); !dies || err != nil {
		return false, err
	}
	if _, passed := t.passedTier.Load(of); passed {
		return true, nil
	}
	fails, _, err := of.run(ctx, t.Reference)
	if err != nil {
		return false, err
	}
	if fails {
		return false, fmt.Errorf("the reference fails as well, in the %s tier: go test %s -run %s",
			of.tier, t.Reference.Package, shell.Quote(testbin.RunPattern(of.test)))
	}
	t.passedTier.Store(of, true)
	return true, nil
}

// run runs the tier up to its first failure. It says if there was one, and counts the seeds.
func (of tierOf) run(ctx context.Context, b testbin.Binary) (failed bool, seeds int, err error) {
	b.Env = append(slices.Clone(b.Env), tier.Variable+"="+of.tier)
	b.Traces = os.DevNull
	running, stop := context.WithCancel(ctx)
	defer stop()
	out, err := b.Run(running, testbin.Batch{Tests: []string{of.test}}, func(r testbin.Result) {
		seeds++
		if !r.OK {
			failed = true
			stop()
		}
	})
	if failed {
		return true, seeds, nil
	}
	return out.Exit != nil, seeds, err
}

const seedsHeader = `# Seeds that mutants need: in the quick tier, or the long one for a bulky test.
# Each line has a test, a seed and the mutant. lab mutants -save writes this file.
`

// SaveSeeds adds seeds to the [tier.SeedsFile] at path. Each replaces the seed that was recorded
// for the same mutant before.
func SaveSeeds(path string, seeds []tier.Seed) error {
	all, err := tier.ReadSeeds(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, s := range seeds {
		all = slices.DeleteFunc(all, func(old tier.Seed) bool { return old.Why == s.Why })
	}
	var lines []string
	for _, s := range append(all, seeds...) {
		lines = append(lines, s.String()+"\n")
	}
	slices.Sort(lines)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(seedsHeader+strings.Join(lines, "")), 0o644)
}
