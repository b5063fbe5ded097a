package grader

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/course"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/testbin"
)

// A student's tester1 decides whether TestShutdown4A can run, but the year whether it counts.
func TestShutdownCountsUntil2025(t *testing.T) {
	scheme, err := grade.Parse(grade.Default)
	require.NoError(t, err)
	sc := testbin.Scenario{Name: "TestShutdown4A", Course: true, Skip: contract.Lacks + `"stops"`}
	part, _ := scheme.Of("rsm", sc.Name)
	for year, want := range map[int]grade.Result{2025: grade.Unwritten, 2026: grade.Skipped} {
		a := &attempt{submission: &submission{Grader: &Grader{}}, lab: "rsm", repo: &course.Repo{}}
		a.Scheme = scheme
		require.NoError(t, a.repo.SetYear(year))
		jobs, other := a.plan(&Built{Scenarios: []testbin.Scenario{sc}}, part)
		require.Empty(t, jobs)
		require.Len(t, other, 1)
		require.Equal(t, want, other[0].Result, year)
	}
}
