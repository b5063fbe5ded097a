package report

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/command"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

func tally(name string, first *runner.Failure) *runner.Tally {
	t := &runner.Tally{Job: runner.Job{Scenario: testbin.Scenario{Suite: "raft", Name: name},
		Seeds: 10}, Sums: runner.Sums{Done: 10, FirstFailure: first}}
	if first != nil {
		t.Failed = 2
	}
	return t
}

func TestEachFailureHasItsCommand(t *testing.T) {
	v := Verdict{Elapsed: time.Second, Tallies: []*runner.Tally{tally("TestGood", nil)}}
	for i := range 5 {
		text := fmt.Sprintf("report %d", i)
		if i == 1 {
			text += "\n  again   the kit's own"
		}
		v.Tallies = append(v.Tallies,
			tally(fmt.Sprintf("TestBad%d", i),
				&runner.Failure{Seed: 3, Check: text, Text: text,
					Command: fmt.Sprintf("command %d", i)}))
	}
	var out bytes.Buffer
	v.Print(screen.Plain(&out))
	for i := range 5 {
		require.Contains(t, out.String(), fmt.Sprintf("report %d\n", i))
		require.Equal(t, i != 1, strings.Contains(out.String(),
			fmt.Sprintf("  again   command %d\n", i)))
	}
	require.Contains(t, out.String(), "FAIL: 10 of 60 seeds failed, in 5 of 6 scenarios")
}

func TestAScenarioThatFailsForTwoPartsCountsOnce(t *testing.T) {
	f := &runner.Failure{Check: "rule", Text: "report"}
	v := Verdict{Tallies: []*runner.Tally{tally("TestBad", f), tally("TestBad", f)}}
	require.Contains(t, v.summary(screen.Plain(nil)), "4 of 20 seeds failed, in 1 of 1 scenario")
}

func TestShortVerdictFitsOneScreen(t *testing.T) {
	v := Verdict{Short: true, Elapsed: time.Second, Tip: "a tip", OtherOutput: "testing\n",
		Skipped: []testbin.Skip{{Scenario: "TestX", Reason: "no"}},
		Tallies: []*runner.Tally{tally("TestGood", nil)}}
	for i := range 30 {
		check := fmt.Sprint("rule ", i%6)
		text := "TestX seed=3 failed\n  check   " + check + "\n  what    " +
			strings.Repeat("much ", 400) + "\n  again   lab replay x.case\n  story   " +
			strings.Repeat("a step\n          ", 50) + "the end"
		failed := tally(fmt.Sprintf("TestWithALongName%02d", i), &runner.Failure{Seed: 3,
			Class: contract.Violation, Check: check, Text: text, Events: i})
		failed.Job.Scenario.Course = i == 0
		v.Tallies = append(v.Tallies, failed)
	}
	var out bytes.Buffer
	v.Print(screen.Plain(&out))
	require.LessOrEqual(t, CountRows(screen.Plain(nil), v.OtherOutput+out.String()), ScreenRows,
		out.String())
	require.Regexp(t, `^FAIL raft/TestWithALongName00: .*\n  check   rule 0\n  what (.*\n)+`+
		` +the end\n  again .*\n  also    TestWithALongName01: check rule 1\n`+
		`(.*\n){3}.* rule 5\n  more    -v prints .*\n`+
		`fails TestWithALongName00: the course checks this, so its tests can fail too\n`+
		`not checked: 1 scenario \(skipped or unfinished\)\n`+
		`FAIL: 60 of 310 seeds failed, in 30 of 31 scenarios\n$`, out.String())
}

func TestMostTellingFailuresFirst(t *testing.T) {
	// The names of the checks would suggest other kinds.
	failure := func(check string, r contract.Failure) *runner.Failure {
		return &runner.Failure{Seed: 1, Class: contract.Violation, Check: check,
			StoredReport: &contract.Report{Failure: r}}
	}
	safety, code := contract.Safety, []contract.Quote{{}}
	odd := failure("odd", contract.Failure{Kind: safety, Code: code})
	odd.UnusualSize = true
	course := tally("TestCourse", failure("calls", contract.Failure{Kind: contract.Cost}))
	course.Job.Scenario.Course = true
	v := Verdict{Tallies: []*runner.Tally{
		tally("TestOdd", odd),
		tally("TestVacuous", failure("not vacuous", contract.Failure{Kind: contract.Setup})),
		tally("TestCost", failure("it is fast", contract.Failure{Kind: contract.Cost})),
		tally("TestLive", failure("operations are answered",
			contract.Failure{Kind: contract.Liveness, Code: code})),
		tally("TestStalled", failure("c", contract.Failure{Kind: safety, Stalled: 2})),
		tally("TestCalm", failure("only a complete log is elected",
			contract.Failure{Kind: safety})),
		tally("TestQuoted", failure("a", contract.Failure{Kind: safety, Code: code, Stalled: 9})),
		tally("TestDied", &runner.Failure{Seed: 1,
			Text: "TestX: it died\npanic: x\nyour.code/raft.f()\n\t/a/raft.go:7 +0x2"}),
		course,
	}}
	var out bytes.Buffer
	v.Print(screen.Plain(&out))
	var order []string
	for line := range strings.Lines(out.String()) {
		if rest, ok := strings.CutPrefix(line, "FAIL raft/Test"); ok {
			name, _, _ := strings.Cut(rest, ":")
			order = append(order, name)
		}
	}
	require.Equal(t, []string{"Course", "Died", "Quoted", "Calm", "Stalled", "Live", "Cost",
		"Vacuous", "Odd"}, order)
}

func TestSeedsThatCouldNotBeTried(t *testing.T) {
	some, all := tally("TestSome", nil), tally("TestAll", nil)
	some.VacuousSeeds, all.VacuousSeeds, all.VacuousReason = 3, 10, "nobody voted"
	var out bytes.Buffer
	v := Verdict{Tallies: []*runner.Tally{some, all}}
	v.Print(screen.Plain(&out))
	require.Regexp(t, `TestSome +ok `, out.String())
	require.Regexp(t, `TestAll +not tried `, out.String())
	require.Contains(t, out.String(), "13 seeds could not be tried")
	require.Contains(t, out.String(), "\nnot tried TestAll: nobody voted\n")
	require.Contains(t, out.String(), "\nincomplete: no failure in 7 seeds of 2 scenarios, "+
		"and 13 not tried; 1 scenario could not check this code; ")
	require.Error(t, v.Err())
	v.Tallies = []*runner.Tally{some}
	require.Regexp(t, "^ok: 7 seeds of 1 scenario, and 3 not tried; ",
		v.summary(screen.Plain(&out)))
	require.NoError(t, v.Err())
	v.Tallies = []*runner.Tally{all}
	require.Regexp(t, "^no verdict: 0 seeds", v.summary(screen.Plain(&out)))
	require.Error(t, v.Err())

	v = Verdict{Tallies: []*runner.Tally{some}, Processes: ProcessesFail}
	require.Regexp(t, "^FAIL: .*; mr fails as real processes; ", v.summary(screen.Plain(&out)))
	require.Equal(t, command.Exit(command.Failure), v.Err())
}

func TestPassWithoutTheRaceDetectorSaysSo(t *testing.T) {
	passed := []*runner.Tally{tally("TestA", nil)}
	for v, want := range map[*Verdict]bool{
		{Tallies: passed, IsUserCode: true}:             true,
		{Tallies: passed, IsUserCode: true, Race: true}: false,
		{Tallies: passed}:                               false,
	} {
		var out bytes.Buffer
		v.Print(screen.Plain(&out))
		require.Equal(t, want, strings.Contains(out.String(), RaceReminder(screen.Plain(nil))),
			out.String())
	}
}

func TestInterruptedVerdict(t *testing.T) {
	half := tally("TestHalf", nil)
	half.Done = 5
	none := tally("TestNone", nil)
	none.Done = 0
	v := Verdict{Elapsed: time.Second, Interrupted: true, Tallies: []*runner.Tally{half, none},
		Skipped: []testbin.Skip{{Scenario: "TestX", Reason: "because"}}}
	var out bytes.Buffer
	v.Print(screen.Plain(&out))
	require.Regexp(t, `TestHalf +ok so far +5/10`, out.String())
	require.NotContains(t, out.String(), "TestNone")
	require.Contains(t, out.String(), "\n1 scenario did not run\n")
	require.Contains(t, out.String(), "skipped TestX: because\n")
	require.Contains(t, out.String(), "\nok so far, interrupted: 5 seeds of 2 scenarios;")
	require.False(t, v.Failed())
}

func TestByReason(t *testing.T) {
	require.Equal(t, []string{"3 scenarios: a stub: x", "B: other"},
		SummarizeSkips([]testbin.Skip{{Scenario: "A", Reason: "a stub: x"},
			{Scenario: "B", Reason: "other"},
			{Scenario: "C", Reason: "a stub: x"}, {Scenario: "D", Reason: "a stub: x"}}))
}

func TestVerdictNamesWhatDidNotRunOrWasNotChecked(t *testing.T) {
	passed := tally("TestGood", nil)
	passed.Counters = map[string]int64{"one owner: can't tell": 2}
	v := Verdict{Short: true, Tallies: []*runner.Tally{passed}}
	for _, name := range []string{"TestA", "TestB", "TestC"} {
		v.Skipped = append(v.Skipped, testbin.Skip{Scenario: name, Reason: testbin.NoTest})
	}
	printed := func() string {
		var out bytes.Buffer
		v.Print(screen.Plain(&out))
		return out.String()
	}
	require.Contains(t, printed(), "skips itself: TestA TestB TestC\n")
	require.Contains(t, printed(), "ok: 10 seeds of 1 scenario, and 3 scenarios not run;")
	require.Contains(t, printed(), "not checked: that a shard has one owner")
	passed.Counters["owners checked"], passed.Counters["executed once: can't tell"] = 1, 1
	require.NotContains(t, printed(), "not checked", "as with any correct store")

	for _, rule := range []string{"x", "y"} {
		v.Tallies = append(v.Tallies, tally("TestBad"+rule,
			&runner.Failure{Class: contract.Violation, Check: rule}))
	}
	require.Contains(t, printed(), "skips itself: TestA TestB TestC\n")
	passed.Counters[contract.Unread+"votes"], passed.Counters["saved snapshots: can't tell"] = 1, 1
	require.Regexp(t, `\nnot checked: 3 scenarios .*, some rules `, printed(), "in a red run")
	require.Contains(t, details(t, &v), "not checked: the rules about votes.")
	require.Contains(t, details(t, &v), "not checked: that the saved log fits")
}

// details returns the file to which a short verdict refers.
func details(t *testing.T, v *Verdict) string {
	v.SaveDetails(screen.Plain(nil), t.TempDir())
	require.Contains(t, printed(*v), "  more    "+v.detailsFile)
	text, err := os.ReadFile(v.detailsFile)
	require.NoError(t, err)
	return string(text)
}

func TestOptionalScenariosShareOneLine(t *testing.T) {
	v := Verdict{Short: true, IsUserCode: true, Tallies: []*runner.Tally{tally("TestGood", nil)},
		Skipped: []testbin.Skip{{Scenario: "TestX", Reason: "no pre-vote", IsOptional: true}}}
	require.Contains(t, printed(v), "skipped 1 scenario for optional features")
	require.NotContains(t, printed(v), "pre-vote")
	v.Short = false
	require.Contains(t, printed(v), "skipped TestX: no pre-vote")
}

func TestAGistKeepsTheLinesOfItsObservationApart(t *testing.T) {
	f := &runner.Failure{StoredReport: &contract.Report{Failure: contract.Failure{
		What: contract.Verbatim("Done is false\nat 1s, a exits:\n  boom")}}}
	require.Equal(t, "Done is false; at 1s, a exits: boom",
		oneLineDescription(screen.Plain(nil), f))
}

// A scenario's seeds may fail for different bugs, and the best report need not be the first.
func TestALaterSeedWithAnotherSymptomIsReported(t *testing.T) {
	sums := func(seed int64, check, what string) runner.Sums {
		r := &contract.Report{Failure: contract.Failure{Check: check, Kind: contract.Safety,
			What: contract.Verbatim(what)}}
		return runner.Sums{Done: 1, Failed: 1,
			FirstFailure: &runner.Failure{Seed: seed, Check: check,
				Class: contract.Violation, StoredReport: r,
				Command: fmt.Sprint("lab run -seed ", seed)}}
	}
	seeds := []runner.Sums{sums(1, "agreement", "a"), sums(2, "agreement", "b"),
		sums(3, "no panic", "boom\nyour.code/raft.f()\n\t/a/raft.go:7 +0x2")}
	for range 2 { // in any order of arrival
		failed := runner.NewTally(tally("TestA", nil).Job)
		for _, s := range seeds {
			failed.Add(s)
		}
		slices.Reverse(seeds)
		failed.FirstFailure.Headline, failed.FirstFailure.Impact = "nothing was agreed",
			"A write can be lost."
		var b bytes.Buffer
		out := screen.Plain(&b)
		out.Lab, out.Words = "./lab", contract.Translation{"again": "重现"}
		v := Verdict{Short: true, Tallies: []*runner.Tally{failed},
			Changes: Changes{Fixed: []string{"x", "y"}, StillFailing: []string{"z"}}}
		v.Print(out)
		require.Contains(t, b.String(), `FAIL raft/TestA: 1 of 3 seeds failed like seed 3
  check   no panic
  what    boom
            raft.go:7  raft.f
  重现    ./lab run -seed 3
  also    TestA: nothing was agreed
  more    -v prints all scenarios and whole reports.
fixed since the last run: x; y
`)
		require.Contains(t, details(t, &v), "still red: z\n")
	}
}

func TestOneActIsOneCauseAndNoRuleIsHidden(t *testing.T) {
	v := Verdict{Short: true}
	for i, f := range []struct {
		rule string
		line int
	}{{"a", 7}, {"b", 7}, {"a", 7}, {"a", 9}} {
		code := []contract.Quote{{Lines: []contract.SourceLine{
			{File: "raft.go", Line: f.line, Func: "commit"}}}}
		v.Tallies = append(v.Tallies, tally(fmt.Sprint("Test", i), &runner.Failure{Check: f.rule,
			Duplicates: i, StoredReport: &contract.Report{Failure: contract.Failure{Code: code}}}))
	}
	require.Contains(t, printed(v),
		"\n  also    Test3: check a (raft.go:9 commit)\n          Test1: check b\n  more ")
	reports, _, _ := strings.Cut(details(t, &v), "\nscenario ")
	require.Equal(t, []string{"Test0", "Test2", "Test1", "Test3"},
		regexp.MustCompile(`Test\d`).FindAllString(reports, -1))
	require.Contains(t, reports, "3 seeds with the same check and place in the code: Test2")
}

func TestAddedChecksAndAddedScenariosShareAVerdict(t *testing.T) {
	ours := tally("TestOurs", &runner.Failure{Check: "a"})
	course := tally("Test2A", &runner.Failure{Check: "a"})
	course.Job.Scenario.Course, course.Counters = true, map[string]int64{contract.BeyondCourse: 2}
	var out bytes.Buffer
	(&Verdict{Tallies: []*runner.Tally{ours, course}}).printCourseResults(screen.Plain(&out))
	require.Contains(t, out.String(), "fails TestOurs, Test2A: the course has no such check, and ")
}

func TestACheckThatFailsOnlyAfterAnotherIsListed(t *testing.T) {
	failed := runner.NewTally(tally("TestA", nil).Job)
	for seed, then := range []*contract.Failure{nil, {Check: "no panic"}} {
		failed.Add(runner.Sums{Done: 1, Failed: 1, FirstFailure: &runner.Failure{Seed: int64(seed),
			Check:        "a",
			StoredReport: &contract.Report{Failure: contract.Failure{Check: "a"}, Then: then}}})
	}
	for short, want := range map[bool]string{true: "fails: no panic", false: "then    no panic"} {
		var out bytes.Buffer
		(&Verdict{Short: short, Tallies: []*runner.Tally{failed}}).Print(screen.Plain(&out))
		require.Contains(t, out.String(), want)
	}
}

func TestCourseIsNotPassedWhileOneOfItsTestsIsUndecided(t *testing.T) {
	passed, stopped := tally("Test2A", nil), tally("Test2B", nil)
	passed.Job.Scenario.Course, stopped.Job.Scenario.Course = true, true
	stopped.Done = 1
	out := printed(Verdict{Tallies: []*runner.Tally{passed, stopped,
		tally("TestOurs", &runner.Failure{Check: "a"})}})
	require.Contains(t, out, "tests of the course that were stopped early: Test2B\n")
	require.NotContains(t, out, "would pass")

	v := Verdict{Short: true, Tallies: []*runner.Tally{
		tally("TestOurs", &runner.Failure{Check: "a"}), passed, stopped}}
	require.Contains(t, printed(v), "its tests were not run to their end\n")
	v.Tallies = v.Tallies[:2]
	require.Contains(t, printed(v), "its tests that ran (1) would pass\n")
}

func TestFailureWithoutAPlaceIsNoSecondCause(t *testing.T) {
	code := []contract.Quote{{Lines: []contract.SourceLine{{File: "raft.go", Line: 7, Func: "f"}}}}
	v := Verdict{Short: true, Tallies: []*runner.Tally{
		tally("TestA", &runner.Failure{Check: "a",
			StoredReport: &contract.Report{Failure: contract.Failure{Code: code}}}),
		tally("TestB", &runner.Failure{Check: "a"}), tally("TestC", &runner.Failure{Check: "c"})}}
	require.Contains(t, rows(v), "|also|TestC: check c\n|more|")
	v.Short = false
	require.Contains(t, printed(v), "but perhaps another cause: TestB")
}
