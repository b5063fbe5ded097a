package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/lab/internal/grade"
)

// mapReduce copies our solution of lab 1, with a mutant unless that is "".
func mapReduce(t *testing.T, mutant string) string {
	t.Helper()
	dir := repository(t, "mapreduce", "")
	if mutant != "" {
		applyPatch(t, filepath.Join(dir, "src"), "mr/mutants/"+mutant)
	}
	return dir
}

// loose copies the Go files of a repository's MapReduce into another directory.
func loose(t *testing.T, repo, to string) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(repo, "src/mr/*.go"))
	require.NoError(t, err)
	for _, file := range files {
		require.NoError(t, os.WriteFile(filepath.Join(to, filepath.Base(file)),
			[]byte(readFile(t, file)), 0o644))
	}
	return to
}

// runIn runs a command line in a directory, and requires that it exits with the status want.
func runIn(t *testing.T, want int, dir string, args ...string) string {
	t.Helper()
	status, out, errOut := labIn(t, t.Context(), dir, args...)
	require.Equal(t, want, status, "lab %q\n%s%s", args, out, errOut)
	return out + errOut
}

func TestCorrectMapReducePasses(t *testing.T) {
	tier.Long(t, buildsCode)
	src := filepath.Join(mapReduce(t, ""), "src")
	out := runIn(t, command.Success, filepath.Join(src, "mr"), "run")
	require.Contains(t, out, "so the tests of 2022 apply): mr\n")
	require.Regexp(t, `\n  1: MapReduce +ok .* 7 of 7 passed\n`, out)
	require.Regexp(t, `(?s)TestWc +ok +1 .*TestCrashWorker +ok .*TestFreezes +ok `,
		runIn(t, command.Success, src, "run", "-seeds=1", "-v"))
	require.Contains(t, runIn(t, command.Success, src, "list", "mr"), "7 scenarios from the")
}

func TestMapReduceFailureReplays(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "no-timeout")
	change(t, dir, "mr/mr_test.go", "", "package mr\n\nfunc TestCrashWorker(t *T) {}\n")
	change(t, dir, "labrpc/labrpc.go", "", "package labrpc\n\nfunc edited() {}\n")
	out, _ := onCode(t, command.Failure, dir, "run", "mr/1", "-seeds=1")
	require.Contains(t, out, "\nfails TestCrashWorker: the course checks this")
	require.NotRegexp(t, `fails too|labrpc`, out)
	replayed(t, out)

	out, _ = onCode(t, command.Failure, dir, "run", "mr/1", "-seeds=1", "-shrink=false", "-v")
	require.NotContains(t, out, "TestFreezes")
}

// This solution says Master, has no go.mod, and lists the inputs itself.
func TestMapReduceOf2020(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "timeout-too-short") // which only the job count notices
	require.NoError(t, os.Remove(filepath.Join(dir, "src/go.mod")))
	change(t, dir, "mr/coordinator.go", `"os"`, `"os"; "path/filepath"`,
		"	c := &Coordinator{", `	files, _ = filepath.Glob("../pg*.txt"); c := &Coordinator{`)
	for _, name := range []string{"mr/coordinator.go", "mr/worker.go"} {
		text := readFile(t, dir, "src", name)
		change(t, dir, name, text, strings.ReplaceAll(text, "Coordinator", "Master"))
	}
	out, _ := onCode(t, command.Success, dir, "run", "mr/1", "-seeds=1")
	require.Contains(t, out, "(the course of 2020)")
	require.Contains(t, out, "TestJobCount: the labs of 2020 did not have this bound")
	r := graded(t, dir, "mr", "-part=1")
	require.Equal(t, []any{100.0, 5}, []any{r.Points, r.CourseTests})
}

func TestMapReduceKeepsItsLoopVariables(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "")
	change(t, dir, "mr/coordinator.go", "	c.serve()", `	var seen []*int
		for i := range files {
			seen = append(seen, &i)
		}
		if seen[0] != seen[1] {
			log.Fatal("a variable per iteration")
		}
		c.serve()`)
	onCode(t, command.Success, dir, "run", "mr/TestWc")
	change(t, dir, "go.mod", "go 1.15", "go 1.22")
	out, _ := onCode(t, command.Failure, dir, "run", "mr/TestWc", "-shrink=false")
	require.Contains(t, out, "fails TestWc: the course checks this")
}

func TestMapReduceOf2026(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "")
	change(t, dir, "go.mod", "6.824", "6.5840", "go 1.15", "go 1.22")
	change(t, dir, "tester1/daemon.go", "", "package tester\n\nfunc InitDaemon() {}\n")
	change(t, dir, "mr/coordinator.go", "(files []string, nReduce int) *Coordinator {",
		"(name string, files []string, nReduce int) *Coordinator { sock = name",
		"coordinatorSock()", "sock")
	change(t, dir, "mr/worker.go", "func Worker(", "var sock string\n\nfunc Worker(name string, ",
		"	for {", "	sock = name\n	for range 1000 {", "coordinatorSock()", "sock")
	change(t, dir, "mr/util.go", "", `package mr
		import "os/exec"
		import "testing"
		func startWorker(t *testing.T) { exec.Command("../../main/mrworker").Start() }`)
	for _, code := range []string{dir, loose(t, dir, t.TempDir())} {
		out, _ := onCode(t, command.Success, code, "run", "mr/TestCrashWorker", "-seeds=2")
		require.Regexp(t, `TestCrashWorker +ok +2 `, out)
	}
}

// Under the tests of 2026, the coordinator would not find the inputs.
func TestOlderMapReduceKeepsItsDirectory(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "")
	change(t, dir, "mr/coordinator.go", "c.serve()",
		"_, err := os.Stat(files[0]); check(err); c.serve()")
	onCode(t, command.Success, dir, "run", "mr/TestWc", "-year=2026")
}

func TestMapReduceFallsBackToProcesses(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "")
	// A job that is over at once keeps the real time short.
	change(t, dir, "mr/coordinator.go", `"os"`, `"os"; _ "os/exec"`,
		"c.begin(Map, len(files))", "c.begin(Exit, 0)")
	const why = "coordinator.go:10 imports os/exec, which has no stand-in"
	out, _ := onCode(t, command.Failure, dir, "run", "mr", "-jobs=1", "-seeds=2", "-v")
	require.Contains(t, out, ": mr\nmr runs as real processes, without seeds: "+why+"\n")
	require.Contains(t, out, "\nFAIL mr/wc\n")
	require.Regexp(t,
		`not the sequential one: it has 0 lines, want \d+; sorted, line 1 is ""`, out)
	out, _ = onCode(t, command.Failure, dir, "run", "mr", "-failfast")
	require.Regexp(t, `\nFAIL mr/[\w ]+\n  what (?s:.*)-failfast: .* and 1 failed `, out)
	require.NotContains(t, out, "Error Trace")
	require.LessOrEqual(t, strings.Count(out, "\n"), 25, out)
	for _, args := range [][]string{{"run"}, {"run", "mr", "-seed=5"}} {
		_, errOut := onCode(t, command.CannotRun, dir, args...)
		require.Regexp(t, regexp.QuoteMeta(why)+".* lab run mr -processes -code ", errOut)
	}
	t.Run("grade", func(t *testing.T) {
		_, out, errOut := labIn(t, t.Context(), moduleDir, "grade", "mr", dir)
		if strings.Contains(errOut, "the machine is too busy") { // then failures get no grade
			t.Skip(errOut)
		}
		require.Regexp(t, `\n1 +0 +100 +0/7 +7 `, out, errOut)
		require.Contains(t, out, "note: it ran as real processes, without seeds: "+why)
	})

	change(t, dir, "go.mod", "6.824", "mine")
	change(t, dir, "mr/coordinator.go", "os/exec", "6.824/mr")
	require.Contains(t, graded(t, dir, "mr").Problem, "it imports our solution of mr")

	change(t, dir, "mr/coordinator.go", `_ "6.824/mr"`, "", "c.serve()", "c.sevre()")
	_, errOut := onCode(t, command.CannotRun, dir, "run", "mr")
	require.Contains(t, errOut, "c.sevre undefined")
	require.NotContains(t, errOut, "stand-in")
}

func TestRealProcessesRunAgainAfterASignal(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "")
	// Each job is over at once, and only that of "job count" has the right output. The
	// coordinators of the first run, which have one parent, are killed.
	change(t, dir, "mr/coordinator.go", `"os"`, `"os"; "strconv"; "syscall"`,
		"c.begin(Map, len(files))", `c.begin(Exit, 0)
		os.WriteFile("mr-out-0", []byte("a 8\n"), 0o644)`,
		"c.serve()", fmt.Sprintf(`c.serve()
		os.Symlink(strconv.Itoa(os.Getppid()), %[1]q)
		if first, _ := os.Readlink(%[1]q); first == strconv.Itoa(os.Getppid()) {
			syscall.Kill(os.Getpid(), syscall.SIGKILL)
		}`, filepath.Join(t.TempDir(), "first")))
	out, _ := onCode(t, command.Failure, dir, "run", "mr", "-processes", "-v")
	require.Regexp(t, `(?s)signal: killed.*\nok mr/job count\n`, out)
}

func TestProcessesErrors(t *testing.T) {
	dir := mapReduce(t, "")
	for args, want := range map[string]string{
		"mr -seeds=5":  "-processes does not go with -seeds",
		"mr -failfast": "-processes does not go with -failfast",
		"mr -own":      "-processes does not go with -own",
		"mr/TestWc":    "-processes runs all tests of mr",
		"raft":         "-processes is only for mr, not for raft",
	} {
		out, errOut := onCode(t, command.CannotRun, dir, strings.Fields("run -processes "+args)...)
		require.Empty(t, out)
		require.Contains(t, errOut, want)
	}
	_, errOut := onCode(t, command.CannotRun, "", "run", "mr", "-processes")
	require.Contains(t, errOut, "-processes needs your code")
}

func TestGradeMapReduce(t *testing.T) {
	tier.Long(t, buildsCode)
	r := graded(t, mapReduce(t, "intermediate-appended"), "mr", "-seeds=10")
	require.Equal(t, 100.0, r.Points, "it passes the course's tests")
	require.Equal(t, grade.Test{Name: "wc", Result: grade.Passed, Seeds: 10, InCourse: true},
		r.Parts[0].Tests[0])
	require.Contains(t, r.FailsBeyond, "TestKills")
	require.Regexp(t, `^lab run mr/Test\w+ -seed \d+ -code `, r.Parts[1].Failure.ReproCommand)
}

func TestNewMapReduceIsSimulated(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := filepath.Join(t.TempDir(), "mine")
	onCode(t, command.Success, "", "new", "mr", dir)
	out := runIn(t, command.Failure, dir, "run", "./TestWc", "-seeds=1")
	require.Contains(t, out, "Done is still false")
	replayed(t, out)

	loose(t, mapReduce(t, ""), dir)
	require.Regexp(t, `TestKills +ok +1 `, runIn(t, command.Success, dir, "run", "-seeds=1", "-v"))
	r := graded(t, dir, "mr")
	require.Equal(t, []any{100.0, 7, ""}, []any{r.Points, r.CourseTests, r.Note})
}

func TestGeneratedMutantsOfMapReduce(t *testing.T) {
	tier.Long(t, buildsCode)
	out, _ := onCode(t, command.Success, mapReduce(t, ""), "mutants", "mr/TestCrashWorker",
		"-generate", "-v", "-run", "Ask/drop-call")
	require.Regexp(t, `(?s)killed.*\n-\tgo c.watch\(c.phase, n\)`, out)
}
