//go:build unix

package main

import (
	"bufio"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
)

// start starts the command that [prepare] returns.
func start(t *testing.T, args ...string) (cmd *exec.Cmd, out io.ReadCloser, tmp string) {
	t.Helper()
	cmd, out, tmp = prepare(t, args...)
	require.NoError(t, cmd.Start())
	return cmd, out, tmp
}

// prepare returns a command that runs lab with fake suites and a temporary directory of its own.
func prepare(t *testing.T, args ...string) (cmd *exec.Cmd, out io.ReadCloser, tmp string) {
	t.Helper()
	tmp = t.TempDir()
	cmd = exec.Command(binary(t), args...)
	cmd.Dir = "internal/cli/testdata/faketree"
	cmd.Env = append(os.Environ(), "TMPDIR="+tmp,
		"LAB_RUNTIME=stock") // the seeded one would be compiled first
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	return cmd, out, tmp
}

// requireCleanedUp requires that lab has left nothing in tmp but its empty directory for traces.
func requireCleanedUp(t *testing.T, tmp string) {
	t.Helper()
	require.NoError(t, os.Remove(filepath.Join(tmp, "lab.trace-"+strconv.Itoa(os.Getuid()))))
	left, err := os.ReadDir(tmp)
	require.NoError(t, err)
	require.Empty(t, left)
}

// asLab names the environment variable that makes this binary lab.
const asLab = "LAB_TEST_AS_LAB"

func TestMain(m *testing.M) {
	if os.Getenv(asLab) != "" {
		main()
	}
	os.Exit(m.Run())
}

// binary returns the path of this binary, which is lab in all processes that the test starts.
func binary(t *testing.T) string {
	t.Helper()
	self, err := os.Executable()
	require.NoError(t, err)
	t.Setenv(asLab, "1")
	return self
}

// untilItRuns waits until lab runs seeds.
func untilItRuns(t *testing.T, tmp string) {
	t.Helper()
	require.Eventually(t, func() bool {
		found, _ := filepath.Glob(filepath.Join(tmp, "lab-*", "results-*"))
		return len(found) > 0
	}, time.Minute, 10*time.Millisecond)
}

const forever = "-seeds=1000000000"

func TestCtrlCPrintsResults(t *testing.T) {
	for name, signals := range map[string]int{"go run": 1, "go tool, which forwards it": 2} {
		t.Run(name, func(t *testing.T) {
			cmd, out, tmp := start(t, "run", "raft/TestQuorum2A", forever)
			untilItRuns(t, tmp)
			time.Sleep(300 * time.Millisecond)
			for range signals {
				require.NoError(t, cmd.Process.Signal(os.Interrupt))
				time.Sleep(time.Millisecond) // the kernel would merge them
			}
			text, err := io.ReadAll(out)
			require.NoError(t, err)
			cmd.Wait()
			require.Equal(t, 130, cmd.ProcessState.ExitCode())
			require.Regexp(t, `TestQuorum2A +ok so far`, string(text))
			require.Contains(t, string(text), "\nok so far, interrupted: ")
			requireCleanedUp(t, tmp)
		})
	}
}

// A second Ctrl-C ends lab at once, and kills a worker that ignored the first.
func TestSecondCtrlCKillsWorkers(t *testing.T) {
	file := filepath.Join(t.TempDir(), "pid")
	t.Setenv("LAB_STUBBORN", file)
	cmd, out, tmp := start(t, "run", "raft/TestQuorum2A")
	var worker int
	require.Eventually(t, func() bool {
		text, _ := os.ReadFile(file)
		worker, _ = strconv.Atoi(string(text))
		return worker > 0
	}, time.Minute, 10*time.Millisecond)
	require.NoError(t, cmd.Process.Signal(os.Interrupt))
	time.Sleep(1200 * time.Millisecond) // earlier, the signal would count as an echo of the first
	require.NoError(t, cmd.Process.Signal(os.Interrupt))
	io.Copy(io.Discard, out)
	cmd.Wait()
	require.Equal(t, 130, cmd.ProcessState.ExitCode())
	require.Eventually(t, func() bool { return syscall.Kill(worker, 0) == syscall.ESRCH },
		10*time.Second, 10*time.Millisecond)
	requireCleanedUp(t, tmp)
}

func TestCtrlCReportsTheFailureOfTheProgressLine(t *testing.T) {
	cmd, out, _ := prepare(t, "run", "./mine", forever)
	cmd.Stderr = cmd.Stdout
	require.NoError(t, cmd.Start())
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		if strings.Contains(lines.Text(), "(Ctrl-C to see)") {
			break
		}
	}
	require.NoError(t, cmd.Process.Signal(os.Interrupt))
	text, err := io.ReadAll(out)
	require.NoError(t, err)
	cmd.Wait()
	require.Equal(t, 1, cmd.ProcessState.ExitCode(), string(text))
	require.Contains(t, string(text), "FAIL raft/TestQuorum2A")
}

func TestCtrlCAfterFailure(t *testing.T) {
	cmd, out, _ := start(t, "run", "./mine", forever, "-v")
	lines := bufio.NewScanner(out)
	next := func() string {
		for lines.Scan() && strings.Contains(lines.Text(), " · ") { // progress, on a slow machine
		}
		return lines.Text()
	}
	require.Equal(t, "testing the code in ./mine", next())
	require.Regexp(t, "^FAIL raft/TestQuorum2A seed=", next())
	require.NoError(t, cmd.Process.Signal(syscall.SIGTERM))
	text, err := io.ReadAll(out)
	require.NoError(t, err)
	cmd.Wait()
	require.Equal(t, 1, cmd.ProcessState.ExitCode(), string(text))
}

func TestClosedPipeCleansUp(t *testing.T) {
	cmd, out, tmp := start(t, "run", "./mine", forever, "-v")
	lines := bufio.NewScanner(out)
	require.True(t, lines.Scan(), "whose code it tests")
	require.True(t, lines.Scan(), "a failure")
	require.NoError(t, out.Close())
	require.NoError(t, cmd.Process.Signal(syscall.SIGPIPE)) // as its next line would
	cmd.Wait()
	require.Positive(t, cmd.ProcessState.ExitCode(), "it ended by itself")
	cases, _ := filepath.Glob(filepath.Join(tmp, "lab.trace-*", "*", "*.case"))
	for _, file := range cases { // The failure's case is meant to stay.
		require.NoError(t, errors.Join(os.Remove(file), os.Remove(filepath.Dir(file))))
	}
	requireCleanedUp(t, tmp)
}

func TestKilledShareResumes(t *testing.T) {
	tier.Long(t, "it runs 240,000 seeds of a fake suite")
	dir := t.TempDir()
	share := func(i string) []string {
		return []string{"run", "raft", "-seeds=60000", "-jobs=2", "-shard=" + i + "/2",
			"-result=" + filepath.Join(dir, i+".jsonl")}
	}
	parts := func() int {
		text, _ := os.ReadFile(filepath.Join(dir, "1.jsonl.part"))
		return strings.Count(string(text), "\n")
	}
	done := func() bool {
		_, err := os.Stat(filepath.Join(dir, "1.jsonl"))
		return err == nil
	}
	kills := 0
	for had := 0; kills < 3; kills++ { // each attempt gets further
		cmd, out, tmp := start(t, share("1")...)
		require.Eventually(t, func() bool { return parts() > had+2 || done() }, time.Minute,
			time.Millisecond)
		require.NoError(t, cmd.Process.Kill())
		io.Copy(io.Discard, out)
		cmd.Wait()
		require.NoError(t, os.RemoveAll(tmp)) // lab could not clean up
		if done() {
			break // it finished first
		}
		had = parts()
	}
	require.Positive(t, kills, "it was never killed in time")
	for _, i := range []string{"1", "2"} {
		cmd, out, _ := start(t, share(i)...)
		text, err := io.ReadAll(out)
		require.NoError(t, err)
		require.NoError(t, cmd.Wait(), string(text))
		require.Equal(t, i == "1", strings.Contains(string(text), "ran earlier; results in "),
			string(text))
	}
	cmd, out, _ := start(t, "merge", dir)
	text, err := io.ReadAll(out)
	require.NoError(t, err)
	require.NoError(t, cmd.Wait(), string(text))
	require.Regexp(t, `TestQuorum2A +ok +60,000 +0 +180,000 s`, string(text))
	require.Regexp(t, `TestVotes +ok +60,000 +0 +180,000 s`, string(text))
}
