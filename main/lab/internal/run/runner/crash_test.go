package runner

import (
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/run/testbin"
)

// Code under test prints a lot, and the reason of its death must not drown in that.
func TestLastWords(t *testing.T) {
	chatter := strings.Repeat("server 1 votes\n", 1000)
	require.Equal(t, "no leader", crashExcerpt("no leader\n").String())
	text := crashExcerpt(chatter + "impossible term\n").String()
	require.Regexp(t, `^impossible term\nBefore that it wrote:\nserver 1 votes\n`, text)
	require.Equal(t, 11, strings.Count(text, "\n"))
	text = crashExcerpt(chatter + "panic: index out of range\n\ngoroutine 7:\n" + chatter).String()
	require.Regexp(t, `^panic: index out of range\n\ngoroutine 7:\nserver 1 votes\n`, text)
	require.Regexp(t, `\n… 943 more lines$`, text)
}

// buildCrasher builds testdata/crasher. The result runs it until it dies in the named way.
func buildCrasher(t *testing.T, flags ...string) (crash func(how string) testbin.Outcome) {
	binary := filepath.Join(t.TempDir(), "crasher.exe")
	build := exec.Command("go", append([]string{"build", "-o", binary}, flags...)...)
	build.Dir = "testdata/crasher"
	output, err := build.CombinedOutput()
	require.NoError(t, err, string(output))

	return func(how string) testbin.Outcome {
		output, err := exec.Command(binary, how).CombinedOutput()
		require.Error(t, err, string(output))
		return testbin.Outcome{Output: string(output), ExitErr: err}
	}
}

func TestRealCrashesAreClassifiedAndLocated(t *testing.T) {
	crash := buildCrasher(t)
	for _, how := range []string{"divide", "unlock"} {
		outcome := crash(how)
		require.Equal(t, contract.Panic, crashFailure(Job{}, 1, outcome).Class)
		require.Regexp(t, `main.go:\d+ `+how+`$`, crashLocation(outcome.Output))
		require.Empty(t, explainUnmodelledCrash(outcome.Output))
	}
	require.Contains(t, explainUnmodelledCrash(crash("share").Output), "shares a channel")

	if runtime.GOOS == "linux" && runtime.GOARCH == "amd64" { // Others may grant the memory.
		failure := crashFailure(Job{}, 1, crash("allocate"))
		require.Equal(t, Memory, failure.Class)
		require.True(t, failure.OutOfResources)
	}
}

func TestRealRaceIsReducedToItsAccesses(t *testing.T) {
	tier.Long(t, "it compiles the standard library for the race detector")
	outcome := buildCrasher(t, "-race")("race")
	failure := crashFailure(Job{}, 1, outcome)
	require.Equal(t, Race, failure.Class)
	require.Regexp(t, `(?s)main.go:\d+.*Previous .*main.go:\d+`, failure.Text)
	require.NotContains(t, failure.Text, "created at")
	require.Regexp(t, `main.go:\d+ race$`, raceLocation(outcome.Output))
}
