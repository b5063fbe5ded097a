package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
)

func TestAFailureHasTheClassAndPaperOfItsCheck(t *testing.T) {
	set := NewCheckSet()
	fast := set.Add(Check{Name: "fast", Kind: contract.Cost, Paper: "§1"})
	byValue := func(w *World) { w.FailCheck(fast, "slow") }
	byName := func(w *World) { w.Violate("fast", "§1", "slow") }
	misspelt := func(w *World) {
		w.FailCheck(Check{Name: "fast", Kind: "cots", Paper: "§1"}, "slow")
	}
	redeclared := func(w *World) {
		w.Redeclare(Check{Name: "fast", Kind: contract.Space})
		byValue(w)
	}
	for name, tc := range map[string]struct {
		fail func(*World)
		want contract.Kind
	}{
		"unknown kind": {misspelt, contract.Safety},
		"by value":     {byValue, contract.Cost},
		"redeclared":   {redeclared, contract.Space},
		"by name":      {byName, contract.Safety},
	} {
		failure := Run(t, Config{}, tc.fail).Violation.Failure
		require.Equal(t, "fast", failure.Check, name)
		require.Equal(t, "§1", failure.Paper, name)
		require.Equal(t, tc.want, failure.Kind, name)
	}
}

func TestACheckSaysWhetherItCountsUnderAddedFaults(t *testing.T) {
	set := NewCheckSet(
		Check{Name: "safety", Kind: contract.Safety},
		Check{Name: "scripted", Kind: contract.Safety, Scripted: true},
		Check{Name: "cost", Kind: contract.Cost},
		Check{Name: "cost under any faults", Kind: contract.Cost, UnderAnyFaults: true},
	)
	counted := func(fail func(*World, Check)) (names []string) {
		for _, check := range set.List {
			config := Config{Added: fault.Added{Crash: time.Second}}
			outcome := Run(t, config, func(w *World) {
				w.AddMachine("a", func(*Process) func() { return func() {} }).Start()
				w.Sleep(3 * time.Second)
				fail(w, check)
			})
			if outcome.Violation != nil {
				names = append(names, outcome.Violation.Check)
			}
		}
		return names
	}
	want := []string{"safety", "cost under any faults"}
	require.Equal(t, want, counted(func(w *World, c Check) { w.FailCheck(c, "no") }))
	require.Equal(t, want, counted(func(w *World, c Check) {
		w.Redeclare(c)
		w.Violate(c.Name, "", "no")
	}))
}

func TestACheckSetRefusesBadDeclarations(t *testing.T) {
	set := NewCheckSet(CheckLiveness)
	require.Equal(t, "6.824/labrpc/labtest/sim", set.Package)
	require.Contains(t, CheckSets(), set)
	for name, check := range map[string]Check{
		"twice":    CheckLiveness,
		"no name":  {Kind: contract.Safety},
		"no kind":  {Name: "a"},
		"no class": {Name: "a", Kind: "scripted"},
	} {
		require.Panics(t, func() { set.Add(check) }, name)
	}
}
