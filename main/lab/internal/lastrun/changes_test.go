package lastrun

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/runner"
	"6.824/main/lab/internal/testbin"
)

func TestChangesClaimOnlyWhatHasRunAgain(t *testing.T) {
	t.Setenv("LAB_CACHE", t.TempDir())
	// tally has the seeds from 1 of a scenario. The last one breaks a rule, unless that is "".
	tally := func(name string, seeds int, rule string) *runner.Tally {
		all := runner.NewTally(runner.Job{Scenario: testbin.Scenario{Test: name}, First: 1,
			Seeds: seeds})
		if all.Done = seeds; rule != "" {
			all.Failed, all.First = 1, &runner.Failure{Seed: int64(seeds), Check: rule}
		}
		return all
	}
	run := func(tallies ...*runner.Tally) Changes { return Compare(tallies) }
	rule := func(check string) []Rule { return []Rule{{Check: check}} }

	require.Zero(t, run(tally("A", 3, "a"), tally("B", 3, "b"), tally("C", 3, "c"),
		tally("D", 3, "d"), tally("E", 3, "")), "the first run")
	require.Equal(t, Changes{Fixed: rule("a"), Gone: rule("b"), Still: rule("c"), New: rule("x")},
		run(tally("A", 3, ""), tally("B", 3, "x"), tally("C", 3, "c"),
			tally("D", 2, ""),   // without the seed that failed
			tally("E", 4, "e"))) // in a seed that has never run
	require.Equal(t, Changes{Fixed: rule("d")}, run(tally("A", 3, ""), tally("D", 3, "")))

	run(tally("F", 1, "f"), tally("G", 1, "f"))
	require.Zero(t, run(tally("F", 1, "")), "G has not run again")
	run(tally("I", 1, "i"), tally("J", 1, ""))
	require.Equal(t, Changes{New: rule("i")}, run(tally("I", 1, ""), tally("J", 1, "i")),
		"the same rule in a scenario that was green")
	require.Equal(t, Changes{Still: rule("i")}, run(tally("I", 1, "i"), tally("J", 1, "i")))
	run(tally("K", 1, "k"))
	undecided := tally("K", 1, "k")
	undecided.First.Report().Undecided = true
	require.Zero(t, run(undecided), "a check that is undecided is neither gone nor still broken")
	undecided.First.Seed, undecided.First.Alike = 2, 1
	require.Zero(t, run(undecided), "seed 1 may be among those that are alike")
	require.Equal(t, Changes{Still: rule("k")}, run(tally("K", 1, "k")))
	raced := tally("H", 1, "no data race")
	raced.Job.Binary.Race = true
	run(raced)
	require.Zero(t, run(tally("H", 1, "")), "without the detector")
}
