package report

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// halfWritten returns the green run of a Raft without snapshots, in a year in which it is lab 3.
func halfWritten() Verdict {
	l := Lab{Binary: testbin.Binary{Path: "raft.test", LabNumber: "3"},
		Scenarios: []testbin.Scenario{
			{Name: "TestElection2A", Course: true},
			{Name: "TestSwarm", Enough: "2A"},
			{Name: "TestPreVote", Enough: "2A", Skip: "no", Cause: contract.NoAbility},
			{Name: "TestAgree2B", Course: true, About: contract.PartSet{Log: true}},
			{Name: "TestPersist2C", Course: true, About: contract.PartSet{Persistence: true}},
			{Name: "TestChurn2C", Course: true, Skip: "even TestElection2A fails"},
			{Name: "TestSnapshot2D", Course: true, About: contract.PartSet{Snapshots: true},
				Skip: "no", Cause: contract.Unwritten},
			{Name: "TestMix"},
		}}
	v := Verdict{IsUserCode: true, Short: true}
	for i := range l.Scenarios {
		sc := &l.Scenarios[i]
		if sc.Suite, sc.Test = "raft", "TestCourse/"+sc.Name; sc.Skip != "" {
			continue
		}
		t := tally(sc.Name, nil)
		if t.Job.Binary, t.Job.Scenario = l.Binary, *sc; !sc.Course {
			t.Counters = map[string]int64{contract.Snapshots.Missed(): 1}
		}
		v.Tallies = append(v.Tallies, t)
	}
	v.Labs = []Lab{l}
	return v
}

func rows(v Verdict) string {
	return regexp.MustCompile(` {2,}`).ReplaceAllString(printed(v), "|")
}

func TestEachPartHasARow(t *testing.T) {
	v := halfWritten()
	require.Contains(t, rows(v), `part|verdict|seeds|scenarios passed|the course's tests
raft
|3A: leader election|ok|20|2 of 2|1 of 1 passed
|3B: log|ok|10|1 of 1|1 of 1 passed
|3C: persistence|in part|10|1 of 2|1 of 2 passed
|3D: log compaction|not written|0|0 of 1|0 of 1 passed
|beyond: what goes wrong in practice|in part|20|0 of 2
Data races`)

	v.Labs[0].Scenarios[2].Cause = contract.NoStalls
	require.Contains(t, rows(v), "|3A: leader election|in part|")

	v.IsAssignment = true
	require.NotContains(t, printed(v), "course")

	v.Tallies = append(v.Tallies, tally("TestOfMyOwn", nil))
	require.Contains(t, rows(v), "\n|TestOfMyOwn|ok|10|")
	require.NotContains(t, printed(v), "TestAgree2B")
}

func TestPartThatTestedNothingIsNotGreen(t *testing.T) {
	for want, change := range map[string]func(*runner.Tally){
		"|not tested|0|0 of 1|0 of 1 passed": func(t *runner.Tally) { t.VacuousSeeds = t.Done },
		"|ok so far|4|0 of 1|0 of 1 passed":  func(t *runner.Tally) { t.Done = 4 },
	} {
		v := halfWritten()
		change(v.Tallies[2])
		require.Contains(t, rows(v), "|3B: log"+want)
	}
}

// A run of one part has only some of the earlier parts' scenarios.
func TestRunOfOnePartClaimsNoOther(t *testing.T) {
	v := halfWritten()
	v.Labs[0].Part, v.Labs[0].Scenarios = "2B", v.Labs[0].Scenarios[:4]
	v.Tallies = v.Tallies[:3]
	v.Tallies[1].Counters = nil
	require.Contains(t, rows(v), "\nraft\n|3B: log|ok|30|3 of 3|1 of 1 passed\nData races")
}

func TestNoPartIsCalledOKInARedRun(t *testing.T) {
	relapsed, asProcesses := halfWritten(), halfWritten()
	relapsed.Changes.Relapses = []Relapse{{Headline: "two leaders",
		ReproCommand: "lab replay x.case"}}
	asProcesses.Processes = ProcessesFail
	require.NotContains(t, rows(relapsed), "|ok|")
	require.NotContains(t, rows(asProcesses), "|ok|")
}

func TestScenarioOfSeveralPartsCountsOnce(t *testing.T) {
	early := tally("TestSwarm", nil)
	early.Job.Binary = early.Job.Binary.WithoutFeatures([]contract.Part{contract.Log,
		contract.Snapshots})
	v := Verdict{Tallies: []*runner.Tally{early, tally("TestSwarm", nil)}}
	v.SetGuided(true)
	require.Regexp(t, ` -without log,snapshots\n\|TestSwarm\|ok\|.*\n\w+\n\|TestSwarm\|`, rows(v))
	require.Equal(t, map[outcome]int{outcomePassed: 1}, v.countScenarios())
	v.Tallies[1].Failed = 1
	require.Equal(t, map[outcome]int{outcomeFailed: 1}, v.countScenarios())
}
