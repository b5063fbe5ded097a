package export

import (
	"encoding/xml"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/grade"
)

func written(t *testing.T, write func(io.Writer, grade.Gradebook) error) string {
	s, err := grade.Parse([]byte(`raft: [{part: 2A, points: 10, tests: ["*"]}]`))
	require.NoError(t, err)
	pass := grade.Test{Name: "A", Result: grade.Passed}
	fail := func(name, check string) grade.Test {
		return grade.Test{Name: name, Result: grade.Failed, Seeds: 1, Failed: 1, Check: check}
	}
	refused := s.Score("c/李 (1).zip", "raft", nil, nil)
	refused.Refused, refused.Problem = true, "<script>"
	var b strings.Builder
	require.NoError(t, write(&b, grade.Gradebook{Reports: []*grade.Report{
		s.Score("c/=1+1", "raft",
			[]grade.Test{fail("A", "rare"), fail("B", "usual"), fail("C", "usual")},
			map[string]*grade.Failure{"2A": {Test: "A", Text: "\x1b[31m]]>"}}),
		s.Score("c/李", "raft", []grade.Test{pass, fail("B", "usual")}, nil), refused},
		Missing: []grade.UngradedEntry{{Name: "c/007", Reason: "full;=disk"}}}))
	return b.String()
}

func TestCSV(t *testing.T) {
	require.Equal(t, []string{"\uFEFFstudent,lab,points,of,2A,remark,submission",
		"'=1+1,raft,0,10,0,,c/=1+1",
		"李,raft,5,10,5,same name as 李 (1).zip,c/李",
		"李 (1),raft,,10,,same name as 李; refused: <script>,c/李 (1).zip",
		"'007,,,,,full;'=disk,c/007", ""}, strings.Split(written(t, CSV), "\r\n"))
}

func TestJUnit(t *testing.T) {
	var read struct {
		Suites []testSuite `xml:"testsuite"`
	}
	require.NoError(t, xml.Unmarshal([]byte(written(t, JUnit)), &read))
	var counts [][3]int
	for _, s := range read.Suites {
		counts = append(counts, [3]int{s.Tests, s.Failures, s.Errors})
	}
	require.Equal(t, [][3]int{{3, 3, 0}, {2, 1, 0}, {1, 0, 1}, {1, 0, 1}}, counts)
	require.Contains(t, read.Suites[0].Cases[0].Failure.Text, "]]>")
}

func TestPage(t *testing.T) {
	page := written(t, Page)
	require.NotContains(t, page, "<script>")
	require.Contains(t, page, "2 of 3 graded, with 2.5 of 10 points")
	require.Regexp(t, `(?s)<td>usual.*?"n">2\n.*<td>rare.*?"n">1\n`, page)
	require.Contains(t, page, "c/007")
}
