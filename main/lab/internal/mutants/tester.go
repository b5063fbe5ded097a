package mutants

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// Verdict is the result for one mutant.
type Verdict struct {
	Mutant   *Mutant
	Killer   string          // the scenario that failed; "" if none did
	Failure  *runner.Failure // the failure of Killer
	Seeds    int             // seeds of the killer up to the failure
	Runs     int             // seeds of all scenarios
	Expected bool            // the mutant names the killer
	Took     time.Duration   // build and runs
	Shrunk   *testbin.Shrunk // the shrunk failure; nil if there is none
	Unsound  bool            // the reference fails in the shrunk case, too
	Unsteady bool            // two runs of the shrunk case differ
	Alarms   []string        // commands of seeds in which the reference fails as well
	Missing  *tier.Seed      // the seed that go test lacks to kill it; see [Tester.Quick]
	OnlyLong bool            // go test kills it only in the long tier, as is recorded
	Err      error           // the patch does not apply, or the mutant does not build
}

// Killed reports whether the suite found the bug: a scenario failed with a seed that the reference
// passes.
func (v *Verdict) Killed() bool { return v.Err == nil && v.Killer != "" }

// Tester runs a suite against its mutants.
type Tester struct {
	Suite     suites.Suite
	Scenarios []testbin.Scenario
	Reference testbin.Binary // without a bug
	// Build builds the suite's test binary with an overlay.
	Build  func(ctx context.Context, overlay, out string) error
	Budget int                    // seeds per scenario that a mutant names
	Others int                    // seeds per other scenario
	Jobs   int                    // concurrent mutants
	Shrink *testbin.ShrinkOptions // nil does not shrink failures
	Done   func(*Verdict)         // if not nil, called for each verdict, one call at a time
	Built  *Bundle                // mutants in it need no build; may be nil
	// Quick has the scenarios of all the package's tests. If it is not nil, Test also checks
	// that go test kills each mutant: in the quick tier, or else as [tier.SeedsFile] records.
	Quick []testbin.Scenario

	passed     sync.Map // whether the reference passes, by scenario and seed
	passedTier sync.Map // each tierOf that the reference passes
}

// Test returns a verdict per mutant. If ctx ends, the verdicts of unfinished mutants are nil.
func (t *Tester) Test(ctx context.Context, all []*Mutant) ([]*Verdict, error) {
	verdicts := make([]*Verdict, len(all))
	if t.Built == nil && len(all) > 1 {
		var err error
		if t.Built, err = t.Bundle(ctx, all); err != nil {
			return verdicts, err
		}
	}
	var workers errgroup.Group
	workers.SetLimit(max(1, t.Jobs))
	var mu sync.Mutex
	for i, m := range all {
		workers.Go(func() error {
			if ctx.Err() != nil {
				return nil
			}
			v := t.verdict(ctx, m)
			if ctx.Err() != nil && !v.Killed() {
				return nil
			}
			mu.Lock()
			defer mu.Unlock()
			verdicts[i] = v
			if t.Done != nil {
				t.Done(v)
			}
			return nil
		})
	}
	workers.Wait()
	return verdicts, ctx.Err()
}

// verdict builds a mutant and runs the suite against it.
func (t *Tester) verdict(ctx context.Context, m *Mutant) *Verdict {
	start := time.Now()
	v := &Verdict{Mutant: m}
	v.Err = t.try(ctx, v)
	v.Took = time.Since(start)
	return v
}

func (t *Tester) try(ctx context.Context, v *Verdict) error {
	batches, err := t.plan(v.Mutant)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp(t.Reference.Scratch, "mutant-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	b, err := t.binary(ctx, v.Mutant, scratch)
	if err != nil {
		return err
	}
	for len(batches) > 0 {
		found, rest, err := batches[0].run(ctx, b, &v.Runs)
		if err != nil {
			return err
		}
		batches = append(rest, batches[1:]...)
		if found == nil {
			continue
		}
		referenceOK, err := t.passes(ctx, found.scenario, found.Seed)
		if err != nil {
			return err
		}
		if !referenceOK {
			v.Alarms = append(v.Alarms, t.Reference.Command(found.scenario.Test, found.Seed))
			continue
		}
		v.Killer = found.scenario.Name
		v.Failure = found.Failure
		v.Seeds = int(found.Seed)
		v.Expected = len(v.Mutant.KilledBy) == 0 || slices.Contains(v.Mutant.KilledBy, v.Killer)
		if err := t.checkQuick(ctx, b, found, v); err != nil {
			return err
		}
		if t.Shrink != nil {
			return t.shrink(ctx, b, found.scenario.Test, v)
		}
		return nil
	}
	return nil
}

// DefaultBudget is the default of -seeds for lab mutants.
const DefaultBudget = 200

// binary returns the test binary of a mutant, and builds it in the directory scratch if need be.
func (t *Tester) binary(ctx context.Context, m *Mutant, scratch string) (testbin.Binary, error) {
	b := t.Reference
	b.Scratch = scratch
	if b.Traces != "" && b.Traces != os.DevNull { // two mutants may fail the same seed
		b.Traces = filepath.Join(b.Traces, strings.TrimSuffix(filepath.Base(m.File), ".patch"))
	}
	b.Again = m.Again(t.Suite.Name)
	if t.Budget > DefaultBudget {
		b.Again += " -seeds " + strconv.Itoa(t.Budget)
	}
	if b.Code != "" {
		b.Again += " -code " + shell.Path(b.Code)
	}
	if t.Built != nil && t.Built.chosen[m.File] != "" {
		b.Path = t.Built.Path
		b.Env = []string{t.Built.chosen[m.File]}
		return b, nil
	}
	overlay, err := m.Patch.Overlay(t.Suite.Root, scratch)
	if err != nil {
		return b, err
	}
	b.Path = filepath.Join(scratch, "mutant.test")
	return b, t.Build(ctx, overlay, b.Path)
}

// Binary returns the test binary of a mutant. It lasts as long as the reference's.
func (t *Tester) Binary(ctx context.Context, m *Mutant) (testbin.Binary, error) {
	scratch, err := os.MkdirTemp(t.Reference.Scratch, "mutant-")
	if err != nil {
		return testbin.Binary{}, err
	}
	return t.binary(ctx, m, scratch)
}

// shrink shrinks the failure that killed a mutant. It checks that the shrunk case fails again, and
// that the reference passes it.
func (t *Tester) shrink(ctx context.Context, b testbin.Binary, test string, v *Verdict) error {
	opt := *t.Shrink
	opt.Dir = filepath.Join(opt.Dir, strings.TrimSuffix(filepath.Base(v.Mutant.File), ".patch"))
	res, err := b.Shrink(ctx, test, v.Failure.Seed, opt)
	if err != nil || res.Shrunk == nil {
		return err
	}
	if err := testbin.MarkCase(res.Shrunk.File, v.Mutant.File); err != nil {
		return err
	}
	v.Shrunk = res.Shrunk
	v.Failure.Rewrite(res)
	replay := func(b testbin.Binary) (testbin.Result, error) {
		again, out, err := b.Replay(ctx, test, res.Shrunk.File)
		if err == nil && again.Digest == "" {
			err = fmt.Errorf("%s: %s", res.Shrunk.File, strings.TrimSpace(out.Output))
		}
		return again, err
	}
	again, err := replay(b)
	if err != nil {
		return err
	}
	v.Unsteady = again.Digest != res.Shrunk.Digest
	reference, err := replay(t.Reference)
	v.Unsound = !reference.OK
	return err
}

// passes reports whether the reference passes a seed. If it doesn't, a mutant's failure there says
// nothing about the mutant.
func (t *Tester) passes(ctx context.Context, sc testbin.Scenario, seed int64) (bool, error) {
	key := fmt.Sprint(sc.Test, seed)
	if passed, known := t.passed.Load(key); known {
		return passed.(bool), nil
	}
	found, _, err := batch{[]testbin.Scenario{sc}, seed, 1}.run(ctx, t.Reference, new(int))
	if err == nil {
		t.passed.Store(key, found == nil)
	}
	return found == nil, err
}
