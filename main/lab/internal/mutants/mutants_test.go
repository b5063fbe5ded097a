package mutants_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/run/testbin/fakebin"
)

func TestMain(m *testing.M) { fakebin.Main(m) }

const patchOfP = `
--- a/p.go
+++ b/p.go
@@ -1 +1 @@
-package p
+package q
`

func write(t *testing.T, path, text string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
	require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
}

func TestLoad(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "votes", "b.patch"),
		"Name: b\nBreaks: a rule\n  that is long\nOrigin: some system, 2013\nKilled-by: TestOne, TestTwo\n"+patchOfP)
	write(t, filepath.Join(dir, "a.patch"), "# a comment\nname: a\nbreaks: something\n"+patchOfP)
	write(t, filepath.Join(dir, "README.md"), "no mutant")
	all, err := mutants.Load(dir)
	require.NoError(t, err)
	require.Len(t, all, 2)
	require.Equal(t, "a.patch", all[0].File)
	require.Empty(t, all[0].KilledBy)
	b := all[1]
	require.Equal(t, filepath.Join("votes", "b.patch"), b.File)
	require.Equal(t, "a rule that is long", b.Breaks)
	require.Equal(t, "some system, 2013", b.Origin)
	require.Equal(t, []string{"TestOne", "TestTwo"}, b.KilledBy)

	all, err = mutants.Load(filepath.Join(dir, "nowhere"))
	require.NoError(t, err)
	require.Empty(t, all)
}

func TestLoadReportsEveryBadFile(t *testing.T) {
	for text, want := range map[string]string{
		"Name: a\n" + patchOfP:                         "Name and Breaks are needed",
		"Name: a\nBreaks: b\nKilledby: c\n" + patchOfP: `"Killedby: c" is none of`,
		"Name: a\nBreaks: b\n":                         "no diff",
	} {
		dir := t.TempDir()
		write(t, filepath.Join(dir, "one.patch"), text)
		write(t, filepath.Join(dir, "two.patch"), text)
		_, err := mutants.Load(dir)
		require.ErrorContains(t, err, want)
		require.ErrorContains(t, err, "one.patch")
		require.ErrorContains(t, err, "two.patch")
	}
}

var scenarios = []testbin.Scenario{
	{Suite: "fake", Name: "TestOne", Test: "TestOne", Seeds: 10},
	{Suite: "fake", Name: "TestTwo", Test: "TestTwo", Seeds: 10},
	{Suite: "fake", Name: "TestThree", Test: "TestThree", Seeds: 10},
}

// newTester returns a tester for a module with a file p.go. The mutant X follows plans["X"].
func newTester(t *testing.T, reference fakebin.Plan,
	plans map[string]fakebin.Plan) *mutants.Tester {
	t.Helper()
	root := t.TempDir()
	write(t, filepath.Join(root, "p.go"), "package p\n")
	reference.Scenarios = scenarios
	b := fakebin.Binary(t, reference)
	return &mutants.Tester{
		Suite: suites.Suite{Name: "fake", Root: root}, Scenarios: scenarios, Reference: b,
		KillerSeeds: 50, OtherSeeds: 20, Workers: 2,
		Build: func(_ context.Context, overlay, out string) error {
			text, err := os.ReadFile(filepath.Join(filepath.Dir(overlay), "0-p.go"))
			if err != nil {
				return err
			}
			name := strings.TrimSpace(strings.TrimPrefix(string(text), "package "))
			plan, ok := plans[name]
			if !ok {
				return errors.New("does not build")
			}
			plan.Scenarios = scenarios
			return fakebin.Link(b, out, plan)
		},
	}
}

// mutant returns a mutant that turns package p into package name.
func mutant(t *testing.T, name string, killedBy string) *mutants.Mutant {
	t.Helper()
	dir := t.TempDir()
	write(t, filepath.Join(dir, name+".patch"),
		"Name: "+name+"\nBreaks: a rule\nKilled-by: "+killedBy+"\n"+
			strings.Replace(patchOfP, "package q", "package "+name, 1))
	all, err := mutants.Load(dir)
	require.NoError(t, err)
	return all[0]
}

func TestVerdicts(t *testing.T) {
	fails := func(test string, seeds ...int64) fakebin.Plan {
		return fakebin.Plan{Fail: map[string][]int64{test: seeds}}
	}
	starts := filepath.Join(t.TempDir(), "starts")
	mt := newTester(t, fails("TestThree", 9), map[string]fakebin.Plan{
		"expected":  fails("TestTwo", 20, 33),
		"elsewhere": fails("TestOne", 5),
		// beyond the budget
		"survives": {Fail: map[string][]int64{"TestOne": {21}}, StartLog: starts},
		"crashes":  {Crash: map[string][]int64{"TestTwo": {3}}},
		"innocent": fails("TestThree", 9), // but so does the reference
		"guilty":   fails("TestThree", 9, 11),
	})
	done := 0
	mt.OnVerdict = func(*mutants.Verdict) { done++ }
	verdicts, err := mt.Test(t.Context(), []*mutants.Mutant{
		mutant(t, "expected", "TestTwo"), mutant(t, "elsewhere", "TestTwo"),
		mutant(t, "survives", ""),
		mutant(t, "crashes", ""), mutant(t, "innocent", "TestThree"),
		mutant(t, "guilty", "TestThree"), mutant(t, "broken", ""),
		mutant(t, "misnamed", "TestTow"),
	})
	require.NoError(t, err)
	require.Equal(t, 8, done)
	by := map[string]*mutants.Verdict{}
	for _, v := range verdicts {
		by[v.Mutant.Name] = v
	}

	v := by["expected"]
	require.True(t, v.Killed())
	require.True(t, v.KilledAsExpected)
	require.Equal(t, "TestTwo", v.Killer)
	require.Equal(t, 20, v.Seeds)
	require.Equal(t, 20, v.Runs, "no other scenario ran")

	v = by["elsewhere"]
	require.True(t, v.Killed())
	require.False(t, v.KilledAsExpected)
	require.Equal(t, "TestOne", v.Killer)
	require.Equal(t, 5, v.Seeds)
	require.Equal(t, 50+2+4, v.Runs,
		"TestTwo's budget first, then the first seed of the others, and then more of TestOne")

	v = by["survives"]
	require.NoError(t, v.Err)
	require.False(t, v.Killed())
	require.Equal(t, 60, v.Runs)
	processes, err := os.ReadFile(starts)
	require.NoError(t, err)
	require.Equal(t, 3, strings.Count(string(processes), "\n"), "all scenarios run in one process")

	v = by["crashes"]
	require.True(t, v.Killed())
	require.Equal(t, 3, v.Seeds)
	require.Contains(t, v.Failure.Text, "told to crash")

	v = by["innocent"]
	require.NoError(t, v.Err)
	require.False(t, v.Killed(), "the reference fails where it does")
	require.Equal(t, []string{"go test example.com/fake -run '^TestThree$' -lab.seed=9"},
		v.FalseAlarms)
	require.Equal(t, 50+2*20, v.Runs, "the search goes on after it")

	v = by["guilty"]
	require.True(t, v.Killed())
	require.Equal(t, 11, v.Seeds, "seed 9 does not count")
	require.Len(t, v.FalseAlarms, 1)

	require.EqualError(t, by["broken"].Err, "does not build")
	require.EqualError(t, by["misnamed"].Err,
		`unknown scenario "TestTow"; did you mean TestTwo?`)
}

// TestBundle tests mutants that are built together, with one among them that does not build.
func TestBundle(t *testing.T) {
	mt := newTester(t, fakebin.Plan{}, nil)
	write(t, filepath.Join(mt.Suite.Root, "p.go"), "package p\n\nfunc f() {\n\treturn\n}\n")
	var all []*mutants.Mutant
	for _, body := range []string{"f()", "g()", "f(f)"} {
		dir := t.TempDir()
		write(t, filepath.Join(dir, "m.patch"), "Name: "+body+"\nBreaks: a rule\n"+
			"--- a/p.go\n+++ b/p.go\n@@ -4 +4 @@\n-\treturn\n+\t"+body+"\n")
		found, err := mutants.Load(dir)
		require.NoError(t, err)
		found[0].File = body + ".patch"
		all = append(all, found...)
	}
	builds := 0
	breaks := false
	mt.Build = func(_ context.Context, overlay, out string) error {
		builds++
		if text, err := os.ReadFile(filepath.Join(filepath.Dir(overlay), "0-p.go")); breaks &&
			(err != nil || strings.Contains(string(text), "g()")) {
			return &gotool.BuildError{Package: "p"}
		}
		return fakebin.Link(mt.Reference, out, fakebin.Plan{Scenarios: scenarios,
			Fail: map[string][]int64{"TestOne": {1}}})
	}
	mt.Workers = 1
	verdicts, err := mt.Test(t.Context(), all)
	require.NoError(t, err)
	require.Equal(t, 1, builds)
	for _, v := range verdicts {
		require.True(t, v.Killed(), v.Mutant.Name)
	}

	builds, breaks, mt.Prebuilt = 0, true, nil
	verdicts, err = mt.Test(t.Context(), all)
	require.NoError(t, err)
	require.Equal(t, 1+3, builds)
	require.True(t, verdicts[0].Killed())
	require.ErrorContains(t, verdicts[1].Err, "does not build")
	require.True(t, verdicts[2].Killed())
}

func TestInterruptionKeepsVerdicts(t *testing.T) {
	mt := newTester(t, fakebin.Plan{}, map[string]fakebin.Plan{
		"quick": {Fail: map[string][]int64{"TestOne": {1}}},
		"slow":  {SeedDuration: time.Hour},
	})
	ctx, cancel := context.WithCancel(t.Context())
	mt.OnVerdict = func(*mutants.Verdict) { cancel() }
	start := time.Now()
	verdicts, err := mt.Test(ctx, []*mutants.Mutant{mutant(t, "slow", ""),
		mutant(t, "quick", "TestOne"), mutant(t, "quick", "")})
	require.ErrorIs(t, err, context.Canceled)
	require.Less(t, time.Since(start), 30*time.Second)
	require.Nil(t, verdicts[0])
	require.True(t, verdicts[1].Killed())
}

func TestStoredCaseFindsRenamedMutant(t *testing.T) {
	all, err := mutants.Load("../../../../pow/powtest/mutants")
	require.NoError(t, err)
	i := mutants.Index(all, "node/floods-heeded.patch")
	require.GreaterOrEqual(t, i, 0)
	require.Equal(t, "no-rate-limit", all[i].Name)
	require.Equal(t, i, mutants.Index(all, all[i].File))
	require.Equal(t, -1, mutants.Index(all, "node/unknown.patch"))
}
