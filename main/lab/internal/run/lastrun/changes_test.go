package lastrun

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/run/testbin/fakebin"
)

func TestChangesClaimOnlyWhatHasRunAgain(t *testing.T) {
	t.Setenv("LAB_CACHE", t.TempDir())
	// tally has the seeds from 1 of a scenario. The last one breaks a rule, unless that is "".
	tally := func(name string, seeds int, rule string) *runner.Tally {
		all := runner.NewTally(runner.Job{Scenario: testbin.Scenario{Test: name, Seeds: 3},
			FirstSeed: 1, Seeds: seeds})
		if all.Done = seeds; rule != "" {
			all.Failed, all.FirstFailure = 1, &runner.Failure{Seed: int64(seeds), Check: rule}
		}
		return all
	}
	run := func(tallies ...*runner.Tally) Changes {
		return Compare(t.Context(), tallies, &Recheck{})
	}
	doubt := func(check string) []UnconfirmedFix {
		return []UnconfirmedFix{{Rule{Check: check}, 3,
			ViolationStats{Seed: 3, Failed: 1, Total: 3}, ""}}
	}
	rule := func(check string) []Rule { return []Rule{{Check: check}} }

	require.Zero(t, run(tally("A", 3, "a"), tally("B", 3, "b"), tally("C", 3, "c"),
		tally("D", 3, "d"), tally("E", 3, "")), "the first run")
	require.Equal(t,
		Changes{Unconfirmed: doubt("a"), Masked: rule("b"), Persisting: rule("c"), New: rule("x")},
		run(tally("A", 3, ""), tally("B", 3, "x"), tally("C", 3, "c"),
			tally("D", 2, ""),   // without the seed that failed
			tally("E", 4, "e"))) // in a seed that has never run
	require.Equal(t, Changes{Fixed: rule("d")}, run(tally("A", 3, ""), tally("D", 15, "")))
	require.Equal(t, Changes{Persisting: rule("x")}, run(tally("B", 3, "x")),
		"b was said to be gone")
	require.Equal(t, Changes{Fixed: []Rule{{Check: "b"}, {Check: "x"}}}, run(tally("B", 15, "")))

	run(tally("Y", 1, "y"))
	otherYear := tally("Y", 5, "")
	otherYear.Job.Binary.Year = 2023
	require.Zero(t, run(otherYear))

	searched := tally("S", 2, "")
	searched.IsTimedSearch = true
	run(searched)
	require.Zero(t, run(tally("S", 2, "s")), "it is not known which seeds a search has run")

	early := func(all *runner.Tally) *runner.Tally {
		all.Job.Binary = all.Job.Binary.WithoutFeatures([]contract.Part{contract.Snapshots})
		return all
	}
	run(early(tally("M", 1, "m")))
	require.Empty(t, run(early(tally("M", 5, "")), tally("M", 1, "m")).Fixed,
		"red in a later part")
	unwritten := tally("N", 1, "n")
	unwritten.Job.Binary.Flags = []string{testbin.DisableFlag(contract.Snapshots)}
	run(early(unwritten))
	require.Equal(t, Changes{Fixed: rule("n")}, run(tally("N", 5, "")), "the same runs")

	run(tally("L", 1, "l"))
	require.Zero(t, Compare(t.Context(), []*runner.Tally{tally("L", 5, "")}, nil), "no recheck")
	require.Equal(t, Changes{Fixed: rule("l")}, run(tally("L", 5, "")))

	run(tally("F", 1, "f"), tally("G", 1, "f"))
	require.Zero(t, run(tally("F", 5, "")), "G has not run again")
	require.Equal(t, Changes{Fixed: rule("f")}, run(tally("G", 5, "")))
	run(tally("I", 1, "i"), tally("J", 1, ""))
	require.Equal(t, Changes{New: rule("i")}, run(tally("I", 1, ""), tally("J", 1, "i")),
		"the same rule in a scenario that was green")
	require.Equal(t, Changes{Persisting: rule("i")}, run(tally("I", 1, "i"), tally("J", 1, "i")))
	run(tally("K", 1, "k"))
	undecided := tally("K", 1, "k")
	undecided.FirstFailure.Report().Undecided = true
	require.Zero(t, run(undecided), "a check that is undecided is neither gone nor still broken")
	undecided.FirstFailure.Seed, undecided.FirstFailure.Duplicates = 2, 1
	require.Zero(t, run(undecided), "seed 1 may be among those that are alike")
	require.Equal(t, Changes{Persisting: rule("k")}, run(tally("K", 1, "k")))
	raced := tally("H", 1, "no data race")
	raced.Job.Binary.Race = true
	require.False(t, HasUnresolvedRace(raced.Job))
	run(raced)
	require.True(t, HasUnresolvedRace(raced.Job))
	require.Zero(t, run(tally("H", 1, "")), "without the detector")
}

func TestFixedNeedsEvidence(t *testing.T) {
	const test = "TestA"
	rule := Rule{Check: "election safety"}
	// run runs some seeds of code in which others fail, and compares the run with the last one.
	var run func(first int64, seeds int, cpu time.Duration, fail ...int64) Changes
	begin := func(t *testing.T) {
		t.Setenv("LAB_CACHE", t.TempDir())
		code, scenario := t.TempDir(), testbin.Scenario{Name: test, Test: test, Seeds: 5}
		run = func(first int64, seeds int, cpu time.Duration, fail ...int64) Changes {
			b := fakebin.Binary(t, fakebin.Plan{Scenarios: []testbin.Scenario{scenario},
				Fail: map[string][]int64{test: fail}})
			b.Dir = code
			tallies, err := runner.Run(t.Context(),
				[]runner.Job{{Binary: b, Scenario: scenario, FirstSeed: first, Seeds: seeds}},
				runner.Options{})
			require.NoError(t, err)
			return Compare(t.Context(), tallies, &Recheck{CPUBudget: cpu})
		}
	}
	t.Run("the bug has moved to another seed", func(t *testing.T) {
		begin(t)
		run(1, 10, time.Minute, 7)
		for range 2 { // it stays on record
			c := run(1, 10, time.Minute, 50)
			require.Len(t, c.Relapses, 1)
			require.Contains(t, c.Relapses[0].ReproCommand, "seed=50")
			require.Equal(t, Changes{Relapses: c.Relapses}, c)
			require.Equal(t, rule, c.Relapses[0].Rule)
			require.Equal(t, test, c.Relapses[0].Tally.Job.Scenario.Test)
		}
		require.Len(t, run(1, 10, time.Minute, 250).Relapses, 1, "it now took 50 seeds")
		require.Equal(t, Changes{Fixed: []Rule{rule}}, run(1, 10, time.Minute))
		require.Zero(t, run(1, 10, time.Minute))
	})
	t.Run("a seed that was picked is no frequent bug", func(t *testing.T) {
		begin(t)
		run(9, 1, time.Minute, 9)
		require.Len(t, run(9, 1, time.Minute, 40).Relapses, 1)
	})
	t.Run("a seed beyond those of a plain run is not forgotten", func(t *testing.T) {
		begin(t)
		run(130, 1, 0, 130)
		require.Zero(t, run(1, 2, 0, 130), "a run of a few other seeds")
		for range 2 {
			c := run(1, 5, 0, 130)
			require.Len(t, c.Relapses, 1)
			require.EqualValues(t, 130, c.Relapses[0].Seed)
		}
		require.Len(t, run(1, 5, time.Minute, 600).Relapses, 1, "after a change of a timer")
		require.Len(t, run(1, 5, 0, 600).Relapses, 1, "with no time for a search")
		require.Equal(t, Changes{Unconfirmed: []UnconfirmedFix{{rule, 5,
			ViolationStats{Seed: 130, Failed: 1, Total: 1, RelapseSeed: 600}, test}}},
			run(1, 5, 0))
	})
	t.Run("a frequent bug in late seeds", func(t *testing.T) {
		begin(t)
		run(1e6, 2, 0, 1e6, 1e6+1)
		require.Equal(t, Changes{Fixed: []Rule{rule}}, run(1e6, 5, 0))
	})
	t.Run("no time for further seeds", func(t *testing.T) {
		begin(t)
		run(1, 10, 0, 2, 8)
		run(2, 1, 0, 2, 8) // which keeps the counts of the larger run
		require.Equal(t, Changes{Unconfirmed: []UnconfirmedFix{{rule, 10,
			ViolationStats{Seed: 2, Failed: 2, Total: 10}, test}}}, run(1, 10, 0))
	})
}

// broke records that all seeds of a scenario have broken a rule, and left a case in a file.
func broke(t *testing.T, test, file string) *runner.Tally {
	t.Helper()
	all := passed(test)
	all.Failed, all.FirstFailure = 5, &runner.Failure{Seed: 1, Check: "rule", Duplicates: 4}
	if file != "" {
		all.FirstFailure.Shrunk = &contract.Shrunk{File: file}
	}
	Compare(t.Context(), []*runner.Tally{all}, &Recheck{})
	RecordCases([]*runner.Tally{all})
	return all
}

func passed(test string) *runner.Tally {
	all := runner.NewTally(runner.Job{Scenario: testbin.Scenario{Test: test}, FirstSeed: 1,
		Seeds: 5})
	all.Done = 5
	return all
}

func TestCaseThatWasNotReplayedIsNoEvidence(t *testing.T) {
	lost := filepath.Join(t.TempDir(), "lost.case")
	run := func(tallies ...*runner.Tally) Changes {
		return Compare(t.Context(), tallies, &Recheck{})
	}
	t.Run("without a case, the seeds suffice", func(t *testing.T) {
		t.Setenv("LAB_CACHE", t.TempDir())
		broke(t, "A", "")
		require.Equal(t, Changes{Fixed: []Rule{{Check: "rule"}}}, run(passed("A")))
	})
	t.Run("another rule's case does not replace it", func(t *testing.T) {
		t.Setenv("LAB_CACHE", t.TempDir())
		broke(t, "A", lost)
		other := passed("A")
		other.Done, other.Failed = 1, 1
		other.FirstFailure = &runner.Failure{Seed: 1, Check: "panic"}
		other.FirstFailure.Shrunk = &contract.Shrunk{File: "another.case"}
		run(other)
		RecordCases([]*runner.Tally{other})
		require.Equal(t, lost, run(passed("A")).Unconfirmed[1].Previous.CaseFile)
	})
	t.Run("it outlasts runs of some scenarios", func(t *testing.T) {
		t.Setenv("LAB_CACHE", t.TempDir())
		broke(t, "A", lost)
		b := broke(t, "B", "")
		run(passed("A"), b)
		run(passed("A"))
		c := run(passed("A"), passed("B"))
		require.Empty(t, c.Fixed)
		require.Len(t, c.Unconfirmed, 1)
	})
	t.Run("it counts for more than another part's evidence", func(t *testing.T) {
		t.Setenv("LAB_CACHE", t.TempDir())
		early := func(all *runner.Tally) *runner.Tally {
			all.Job.Binary = all.Job.Binary.WithoutFeatures([]contract.Part{contract.Snapshots})
			return all
		}
		run(early(broke(t, "A", lost)))
		c := run(early(passed("A")), passed("A"))
		require.Empty(t, c.Fixed)
		require.Equal(t, []UnconfirmedFix{{Rule{Check: "rule"}, 5,
			ViolationStats{Seed: 1, Failed: 5, Total: 5, CaseFile: lost}, ""}}, c.Unconfirmed)
	})
}
