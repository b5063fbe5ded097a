package testbin

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/seal"
	"6.824/main/internal/killed"
)

// A StartError means that a binary failed before it could list any scenario.
type StartError struct{ error }

func (e StartError) Unwrap() error { return e.error }

func startErrorf(format string, args ...any) error {
	return StartError{error: fmt.Errorf(format, args...)}
}

// Tests returns the names of the binary's top-level tests, fuzz tests and examples.
func (b Binary) Tests(ctx context.Context) ([]string, error) {
	var stdout []byte
	var err error
	killed.Retry(ctx, func() bool {
		var stderr outputBuffer
		cmd := b.newCommand(ctx, "-test.list", "^(Test|Fuzz|Example)")
		cmd.Stderr = &stderr
		stdout, err = cmd.Output()
		return killed.FromOutside(err, stderr.String())
	})
	if err != nil {
		return nil, fmt.Errorf("%s: listing its tests: %w", b.Package, err)
	}
	return strings.Fields(string(stdout)), nil
}

// List returns the scenarios of the named top-level tests, or of all tests if none is named.
// Scenarios that the suite declares but no test runs are appended last, with the skip reason
// [NoTest].
func (b Binary) List(ctx context.Context, tests []string) ([]Scenario, error) {
	run := b.runListing(ctx, b.listArgs(tests))
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case run.wasKilled: // The list may be incomplete.
		return nil, fmt.Errorf("%s -lab.list: %w (%v)\n%.2000s",
			b.Package, killed.Err, run.err, run.stderr)
	case errors.Is(run.err, errStuck):
		return nil, startErrorf("%s %w", b.Package, run.err)
	case strings.Contains(run.stderr, "flag provided but not defined: -lab.list"):
		return nil, fmt.Errorf("%s is not built on 6.824/labrpc/labtest, so it has no scenarios",
			b.Package)
	}

	scenarios, err := parseList(run.listed)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", b.Package, err)
	}
	// Once there are scenarios, a bad exit status is tolerated: an unrelated test may have failed.
	_, isExitStatus := errors.AsType[*exec.ExitError](run.err)
	isTolerated := isExitStatus && len(scenarios) > 0
	if run.err != nil && !isTolerated {
		return nil, startErrorf("%s -lab.list: %w\n%s%s",
			b.Package, run.err, run.stdout, run.stderr)
	}

	untested := findUntested(run.listed, scenarios)
	if b.Sealed && len(untested) > 0 { // A grade uses our own tests, which leave none out.
		return nil, startErrorf("%s does not list %s", b.Package, untested[0].Name)
	}
	if len(scenarios) > 0 {
		return append(scenarios, untested...), nil
	}
	if len(untested) > 0 {
		return nil,
			startErrorf("%s has no scenarios: %s skips itself", b.Package, untested[0].Name)
	}
	return nil, startErrorf("%s has no scenarios", b.Package)
}

// FaultHelp returns the list of the faults that can be added to the suite of a scenario.
func (b Binary) FaultHelp(ctx context.Context, scenario Scenario) (string, error) {
	test, _, _ := strings.Cut(scenario.Test, "/")
	args := []string{"-test.run", anyOfPattern([]string{test}), "-lab.inject=help"}
	run := b.runListing(ctx, args)
	// Every lab takes the fault "drop".
	if !strings.Contains(run.stdout, "drop=") {
		return "", fmt.Errorf("%s -lab.inject=help: %v\n%s", b.Package, run.err, run.stderr)
	}
	return strings.TrimSpace(run.stdout), nil
}

// listArgs returns the arguments that make the binary list the scenarios of tests.
func (b Binary) listArgs(tests []string) []string {
	pattern := "."
	if len(tests) > 0 {
		pattern = anyOfPattern(tests)
	}
	args := []string{"-test.run", pattern, "-lab.list"}
	if b.ExtraFaults != "" {
		args = append(args, "-lab.inject="+b.ExtraFaults)
	}
	// Verbose output reveals tests that call t.Skip. That matters only in a user's module, since
	// our own tests skip only slow runs, which the long test tier covers.
	if b.ModuleDir != "" && len(tests) > 0 {
		args = append(args, "-test.v")
	}
	return args
}

// A listingRun is the outcome of a process that lists scenarios.
type listingRun struct {
	stdout, stderr string
	listed         string // the lines of stdout that are known to be the suite's
	err            error
	wasKilled      bool // whether the process was killed externally
}

// runListing runs the binary with args, and retries a few times if the process is killed.
func (b Binary) runListing(ctx context.Context, args []string) listingRun {
	var run listingRun
	killed.Retry(ctx, func() bool {
		var stdout prefixBuffer
		var stderr outputBuffer
		var checker *seal.Checker
		err := b.Sandbox.Use(b.TraceDir, func() error {
			cmd := b.newCommand(ctx, args...)
			checker = b.seal(cmd)
			cmd.Stdout = &stdout
			return b.runWithStartupLimits(cmd, &stderr)
		})

		run = listingRun{stdout: stdout.String(), stderr: stderr.String(), err: err}
		run.listed = suiteLines(checker, run.stdout)
		run.wasKilled = !errors.Is(err, errStuck) && killed.FromOutside(err, run.stderr)
		return run.wasKilled
	})
	return run
}

// courseTestName matches the names of the MIT course's tests, which end in the part of the lab, as
// in TestInitialElection2A.
var courseTestName = regexp.MustCompile(`[0-9][A-D]$`)

// parseList parses the JSON lines that -lab.list prints, and ignores all other output.
func parseList(output string) ([]Scenario, error) {
	const maxLineBytes = 1 << 20

	var scenarios []Scenario
	seen := map[string]bool{}
	lines := bufio.NewScanner(strings.NewReader(output))
	lines.Buffer(nil, maxLineBytes)
	for lines.Scan() {
		line := bytes.TrimSpace(lines.Bytes())
		if !bytes.HasPrefix(line, []byte(`{"suite":`)) {
			continue
		}
		var scenario Scenario
		if err := json.Unmarshal(line, &scenario); err != nil {
			return nil, fmt.Errorf("-lab.list: %w in %s", err, line)
		}
		if scenario.Test == "" {
			scenario.Test = scenario.Name
		}
		if !seen[scenario.Test] {
			seen[scenario.Test] = true
			scenarios = append(scenarios, scenario)
		}
	}

	// If the suite marks no scenario as a course test, infer that from the names. This is only a
	// fallback, because some of our additional scenarios have such names too.
	if !slices.ContainsFunc(scenarios, func(s Scenario) bool { return s.Course }) {
		for i, scenario := range scenarios {
			scenarios[i].Course = courseTestName.MatchString(scenario.Name)
		}
	}
	return scenarios, lines.Err()
}
