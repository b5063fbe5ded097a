package cli

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/runner"
	"6.824/main/lab/internal/testbin"
)

func tally(name string, first *runner.Failure) *runner.Tally {
	t := &runner.Tally{Job: runner.Job{Scenario: testbin.Scenario{Suite: "raft", Name: name},
		Seeds: 10}, Sums: runner.Sums{Done: 10, First: first}}
	if first != nil {
		t.Failed = 2
	}
	return t
}

func TestEachFailureHasItsCommand(t *testing.T) {
	v := verdict{took: time.Second, tallies: []*runner.Tally{tally("TestGood", nil)}}
	for i := range 5 {
		text := fmt.Sprintf("report %d", i)
		if i == 1 {
			text += "\n  again   the kit's own"
		}
		v.tallies = append(v.tallies,
			tally(fmt.Sprintf("TestBad%d", i),
				&runner.Failure{Seed: 3, Text: text, Command: fmt.Sprintf("command %d", i)}))
	}
	var out bytes.Buffer
	v.print(screen.Plain(&out))
	for i := range 5 {
		require.Equal(t, i < maxReports,
			strings.Contains(out.String(), fmt.Sprintf("report %d\n", i)),
			"only the first few are told in full")
		require.Equal(t, i != 1, strings.Contains(out.String(),
			fmt.Sprintf("  again   command %d\n", i)))
	}
	require.Contains(t, out.String(), "FAIL: 10 of 60 seeds failed, in 5 of 6 scenarios")
}

func TestShortVerdictFitsOneScreen(t *testing.T) {
	v := verdict{short: true, took: time.Second, tip: "a tip", skipped: []string{"TestX: no"},
		tallies: []*runner.Tally{tally("TestGood", nil)}}
	for i := range 30 {
		check := fmt.Sprint("rule ", i%6)
		text := "TestX seed=3 failed\n  check   " + check + "\n  what    " +
			strings.Repeat("much ", 400) + "\n  again   lab replay x.case\n  story   " +
			strings.Repeat("a step\n          ", 50) + "the end"
		failed := tally(fmt.Sprintf("TestWithALongName%02d", i), &runner.Failure{Seed: 3,
			Class: contract.Violation, Check: check, Text: text, Events: i})
		failed.Job.Scenario.Course = i == 0
		v.tallies = append(v.tallies, failed)
	}
	var out bytes.Buffer
	v.print(screen.Plain(&out))
	require.Equal(t, screenful, runner.Rows(out.String()), out.String())
	require.Regexp(t, `^\nFAIL raft/TestWithALongName00: .*\n  check   rule 0\n`, out.String())
	for _, want := range []string{"the end\n  also    8 seeds of 4 more scenarios",
		"the first is 3; 4 more alike\n  check   rule 2: much much",
		"\nFAIL 15 more scenarios, for 3 other causes: TestWithALongName03(3) ",
		"\nfails what the course asks: TestWithALongName00\n",
		"\nOther scenarios: 1 passed, 1 skipped. -v prints", "\nFAIL: 60 of 310 seeds failed",
	} {
		require.Contains(t, out.String(), want)
	}
}

// Safety comes before liveness, and then the smallest first. A check is reported once.
func TestMostTellingFailuresFirst(t *testing.T) {
	failure := func(class contract.Class, check string, events, steps int) *runner.Failure {
		return &runner.Failure{Seed: 1, Class: class, Check: check, Text: "TestX seed=1 failed\n",
			Events: events, Steps: steps}
	}
	const broken = contract.Violation
	v := verdict{tallies: []*runner.Tally{
		tally("TestFrozen", failure(contract.Freeze, "virtual time goes on", 1, 0)),
		tally("TestVacuous", failure(contract.Untried, "not vacuous", 1, 0)),
		tally("TestLive", failure(broken, "a leader is elected", 5, 0)),
		tally("TestLong", failure(broken, "election safety", 900, 0)),
		tally("TestDied", &runner.Failure{Seed: 1, Text: "panic"}),
		tally("TestShort", failure(broken, "Log Matching", 100, 0)),
		tally("TestSecond", failure(broken, "Log Matching", 200, 0)),
		tally("TestShrunk", failure(broken, "one vote per term", 5000, 3)),
	}}
	var out bytes.Buffer
	v.print(screen.Plain(&out))
	var order []string
	for line := range strings.Lines(out.String()) {
		if rest, ok := strings.CutPrefix(line, "FAIL raft/Test"); ok {
			name, _, _ := strings.Cut(rest, ":")
			order = append(order, name)
		}
	}
	require.Equal(t, []string{"Shrunk", "Short", "Long", "Died", "Frozen", "Live",
		"Vacuous"}, order)
}

func TestSeedsThatCouldNotBeTried(t *testing.T) {
	some, all := tally("TestSome", nil), tally("TestAll", nil)
	some.Untried, all.Untried, all.Why = 3, 10, "nobody voted"
	var out bytes.Buffer
	v := verdict{tallies: []*runner.Tally{some, all}}
	v.print(screen.Plain(&out))
	require.Regexp(t, `TestSome +ok `, out.String())
	require.Regexp(t, `TestAll +not tried `, out.String())
	require.Contains(t, out.String(), "13 seeds could not be tried")
	require.Contains(t, out.String(), "\nnot tried TestAll: nobody voted\n")
	require.Contains(t, out.String(), "\nok: 7 seeds of 2 scenarios, and 13 not tried; ")
	require.NoError(t, v.err())
	v.tallies = v.tallies[1:]
	require.Regexp(t, "^no verdict: 0 seeds", v.summary(screen.Plain(&out)))
	require.Error(t, v.err())

	v = verdict{tallies: []*runner.Tally{some}, processes: processesFail}
	require.Regexp(t, "^FAIL: .*; mr fails as real processes; ", v.summary(screen.Plain(&out)))
	require.ErrorIs(t, v.err(), errFailed)
}

func TestPassWithoutTheRaceDetectorSaysSo(t *testing.T) {
	passed := []*runner.Tally{tally("TestA", nil)}
	for v, want := range map[*verdict]bool{
		{tallies: passed, users: true}:             true,
		{tallies: passed, users: true, race: true}: false,
		{tallies: passed}:                          false,
	} {
		var out bytes.Buffer
		v.print(screen.Plain(&out))
		require.Equal(t, want, strings.Contains(out.String(), racesUnseen), out.String())
	}
}

func TestInterruptedVerdict(t *testing.T) {
	half := tally("TestHalf", nil)
	half.Done = 5
	none := tally("TestNone", nil)
	none.Done = 0
	v := verdict{took: time.Second, interrupted: true, tallies: []*runner.Tally{half, none},
		skipped: []string{"TestX: because"}}
	var out bytes.Buffer
	v.print(screen.Plain(&out))
	require.Regexp(t, `TestHalf +ok so far +5/10`, out.String())
	require.NotContains(t, out.String(), "TestNone")
	require.Contains(t, out.String(), "\n1 scenario did not run\n")
	require.Contains(t, out.String(), "skipped TestX: because\n")
	require.Contains(t, out.String(), "\nok so far, interrupted: 5 seeds of 2 scenarios;")
	require.False(t, v.failed())
}

func TestByReason(t *testing.T) {
	require.Equal(t, []string{"3 scenarios: a stub: x", "B: other"},
		byReason([]string{"A: a stub: x", "B: other", "C: a stub: x", "D: a stub: x"}))
}

func TestVerdictNamesWhatDidNotRunOrWasNotChecked(t *testing.T) {
	passed := tally("TestGood", nil)
	passed.Happened = map[string]int64{"one owner: can't tell": 2}
	v := verdict{short: true, tallies: []*runner.Tally{passed}}
	for _, name := range []string{"TestA", "TestB", "TestC"} {
		v.skipped = append(v.skipped, name+": "+testbin.NoTest)
	}
	printed := func() string {
		var out bytes.Buffer
		v.print(screen.Plain(&out))
		return out.String()
	}
	require.Contains(t, printed(), "skips itself: TestA TestB TestC\n")
	require.Contains(t, printed(), "ok: 10 seeds of 1 scenario, and 3 scenarios not run;")
	require.Contains(t, printed(), "not checked: that a shard has one owner")
	passed.Happened["owners checked"], passed.Happened["executed once: can't tell"] = 1, 1
	require.NotContains(t, printed(), "not checked", "as with any correct store")

	for _, rule := range []string{"x", "y"} {
		v.tallies = append(v.tallies, tally("TestBad"+rule,
			&runner.Failure{Class: contract.Violation, Check: rule, Cause: "one mistake"}))
	}
	require.Contains(t, printed(), "skips itself: TestA TestB TestC\n")
	require.Regexp(t, `TestBady\s+breaks\s+another\s+rule:\s+y`, printed())
}
