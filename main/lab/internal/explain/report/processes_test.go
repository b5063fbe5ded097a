package report

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
)

func TestRealProcessesReportOnlyTheFirstFailure(t *testing.T) {
	const output = `=== CONT  TestMR/wc
    commands.go:283:
        	Error Trace:	/cache/lab/mr/mrtest/commands.go:283
        	            				/cache/lab/mr/mrtest/commands.go:91
        	Error:      	exit status 1
        	Test:       	TestMR/wc
        	Messages:   	the coordinator
=== NAME  TestMR/crash
    commands.go:7: another failure
=== NAME  TestMR/wc
    commands.go:224: /cache/mr.test -test.run=^TestMR$:
        === MAP done
        no such file
        no such file
--- FAIL: TestMR/wc (1.00s)
--- PASS: TestMR/job_count (1.00s)
--- FAIL: TestMR/crash (1.00s)
--- FAIL: TestMR (3.00s)
FAIL
`
	var tests ProcessTests
	for line := range strings.Lines(output) {
		if strings.HasPrefix(line, "===") || strings.HasPrefix(line, "---") {
			line = FramingMark + line
		}
		tests.Add(strings.TrimSuffix(line, "\n"))
	}
	require.Equal(t, []string{"job_count"}, tests.Passed)
	require.Equal(t, `FAIL mr/wc
  what    exit status 1
          the coordinator
          === MAP done
          no such file
  again   lab run mr
  also    crash
  more    -v prints all output of the tests and of your processes.
`, Capture(out, func(out screen.Screen) { tests.PrintFailure(out, "lab run mr") }))
}

func TestRealProcessesReportALateCrashAndSaveAllOutput(t *testing.T) {
	var tests ProcessTests
	tests.Add(FramingMark + "=== RUN   TestMR/wc")
	for i := range 2 * ScreenRows {
		tests.Add(strings.Repeat("x", i))
	}
	tests.Add("fatal error: out of memory")
	tests.SaveOutput(t.TempDir())

	text := Capture(out, func(out screen.Screen) { tests.PrintFailure(out, "lab run mr") })
	require.Contains(t, text, "  what    fatal error: out of memory\n")
	require.Contains(t, text, "  more    "+tests.outputFile+"\n")
	saved, err := os.ReadFile(tests.outputFile)
	require.NoError(t, err)
	require.Equal(t, 2*ScreenRows+2, strings.Count(string(saved), "\n"))
}

func TestRealProcessesReportTheComplaintAndThePositionOfACrash(t *testing.T) {
	lines := []string{"the output is wrong", "panic: dial unix", "mr.call(...)", "/mr/worker.go:42"}
	var tests ProcessTests
	tests.Add(FramingMark + "=== RUN   TestMR/wc")
	for _, line := range lines {
		tests.Add(line)
	}
	tests.Add(FramingMark + "--- FAIL: TestMR/wc (1.00s)")
	require.Equal(t, lines, tests.explanation("wc"))
}

func TestRealProcessesReadTheOutputOfThisGo(t *testing.T) {
	const variable, complaint = "LAB_FAILING_CHILD", "\x1b[31mit is wrong"
	if os.Getenv(variable) != "" {
		t.Run("count", func(*testing.T) {})
		t.Run("wc", func(t *testing.T) { t.Error(complaint) })
		return
	}
	child := exec.Command(os.Args[0], "-test.v=test2json", "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), variable+"=1")
	output, err := child.Output()
	require.Error(t, err)

	var tests ProcessTests
	for line := range strings.SplitSeq(string(output), "\n") {
		tests.Add(line)
	}
	require.Equal(t, []string{"count"}, tests.Passed)
	require.Equal(t, []string{"wc"}, tests.Failed)
	require.Equal(t, []string{"[31mit is wrong"}, tests.explanation("wc"))
	require.Regexp(t, `\n +processes_test.go:\d+: \x1b\[31mit is wrong\n`, tests.output.String())
}
