package main

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// takesSettings reports whether a solution must bear any setting of -lab.inject. Some protocols of
// main/agreement assume timely messages, so they need not.
func (s solution) takesSettings() bool { return !strings.HasPrefix(s.dir, "main/agreement/") }

// settingBatches returns a batch for each of n seeds, with added faults that are drawn from the
// seed. Successive seeds go through all scenarios that take added faults.
func settingBatches(ctx context.Context, bin binary, first int64, n int) ([]batch, error) {
	tests, err := testsThatTake(ctx, bin, "drop=1%")
	if err != nil {
		return nil, err
	}
	if len(tests) == 0 {
		return []batch{{dir: bin.dir, test: "*", seeds: n, faults: "random settings",
			skip: "no scenario takes added faults"}}, nil
	}
	candidates := []string{fault.CrashLeaderSetting}
	for _, g := range append(fault.Generators(), fault.OptionalGenerators()...) {
		candidates = append(candidates, g.Name)
	}
	accepted := []string{swarm}
	for _, setting := range candidates {
		taking, err := testsThatTake(ctx, bin, setting)
		if err != nil {
			return nil, err
		}
		if slices.Equal(tests, taking) {
			accepted = append(accepted, setting)
		}
	}
	words, err := readAimWords(ctx, bin, tests[0])
	if err != nil {
		return nil, err
	}
	unit := time.Second
	if strings.HasPrefix(bin.dir, "pow") {
		unit *= 10 // A block takes that long.
	}
	var batches []batch
	for seed := first; seed < first+int64(n); seed++ {
		r := rand.New(rand.NewPCG(uint64(seed), 0))
		added := drawSetting(r, unit, accepted)
		if r.IntN(2) == 0 { // Let the aimed faults meet a healthy system.
			added = fault.Added{}
		}
		drawn := map[string]bool{} // A setting must not have a fault twice.
		for added.IsZero() || r.IntN(2) == 0 {
			aim := words.draw(r, unit)
			if drawn[aim] {
				continue
			}
			drawn[aim] = true
			if err := added.Set(aim); err != nil {
				return nil, err
			}
		}
		batches = append(batches, batch{dir: bin.dir, test: tests[seed%int64(len(tests))],
			first: seed, seeds: 1, faults: added.String()})
	}
	return batches, nil
}

// testsThatTake returns the sorted names of the tests that run under added faults.
func testsThatTake(ctx context.Context, bin binary, faults string) ([]string, error) {
	listed, err := bin.list(ctx, faults)
	tests := slices.Sorted(maps.Keys(listed))
	return slices.DeleteFunc(tests, func(test string) bool { return listed[test].Skip != "" }), err
}

// drawSetting returns added faults, from mild to absurd and from short to long. Their times are
// scaled by unit. accepted lists the settings without a number that the suite takes.
func drawSetting(r *rand.Rand, unit time.Duration, accepted []string) (a fault.Added) {
	// perhaps returns 0 in three of five cases.
	perhaps := func(least, most time.Duration) time.Duration {
		return time.Duration(r.IntN(5)/3) * sim.LogUniform(r, least, most).Round(time.Millisecond)
	}
	for a.IsZero() {
		a.Drop = []float64{0, 0, 0, 0, 0, 1, 10, 30, 50, 80, 100}[r.IntN(11)]
		a.Delay = perhaps(time.Millisecond, 5*unit)
		a.For = perhaps(unit/10, 100*unit)
		a.Partition = perhaps(unit/50, 30*unit)
		a.Crash = perhaps(unit/50, 30*unit)
		for _, i := range r.Perm(len(accepted))[:r.IntN(4)] {
			if accepted[i] == fault.CrashLeaderSetting {
				a.CrashLeader = true
			} else {
				a.Generators = strings.Join(append(a.Named(), accepted[i]), ",")
			}
		}
	}
	return a
}
