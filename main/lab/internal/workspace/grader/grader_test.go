package grader

import (
	"context"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/export"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/sweep"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/run/testbin/fakebin"
)

func TestMain(m *testing.M) { fakebin.Main(m) }

// A classroom grades modules with a fake binary in place of their tests.
type classroom struct {
	Grader
	t      *testing.T
	dir    string
	plan   fakebin.Plan
	broken string // output of a build that fails
	builds int
}

func newClassroom(t *testing.T) *classroom {
	tool, err := gotool.Find()
	require.NoError(t, err)
	c := &classroom{t: t, dir: t.TempDir()}
	c.plan.Scenarios = []testbin.Scenario{{Suite: "raft", Name: "TestA", Test: "TestA"}}
	c.Grader = Grader{Settings: Settings{Lab: "raft", CPULimit: time.Minute}, Host: c,
		Tool: tool, LibraryDir: absolutePath("../../../../.."), Scratch: t.TempDir(),
		TraceDir: t.TempDir()}
	c.useParts(`"*"`)
	return c
}

func (c *classroom) useParts(tests string) {
	scheme, err := grade.Parse([]byte("raft: [{part: A, points: 10, seeds: 1, tests: [" + tests +
		"]}]"))
	require.NoError(c.t, err)
	c.Scheme = scheme
}

func (c *classroom) Build(_ context.Context, t Target) (*BuildResult, error) {
	if c.builds++; c.broken != "" {
		return nil, &gotool.BuildError{Output: c.broken}
	}
	// The grader looks at the imports of this copy.
	_, err := t.Repo.Write(t.Dir, course.Kit{ModulePath: suites.Module, Dir: c.LibraryDir}, t.Lab)
	if err != nil {
		return nil, err
	}
	return &BuildResult{Binary: fakebin.Binary(c.t, c.plan), Scenarios: c.plan.Scenarios}, nil
}

func (*classroom) Watch([]string, []runner.Job, *runner.Options)              {}
func (*classroom) Explain(context.Context, runner.FailedSeed, *grade.Failure) {}

func (c *classroom) write(name, text string) {
	path := filepath.Join(c.dir, "class", name)
	require.NoError(c.t, os.MkdirAll(filepath.Dir(path), 0o755))
	require.NoError(c.t, os.WriteFile(path, []byte(text), 0o644))
}

func (c *classroom) submit(student, code string) {
	c.write(student+"/go.mod", "module mine\ngo 1.26\nreplace 6.824 => /on/my/laptop\n")
	c.write(student+"/raft.go", "package raft\n"+code)
	c.write(student+"/apply.go", "package raft\ntype ApplyMsg struct{ SnapshotValid bool }")
}

func (c *classroom) result() string { return filepath.Join(c.dir, "grades.jsonl") }

func (c *classroom) run() grade.Gradebook {
	c.builds = 0
	entries, done, err := c.OpenClass(c.t.Context(), filepath.Join(c.dir, "class"),
		sweep.Share{Index: 1, Count: 1}, c.result())
	require.NoError(c.t, err)
	book, _, err := c.GradeClass(c.t.Context(), entries, done, func(int) {})
	require.NoError(c.t, err)
	return book
}

func TestResultsAreKeyedByContent(t *testing.T) {
	c := newClassroom(t)
	check := func(builds int, want ...float64) {
		t.Helper()
		book := c.run()
		var points []float64
		for _, r := range book.Reports {
			points = append(points, r.Points)
		}
		require.Equal(t, want, points, book.Missing)
		require.Equal(t, builds, c.builds)
		stored, err := grade.Read(c.result())
		require.NoError(t, err)
		require.ElementsMatch(t, book.Reports, stored.Reports)
	}
	c.submit("bob", "")
	c.plan.Fail = map[string][]int64{"TestA": {1}}
	check(1, 0)
	c.plan.Fail = nil
	c.submit("ann", "// late")
	c.write("bob/.git/index", "no code")
	check(1, 10, 0)
	c.submit("bob", "// fixed")
	check(1, 10, 10)
	c.FeedbackRoot = t.TempDir()
	check(2, 10, 10)
	check(0, 10, 10)
	c.Hints = 2
	check(2, 10, 10)
	check(0, 10, 10)

	c.submit("bob", "// again")
	c.broken = "go: write: no space left on device"
	check(1, 10)
	require.NoFileExists(t, filepath.Join(c.FeedbackRoot, "bob", "raft.txt"),
		"it is of other code")
	c.broken = ""
	check(1, 10, 10)
}

func TestOnlyOwnCodeIsGraded(t *testing.T) {
	c := newClassroom(t)
	c.submit("a", `import _ "mine/util"`)
	c.write("a/util/util.go", `package util; import _ "6.824/raft/rsm"`)
	c.submit("b", "//go:linkname Make 6.824/raft.Make")
	for student, dir := range map[string]string{"c": "./lib", "d": c.dir + "/class/c/lib"} {
		c.submit(student, `import _ "x.org/lib/`+student+`"`)
		c.write(student+"/go.mod", "module mine\nreplace x.org/lib => "+dir)
	}
	c.write("c/lib/go.mod", "module x.org/lib")
	c.write("c/lib/c/c.go", `package c; import _ "6.5840/raft1"`)
	c.write("c/lib/d/d.go", "package d")
	book := c.run()
	require.Empty(t, book.Missing)
	for i, want := range []string{"mine → mine/util → 6.824/raft/rsm → 6.824/raft",
		"raft.go:2 uses go:linkname", "mine → x.org/lib/c → 6.5840/raft1",
		"x.org/lib/d from outside"} {
		require.Contains(t, book.Reports[i].Problem, want)
		require.True(t, book.Reports[i].Refused)
		require.Zero(t, book.Reports[i].Points)
	}
}

func TestNoZeroForCodeThatMayBeRight(t *testing.T) {
	c := newClassroom(t)
	c.broken = "# raft\nraft.go:1:1: x redeclared"
	for student, code := range map[string]string{"a": "", "b": `import _ "6.5840/tester1"`,
		"c": "var x, x int"} {
		c.write(student+"/go.mod", "module 6.5840\n")
		c.write(student+"/raft/raft.go", "package raft\n"+code)
	}
	c.write("d/raft1/mine/raft.go", "package raft")
	book := c.run()
	require.Empty(t, book.Missing)
	for i, want := range []string{"go build accepts", "tester1", "does not build", "whole src"} {
		require.Contains(t, book.Reports[i].Problem, want)
		require.Equal(t, want != "does not build", book.Reports[i].Refused, want)
	}
}

func TestNoGradeWithoutTheSuite(t *testing.T) {
	c := newClassroom(t)
	c.Lab, c.HasSuite = "", func(string) bool { return false }
	c.submit("ann", "")
	book := c.run()
	require.Empty(t, book.Reports)
	require.Contains(t, book.Missing[0].Reason, "no suite for raft")
}

func TestMissingSnapshotsCount(t *testing.T) {
	c := newClassroom(t)
	c.submit("ann", "")
	several := lacking("")
	several.Name = "TestC"
	c.plan.Scenarios = append(c.plan.Scenarios, lacking("snapshots"), several)
	require.Equal(t, 5.0, c.run().Reports[0].Points)
}

func TestWhoIsToBlameForABuild(t *testing.T) {
	a := &attempt{submission: &submission{scratch: "/s"}}
	const setup = "\nFAIL lab/raft [setup failed]"
	for output, theirs := range map[string]bool{
		"# raft\n../handin/a b/raft.go:3:1: undefined: x":               true,
		"# raft\nraft/lab_test.go:3:1: undefined: raft.Make":            true,
		"# raft\na.go:3:1: package fmtt is not in std" + setup:          true,
		"package a\n\timports a: import cycle not allowed":              true,
		"go: errors parsing go.mod:\ngo.mod:2: invalid go version":      true,
		"# raft\na.go:3:1: x.org/y@v1.0.0: dial tcp: timeout" + setup:   false,
		"# raft\na.go:3:1: module lookup disabled" + setup:              false,
		"# 6.824/labrpc\n../../kit/labrpc/a.go:3:1: undefined: x":       false,
		"# raft\na.go:1:1: writing output: no space left on device":     false,
		"# raft\na.go:3:2: could not import fmt (open /cache/1-d: EOF)": false,
		"raft: compile: signal: killed":                                 false,
		"something new":                                                 false,
	} {
		err := a.classifyBuildError(&gotool.BuildError{Output: output}, "/s/code")
		_, zero := err.(studentError)
		require.Equal(t, theirs, zero, output)
	}
}

func TestWhoIsToBlameForARealBuild(t *testing.T) {
	const module = "module m\n\ngo 1.26\n"
	const needsModule = module + "require x.invalid/y v1.0.0\n"
	const importsModule = `package m; import _ "x.invalid/y"`
	tool, err := gotool.Find()
	require.NoError(t, err)
	build := func(goMod, source string) error {
		dir, err := filepath.EvalSymlinks(t.TempDir())
		require.NoError(t, err)
		files := map[string]string{"go.mod": goMod, "m.go": source, "m_test.go": "package m"}
		for name, text := range files {
			require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
		}
		offline := tool.InGeneratedModule(dir, "GOPROXY=off")
		err = offline.BuildTest(t.Context(), ".", filepath.Join(dir, "m.test"),
			gotool.BuildOptions{})
		require.Error(t, err)
		a := &attempt{submission: &submission{scratch: dir}}
		return a.classifyBuildError(err, dir)
	}

	undefined := build(module, "package m; var _ = x")
	require.ErrorAs(t, undefined, new(studentError))
	require.Regexp(t, undefinedPattern, undefined.Error())
	require.ErrorAs(t, build(module, `package m; import _ "m"`), new(studentError))
	require.ErrorAs(t, build(module+"go on", "package m"), new(studentError))

	download := build(needsModule, importsModule)
	require.Regexp(t, `(?s)^the go command failed.*GOPROXY=off`, download.Error())
	require.ErrorContains(t, build(needsModule+"replace x.invalid/y => ./y", importsModule),
		"needs a directory that was not handed in")
	require.ErrorContains(t,
		build(module, "package m; import _ \"embed\"\n//go:embed .config\nvar s string"),
		"it embeds a hidden file")
}

func TestWhoIsToBlameForATest(t *testing.T) {
	terms := Settings{CPULimit: time.Minute}
	failed := func(text string) runner.Sums {
		report := &contract.Report{Failure: contract.Failure{What: contract.Verbatim(text)}}
		return runner.Sums{FirstFailure: &runner.Failure{Text: text, StoredReport: report},
			Wall: time.Hour, CPU: time.Second}
	}
	require.NoError(t,
		terms.checkMachineFault("A", failed("the process died (exit status 2)\npanic: x")))
	require.Error(t, terms.checkMachineFault("A", failed("the process died (signal: killed)")))
	undecided := failed("undecided after 1m0s")
	undecided.FirstFailure.StoredReport.Undecided = true
	require.Error(t, terms.checkMachineFault("A", undecided))
	late := failed("")
	late.TimedOut = true
	require.ErrorContains(t, terms.checkMachineFault("A", late), "too busy")
	late.CPU = time.Minute
	require.NoError(t, terms.checkMachineFault("A", late))
}

// Every lab must refuse its reference and its tiny implementation, and accept its skeleton.
func TestSolutionsOfAllLabs(t *testing.T) {
	c := newClassroom(t)
	imports := map[string][]string{}
	for _, module := range []string{".", suites.NestedModuleDir} {
		packages, err := c.Tool.In(filepath.Join(c.LibraryDir, module)).List(t.Context(), "./...")
		require.NoError(t, err)
		for _, p := range packages {
			imports[p.ImportPath] = p.Imports
		}
	}
	chain := func(lab string, imported ...string) []string {
		imports["mine"] = imported
		return importChainToSolution(lab, "mine", imports, map[string]bool{})
	}
	ours := regexp.MustCompile(`6\.\d+/[\w/]+"`)
	importsOf := func(text []byte) []string {
		return strings.Split(strings.Join(ours.FindAllString(string(text), -1), ""), `"`)
	}
	for _, name := range skeleton.Labs() {
		lab := name
		if name == "raft1" {
			lab = "raft"
		}
		files, err := filepath.Glob("../../learn/skeleton/labs/" + name + "/*.go.txt")
		require.NoError(t, err)
		require.NotEmpty(t, files)
		for _, file := range files {
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			if !strings.HasSuffix(file, "_test.go.txt") {
				require.Nil(t, chain(lab, importsOf(text)...), file)
				continue
			}
			paths := slices.DeleteFunc(importsOf(text),
				func(pkg string) bool { return pkg == "" || pkg == "6.824/labrpc/labtest" })
			suite := paths[len(paths)-1]
			require.NotNil(t, chain(lab, path.Dir(suite)), suite)
			for pkg := range imports {
				if strings.HasPrefix(pkg, suite+"/tiny") && path.Dir(pkg) == suite {
					require.NotNil(t, chain(lab, pkg), pkg)
				} else if strings.Contains(pkg, "/standin/") {
					require.Nil(t, chain(lab, pkg), "lab adds it to a copy")
				}
			}
		}
	}
}

func TestYearThatIsImposed(t *testing.T) {
	require.Zero(t, (&Grader{StrictYear: true}).imposedYear())
	require.GreaterOrEqual(t, (&Grader{UseLatestYear: true}).imposedYear(), 2026)
	require.Equal(t, 2020,
		(&Grader{UseLatestYear: true, Settings: Settings{Year: 2020}}).imposedYear())
}

func TestFeedbackStaysUntilThereIsNew(t *testing.T) {
	c := newClassroom(t)
	c.FeedbackRoot = t.TempDir()
	c.submit("bob", "")
	c.run()
	c.Hints, c.broken = 2, "go: write: no space left on device"
	require.Len(t, c.run().Missing, 1)
	require.FileExists(t, filepath.Join(c.FeedbackRoot, "bob", "raft.txt"))
}

func TestFeedbackOverwritesOnlyReports(t *testing.T) {
	c := newClassroom(t)
	c.submit("bob", "")
	for _, name := range []string{"raft.txt", "raft.json"} {
		c.FeedbackRoot = t.TempDir()
		notes := filepath.Join(c.FeedbackRoot, "bob", name)
		require.NoError(t, os.Mkdir(filepath.Dir(notes), 0o755))
		require.NoError(t, os.WriteFile(notes, []byte(`{"my":"notes"}`), 0o644))
		entries := []handin.Entry{handin.NewEntry(filepath.Join(c.dir, "class", "bob"))}
		_, _, err := c.GradeClass(t.Context(), entries, &grade.ClassResults{}, func(int) {})
		require.ErrorContains(t, err, "won't overwrite "+notes)
		require.Zero(t, c.builds)
	}
}

func TestResubmissionLeavesNoOldGradeUnnamed(t *testing.T) {
	c := newClassroom(t)
	c.FeedbackRoot = filepath.Join(c.dir, "feedback")
	c.Roster = func(string, handin.Sender) handin.Evidence { return handin.Unknown }
	c.write("doe_101_9_notes.pdf", "")
	c.write("gone/notes.pdf", "")
	c.run()
	require.NoError(t, os.Mkdir(filepath.Join(c.FeedbackRoot, "my notes"), 0o755))
	require.NoError(t, os.RemoveAll(filepath.Join(c.dir, "class", "gone")))
	c.write("doe_LATE_101_10_lab.zip", "")
	book := c.run()
	require.Equal(t, "doe_101", book.Student(book.Reports[0].Submission))
	require.Equal(t, []string{filepath.Join(c.FeedbackRoot, "gone")}, c.OrphanedFeedback)
	require.FileExists(t, filepath.Join(c.FeedbackRoot, "gone", "raft.txt"))
}

func TestPartsHaveTheNamesOfTheYear(t *testing.T) {
	for year, want := range map[int]string{0: "2A", 2022: "2A", 2024: "3A"} {
		c := newClassroom(t)
		c.Year = year
		var err error
		c.Scheme, err = grade.Parse([]byte(`raft: [{part: 2A, points: 1, seeds: 1, tests: [A]},
			{part: 3B, points: 1, tests: ["*"]}, {part: extra, points: 0, tests: ["*"]}]`))
		require.NoError(t, err)
		require.NoError(t, c.Scheme.SelectPart("2A", "raft", year))
		c.submit("ann", "")
		c.write("bob.pdf", "")
		book := c.run()
		require.Equal(t, "2A", book.Reports[0].Parts[0].Part, "scripts read this")
		require.Equal(t, []string{"3B"}, book.Reports[0].ExcludedParts, "the teacher's own name")
		var table, report, csv strings.Builder
		book.Print(screen.Plain(&table))
		require.Regexp(t, `^raft +points +`+want, table.String())
		book.Reports[0].Print(screen.Plain(&report))
		require.Contains(t, report.String(), "\n"+want+" ")
		require.NoError(t, export.CSV(&csv, book))
		require.Contains(t, csv.String(), ",of,2A,remark,")
		require.Equal(t, year == 2024, strings.HasSuffix(csv.String(), ",2A is your 3A\r\n"))
	}
}

func TestQuotedCodeDoesNotBlameTheMachine(t *testing.T) {
	const trouble = "no space left on device"
	r := &contract.Report{Failure: contract.Failure{
		Code: []contract.Quote{{Lines: []contract.SourceLine{{Code: trouble}}}}}}
	sums := runner.Sums{FirstFailure: &runner.Failure{StoredReport: r, Text: r.In(nil)}}
	require.NoError(t, Settings{}.checkMachineFault("TestA", sums))
	r.Then = &contract.Failure{What: contract.Verbatim(trouble)}
	require.Error(t, Settings{}.checkMachineFault("TestA", sums))
}

func TestRefusalsAreInTheLanguageOfTheGrade(t *testing.T) {
	c := newClassroom(t)
	c.submit("bob", "")
	c.Lang, c.broken = "zh", "replacement directory ../x does not exist"
	r := c.run().Reports[0]
	require.True(t, r.Refused)
	require.Contains(t, r.LocalizedProblem(), "需要一个没有提交的目录")
	require.Contains(t, r.Problem, "needs a directory", "for the teacher's scripts")
}
