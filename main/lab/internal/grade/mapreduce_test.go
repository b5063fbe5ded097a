package grade

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
)

func TestPartsOfMapReduceTakeBothNames(t *testing.T) {
	s, err := Parse([]byte(`
mr:
  - {part: words, points: 10, tests: [wc, Indexer]}
  - {part: parallel, points: 10, tests: ["* parallelism"]}
  - {part: rest, points: 10, tests: ["*"]}
  - {part: kills, points: 10, tests: ["Kills*"]}
`))
	require.NoError(t, err)
	for test, want := range map[string]string{
		"TestWc": "words", "wc": "words", "TestIndexer": "words", "indexer": "words",
		"TestMapParallel": "parallel", "TestCrashWorker": "rest", "early exit": "rest",
		"TestKills": "kills", "TestFreezes": "",
	} {
		p, _ := s.PartOf("mr", test)
		require.Equal(t, want, p.Name, test)
	}
}

func TestMapReduceBeyondTheCourseCostsNothing(t *testing.T) {
	s, err := Parse(DefaultYAML)
	require.NoError(t, err)
	r := s.Score("a", "mr", []Test{{Name: "TestWc", Result: Passed},
		{Name: "TestKills", Result: Failed, BeyondCourse: true}}, nil)
	require.Equal(t, 100.0, r.Points)
	require.Equal(t, "TestKills", r.Parts[1].Tests[0].Name)

	before := s.Checksum()
	s["mr"][1].Points = 10
	require.NotEqual(t, before, s.Checksum())
}

func TestMapReduceKeepsItsTestNamesInGrades(t *testing.T) {
	s, err := Parse(DefaultYAML)
	require.NoError(t, err)
	r := s.Score("a", "mr",
		[]Test{{Name: "TestJobCount", Result: Failed, Failed: 1, InCourse: true}},
		map[string]*Failure{"1": {Test: "TestJobCount"}})
	require.Equal(t, "job count", r.Parts[0].Tests[0].Name)
	require.Equal(t, "job count", r.Parts[0].Failure.Test)
	require.Equal(t, []string{"job count"}, r.FailsCourse)
}

func TestSheetHasReportsFromBeforeAPart(t *testing.T) {
	course := PartReport{Part: "1", Points: 100, MaxPoints: 100}
	old := &Report{Submission: "old", Lab: "mr", Points: 100, Parts: []PartReport{course}}
	var text strings.Builder
	Gradebook{Reports: []*Report{old, {Submission: "new", Lab: "mr", Points: 100,
		Parts: []PartReport{course, {Part: "beyond"}}}}}.Print(screen.Plain(&text))
	require.Regexp(t, `points +1 +beyond *\nold +100 +100 +0 *\nnew +100 +100 +0 *\n`,
		text.String())
	require.Len(t, old.Parts, 1, "the stored report has changed")
}
