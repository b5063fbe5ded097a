package grade

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/lang/zh"
)

func TestGradeIsPrintedInChineseAndStoredInEnglish(t *testing.T) {
	tests := []Test{
		{Name: "Test2A", InCourse: true, Result: Failed, Seeds: 2, Failed: 2,
			Class: contract.Leak},
		{Name: "Flaky2A", Result: Flaky, Seeds: 2, Failed: 1, Class: contract.Violation},
		{Name: "Test2B"}, {Name: "TestReads"}}
	tests[2].SetResult(Blocked, NotRunPrefix+"nothing of part %s works", "2A")
	tests[3].SetResult(Skipped, BeyondAPI)
	r := defaultScheme().Score("./.", "raft", tests, nil)
	r.Year = 2021

	var text strings.Builder
	out := screen.Plain(&text)
	out.Words = zh.For(words.Chinese)
	r.Print(out)
	require.Contains(t, text.String(), "没有运行，因为 2A 部分完全不能工作")
	names := strings.NewReplacer("Test2A", "", "Flaky2A", "", "Test2B", "", "TestReads", "",
		"raft", "", "networks", "", "beyond", "", "lab grade", "", "lab run", "", "goroutine", "")
	require.NotRegexp(t, "[a-z]{2}", names.Replace(text.String()))

	stored, err := json.Marshal(r)
	require.NoError(t, err)
	require.Contains(t, string(stored), `"why":"not run, since nothing of part 2A works"`)
	require.NotRegexp(t, `\p{Han}`, string(stored))
}

func TestEveryDefaultPartHasItsChinese(t *testing.T) {
	for lab, parts := range defaultScheme() {
		for _, p := range parts {
			if p.Description != "MapReduce" {
				require.NotEqual(t, p.Description, zh.For(words.Chinese).Of(p.Description), lab)
			}
		}
	}
}

func TestAssignmentsGradeOmitsTheCourse(t *testing.T) {
	tests := []Test{{Name: "Test2A", InCourse: true, Result: Failed, Seeds: 2, Failed: 2},
		{Name: "TestReads"}}
	tests[1].SetResult(Skipped, BeyondAPI)
	for _, noCourse := range []bool{false, true} {
		r := defaultScheme().Score("./.", "raft", tests, nil)
		r.Year, r.IsOwnAssignment = 2021, noCourse
		var text strings.Builder
		r.Print(screen.Plain(&text))
		for _, said := range []string{"labs of 2021", "the course checks this", BeyondAPI} {
			require.Equal(t, !noCourse, strings.Contains(text.String(), said), text.String())
		}
		require.Contains(t, r.SkippedNote(nil), "TestReads", "the teacher's table keeps it")
	}
}
