package steps

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/lastrun"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/run/testbin/fakebin"
)

func TestMain(m *testing.M) { fakebin.Main(m) }

var assignment = []skeleton.Part{
	{Name: "2A", DisplayName: "3A", Title: "Votes", Steps: []skeleton.Step{
		{Number: 1, Title: "Elect", Tests: []string{"TestOne2A"}},
		{Number: 2, Title: "Replace", Tests: []string{"TestTwo*"},
			Commands: []string{"lab run x"}},
		{Number: 3, Title: "Go on", NeedsWholePart: true}}},
	{Name: "2B", DisplayName: "3B", Title: "Log",
		Steps: []skeleton.Step{{Number: 1, NeedsWholePart: true}}},
	{Name: "networks", DisplayName: "networks", Title: "Networks", Steps: []skeleton.Step{
		{Number: 1, Title: "Be heard", Tests: []string{"TestStar"}, NeedsWholePart: true}}},
}

// follow runs the assignment on a fake suite, in which change has altered the scenarios and some
// fail. It returns the scenarios that the report gets, and the printed progress.
func follow(t *testing.T, change func(*testbin.Scenario),
	failing ...string) (reported, text string) {
	return resume(t, Memory{FailedSeed: func(runner.Job) int64 { return 0 }}, change, failing...)
}

// resume is follow after an earlier run.
func resume(t *testing.T, last Memory, change func(*testbin.Scenario),
	failing ...string) (reported, text string) {
	var scenarios []testbin.Scenario
	for name := range strings.FieldsSeq("TestStar TestLog2B TestThree2A TestTwo2A TestOne2A") {
		sc := testbin.Scenario{Suite: "raft", Name: name, Test: name}
		sc.About.Log = !strings.HasSuffix(name, "2A")
		change(&sc)
		scenarios = append(scenarios, sc)
	}
	fake := fakebin.Plan{Scenarios: scenarios, Fail: map[string][]int64{}}
	for _, name := range failing {
		fake.Fail[name] = []int64{1}
	}
	var plan []runner.Job
	for _, sc := range scenarios {
		if sc.Skip == "" {
			plan = append(plan,
				runner.Job{Binary: fakebin.Binary(t, fake), Scenario: sc, FirstSeed: 1, Seeds: 1})
		}
	}
	p := New(assignment, scenarios)
	ours := func(j runner.Job) bool { return j.Scenario.Suite == "raft" }
	tallies, err := p.Run(t.Context(), p.Plan(plan, ours), ours, last, runner.Options{})
	require.NoError(t, err)
	for _, tally := range tallies {
		reported += " " + tally.Job.Scenario.Name
		for _, piece := range tally.Job.Binary.DisabledFeatures {
			reported += "-" + string(piece)
		}
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("README.md",
		[]byte("#### Step 2: Replace\n## Part 3A: Votes\r\n#### Step 2: `Replace`\r\n"+
			"## Part networks: Networks\n#### Step 1: Be heard\n"), 0o644))
	var out strings.Builder
	if p.firstStepIn(failed) != nil {
		p.PrintBrief(screen.Plain(&out), Module{AssignmentFile: "README.md"})
	}
	p.Print(screen.Screen{Writer: &out, Lab: "go tool lab"},
		Module{Lab: "raft1", AssignmentFile: "README.md", SupportsCompare: true})
	return strings.TrimSpace(reported), out.String()
}

func greenBefore(position int) lastrun.Steps {
	return lastrun.Steps{Position: position, Green: []int{0, 1, 2, 3, 4}[:position]}
}

func written(*testbin.Scenario) {}

func withoutLog(sc *testbin.Scenario) {
	if sc.About.Log {
		sc.Skip, sc.Cause = "no log", contract.Unwritten
	}
}

func TestReportEndsWithTheEarliestRedStep(t *testing.T) {
	reported, text := follow(t, written, "TestTwo2A", "TestThree2A", "TestLog2B")
	require.Equal(t, "TestOne2A-log TestTwo2A-log", reported)
	require.Equal(t, `Green: 3A (step 1)   Red: 3A (step 2)
Next: part 3A, step 2 of 3: Replace
  read  README.md:3

Green: 3A (step 1)
Red: 3A (step 2)
Still to come: 3A (step 3), 3B, networks
Next: part 3A, step 2 of 3: Replace
  read  README.md:3
  test  go tool lab run x
  then  go tool lab run
`, text)
}

func TestRunBeginsWhereTheLastOneEnded(t *testing.T) {
	last := Memory{Steps: greenBefore(3), FailedSeed: func(job runner.Job) int64 {
		if job.Scenario.Name == "TestLog2B" {
			return 1
		}
		return 0
	}}
	reported, text := resume(t, last, written, "TestOne2A", "TestLog2B")
	require.Equal(t, "TestLog2B", reported)
	require.Contains(t, text, "Green last time: 3A   Red: 3B\n")

	_, text = resume(t, Memory{Steps: greenBefore(1), FailedSeed: last.FailedSeed}, written,
		"TestOne2A")
	require.Contains(t, text, "Green: 3A (step 2)   Red: 3A (step 1)\n")

	partly := last
	partly.Green = []int{0}
	_, text = resume(t, partly, written, "TestLog2B")
	require.Contains(t, text, "Green last time: 3A (step 1)   Red: 3B\n")

	_, text = resume(t, last, written)
	require.Contains(t, text, "All parts are green.")

	_, text = resume(t, last, withoutLog)
	require.Contains(t, text, "Green: 3A\nStill to come: 3B, networks\n")
}

func TestFinishedModuleTriesOneSeedOfEverythingFirst(t *testing.T) {
	reported, text := resume(t, Memory{Steps: greenBefore(5)}, written, "TestLog2B")
	require.Equal(t, "TestLog2B", reported)
	require.Contains(t, text, "Green last time: 3A, networks   Red: 3B\n")

	_, text = resume(t, Memory{Steps: greenBefore(5)}, written)
	require.Contains(t, text, "All parts are green.")
}

func TestGreenPartNamesTheNext(t *testing.T) {
	reported, text := follow(t, withoutLog)
	require.Equal(t, "TestOne2A-log TestTwo2A-log TestThree2A-log", reported)
	require.Contains(t, text, "Green: 3A\nStill to come: 3B, networks\nNext: part 3B, step 1 of 1")
	require.Contains(t, text, "README.md lacks this step")
	require.Contains(t, text, "Read each one up to step 3 of part 3A.")
}

func TestPartRunsAllThatItIsEnoughFor(t *testing.T) {
	aboutElections := func(sc *testbin.Scenario) {
		if sc.Name == "TestStar" {
			sc.About.Log, sc.Enough = false, "2A"
		}
	}
	reported, _ := follow(t, aboutElections)
	require.Equal(t, "TestOne2A-log TestTwo2A-log TestStar-log TestThree2A-log "+
		"TestStar TestLog2B TestThree2A TestTwo2A TestOne2A", reported)

	_, text := follow(t, aboutElections, "TestStar")
	require.Contains(t, text, "Next: part 3A, step 3 of 3: Go on\n")
	require.Contains(t, text, "  read  README.md:5, about TestStar\n")
}

func TestStepToReadFollowsTheReport(t *testing.T) {
	names := []string{"TestUnnamed", "TestSecond", "TestThird"}
	p := New([]skeleton.Part{{Steps: []skeleton.Step{{NeedsWholePart: true},
		{Number: 2, Tests: names[1:2]}, {Number: 3, Tests: names[2:]}}}}, nil)
	// The report begins with the shortest run.
	for want, events := range map[int][]int{2: {3, 1, 2}, 3: {1, 3, 2}} {
		red := p.steps[0]
		red.tallies = nil
		for i, name := range names {
			red.tallies = append(red.tallies, &runner.Tally{
				Job:  runner.Job{Scenario: testbin.Scenario{Name: name, Test: name}},
				Sums: runner.Sums{FirstFailure: &runner.Failure{Check: "c", Events: events[i]}}})
		}
		named, test := p.findStepAboutFailure(red)
		require.Equal(t, want, named.Number)
		require.Equal(t, names[want-1], test)
	}
}

func TestPartThatDidNotRunIsNotGreen(t *testing.T) {
	_, text := follow(t, func(sc *testbin.Scenario) {
		if sc.Name == "TestStar" || sc.Name == "TestThree2A" {
			sc.Skip, sc.Cause, sc.Course = "unable", contract.NoAbility, sc.Name != "TestStar"
		}
	})
	require.Contains(t, text,
		"Green: 3A (steps 1-2), 3B\nCould not be tested: 3A (step 3), networks\nNext: part 3A")
}

func TestOtherSuitesDoNotWaitForUnwrittenParts(t *testing.T) {
	reported, _ := follow(t, func(sc *testbin.Scenario) {
		if sc.Name == "TestStar" {
			sc.Suite = "kvraft"
		} else {
			withoutLog(sc)
		}
	}, "TestStar")
	require.Equal(t, "TestOne2A-log TestTwo2A-log TestThree2A-log TestStar", reported)
}

func TestStepWithATestThatTriedNothingIsNotGreen(t *testing.T) {
	scenarios := []testbin.Scenario{{Test: "TestA"}, {Test: "TestB"}, {Test: "TestC"}}
	p := New([]skeleton.Part{{Steps: []skeleton.Step{{Tests: []string{"TestA", "Test[BC]"}}}}},
		scenarios)
	for untried, want := range []state{passed, passed, inconclusive} { // of TestB's two seeds
		var tallies []*runner.Tally
		for _, sc := range scenarios {
			tallies = append(tallies, &runner.Tally{Job: runner.Job{Scenario: sc, Seeds: 2},
				Sums: runner.Sums{Done: 2}})
		}
		tallies[1].VacuousSeeds = untried
		require.Equal(t, want, p.evaluateStep(0, tallies))
	}
}

func TestAllGreenNamesTheComparisonAndTheNextLab(t *testing.T) {
	_, text := follow(t, written)
	require.Contains(t, text, "Green: 3A, 3B, networks\nAll parts are green.")
	require.Contains(t, text, ": lab run -compare\n", "go tool lab has no solutions")
	require.Contains(t, text, ": lab new rsm ")
}

func TestUntouched(t *testing.T) {
	for _, lab := range skeleton.Labs() {
		dir := filepath.Join(t.TempDir(), lab)
		require.NoError(t, skeleton.Write(lab, dir, "../../../../.."))
		require.True(t, Untouched(dir, lab), lab)
		require.Equal(t, lab != "pow", slices.Contains(skeleton.Labs(), syllabus.Of(lab).Next),
			lab)

		more := filepath.Join(dir, "more")
		require.NoError(t, os.Mkdir(more, 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(more, "a.go"), []byte("package a"), 0o644))
		require.False(t, Untouched(dir, lab), lab)
		require.NoError(t, os.RemoveAll(more))

		files, _ := filepath.Glob(filepath.Join(dir, "*.go"))
		files = slices.DeleteFunc(files,
			func(name string) bool { return strings.HasSuffix(name, "_test.go") })
		text, err := os.ReadFile(files[0])
		require.NoError(t, err)
		for addition, untouched := range map[string]bool{"// A note.": true, "var x int": false} {
			require.NoError(t, os.WriteFile(files[0], []byte(string(text)+addition), 0o644))
			require.Equal(t, untouched, Untouched(dir, lab), lab)
		}
	}
}

func TestStepWithARelapseIsRed(t *testing.T) {
	p := New(assignment, nil)
	relapsed := new(runner.Tally)
	for _, s := range p.steps {
		s.state = passed
	}
	p.steps[1].tallies = []*runner.Tally{relapsed}
	p.MarkFailed(relapsed)
	require.Same(t, p.steps[1], p.nextStep())
	require.Equal(t, "3A (step 2)", contract.Join(", ", p.describeStepsIn(failed)...).String())
}
