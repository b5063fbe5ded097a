package gradescope

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/lang/zh"
)

func failure(lang contract.Translation) *grade.Failure {
	r := &contract.Report{Title: contract.Verbatim("no leader")}
	r.Add(contract.TraceField, contract.Verbatim("a.jsonl"))
	r.Add(contract.AgainField, contract.Verbatim("lab run"))
	f := &grade.Failure{ReproCommand: "lab run", Page: "a.html"}
	f.SetReport(r, lang)
	return f
}

func TestChineseResultsNameNoFiles(t *testing.T) {
	lang := zh.For(words.Chinese)
	r := &grade.Report{MaxPoints: 10, Parts: []grade.PartReport{{Part: "2A", MaxPoints: 10,
		Tests: []grade.Test{{Name: "A", Result: grade.Failed}}, Failure: failure(lang)}}}
	res := ResultsOf(grade.Gradebook{Reports: []*grade.Report{r.ReplacePaths(strings.ToUpper)}},
		"",
		lang)
	require.NotRegexp(t, `(?i)jsonl|html|fails|part|again|points`, res.Output+res.Tests[0].Output)
	require.Equal(t, 1, strings.Count(res.Tests[0].Output, "LAB RUN"))
	require.Contains(t, r.Parts[0].Failure.Text, "a.jsonl", "the teacher's grade keeps the file")
}

func TestResults(t *testing.T) {
	r := &grade.Report{Points: 5, MaxPoints: 10,
		Parts: []grade.PartReport{{Part: "2A", Points: 5, MaxPoints: 10,
			Tests:   []grade.Test{{Name: "A", Result: grade.Failed}},
			Failure: failure(nil)}}}
	book := grade.Gradebook{Reports: []*grade.Report{r}}
	var text strings.Builder
	require.NoError(t, ResultsOf(book, "", nil).Write(&text))
	require.Regexp(t, `^{"score":5,.*"output_format":"text","tests":\[{"name":"2A","score":5,`+
		`"max_score":10,"output":".*no leader\\n  again .*"graded":true`, text.String())
	r.Parts[0].Tests[0].Reason = grade.PastDeadline
	require.Contains(t, ResultsOf(book, "", nil).Output, "INCOMPLETE")
	r.Refused = true
	require.Contains(t, ResultsOf(book, "", nil).Output, "NOT GRADED")
	require.Contains(t, ResultsOf(grade.Gradebook{}, "", nil).Output, "NOT GRADED")
}

// fakeLab runs the submission as a script.
const fakeLab = `#!/bin/bash
mkdir -p "$GOCACHE"
[ ! -e submission/do ] || source submission/do
`

func TestScriptsAlwaysLeaveAResult(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the scripts are for Gradescope's Ubuntu")
	}
	var b bytes.Buffer
	a := Autograder{Lab: "raft", Flags: []string{"-part=it's $A"}, Timeout: 10 * time.Minute,
		Secret: "made up", Program: []byte(fakeLab), GoVersion: "go1.0.0"}
	require.NoError(t, a.Write(&b))
	archive, err := zip.NewReader(bytes.NewReader(b.Bytes()), int64(b.Len()))
	require.NoError(t, err)
	root := filepath.Join(t.TempDir(), "auto grader")
	require.NoError(t, os.Mkdir(root, 0o755))
	require.NoError(t, os.CopyFS(filepath.Join(root, "source"), archive))
	bash := func(script string) (int, string) {
		cmd := exec.Command("bash", "-ec", script)
		cmd.Dir, cmd.Env = root, append(os.Environ(), "AUTOGRADER="+root, "SECRET=1")
		out, _ := cmd.CombinedOutput()
		return cmd.ProcessState.ExitCode(), string(out)
	}
	status, out := bash(`mkdir -p submission lab/go/bin; echo 'echo go1.0.0' >lab/go/bin/go
		chmod -R 755 lab; source/setup.sh`)
	require.Zero(t, status, out)

	const seven = `echo '{"score":7}' >results.json; exit 1`
	const isCalledRight = `[[ -z $SECRET && $* = *"it's \$A"*"-seed - "* && $* != *"made up"* &&
		$(cat) = "made up" ]] &&
		[[ $UID != 0 || $* = *-contain=user* && $(stat -c %a ../..) = 700 ]] && `
	for script, want := range map[string]float64{
		isCalledRight + seven:                    7,
		`echo '{"sco' >results.json; kill -9 $$`: 0,
		"exit 2":                                 0,
		"exit 0":                                 0,
	} {
		require.NoError(t,
			os.WriteFile(filepath.Join(root, "submission", "do"), []byte(script), 0o600))
		status, out := bash("source/run_autograder")
		text, err := os.ReadFile(filepath.Join(root, "results", "results.json"))
		require.NoError(t, err, out)
		var r Results
		require.NoError(t, json.Unmarshal(text, &r), script)
		require.Equal(t, want, r.Score, out)
		require.Equal(t, want == 0, status == 2, "%s\n%s", script, out)
		require.Equal(t, want == 0, strings.HasPrefix(r.Output, "NOT GRADED"), script)
	}
}

func TestVisibility(t *testing.T) {
	r := &grade.Report{Points: 7, MaxPoints: 9,
		Parts: []grade.PartReport{{Part: "2A", Points: 7, MaxPoints: 9}}}
	book := grade.Gradebook{Reports: []*grade.Report{r}}
	var text strings.Builder
	res := ResultsOf(book, "after_published", nil)
	require.NoError(t, res.Write(&text))
	require.Equal(t, 3, strings.Count(text.String(), `"visibility":"after_published"`))
	require.NotContains(t, res.Output, "7")

	r.Problem = "it does not build"
	about := ResultsOf(book, "hidden", nil).Tests[1]
	require.Contains(t, about.Output, r.Problem)
	require.Equal(t, "visible", about.Visibility)

	r.UndecidedPoints = 2
	require.False(t, ResultsOf(book, "", nil).Extra.Graded)
	require.Contains(t, ResultsOf(book, "", nil).Output, "UNDECIDED")
}
