package labtest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// sometimes is a suite whose runs differ, though their seed is the same: of those that come after
// the first, every third fails.
func sometimes() *Suite {
	runs := 0
	run := func(w *sim.World) {
		addEchoes(w, 1)
		w.Sleep(time.Second)
		if runs++; runs%3 == 1 {
			w.Violate("luck", "", "out of it")
		}
		w.Sleep(time.Second)
	}
	return &Suite{Name: "kit", MayDiffer: true, Scenarios: []Scenario{
		{Name: "TestSometimes", Limit: time.Minute, Run: run},
	}}
}

// When two runs of a seed may differ, the trace and the story are of one that failed.
func TestFailureThatDoesNotAlwaysComeBack(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("LAB_TRACES", dir)
	s := sometimes()
	r := &runner{t: t, suite: s, scenario: s.Scenarios[0], seed: 1}
	res := r.run(false)
	require.False(t, res.OK)
	require.NotContains(t, res.Failure, "second run")
	traced, err := os.ReadFile(filepath.Join(dir, "kit-TestSometimes-seed1.jsonl"))
	require.NoError(t, err)
	require.Contains(t, string(traced), "out of it")

	story, _ := r.story(&shrink.Case{Suite: "kit", Scenario: "TestSometimes", Seed: 1,
		Check: "luck"}, "")
	require.Contains(t, story[strings.LastIndexByte(story, '\n')+1:], "BROKEN")
	story, _ = r.story(&shrink.Case{Suite: "kit", Scenario: "TestSometimes", Seed: 1,
		Check: "another"}, "")
	require.NotEmpty(t, story)
}

// When the second run of a seed freezes, that is what is said, and not that its digest is empty.
func TestSecondRunThatFreezes(t *testing.T) {
	t.Setenv("LAB_TRACES", t.TempDir())
	for failing, told := range map[bool]string{
		false: "virtual time goes on", true: "virtual time stopped",
	} {
		runs := 0
		sc := Scenario{Name: t.Name(), Limit: time.Hour, Run: func(w *sim.World) {
			if runs++; runs == 2 {
				freeze(w)
			}
			if w.Sleep(time.Second); failing {
				w.Violate("luck", "", "out of it")
			}
		}}
		r := &runner{t: t, suite: &Suite{Name: "kit"}, seed: 1, scenario: sc}
		res := r.run(true)
		require.False(t, res.OK)
		require.Contains(t, res.Failure, told)
		require.NotContains(t, res.Failure, "digests")
	}
}

// A rule beyond the course breaks at the second of three faults, and a check of the course later.
func TestReportBeginsWithTheFirstBrokenRule(t *testing.T) {
	t.Setenv("LAB_TRACES", t.TempDir())
	sc := Scenario{Name: "TestTwo", Course: true, Limit: time.Hour, Run: func(w *sim.World) {
		newToy(w, 3)
		w.OnEvent(func(e sim.Event) {
			if e.Kind == "pause" && e.Node == "toy/1" {
				w.FailBeyond(sim.Check{Name: "the rule", Paper: "§1"}, "it broke")
			}
		})
		for i := range 3 {
			w.Inject(fault.Schedule{{At: time.Duration(i+1) * time.Second, For: time.Second,
				Kind: "pause", Nodes: []string{fmt.Sprint("toy/", i)}}})
		}
		w.Sleep(5 * time.Second)
		w.Violate("the course's check", "§2", "it failed")
	}}
	s := &Suite{Name: "toy", Foreign: true}
	r := &runner{t: t, suite: s, scenario: sc, seed: 1}
	res := r.run(false)
	const beginning = "toy/TestTwo seed=1 failed\n  check   the rule\n  what    it broke\n" +
		"  then    the course's check: "
	require.Contains(t, res.Failure, beginning+"it failed\n  paper   §1\n  when    2.000s")
	story, _ := r.story(&shrink.Case{Plan: sim.Plan{Faults: res.outcome.Injected}}, "")
	require.Regexp(t, `(?s)2.000s  BROKEN +the rule, but.*3.000s.*BROKEN +the course`, story)

	shrunk := r.shrink(res)
	require.NotNil(t, shrunk)
	res.useShrunkReport(r, shrunk)
	require.Contains(t, res.Failure, beginning+"(in the whole run) it failed\n")
	require.Equal(t, "the course's check", res.Check, "which decides about the points")
	require.Len(t, shrunk.Case.Faults, 1)
	require.Contains(t, s.runCase(t, sc, shrunk.Case, "x").Failure, "\n  check   the rule\n")
}

func TestReportQuotesTheLinesThatATracedRunKnows(t *testing.T) {
	v := newViolation(sim.Check{Name: "b", Kind: contract.Safety}, contract.Say("later"))
	v.Earlier = newViolation(sim.Check{Name: "a", Kind: contract.Safety}, contract.Say("so"))
	quoting := func(check, code string, earlier *sim.Violation) *sim.Violation {
		return &sim.Violation{Check: check, Earlier: earlier,
			Failure: contract.Failure{Code: []contract.Quote{{Heading: contract.Verbatim(code)}}}}
	}
	copyTracedDetails(v, quoting("b", "x.go:9  y()", quoting("a", "x.go:1  x()", nil)))
	copyTracedDetails(v, quoting("another check", "x.go:5  z()", nil))
	require.Equal(t, `run failed
  check   a
  what    so
  code    x.go:1  x()
  then    b: later
  later   x.go:9  y()
`, newFullReport("run", v, evidence{}).In(nil))
}

func TestAgainIsOfTheRun(t *testing.T) {
	defer func(before string) { *flags.reproCommand = before }(*flags.reproCommand)
	*flags.reproCommand = "lab run x/{scenario} -seed {seed}"
	r := &runner{t: t, scenario: Scenario{Name: "TestSometimes"}, seed: 7}
	require.Equal(t, "lab run x/TestSometimes -seed 7", reproCommand(r))
}

func TestASuiteThatTellsOfFaultsItself(t *testing.T) {
	r := &runner{suite: &Suite{TellsFaults: true}}
	s := r.newStory(true)
	for _, e := range []sim.Event{
		{At: 1e9, Kind: "began", Text: "1s pause a"},
		{At: 1e9, Kind: "pause", Node: "a"},
		{At: 1e9, Kind: trace.Shown, Node: "a", Text: trace.Steered, State: "freezes"},
		{At: 2e9, Kind: trace.Shown, Node: "b", Text: trace.Printed, State: "debugging"},
		{At: 4e9, Kind: trace.Shown, Node: "b", Text: trace.Steered, State: "says Done"},
		{At: 4e9, N: 3e9, Kind: trace.Shown, Node: "a", Text: trace.Steered, State: "empties"},
		{At: 4e9, N: 1e9, Kind: trace.Shown, Node: "a", Text: trace.Steered, State: "opens"},
	} {
		s.addEvent(e)
	}
	story := endStory(s, &result{violation: &sim.Violation{At: 4e9, Check: "rule"}}).Text(nil)
	require.Equal(t, "1.000s a opens 1.000s a freezes 3.000s a empties "+
		"4.000s b says Done 4.000s BROKEN rule", strings.Join(strings.Fields(story), " "))
}

func TestSuchASuiteHasAStoryWithoutShrinking(t *testing.T) {
	t.Setenv("LAB_TRACES", t.TempDir())
	sc := Scenario{Name: "TestTold", Limit: time.Hour, Run: func(w *sim.World) {
		newToy(w, 1)
		w.Sleep(time.Second)
		w.Record(sim.Event{Kind: trace.Shown, Node: "a", Text: trace.Steered, State: "freezes"})
		w.Violate("rule", "", "it broke")
	}}
	res := (&runner{t: t, suite: &Suite{Name: "toy", TellsFaults: true}, scenario: sc}).run(false)
	require.Regexp(t, `story +1.000s +a +freezes\n.*BROKEN +rule`, res.Failure)
	require.NotContains(t, res.Failure, "\n  events ")
}

func TestStoryKeepsTheLastMishapsOfTheBlamedOperation(t *testing.T) {
	s := newStory(func(e sim.Event) string { return e.Text }, false)
	for n := range uint64(50) {
		s.addEvent(sim.Event{Kind: "invoke", Node: "client/1", N: n, State: "put"})
		for try := range 5 {
			s.addEvent(sim.Event{Kind: "failed", Node: "client/1",
				Text: fmt.Sprint("loses ", try)})
		}
		s.addEvent(sim.Event{Kind: "return", Node: "client/1", N: n, State: n})
	}
	res := &result{violation: &sim.Violation{Blamed: []*linear.Operation{{Client: 1, N: 3}}}}
	require.Regexp(t,
		`calls put\n +\(3 lines left out\)\n>.* loses 3\n>.* loses 4\n>.* returns from put with 3`,
		endStory(s, res).Text(nil))
}

func TestStoryKeepsTheBlamedOperation(t *testing.T) {
	for _, played := range []bool{false, true} {
		s := newStory(nil, played)
		for n := range uint64(50) {
			at, request := time.Duration(n)*time.Second, fmt.Sprint("put ", n)
			if played {
				s.addEvent(sim.Event{At: at, Kind: "asked", Node: "client/1", Text: request})
			}
			s.addEvent(sim.Event{At: at, Kind: "invoke", Node: "client/1", N: n, State: request})
			s.addEvent(sim.Event{At: at, Kind: "return", Node: "client/1", N: n, State: n})
		}
		res := &result{violation: &sim.Violation{At: time.Minute, Check: "rule",
			Blamed: []*linear.Operation{{Client: 1, N: 3}}}}
		require.Regexp(t, `^ +\(6 lines left out\)\n`+
			`>  3.000s  client/1 calls (put 3|Put\(3\))\n`+
			`>  3.000s  client/1 returns from put 3 with 3\n`+
			` +\(63 lines left out\)\n[^>]+$`, endStory(s, res).Text(nil))
		require.NotContains(t, s.reportField(res, len(s.lines)).Text(nil), "left out")
	}
}

func TestReplayHasAnUnabridgedStory(t *testing.T) {
	sc := Scenario{Name: "TestLong", Run: func(w *sim.World) {
		for i := range 2 * trace.Screenful {
			w.Annotate("a", "step %d.", i)
			w.Sleep(time.Millisecond)
		}
		w.Violate("rule", "", "it broke")
	}}
	s := &Suite{Name: "kit", Scenarios: []Scenario{sc}}
	res := s.runCase(t, sc, &shrink.Case{Seed: 1, Check: "rule"}, "x")
	require.Contains(t, res.Replayed, "lines left out")
	whole := contract.Field{Lines: res.WholeStory}.Text(nil)
	require.NotContains(t, whole, "left out")
	require.Regexp(t, `(?s)step 0\..*BROKEN`, whole)
}

// story runs a case, and returns its story and its result.
func (r *runner) story(c *shrink.Case, traceDir string) (string, *result) {
	s, res := r.runWithTimeline(c, traceDir)
	return s.screenful(res).Text(nil), res
}
