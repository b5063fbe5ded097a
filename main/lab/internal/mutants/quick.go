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
	"6.824/main/lab/internal/testbin"
)

// checkQuick finds out which tier of go test kills a mutant. It runs the quick tier of the scenario
// that has killed the mutant, and of the others that the mutant names. If the mutant survives that,
// a seed must be recorded for it, and the long tier of that seed's test must kill it. Otherwise
// checkQuick notes in v which seed is missing. go test skips the scenarios about stalls, so it
// can't be asked to kill their mutants.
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
func (t *Tester) kills(ctx context.Context, mutant testbin.Binary, run tierOf) (bool, error) {
	if dies, err := run.fails(ctx, mutant); !dies || err != nil {
		return false, err
	}
	if _, passed := t.passedTier.Load(run); passed {
		return true, nil
	}
	fails, err := run.fails(ctx, t.Reference)
	if err != nil {
		return false, err
	}
	if fails {
		return false, fmt.Errorf("the reference fails as well, in the %s tier: go test %s -run %s",
			run.tier, t.Reference.Package, shell.Quote(testbin.RunPattern(run.test)))
	}
	t.passedTier.Store(run, true)
	return true, nil
}

// fails runs the tier up to its first failure, and reports whether there was one.
func (run tierOf) fails(ctx context.Context, b testbin.Binary) (bool, error) {
	b.Env = append(slices.Clone(b.Env), tier.Variable+"="+run.tier)
	b.Traces = os.DevNull
	running, stop := context.WithCancel(ctx)
	defer stop()
	failed := false
	out, err := b.Run(running, testbin.Batch{Tests: []string{run.test}}, func(r testbin.Result) {
		if !r.OK {
			failed = true
			stop()
		}
	})
	if failed {
		return true, nil
	}
	return out.Exit != nil, err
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
