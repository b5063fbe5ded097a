package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/freeport"
	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

// A reduce task that begins at once misses files that are renamed after the report. With the
// course's books, reading the other files takes far longer than those renames.
func TestRaceThatNeedsTinyInputsIsNotTheCourses(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "")
	change(t, dir, "mr/worker.go", "commit(part,", "defer commit(part,",
		"500 * time.Millisecond", "0",
		"task.Number))\n\t\tcheck(err)", "task.Number))\n\t\tif err != nil {\ncontinue\n}")
	change(t, dir, "mr/coordinator.go", "	if c.phase == Exit {", `
		for c.phase == Map && c.first(idle) < 0 {
			c.mu.Unlock()
			time.Sleep(200 * time.Microsecond)
			c.mu.Lock()
		}
		if c.phase == Exit {`)
	out, _ := onCode(t, command.Failure, dir, "run", "mr/TestWc", "-seeds=5", "-shrink=false")
	require.Contains(t, out, "fails TestWc: the course's own test may pass (ours fails ")
	require.NotContains(t, out, "fail too")
	wc := graded(t, dir, "mr", "-part=1", "-seeds=5").Parts[0].Tests[0]
	require.Equal(t, []any{"wc", true, "passed"},
		[]any{wc.Name, wc.BeyondCourse, string(wc.Result)})
}

func TestOutputThatItsOwnerCannotReadFails(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "")
	change(t, dir, "mr/worker.go", "commit(out, name)", "out.Chmod(0o200); commit(out, name)")
	out, _ := onCode(t, command.Failure, dir, "run", "mr/TestWc", "-seed=1", "-hints=3")
	require.Regexp(t, `(?s)mr-out-0 can't be read by its owner.*Modes are octal`, out)
	require.Contains(t, out, "fails TestWc: the course checks this")
}

func TestKillsAndFreezesCountAsFaults(t *testing.T) {
	tier.Long(t, buildsCode)
	out, _ := onCode(t, command.Success, mapReduce(t, ""), "run", "mr", "-seeds=3", "-v")
	for _, name := range []string{"TestCrashWorker", "TestKills", "TestFreezes"} {
		require.Regexp(t, name+` +ok .* [1-9]\d*\n`, out)
	}
}

func TestReportSaysWhyAJobDoesNotEnd(t *testing.T) {
	tier.Long(t, buildsCode)
	for _, c := range []struct{ file, from, to, want string }{
		// The workers are never idle, but call neither Map nor Reduce.
		{"mr/worker.go", "doReduce(task, reducef)",
			`for { os.WriteFile("busy", nil, 0o644); time.Sleep(5 * time.Second) }`,
			"the job has run for 3m0s, and Done is still false"},
		{"mr/coordinator.go", "return c.phase == Exit", "time.Sleep(time.Hour); return true",
			"or read or changed a file, and the call of Done at 0 s has not returned"},
		{"mr/coordinator.go", "c.serve()", "c.serve(); time.Sleep(time.Hour)",
			"the function that makes the coordinator has not returned, though the output"},
	} {
		dir := mapReduce(t, "")
		change(t, dir, c.file, c.from, c.to)
		out, _ := onCode(t, command.Failure, dir, "run", "mr/TestLateWorkers", "-seed=1",
			"-shrink=false", "-v")
		require.Contains(t, strings.Join(strings.Fields(out), " "), c.want)
	}
}

// The job is over at once, which keeps the real time short. It has an address of its own, and
// looks for the inputs where the course has them.
func TestWhatOnlyARunShowsFallsBackToProcesses(t *testing.T) {
	tier.Long(t, buildsCode)
	address, err := freeport.Addr()
	require.NoError(t, err)
	dir := mapReduce(t, "")
	change(t, dir, "mr/coordinator.go", "c.begin(Map, len(files))", `c.begin(Exit, 0)
		os.Stat("/proc/self")
		if _, err := os.Stat("../pg-grimm.txt"); err == nil {
			os.WriteFile("mr-out-0", []byte("a 8\n"), 0o644)
		}`, `"unix", socket)`, fmt.Sprintf(`"tcp", %q)`, address))
	const why = "os.Stat of /proc/self at coordinator.go:38 is not simulated"
	out, _ := onCode(t, command.Failure, dir, "run", "mr", "-jobs=1", "-seeds=2", "-v")
	require.Contains(t, out, ": mr\nmr runs as real processes, without seeds: "+why+"\n")
	require.Contains(t, out, "\nok mr/job count\n")
	_, errOut := onCode(t, command.CannotRun, dir, "run", "mr/TestKills")
	require.Regexp(t, regexp.QuoteMeta(why)+".* lab run mr -processes -code ", errOut)

	_, out, errOut = labIn(t, t.Context(), moduleDir, "grade", "mr", dir)
	if strings.Contains(errOut, "the machine is too busy") { // then failures get no grade
		t.Skip(errOut)
	}
	require.Contains(t, out, "note: it ran as real processes, without seeds: "+why, errOut)
}

func TestTypeThatOneProcessRegistersIsNotSimulated(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "")
	change(t, dir, "mr/rpc.go", "Maps, Reduces int", "Maps, Reduces int\nExtra interface{}")
	change(t, dir, "mr/coordinator.go", `"os"`, `"os"; "encoding/gob"`,
		"c.serve()", "gob.Register(KeyValue{}); c.serve()", "Maps: ", "Extra: KeyValue{}, Maps: ")
	_, errOut := onCode(t, command.CannotRun, dir, "run", "mr/TestWc")
	require.Contains(t, errOut, "a mr.KeyValue that only another process has registered with gob")
}

func TestRunOfAllLabsNoticesWhatOnlyARunShows(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2024", "")
	require.NoError(t, os.CopyFS(filepath.Join(dir, "src/mr"),
		os.DirFS(filepath.Join(mapReduce(t, ""), "src/mr"))))
	change(t, dir, "mr/coordinator.go", "c.serve()", `os.Stat("/proc/self"); c.serve()`)
	for flag, want := range map[string]string{
		"-jobs=1": `; mr passes as real processes; .*\n$`, "-for=1h": `skipped all of .*mr`} {
		_, out, errOut := labIn(t, t.Context(), moduleDir, "run", "-code", dir, "-seeds=1", flag)
		require.Contains(t, strings.Join(strings.Fields(out), " "), ": os.Stat of /proc/self",
			errOut)
		require.NotRegexp(t, `TestWc +ok|1: MapReduce`, out, flag)
		require.Regexp(t, want, out, flag)
	}
}
