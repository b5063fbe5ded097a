package labtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/sim"
)

// caseEndingAt returns a case of seed 7, whose run once failed just before the given time.
func caseEndingAt(until time.Duration) *shrink.Case {
	return &shrink.Case{Suite: "toy", Scenario: "TestLate", Seed: 7, Check: "my rule",
		Plan: sim.Plan{Until: until}}
}

// replayOn replays c with the given scenario.
func replayOn(t *testing.T, sc Scenario, c *shrink.Case, options ...Option) *result {
	sc.Name = c.Scenario
	return NewSuite(c.Suite, nil, options...).runCase(t, sc, c, "toy.case")
}

func failAfterTwoSeconds(w *sim.World) {
	w.Sleep(2 * time.Second)
	w.Violate("my rule", "", "late")
}

func TestReplayThatStopsEarlySaysSo(t *testing.T) {
	res := replayOn(t, Scenario{Run: failAfterTwoSeconds}, caseEndingAt(time.Second))
	require.True(t, res.OK)
	require.Contains(t, res.Replayed, "my rule holds until 1.000s")
	require.Regexp(t, `whole +go test .* -lab.seed=7$`, res.Replayed)

	res = replayOn(t, Scenario{Run: func(*sim.World) {}}, caseEndingAt(time.Second))
	require.Contains(t, res.Replayed, "my rule holds\n", "the scenario has ended first")
	require.NotContains(t, res.Replayed, "whole")
}

func TestCommandOfTheWholeSeedHasTheFlagsOfTheCase(t *testing.T) {
	c := caseEndingAt(time.Second)
	c.Without = []contract.Part{contract.Persistence}
	require.NoError(t, c.Added.Set("drop=30%"))

	res := replayOn(t, Scenario{Run: failAfterTwoSeconds}, c)
	require.Regexp(t, `-lab.seed=7 .?-lab.inject=drop=30%.? -lab.unwritten=persistence$`,
		res.Replayed)

	*flags.reproCommand = "lab run toy/{scenario} -seed {seed}"
	defer func() { *flags.reproCommand = "" }()
	res = replayOn(t, Scenario{Run: failAfterTwoSeconds}, c)
	require.Regexp(t, `lab run toy/TestLate -seed 7 -inject .?drop=30%.? -without persistence$`,
		res.Replayed)
}

func TestReplayToTheEndIgnoresTheEndOfTheCase(t *testing.T) {
	sc := Scenario{Run: failAfterTwoSeconds, ReplaysToEnd: true}
	res := replayOn(t, sc, caseEndingAt(time.Second))
	require.False(t, res.OK)
	require.Equal(t, "my rule", res.Check)
}

func TestReplayFailsIfAnyAttemptFails(t *testing.T) {
	attempts := 0
	failOnce := func(w *sim.World) {
		attempts++
		w.Require(attempts != 2, "another rule", "", "this time")
	}
	res := replayOn(t, Scenario{Run: failOnce}, caseEndingAt(time.Second), MayDiffer())
	require.False(t, res.OK)
	require.Equal(t, "another rule", res.Check)
}

func TestOnlyARecordedHistoryIsCalledTheSame(t *testing.T) {
	logLine := func(w *sim.World) { w.Logf("a line") }
	sendMessage := func(w *sim.World) { w.Dial("a", "b").Call("B.Ping", 1, new(int)) }
	learners := []Option{Learners()}
	for name, test := range map[string]struct {
		run     func(*sim.World)
		options []Option
		want    string
	}{
		"no event":               {func(*sim.World) {}, nil, "no message was recorded"},
		"an event":               {logLine, nil, "the same history"},
		"course code that logs":  {logLine, learners, "no message was recorded"},
		"course code that sends": {sendMessage, learners, "the same history"},
	} {
		sc, c := Scenario{Run: test.run}, caseEndingAt(time.Minute)
		c.Digest = replayOn(t, sc, c, test.options...).Digest
		require.Contains(t, replayOn(t, sc, c, test.options...).Replayed, test.want, name)
	}
}
