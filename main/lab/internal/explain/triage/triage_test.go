package triage

import (
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

func TestDifference(t *testing.T) {
	failed, died := &runner.Failure{Check: "a"}, &runner.Failure{Class: runner.Exit}
	reported, silent := testbin.Outcome{Reported: 1}, testbin.Outcome{ExitErr: &exec.ExitError{}}
	require.Empty(t, describeDifference(died, "", testbin.Result{}, silent).String())
	require.Empty(t, describeDifference(failed, "", testbin.Result{Check: "a", Digest: "1"},
		reported).String())
	require.Equal(t, "passed",
		describeDifference(died, "", testbin.Result{OK: true}, reported).String())
	require.Equal(t, "ended the process", describeDifference(failed, "1", testbin.Result{},
		silent).String())
	require.Equal(t, `failed the check "b"`,
		describeDifference(failed, "1", testbin.Result{Check: "b"}, reported).String())
}

func TestUndecidedHistoryDoesNotRunAgain(t *testing.T) {
	for _, undecided := range []bool{false, true} {
		f := runner.FailedSeed{Failure: &runner.Failure{Check: "linearizability"},
			Tally: runner.NewTally(runner.Job{Binary: testbin.Binary{Scratch: t.TempDir()}})}
		f.Report().Undecided = undecided
		// Without a binary or a budget, each attempt leaves a note.
		f.Tally.Wall = time.Second
		shrink(t.Context(), f, testbin.ShrinkOptions{}, screen.Plain(nil))
		require.Equal(t, undecided, len(f.Report().More) == 0)
		confirmFailure(t.Context(), f)
		require.Equal(t, undecided, f.ReproWarning.IsZero())
	}
}

func TestNamesakesOfOtherYears(t *testing.T) {
	tests := []string{"TestSpeed4A", "TestSpeed4B", "TestConcurrent1_5B", "TestPersist13C"}
	for scenario, want := range map[string]string{
		"TestSpeed3A": "TestSpeed4A", "TestSpeed3B": "TestSpeed4B", "TestSpeed4C": "",
		"TestConcurrent1": "TestConcurrent1_5B", "TestPersist12C": "TestPersist13C",
		"TestPersist22C": "", "TestPersist12D": "",
	} {
		require.Equal(t, want, findOriginalTest(scenario, tests), scenario)
	}
}

// Each step says more, and the last one names a mistake only with evidence.
func TestHintsComeStepByStep(t *testing.T) {
	tool, err := gotool.Find()
	require.NoError(t, err)
	catalog, err := suites.Load(t.Context(), tool.In("../../../../.."))
	require.NoError(t, err)
	on := func(e *Explainer, suite, scenario string, f *runner.Failure) string {
		e.Catalog = catalog
		e.addHints(t.Context(), testbin.Scenario{Suite: suite, Name: scenario}, f)
		return report.Notes(screen.Plain(nil), f)
	}
	hint := func(steps int) string {
		return on(&Explainer{HintLevel: steps}, "raft", "TestFigure8Exactly",
			&runner.Failure{Check: "leaders commit by their own term's entries"})
	}
	require.Empty(t, hint(0))
	require.Regexp(t, `^  broke   A leader has committed an entry of an earlier term.*\n$`,
		hint(1))
	require.Contains(t, hint(2), "\n  rule    Only an entry of the current term is committed by")
	require.NotContains(t, hint(2), "usually")
	require.Contains(t, hint(3), "\n  usually A leader commits an entry of an earlier term")
	require.Contains(t, hint(3),
		"\n  see     lab mutants raft -v -run '^old-term-committed-by-counting$'\n")
	for line := range strings.Lines(hint(3)) {
		require.Less(t, len([]rune(line)), 101)
	}

	none := on(&Explainer{HintLevel: 3}, "raft", "TestFigure82C",
		&runner.Failure{Check: "agreement"})
	require.Contains(t, none, "\n  hint    None: nothing in this run points to")
	require.NotContains(t, none, "usually")

	race := on(&Explainer{HintLevel: 3}, "mr", "TestWc",
		&runner.Failure{Class: runner.Race, Text: "TestWc: it died\nWARNING: DATA RACE"})
	require.Regexp(t, `(?s)^  broke   Two goroutines .*usually One of the two lines`, race)
	require.NotRegexp(t, `panic|Try -race`, race)

	chinese := on(&Explainer{HintLevel: 3, Lang: words.Chinese}, "toy", "TestAgreement",
		&runner.Failure{Check: "a connected quorum makes progress"})
	require.Regexp(t, `^  现象    正常运行.*\n  规则    其余副本(.*\n)+  说明    .*模型生成`, chinese)
	for line := range strings.Lines(chinese) {
		require.LessOrEqual(t, screen.Columns(line), 100)
	}
}

func TestOnlyStoresWithVersionsGetTheirRule(t *testing.T) {
	const root = "../../../../.."
	catalog := &suites.Catalog{Root: root, Labs: []suites.Suite{
		{Name: "kvsrv", ConformanceDir: root + "/main/6.5840/kvsrv1/srvtest"}}}
	for suite, want := range map[string]bool{"kvsrv": true, "my protocol": false} {
		g, err := LoadGuide(words.English, catalog, suite)
		require.NoError(t, err)
		rule := g.Book.HintFor("linearizability").Rule
		require.Equal(t, want, strings.Contains(rule, "version"), "%s: %s", suite, rule)
	}
}

func TestEachCauseIsConfirmedButOnlyOneFreeze(t *testing.T) {
	var groups []runner.Group
	for _, f := range []*runner.Failure{{Events: 1e6}, {Class: contract.Freeze},
		{Class: contract.Freeze}, {}} {
		tally := runner.NewTally(runner.Job{Binary: testbin.Binary{Scratch: t.TempDir()}})
		groups = append(groups, runner.Group{{Failure: f, Tally: tally}})
	}
	Confirm(t.Context(), groups, 2, screen.Plain(nil))
	for i, g := range groups { // without a binary, each attempt leaves a note
		require.Equal(t, i == 2, g[0].ReproWarning.IsZero(), i)
	}
}

func TestAPanicWhileExplainingCostsOnlyALine(t *testing.T) {
	f := runner.FailedSeed{Failure: &runner.Failure{Check: "a rule"},
		Tally: runner.NewTally(runner.Job{})}
	out := screen.Plain(nil)
	new(Explainer).Investigate(t.Context(), f, Options{}, out) // which lacks its catalog
	require.Contains(t, report.Notes(out, f.Failure), "a part of this report is missing")
}

func TestALimitOfTheSimulatorConfirmsNothing(t *testing.T) {
	for class, limit := range map[contract.Class]bool{
		contract.Freeze: true, runner.Memory: true, contract.Violation: false, runner.Race: false,
	} {
		require.Equal(t, limit, mayBeSimulatorArtifact(&runner.Failure{Class: class}), class)
	}
}

func TestRunThatWasCutOffNamesACallThatCannotSucceed(t *testing.T) {
	run := &trace.Trace{Events: []trace.Event{
		{Kind: trace.KindFailed, Method: "KV.Get", Text: "no reply: request lost: cut"},
		{Kind: trace.KindFailed, Method: "KV.Put", Text: "wrong type: type not registered"},
	}}
	cutOff := &contract.Report{}
	addFailedCall(cutOff, run)
	require.Equal(t, "KV.Put: wrong type: type not registered", cutOff.Mistaken().String())

	run.Footer = &trace.Footer{Failure: &contract.Failure{}}
	ended := &contract.Report{}
	addFailedCall(ended, run)
	require.Empty(t, ended.Errors, "the simulator has found the call irrelevant")
}
