package labtest

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/bubble"
	"6.824/labrpc/labtest/internal/gotest"
)

// The code under test may start its own goroutines, and the runner can't recover from a panic on
// one of them. Such a panic ends the process, so the remaining scenarios never run. The flag
// -lab.apart prevents that by isolating each scenario in a child process.

// isolatedVariable is the environment variable that marks such a child process. Its value is the
// repetition of -count that the child runs.
const isolatedVariable = "LAB_APART"

// runLabelPattern matches the label of a run, and captures the suite, the scenario and the seed.
// An example is "raft/TestBackup2B seed=7".
var runLabelPattern = regexp.MustCompile(`^(.+)/([^/]+) seed=(\d+)$`)

// runIsolated runs a test in a child process. It returns a description of the failure, or "" if
// the test passes. If the child dies during a simulation, runIsolated reruns that seed to record a
// trace.
func runIsolated(ctx context.Context, test string) string {
	output, err := runTestProcess(ctx, test)
	forwardOutput(output, err == nil)
	if err == nil {
		return ""
	}

	label := runLabelPattern.FindStringSubmatch(bubble.FirstLabel(output))
	failedNormally := strings.Contains(output, "--- FAIL: ")
	diedInRun := label != nil && !failedNormally
	if !diedInRun {
		return fmt.Sprintf("%s\n(%v)", strings.TrimSpace(output), err)
	}

	suite := label[1]
	scenario := label[2]
	seed, _ := strconv.ParseInt(label[3], 10, 64) // The pattern admits only digits.
	failure := fmt.Sprintf("%s/%s seed=%d: the process died (%v)\n%s",
		suite, scenario, seed, err, strings.TrimSpace(output))

	// Run the seed again to record a trace, which is useful only if the process dies again.
	dir := traceDir()
	_, err = runTestProcess(ctx, test,
		fmt.Sprint("-lab.seed=", seed), "-lab.seeds=1", "-lab.trace="+dir)
	if err == nil {
		return failure
	}
	path := tracePath(dir, suite, test, scenario, seed)
	if _, err := os.Stat(path); err != nil {
		return failure
	}
	text := contract.Say("%s  (up to the step in which the process died; lab view shows it)", path)
	return failure + "\n" + contract.NewField(contract.TraceField, text).In(nil)
}

// forwardOutput prints the lines of a child's output that the user has asked for: the digests of
// -lab.digest, and the summary that a passing test prints under -lab.inject.
func forwardOutput(output string, passed bool) {
	hasSummary := passed && !addedFaults.IsZero()
	for line := range strings.Lines(output) {
		isSummary := hasSummary && line != "PASS\n"
		isDigest := strings.HasPrefix(line, "digest ")
		if isSummary || isDigest {
			fmt.Print(line)
		}
	}
}

// runTestProcess runs one test of this binary in a child process on one core, and returns the
// child's output. The child gets the relevant flags of this process, followed by extraArgs.
func runTestProcess(ctx context.Context, test string, extraArgs ...string) (string, error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	args := []string{
		"-test.run=" + gotest.Only(test),
		"-lab.inject=" + cmp.Or(addedFaults.String(), noAddedFaults),
	}
	flag.Visit(func(f *flag.Flag) {
		if isInheritedFlag(f.Name) {
			args = append(args, fmt.Sprintf("-%s=%s", f.Name, f.Value))
		}
	})

	cmd := exec.CommandContext(ctx, self, append(args, extraArgs...)...)
	repetition := strconv.Itoa(repetitionOf(test))
	cmd.Env = append(os.Environ(), isolatedVariable+"="+repetition, "GOMAXPROCS=1")
	var output []byte
	withOneCore(func() { output, err = cmd.CombinedOutput() })
	return string(output), err
}

// isInheritedFlag reports whether the named flag is copied to the child process as it is.
func isInheritedFlag(name string) bool {
	switch name {
	case "lab.apart", injectFlag:
		// The child is already isolated, and runTestProcess passes -lab.inject separately.
		return false
	case "test.timeout", "test.short":
		return true
	}
	return strings.HasPrefix(name, "lab.")
}
