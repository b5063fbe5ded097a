package labtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

func TestOutputOfGoTest(t *testing.T) {
	t.Setenv("LAB_TRACES", t.TempDir())
	t.Setenv("RED_PARALLEL", "1")
	binary := filepath.Join(t.TempDir(), "red.exe")
	built, err := exec.Command("go", "test", "-vet=off", "-c", "-o", binary, "./testdata/red").
		CombinedOutput()
	require.NoError(t, err, string(built))
	run := func(status int, args ...string) string {
		cmd := exec.Command(binary, args...)
		cmd.Dir = "testdata/red"
		out, _ := cmd.CombinedOutput()
		require.Equal(t, status, cmd.ProcessState.ExitCode(), string(out))
		return string(out)
	}

	out := run(1)
	require.Regexp(t, `^red/Test[AB] seed=1 failed\n  check   a rule\n  what    it read y+…y+\n`+
		`  test .*\n  story .*\n( {10}.*\n)+  again   go test ./labrpc/labtest/testdata/red -run `,
		out)
	require.Equal(t, 1, strings.Count(out, "run this test alone for its report"))
	require.Equal(t, 1, strings.Count(out, "  check   "))
	require.Equal(t, 2, strings.Count(out, `seed 1 broke "a rule"`))
	require.Contains(t, out, "takes step 99")
	require.Regexp(t, `\n  test    labrpc/labtest/testdata/red/red_test.go:\d+\n`, out)
	require.Contains(t, out, "--- FAIL: TestUnit")
	require.Less(t, strings.Count(out, "\n"), 50)
	require.Less(t, len(out), 6000)

	out = run(1, "-test.run=TestA$")
	const rowsOfGoCommand = 2
	require.LessOrEqual(t, countRows(out)+rowsOfGoCommand, 25, out)
	require.Contains(t, out, "(shortened; -v shows more)")
	require.NotRegexp(t, `\n  (when|trace) |alone`, out)
	require.Regexp(t, `(?s)  when .*  story .*  trace `, run(1, "-test.v", "-test.run=TestA$"))

	out = run(1, "-test.v", "-test.run=Green|Idle", "-lab.inject=crash=10s")
	require.Contains(t, out, "all is well -- 2 seeds, 1 server, 0 RPCs, 0 bytes, 3m20s of "+
		"virtual time; faults that hit: crash 12\n")
	require.Regexp(t, `(?s)it is frail\n.*--- SKIP: TestIdle`, out) // TestGreen runs beside it
	require.Regexp(t, `\nNothing was done .*\nadded faults: of 2 runs, .* skipped: 1\n$`, out)
	require.Equal(t, "-lab.inject=dorp=1%: there is no fault \"dorp\"; did you mean drop?\n"+
		"-lab.inject=help lists the faults that this lab takes.\n", run(2, "-lab.inject=dorp=1%"))
	const byGoTest = "-test.paniconexit0" // Without -v, it hides the output of a success.
	out = run(2, byGoTest, "-lab.inject=help")
	require.Equal(t, out, run(0, byGoTest, "-lab.inject=help", "-test.v=true"))
	require.Regexp(t, `(?s)^red takes these faults.*\n  one-way-cuts `, out)
	const neverStrikes = "-lab.inject=crash=nobody/7"
	require.Contains(t, run(0, "-test.run=Green", neverStrikes), "never happened in 2 runs")
	run(1, byGoTest, "-test.run=Green", neverStrikes)
	require.NotRegexp(t, `pauses|bit-rot|crash=leader`, out)
	require.Contains(t, run(1, "-test.run=Unit", "-lab.inject=swarm"), "-lab.inject had no effect")

	t.Setenv("LAB_INJECT", "dorp=1%")
	require.Regexp(t, `^LAB_INJECT=dorp=1%: .*\nLAB_INJECT=help `, run(2))
	run(0, "-test.run=Green", "-lab.inject=none", "-lab.apart")
	t.Setenv("LAB_INJECT", "crash=leader")
	require.Contains(t, run(1, "-test.run=Green"), "LAB_INJECT: red does not take the fault")
	t.Setenv("LAB_INJECT", "")
	t.Setenv("LAB_SEEDS", "0")
	require.Contains(t, run(1, "-test.run=Green"), "LAB_SEEDS must be 1 or more")
	t.Setenv("LAB_SEEDS", "")

	out = run(1, "-test.run=Green|Idle", "-lab.inject=pauses")
	require.Equal(t, 1, strings.Count(out, "does not take the fault pauses: the code"), out)

	var declared []string
	for line := range strings.Lines(run(0, "-test.run=Green", "-lab.list")) {
		if strings.HasPrefix(line, contract.Declared) {
			declared = append(declared, regexp.MustCompile(`Test\w+`).FindString(line))
		}
	}
	require.Equal(t, []string{"TestGreen", "TestIdle", "TestA", "TestB"}, declared,
		"a search for data races needs no test function")

	pages := t.TempDir()
	t.Setenv("LAB_SEEDS", "3")
	run(0, "-test.run=Green", "-lab.page="+pages)
	require.FileExists(t, filepath.Join(pages, "red-TestGreen-seed3.html"))
	require.Contains(t, run(0, "-test.v", "-test.run=Green", "-lab.seed=7"), "1 seed,")
	t.Setenv("LAB_SEEDS", "")

	t.Setenv("RED_IDLE", "1")
	out = run(1, "-test.run=Test(A|B|Idle)$", "-test.failfast", "-test.parallel=1")
	require.Equal(t, 1, strings.Count(out, `broke "a rule"`), out)
	out = run(1, "-test.run=Test(A|B|Idle)$", "-test.parallel=1")
	require.Regexp(t, `(?s)check   a rule.*check   not vacuous`, out)
	t.Setenv("RED_IDLE", "")

	t.Setenv("RED_PANIC", "1")
	for _, out := range []string{run(2), run(2, "-lab.seed=1")} { // in several processes; in one
		require.Regexp(t, `(?s)^red/Test[AB] seed=1 failed\n.*\npanic: in a unit test`, out)
	}

	// go test must learn what each process has read, or it would keep a stale result.
	t.Setenv("RED_PANIC", "")
	t.Setenv("RED_UNITS", "pass")
	require.NotContains(t, run(1), "PASS")
	t.Setenv("RED_SCENARIOS", "pass")
	log := filepath.Join(t.TempDir(), "log")
	require.Equal(t, 1, strings.Count(run(0, "-test.testlogfile="+log), "PASS\n"))
	read, err := os.ReadFile(log)
	require.NoError(t, err)
	require.Regexp(t, `^# test log\n[^#]*getenv RED_UNITS\n[^#]*getenv RED_SCENARIOS\n[^#]*$`,
		string(read))

	t.Setenv("GOMAXPROCS", "2")
	for parallel, want := range map[string]int{"": 2, "1": 4} { // with the one that only prints
		dir := t.TempDir()
		t.Setenv("RED_PARALLEL", parallel)
		t.Setenv("RED_PROCESSES", dir)
		run(0)
		processes, err := os.ReadDir(dir)
		require.NoError(t, err)
		require.Len(t, processes, want, "RED_PARALLEL=%s", parallel)
	}
}

func TestDataRaceIsNotShortened(t *testing.T) {
	output := "--- FAIL: TestA (0.00s)\nWARNING: DATA RACE\n" +
		strings.Repeat("  raft.f()\n      raft.go:1 +0x1\n", 20)
	require.Equal(t, output, shortenTestOutput(output))
}

func TestRunWithoutEventsHasNoTimeOfFailure(t *testing.T) {
	sc := Scenario{Name: "TestAlone", Limit: time.Hour, Run: func(w *sim.World) {
		w.Sleep(time.Minute)
		w.Violate("a rule", "", "it broke")
	}}
	r := &runner{t: t, suite: &Suite{Name: "toy"}, scenario: sc, seed: 1}
	require.NotContains(t, r.run(false).Failure, "  when ")
}

func TestFaultHelpWithoutASuite(t *testing.T) {
	cmd := exec.Command(os.Args[0], "-test.run=^$", "-lab.inject=help")
	out, _ := cmd.CombinedOutput()
	require.Equal(t, fault.AddedHelp()+"\n", string(out))
	require.Zero(t, cmd.ProcessState.ExitCode())
}

func TestFaultHelpDoesNotWaitForAProcessLeftBehind(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip(err)
	}
	if wantsFaultHelp {
		// This process holds the output open until the outer test removes its folder.
		left := exec.Command("sh", "-c", `while [ -d "$OUTER_FOLDER" ]; do sleep 1; done`)
		left.Stdout = os.Stdout
		require.NoError(t, left.Start())
		return
	}
	t.Setenv("OUTER_FOLDER", t.TempDir())
	cmd := exec.Command(os.Args[0], "-test.run="+t.Name(), "-lab.inject=help")
	out, _ := cmd.CombinedOutput()
	require.Equal(t, fault.AddedHelp()+"\n", string(out))
}
