package main

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// takesSettings reports whether a solution must bear any setting of -lab.inject. Some protocols of
// main/agreement assume timely messages, so they need not.
func (s solution) takesSettings() bool { return !strings.Contains(s.ImportPath, "/agreement/") }

// settingJobs returns a job for each of n seeds, with added faults that are drawn from the seed.
// Successive seeds go through all scenarios that take added faults.
func settingJobs(ctx context.Context, sol solution, binary testbin.Binary, first int64, n int) (
	jobs []runner.Job, err error) {
	scenariosThatTake := func(setting string) ([]testbin.Scenario, error) {
		var added fault.Added
		if err := added.Set(setting); err != nil {
			return nil, err
		}
		listed, err := sol.list(ctx, binary, added)
		listed = slices.DeleteFunc(listed, func(s testbin.Scenario) bool { return s.Skip != "" })
		slices.SortFunc(listed, func(a, b testbin.Scenario) int {
			return cmp.Compare(a.Test, b.Test)
		})
		return listed, err
	}
	scenarios, err := scenariosThatTake("drop=1%")
	if err != nil || len(scenarios) == 0 {
		return nil, err
	}
	isSameTest := func(a, b testbin.Scenario) bool { return a.Test == b.Test }
	candidates := []string{fault.CrashLeaderSetting}
	for _, g := range append(fault.Generators(), fault.OptionalGenerators()...) {
		candidates = append(candidates, g.Name)
	}
	accepted := []string{swarm.Generators}
	for _, setting := range candidates {
		taking, err := scenariosThatTake(setting)
		if err != nil {
			return nil, err
		}
		if slices.EqualFunc(scenarios, taking, isSameTest) {
			accepted = append(accepted, setting)
		}
	}
	words, err := readAimWords(ctx, binary, scenarios[0])
	if err != nil {
		return nil, err
	}
	unit := time.Second
	if syllabus.Of(scenarios[0].Suite).Kind == syllabus.Ledger {
		unit *= 10 // A block takes that long.
	}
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
		jobs = append(jobs, runner.Job{Binary: binary.WithFaults(added),
			Scenario: scenarios[seed%int64(len(scenarios))], FirstSeed: seed, Seeds: 1})
	}
	return jobs, nil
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
