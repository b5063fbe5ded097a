package mutants

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/main/lab/internal/run/testbin"
)

// A Test is a top-level test of the mutated code that is no scenario of the suite.
type Test struct {
	Binary testbin.Binary // with the program's mutants
	Name   string

	usual   testbin.Outcome // with the unmutated code
	reached []bool          // by mutant
}

// CheckOthers runs the other tests with the unmutated code, and learns which mutants each reaches.
// It returns those that fail: they say nothing about a mutant, and are left out.
func (c *Campaign) CheckOthers(ctx context.Context) (failed []*Test, err error) {
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(max(1, c.Jobs))
	for i, test := range c.Others {
		workers.Go(func() (err error) {
			notes := filepath.Join(test.Binary.Scratch, fmt.Sprint("reached-test-", i))
			const goTestTimeout = 10 * time.Minute
			test.usual, err = test.run(ctx, c.Program.Unmutated(notes), 0, goTestTimeout)
			if c.spend(test.usual.CPU) <= 0 || err != nil {
				return cmp.Or(err, ErrTooSlow)
			}
			test.reached, err = c.Program.Reached(notes)
			return err
		})
	}
	if err := workers.Wait(); err != nil {
		return nil, err
	}
	for _, test := range c.Others {
		if test.usual.Exit != nil {
			failed = append(failed, test)
		}
	}
	c.Others = slices.DeleteFunc(c.Others, func(t *Test) bool { return t.usual.Exit != nil })
	slices.SortStableFunc(c.Others,
		func(a, b *Test) int { return cmp.Compare(a.usual.CPU, b.usual.CPU) })
	return failed, nil
}

// meetOthers runs the other tests that reach the i-th mutant, the cheapest first. fate is what the
// suite has done to the mutant; it returns the final one.
func (c *Campaign) meetOthers(ctx context.Context, i int, t *Trial, fate Fate) (Fate, error) {
	for _, test := range c.Others {
		if !test.reached[i] {
			continue
		}
		if c.spend(0) <= 0 {
			return CutShort, nil
		}
		if fails, err := c.fails(ctx, test, i, t); err != nil {
			return Untried, err
		} else if fails {
			t.Test = test
			return Killed, nil
		}
		t.Tests++
		if fate == Unreached {
			fate = Survived
		}
	}
	return fate, nil
}

// fails reports whether a test spins with the i-th mutant, or fails twice in a row: a test in real
// time may fail because the machine is busy.
func (c *Campaign) fails(ctx context.Context, test *Test, i int, t *Trial) (bool, error) {
	const slower = 10
	for range 2 {
		out, err := test.run(ctx, c.Program.Env(i), slower*test.usual.CPU+patience,
			slower*(test.usual.Wall+patience))
		t.CPU += out.CPU
		c.spend(out.CPU)
		if errors.Is(err, testbin.ErrCPULimit) {
			return true, nil
		} else if err != nil || out.Exit == nil {
			return false, err
		}
		t.Output = out.Output
	}
	return true, nil
}

// run runs a test as go test does, within a processor time unless that is 0, and a wall time.
func (t *Test) run(ctx context.Context, env []string, cpu, wall time.Duration) (testbin.Outcome,
	error) {
	b := t.Binary
	traces, err := os.MkdirTemp(b.Scratch, "traces-") // some tests read the traces of their runs
	if err != nil {
		return testbin.Outcome{}, err
	}
	defer os.RemoveAll(traces)
	b.Env = env
	b.Again = ""
	b.Traces = traces
	b.Cores = 2
	b.Flags = []string{"-test.failfast", "-test.paniconexit0", fmt.Sprint("-test.timeout=", wall)}
	return b.Run(ctx, testbin.Batch{Tests: []string{t.Name}, CPU: cpu, Plain: true},
		func(testbin.Result) {})
}
