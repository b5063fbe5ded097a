package grader

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/sweep"
	"6.824/main/lab/internal/run/testbin"
)

// lacking returns a TestB that needs an ability, or several for "".
func lacking(ability string) testbin.Scenario {
	return testbin.Scenario{Name: "TestB", Skip: "it can't", Cause: contract.NoAbility,
		Ability: ability}
}

// A student's tester1 decides whether TestShutdown4A can run, but the year whether it counts.
func TestShutdownCountsUntil2025(t *testing.T) {
	scheme, err := grade.Parse(grade.DefaultYAML)
	require.NoError(t, err)
	sc := lacking("stops")
	sc.Name, sc.Course = "TestShutdown4A", true
	part, _ := scheme.PartOf("rsm", sc.Name)
	for year, want := range map[int]grade.Result{2025: grade.Unwritten, 2026: grade.Skipped} {
		a := &attempt{submission: &submission{Grader: &Grader{}}, lab: "rsm", year: year}
		a.Scheme = scheme
		jobs, other := a.planPart(&BuildResult{Scenarios: []testbin.Scenario{sc}}, part)
		require.Empty(t, jobs)
		require.Len(t, other, 1)
		require.Equal(t, want, other[0].Result, year)
	}
}

// Without -year, a student's files decide the year. They must not drop what a teacher has named.
func TestNamedTestCountsInEveryYear(t *testing.T) {
	for _, sc := range []testbin.Scenario{{}, lacking("snapshots")} {
		sc.Name, sc.Course = "TestSnapshotBasic2D", true
		for tests, counts := range map[string]bool{"SnapshotBasic2D": true, `"*2D"`: false} {
			scheme, err := grade.Parse([]byte("raft: [{part: A, tests: [" + tests + "]}]"))
			require.NoError(t, err)
			a := &attempt{submission: &submission{Grader: &Grader{}}, lab: "raft", year: 2020,
				repo: &course.Repo{}}
			a.Scheme = scheme
			jobs, other := a.planPart(&BuildResult{Scenarios: []testbin.Scenario{sc}},
				scheme["raft"][0])
			require.Equal(t, counts, jobs != nil || other[0].Result != grade.Skipped,
				tests+sc.Skip)
		}
	}
}

// Beside a test that passes, one that did not run must leave the points at half, unless it runs
// for nobody.
func TestWhatDidNotRunRaisesNoGrade(t *testing.T) {
	members := lacking("members")
	skipped := func(cause contract.Cause) testbin.Scenario {
		return testbin.Scenario{Name: "TestB", Skip: "a reason", Cause: cause}
	}
	for _, test := range []struct {
		parts             string
		sc                testbin.Scenario
		points, undecided float64
		remark            string
	}{
		{`"*"`, members, 10, 0, ""},
		{"A, B", members, 5, 0, "TestB did not run and earned nothing (-parts names it"},
		{`"*"`, skipped(contract.Unwritten), 5, 0, "TestB did not run and earned nothing"},
		{`"*"`, lacking("disk"), 5, 5, "no grade, you decide: between 5 and 10"},
		{`"*"`, skipped(""), 5, 5, "TestB could not check the code (a reason)"},
		{`"*"`, skipped(contract.NoStalls), 5, 5, "can't make the code's goroutines stall"},
	} {
		c := newClassroom(t)
		c.useParts(test.parts)
		c.submit("ann", "")
		c.plan.Scenarios = append(c.plan.Scenarios, test.sc)
		sheet := c.run().Sheets()[0]
		r := sheet.Reports[0]
		require.Equal(t, [2]float64{test.points, test.undecided},
			[2]float64{r.Points, r.UndecidedPoints})
		require.Contains(t, sheet.Remark(r), test.remark)
		require.Equal(t, test.undecided > 0, r.FormatTotal() == "", test.sc)
		require.Equal(t, test.points == 10, r.SkippedNote(nil) != "", test.sc)
	}
}

func TestRunsThatCheckedTooLittle(t *testing.T) {
	result := func(course bool, s runner.Sums) grade.Result {
		s.Done = 2
		job := runner.Job{Seeds: 2, Scenario: testbin.Scenario{Course: course}}
		return testResult(&runner.Tally{Job: job, Sums: s}, contract.Message{}).Result
	}
	unread := runner.Sums{Counters: map[string]int64{contract.Unread + "votes": 2}}
	require.Equal(t, grade.Unchecked, result(false, unread))
	require.Equal(t, grade.Passed, result(true, unread), "no rule costs it points")
	require.Equal(t, grade.Unchecked, result(true, runner.Sums{VacuousSeeds: 2}))
	require.Equal(t, grade.Passed, result(true, runner.Sums{VacuousSeeds: 1}))
}

func TestNothingHappensBecauseNothingWorks(t *testing.T) {
	settled := func(other grade.Result) grade.Result {
		return (&attempt{}).downgradeResults([]grade.Test{{Result: other},
			{Result: grade.Unchecked, Class: contract.Untried}})[1].Result
	}
	require.Equal(t, grade.Unchecked, settled(grade.Passed))
	require.Equal(t, grade.Unwritten, settled(grade.Failed))
}

func TestMisspeltTestEndsGrading(t *testing.T) {
	c := newClassroom(t)
	c.useParts("A, Relection")
	c.plan.Scenarios = append(c.plan.Scenarios, testbin.Scenario{Name: "TestReElection"})
	c.submit("ann", "")
	entries, done, err := c.OpenClass(t.Context(), filepath.Join(c.dir, "class"),
		sweep.Share{Index: 1, Count: 1}, "")
	require.NoError(t, err)
	book, _, err := c.GradeClass(t.Context(), entries, done, func(int) {})
	require.ErrorContains(t, err, `unknown test "Relection"; did you mean TestReElection?`)
	require.Empty(t, book.Reports)
}

func TestProcessesThatEndEarly(t *testing.T) {
	scheme, err := grade.Parse(grade.DefaultYAML)
	require.NoError(t, err)
	tests := (&attempt{lab: "mr"}).completeProcessResults(
		[]grade.Test{{Name: "wc", Result: grade.Passed}})
	require.Equal(t, 14.29, scheme.Score("ann", "mr", tests, nil).Points)
}

func TestSecretSeeds(t *testing.T) {
	c := newClassroom(t)
	c.submit("ann", "")
	public := c.Settings.String()
	c.Secret = "open sesame"
	first := c.firstSeed("raft", "TestA")
	require.EqualValues(t, 461917231, first, "a teacher can repeat a grade with a later release")
	require.NotEqual(t, first, c.firstSeed("raft", "TestB"))
	require.NotEqual(t, public, c.Settings.String())
	require.NotEqual(t, Settings{Secret: "a"}.String(), Settings{Secret: "b"}.String())
	require.NotContains(t, c.Settings.String(), "sesame")
	c.plan.Fail = map[string][]int64{"TestA": {first}}
	require.Equal(t, first, c.run().Reports[0].Parts[0].Failure.Seed)
}

func TestSearchForRacesCountsOnlyWithARace(t *testing.T) {
	var tally runner.Tally
	tally.Job.Scenario.Races, tally.Job.Seeds, tally.Done = true, 1, 1
	require.Equal(t, grade.Skipped, testResult(&tally, contract.Message{}).Result)
	tally.VacuousSeeds = 1
	require.Equal(t, grade.Skipped, testResult(&tally, contract.Message{}).Result)
	tally.VacuousSeeds, tally.Failed, tally.FirstFailure = 0, 1,
		&runner.Failure{Class: runner.Race}
	require.Equal(t, grade.Failed, testResult(&tally, contract.Message{}).Result)
}
