package shrink

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

func TestGroupsKeepThreeServersOrGo(t *testing.T) {
	before := strings.Fields("config/0 a/0 a/1 a/2 a/3 b/0 b/1 b/2")
	for n, want := range []bool{true, true, false, false, true, true, false, false, true} {
		require.Equal(t, want, groupsAreLargeEnough(before, before[:n]), before[:n])
	}
}

// A run that takes longer than what is left of the budget does not begin.
func TestRunsEndWithinTheBudget(t *testing.T) {
	failed := &sim.Outcome{Violation: &sim.Violation{Check: "safety"}}
	s := &shrinker{deadline: time.Now().Add(time.Hour), original: &Failure{Outcome: failed,
		Run: func(*Case) *sim.Outcome { return failed }}}
	require.Zero(t, s.tryBatch([]*Case{{}}))
	require.Zero(t, s.tryBatch([]*Case{{}}))
	s.lastBatchTime = 2 * time.Hour
	require.Equal(t, outOfTime, s.tryBatch([]*Case{{}}))
	require.Equal(t, 2, s.runs)
}

func TestShrinkingDoesNotChangeToAnotherPanic(t *testing.T) {
	failure := func(check, finding string, line int) *sim.Outcome {
		return &sim.Outcome{Violation: &sim.Violation{Check: check, Failure: contract.Failure{
			Finding: finding,
			Code:    []contract.Quote{{Lines: []contract.SourceLine{{Line: line}}}}}}}
	}
	same := func(original, smaller *sim.Outcome) bool {
		return (&shrinker{original: &Failure{Outcome: original}}).reproduces(&Case{}, smaller)
	}
	require.True(t, same(failure("rule", "a", 1), failure("rule", "b", 2)))
	require.True(t, same(failure(sim.NoPanic, "", 1), failure(sim.NoPanic, "", 1)))
	require.False(t, same(failure(sim.NoPanic, "", 1), failure(sim.NoPanic, "", 2)))
}

func TestOnlyAHistoryMayFailLaterInASmallerCase(t *testing.T) {
	for check, want := range map[string]bool{"linearizability": true, "clients finish": false} {
		first := &sim.Outcome{Violation: &sim.Violation{Check: check, At: time.Second}}
		later := &sim.Outcome{Violation: &sim.Violation{Check: check,
			At: time.Second + defaultMargin}}
		s := &shrinker{original: &Failure{Outcome: first}, best: &Case{}, bestOutcome: first}
		require.Equal(t, want, s.reproduces(&Case{}, later), check)
	}
}

func TestFaultsOfTheScenarioAreNotCalledNecessary(t *testing.T) {
	run := func(*Case) *sim.Outcome {
		return sim.Run(t, sim.Config{Limit: time.Minute, Patience: time.Minute},
			func(w *sim.World) {
				w.NoteFault(true, fault.Fault{Kind: "crash", Nodes: []string{"a"}})
				w.Violate("rule", "", "it breaks without the crash, too")
			})
	}
	r := Shrink(&Failure{Outcome: run(nil), Run: run, Budget: time.Minute})
	require.Contains(t, r.String(), "no fault or operation was left out")
	require.Contains(t, r.Case.Comments, "Not listed: 1 fault that the scenario's code causes.")
}

func TestACaseHasTheDigestOfItsOwnRun(t *testing.T) {
	run := func(c *Case) *sim.Outcome {
		config := sim.Config{Limit: time.Hour, Patience: time.Minute, Course: true, Plan: &c.Plan}
		return sim.Run(t, config, func(w *sim.World) {
			w.AtLeast("late", 1)
			w.FailBeyond(sim.Check{Name: "rule"}, "the run goes on")
			w.Sleep(100 * time.Millisecond)
			w.Logf("later")
			w.Count("late")
		})
	}
	r := Shrink(&Failure{Outcome: run(&Case{}), Run: run, Budget: time.Minute, MayDiffer: true})
	require.Equal(t, run(r.Case).Digest, r.Case.Digest)
}
