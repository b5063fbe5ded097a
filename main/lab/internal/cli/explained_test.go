//go:build !race

// The mutants run in other programs, which have no race detector.

package cli

import (
	"encoding/json"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

var explained = flag.Bool("explained", false, "run TestExplained, which takes minutes")

// The ratings of a report's first hint and of its quotes, the worst first. A report has "quoted" a
// function that the mutant has changed, and is "exact" if it has quoted a line that is new.
var (
	hintRatings  = []string{"wrong", "none", "right"}
	quoteRatings = []string{"missed", "quoted", "exact"}
)

// No mutant of the small solutions is explained worse than testdata/explained records.
func TestExplained(t *testing.T) {
	if !*explained {
		t.Skip("it needs -explained")
	}
	ws, all, err := workspace.OpenCode(t.Context(), "", []string{workspace.AlternativesArg},
		gotool.BuildOptions{}, screen.Plain(io.Discard))
	require.NoError(t, err)
	defer ws.Close()
	more, err := ws.OpenCourseMapReduce(t.Context())
	require.NoError(t, err)
	for _, suite := range append(all, more...) {
		found, err := mutants.Load(suite.MutantsDir())
		require.NoError(t, err)
		if len(found) == 0 {
			continue
		}
		name := suite.Scenarios[0].Suite + "-" + filepath.Base(suite.Name)
		t.Run(name, func(t *testing.T) {
			file := filepath.Join("testdata/explained", name+".txt")
			rows := rate(t, ws, suite, found)
			if *update {
				require.NoError(t, os.WriteFile(file, []byte(strings.Join(rows, "")), 0o644))
			}
			recorded := slices.Collect(strings.Lines(readFile(t, file)))
			require.Len(t, recorded, len(rows), "-update records new mutants")
			for i, row := range rows {
				was, is := strings.Fields(recorded[i]), strings.Fields(row)
				require.Equal(t, was[2:], is[2:], "-update records new mutants")
				for k, ratings := range [][]string{hintRatings, quoteRatings} {
					if slices.Index(ratings, is[k]) < slices.Index(ratings, was[k]) {
						t.Errorf("%s: %s, not %s", is[2], is[k], was[k])
					}
				}
			}
		})
	}
}

// rate returns a row for each mutant: its hint, its quotes, and its name.
func rate(t *testing.T, ws *workspace.Workspace, suite *workspace.BuiltSuite,
	all []*mutants.Mutant) (rows []string) {
	ctx, out, tester := t.Context(), screen.Plain(io.Discard), suite.MutantTester(ws)
	tester.Reference.TraceDir = t.TempDir()
	tester.KillerSeeds, tester.Workers = maxDefaultSeeds(suite), defaultJobs()
	tester.OtherSeeds = (tester.KillerSeeds + 9) / 10
	verdicts, err := tester.Test(ctx, all)
	require.NoError(t, err)
	explainer := &triage.Explainer{Catalog: ws.Catalog, Lang: words.English}
	guide, err := triage.LoadGuide(words.English, ws.Catalog, suite.Scenarios[0].Suite)
	require.NoError(t, err)
	for _, v := range verdicts {
		require.True(t, v.Killed(), "%s: %v", v.Mutant.Name, v.Err)
		assert.Empty(t, v.FalseAlarms)
		b, err := tester.Binary(ctx, v.Mutant)
		require.NoError(t, err)
		killer := tester.Scenarios[slices.IndexFunc(tester.Scenarios,
			func(sc testbin.Scenario) bool { return sc.Name == v.Killer })]
		explainer.Investigate(ctx, runner.FailedSeed{Failure: v.Failure,
			Tally: runner.NewTally(runner.Job{Binary: b, Scenario: killer})}, triage.Options{},
			out)
		hint, quote := "none", "missed"
		if likely := guide.LikelyMistakes(v.Failure); len(likely) > 0 {
			if seen := likely[0].Finding; seen != nil {
				t.Log("evidence:", seen.Fact, seen.Text)
			}
			t.Log("hint:", likely[0].Name, likely[0].Text)
			if hint = "wrong"; slices.Contains(likely[0].Mutants, v.Mutant.Name) {
				hint = "right"
			}
		}
		functions, lines := changesOf(t, v.Mutant, tester.Suite.Root)
		for _, q := range v.Failure.Report().Code {
			for _, l := range q.Lines {
				if slices.Contains(lines, fmt.Sprint(l.File, ":", l.Line)) {
					quote = "exact"
				} else if quote != "exact" && slices.Contains(functions, l.File+":"+l.Func) {
					quote = "quoted"
				}
			}
		}
		row := fmt.Sprintf("%-5s %-6s %s\n", hint, quote, v.Mutant.Name)
		t.Logf("%schanged: %s\n%s", row, functions, report.Full(out, v.Failure))
		rows = append(rows, row)
	}
	return rows
}

// changesOf returns the functions that a mutant changes or adds, as FILE:NAME, and the lines whose
// text is new in their file, as FILE:LINE.
func changesOf(t *testing.T, m *mutants.Mutant, root string) (functions, lines []string) {
	path, err := m.Patch.Overlay(root, t.TempDir())
	require.NoError(t, err)
	var overlay struct{ Replace map[string]string }
	require.NoError(t, json.Unmarshal([]byte(readFile(t, path)), &overlay))
	for original, patched := range overlay.Replace {
		before, after := readFile(t, original), readFile(t, patched)
		file, err := parser.ParseFile(token.NewFileSet(), "", after, 0)
		require.NoError(t, err)
		for _, decl := range file.Decls {
			fn, ok := decl.(*ast.FuncDecl)
			if ok && !strings.Contains(before, after[fn.Pos()-1:fn.End()-1]) {
				functions = append(functions, filepath.Base(original)+":"+fn.Name.Name)
			}
		}
		for i, line := range strings.Split(after, "\n") {
			if !strings.Contains(before, strings.TrimSpace(line)+"\n") {
				lines = append(lines, fmt.Sprint(filepath.Base(original), ":", i+1))
			}
		}
	}
	return functions, lines
}
