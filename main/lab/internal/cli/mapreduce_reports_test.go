package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

func TestMapReduceReportLeadsToTheLine(t *testing.T) {
	tier.Long(t, buildsCode)
	for mutant, wants := range map[string][]string{
		"output-written-in-place": {
			`code +worker\.go:\d+  out, err := os\.Create\(name\)`,
			`(?s)story .* freezes .* wakes .* empties mr-out-\d.* BROKEN`,
			`usually A file is written under its final name`},
		"report-taken-for-present-phase": {
			`code +coordinator\.go:\d+  func \(c \*Coordinator\) Report\(`,
			`(?s)story .* freezes .* wakes .* calls after its freeze: ` +
				`Coordinator\.Report.* BROKEN`,
			`usually A report that comes late`},
		"intermediates-removed": {
			`code +worker\.go:\d+ .*os\.Remove\(`,
			`usually Intermediate files are removed`},
	} {
		out, _ := onCode(t, command.Failure, mapReduce(t, mutant), "run", "mr/TestFreezes",
			"-failures=1", "-hints=3")
		for _, want := range wants {
			require.Regexp(t, want, out, mutant)
		}
		require.NotRegexp(t, `FAULT|restarts|exits`, out, mutant)
	}
}

func TestMapReduceHasTheTimeLimitOfItsYear(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "")
	change(t, dir, "mr/worker.go", "		switch task.Phase {",
		"		time.Sleep(9 * time.Second)\n		switch task.Phase {")
	onCode(t, command.Success, dir, "run", "mr/TestWc", "-seeds=1")
	out, _ := onCode(t, command.Failure, dir, "run", "mr/TestWc", "-seeds=1", "-year=2023")
	require.Contains(t, out, "the course's test ends the job after 45s")
	require.Contains(t, out, "fails what the course asks: TestWc")
}

func TestWorkersThatStayPassTheCourseOf2022(t *testing.T) {
	tier.Long(t, buildsCode)
	out, _ := onCode(t, command.Failure, mapReduce(t, "workers-never-exit"), "run",
		"mr/TestEarlyExit", "-seeds=1")
	require.Contains(t, out, "workers exit when the job is over")
	require.Contains(t, out, "fails beyond the course: TestEarlyExit")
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
		require.NotContains(t, out, "after a timer")
	}
}

func TestHintOnAnEarlyExitHasItsTimeAndAnExampleThatRuns(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "")
	change(t, dir, "mr/worker.go", "time.Sleep(500 * time.Millisecond)", "time.Sleep(1); return")
	out, _ := onCode(t, command.Failure, dir, "run", "mr/TestEarlyExit", "-seed=1", "-hints=3")
	require.Regexp(t, `(?s)a process exited at 1\.\d s.*seen +at 1\.\d+s: worker/\d exits`, out)
	require.NotContains(t, out, "\n  code ")
	example := regexp.MustCompile(`see +lab mutants mr -v -run '(.*)' -code (.*)`)
	see := example.FindStringSubmatch(out)
	require.NotNil(t, see, out)
	onCode(t, command.Success, strings.Trim(see[2], "'"), "mutants", "mr", "-v", "-run", see[1])
}
