package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

// requireStory requires that a report names a worker, a time and a call, tells of them in its
// story, and quotes a line.
func requireStory(t *testing.T, out, line string) {
	t.Helper()
	field := func(label string) string {
		all := regexp.MustCompile(`(?m)^  `+label+` .*(\n {10}.*)*`).FindAllString(out, -1)
		require.NotEmpty(t, all, "no %s in\n%s", label, out)
		return all[len(all)-1]
	}
	require.Regexp(t, `at \d+\.\d+s, worker/\d `, field("what"), out)
	require.Regexp(t, `\b(Ask|Report)\b`, field("what"), out)
	require.Regexp(t, `\ds  worker/\d `, field("story"), out)
	require.Regexp(t, `\b(Ask|Report)\b`, field("story"), out)
	require.Regexp(t, `(coordinator|worker)\.go:\d+  \S`, field("code"), out)
	require.Contains(t, out, line)
}

// Between them, these mutants and the changes of the tests below fail each check of the suite.
func TestMapReduceReportLeadsToTheLine(t *testing.T) {
	tier.Long(t, buildsCode)
	for _, c := range []struct{ mutant, test, line, want string }{
		{"done-when-handed-out", "TestEarlyExit", "return c.phase != Map &&", "says Done, but"},
		{"intermediates-removed", "TestFreezes", "os.Remove(",
			`usually Intermediate files are removed`},
		{"late-report-kills-coordinator", "TestFreezes", "if c.tasks[args.Number] != running {",
			`(?s)story .* after its freeze: Report.* coordinator +exits`},
		{"no-timeout", "TestCrashWorker", "c.tasks[n] = running",
			`since then, no worker has called`},
		{"one-task-at-a-time", "TestMapParallel", "c.first(running) >= 0", "no two calls of Map"},
		{"output-appended", "TestKills", "os.OpenFile(", `writes into mr-out-\d`},
		{"output-written-in-place", "TestFreezes", "os.Create(name)",
			`(?s)story .* freezes .* wakes .* empties mr-out-\d.* BROKEN.*` +
				`usually A file is written under its final name`},
		{"report-taken-for-present-phase", "TestFreezes", "c.tasks[args.Number] = finished",
			`(?s)story .* freezes .* wakes .* calls after its freeze: Report.* BROKEN.*` +
				`usually A report that comes late`},
		{"temporary-file-among-outputs", "TestKills", "ioutil.TempFile(", "beside the output"},
	} {
		t.Run(c.mutant, func(t *testing.T) {
			out, _ := onCode(t, command.Failure, mapReduce(t, c.mutant), "run", "mr/"+c.test,
				"-failures=1", "-jobs=1", "-hints=3", "-v")
			requireStory(t, out, c.line)
			require.Regexp(t, c.want, out)
			require.NotRegexp(t, `FAULT|restarts`, out)
		})
	}
}

// This mutant fails in several ways, and the report finds its line only in a run that calls Reduce
// twice for a key. Another version of Go may need another seed for that.
func TestRepeatedReduceLeadsToTheLine(t *testing.T) {
	tier.Long(t, buildsCode)
	out, _ := onCode(t, command.Failure, mapReduce(t, "timeout-of-finished-tasks"), "run",
		"mr/TestKills", "-seed=16", "-hints=3", "-v")
	requireStory(t, out, "c.tasks[n] = idle")
	require.Regexp(t, `Reduce for ".+" again`, out)
	require.NotRegexp(t, `FAULT|restarts`, out)
}

func TestStoriesOfTheCoursesChecks(t *testing.T) {
	tier.Long(t, buildsCode)
	for _, c := range []struct{ test, file, from, to, line, want string }{
		{"TestJobCount", "coordinator", "n := c.first(idle)",
			"n := c.first(idle)\nif n < 0 && c.phase == Map {\nn = c.first(running)\n}",
			"if n < 0 && c.phase == Map {", `(?s)calls Map for pg-\w+\.txt again.*// -1 < 0 && `},
		{"TestJobCount", "worker", `"%v %v\n"`, `"%v:%v\n"`, "Fprintf(", `last to change mr-out-`},
		{"TestReduceParallel", "coordinator", "if n < 0 {",
			"if n < 0 || c.phase == Reduce && c.first(running) >= 0 {",
			"c.phase == Reduce &&", `while\s+worker/\d\s+is\s+in\s+Reduce`},
		{"TestEarlyExit", "worker", "time.Sleep(500 * time.Millisecond)", "time.Sleep(1); return",
			"case Wait:", `a process exited at`},
		{"TestMapParallel", "worker", "commit(out, name)", "out.Close()", "reducef(", `no output`},
	} {
		t.Run(c.test, func(t *testing.T) {
			dir := mapReduce(t, "")
			change(t, dir, "mr/"+c.file+".go", c.from, c.to)
			out, _ := onCode(t, command.Failure, dir, "run", "mr/"+c.test, "-seed=1", "-v")
			requireStory(t, out, c.line)
			require.Regexp(t, c.want, out)
		})
	}
}

func TestReportSaysWhereAnUnreachedCoordinatorListens(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "")
	change(t, dir, "mr/worker.go", "coordinatorSock()", `"elsewhere"`)
	out, _ := onCode(t, command.Failure, dir, "run", "mr/TestWc", "-seed=1", "-shrink=false")
	require.Regexp(t, `(?s)listens on unix /var/tmp/824-mr-.*\.go:\d+  l, err := net\.Listen`, out)
}

func TestMapReduceHasTheTimeLimitOfItsYear(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "")
	change(t, dir, "mr/worker.go", "		switch task.Phase {",
		"		time.Sleep(9 * time.Second)\n		switch task.Phase {")
	onCode(t, command.Success, dir, "run", "mr/TestWc", "-seeds=1")
	out, _ := onCode(t, command.Failure, dir, "run", "mr/TestWc", "-seeds=1", "-year=2023")
	require.Contains(t, out, "the course's test ends the job after 45s")
	require.Contains(t, out, "fails TestWc: the course checks this")
}

func TestWorkersThatStayPassTheCourseOf2022(t *testing.T) {
	tier.Long(t, buildsCode)
	out, _ := onCode(t, command.Failure, mapReduce(t, "workers-never-exit"), "run",
		"mr/TestEarlyExit", "-seeds=1", "-v")
	require.Contains(t, out, "workers exit when the job is over")
	require.Contains(t, out, "fails TestEarlyExit: the course has no such check")
	requireStory(t, out, "in Worker")
}

func TestMapReduceReportNamesMistakesInRPCs(t *testing.T) {
	tier.Long(t, buildsCode)
	lowerCase := mapReduce(t, "")
	change(t, lowerCase, "mr/rpc.go", "Maps, Reduces int", "Maps, Reduces, buckets, unused int")
	change(t, lowerCase, "mr/coordinator.go", "Reduces: ", "buckets: c.reduces, Reduces: ")
	change(t, lowerCase, "mr/worker.go", "% task.Reduces", "% task.buckets")
	misspelt := mapReduce(t, "")
	change(t, misspelt, "mr/worker.go", "Coordinator.Ask", "Coordinator.Aks")
	for dir, want := range map[string]string{
		lowerCase: `(?s)error +Task\.buckets: lower-case field is not sent.*usually A field of`,
		misspelt:  `(?s)error +Coordinator\.Aks: rpc: can't find method.*A call names a method`,
		mapReduce(t, "reply-reused"): `(?s)error +Coordinator\.Ask: .* non-zero variable.*` +
			`A reply is used twice`,
	} {
		out, _ := onCode(t, command.Failure, dir, "run", "mr/TestWc", "-seed=1", "-hints=3")
		require.Regexp(t, want, out)
		require.NotRegexp(t, `outside\s+of\s+its\s+handlers`, out)
	}
}

func TestHintOnAnEarlyExitHasItsTimeAndAnExampleThatRuns(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "")
	change(t, dir, "mr/worker.go", "time.Sleep(500 * time.Millisecond)", "time.Sleep(1); return")
	out, _ := onCode(t, command.Failure, dir, "run", "mr/TestEarlyExit", "-seed=1", "-hints=3")
	require.Regexp(t, `(?s)a process exited at 1\.\d s.*seen +at 1\.\d+s: worker/\d exits`, out)
	require.Regexp(t, `worker\.go:\d+  case Wait:`, out)
	example := regexp.MustCompile(`see +lab mutants mr -v -run '(.*)' -code (.*)`)
	see := example.FindStringSubmatch(out)
	require.NotNil(t, see, out)
	onCode(t, command.Success, strings.Trim(see[2], "'"), "mutants", "mr", "-v", "-run", see[1])
}
