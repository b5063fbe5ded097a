package testbin

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/killed"
	"6.824/main/lab/internal/build/instrument"
)

// Binary is a built test binary.
type Binary struct {
	Path    string
	Dir     string   // directory of the package, where go test would run it
	Package string   // import path
	Race    bool     // built with -race
	Scratch string   // directory for temporary files
	Flags   []string // for every run
	Env     []string // further environment variables
	Cores   int      // per process; 0 means one
	// Traces is the directory for traces and cases; "" means the kit's default, os.DevNull none.
	Traces string
	// Again is the command that runs one {seed} of a {scenario} again; "" means go test.
	Again string
	Code  string // the directory of the code under test, if that is not in this module
	// Own and Stalls are the flags -own and -stalls of lab run, which a case needs again.
	Own, Stalls bool
	Year        int  // the flag -year, which it needs too
	Graded      bool // Code is a submission, which lab grade has built from a copy
	// Without has the parts that runs leave out on purpose, which a case needs again.
	// Written has those of them that the code has, so that leaving them out changes its runs.
	Without, Written []contract.Part
	Added            string // the flag -inject of lab run
	// Number is the lab's number in the learner's year: see [contract.NumberVariable].
	Number string
	// Module is the directory of the user's module, so that a case replays from anywhere.
	Module string
	// Memory, if positive, limits what a process may allocate, in bytes, and the files that it
	// may write, where that is possible: see [LimitsMemory]. The race detector needs too much for
	// such a limit.
	Memory int64
	// Contained runs processes in a container: see [CanContain]
	Contained bool
	// Blocks are those of the user's code, by their numbers in [contract.Result.Ran].
	Blocks []instrument.Block
	// Sharing names the variables that servers share here, but not in the course. It may be zero.
	Sharing contract.Message
	// WithoutRace returns the path of the same tests, built without -race. It may be nil.
	WithoutRace func() (string, error)

	plain string // the program that runs in place of Path, which still identifies the tests
}

// OfRaceRun reports whether the binary has the race detector, or stands in for one that has.
func (b Binary) OfRaceRun() bool { return b.Race || b.plain != "" }

// WithoutDetector returns the binary that [Binary.WithoutRace] builds.
func (b Binary) WithoutDetector() (Binary, error) {
	path, err := b.WithoutRace()
	b.plain = path
	b.Race = false
	b.WithoutRace = nil
	if i := strings.LastIndex(b.Again, " -race"); i >= 0 {
		b.Again = b.Again[:i] + strings.TrimPrefix(b.Again[i:], " -race")
	}
	return b, err
}

// InYear returns the name that a scenario has in the learner's year.
func (b Binary) InYear(name string) string { return contract.Renumbered(name, b.Number) }

// command returns a command that runs the binary.
func (b Binary) command(ctx context.Context, args ...string) *exec.Cmd {
	path := cmp.Or(b.plain, b.Path)
	if b.Memory > 0 && !b.Race {
		path, args = limited(path, args, b.Memory)
	}
	if b.Contained {
		path, args = b.contained(path, args)
	}
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.Dir, cmd.Env = b.Dir, b.environ()
	return cmd
}

// A StartError means that a binary did not get as far as listing its scenarios.
type StartError struct{ error }

func (e StartError) Unwrap() error { return e.error }

// Tests returns the names of the binary's top-level tests, fuzz tests and examples.
func (b Binary) Tests(ctx context.Context) ([]string, error) {
	var out []byte
	var err error
	killed.Retry(ctx, func() bool {
		var stderr output
		cmd := b.command(ctx, "-test.list", "^(Test|Fuzz|Example)")
		cmd.Stderr = &stderr
		out, err = cmd.Output()
		return killed.FromOutside(err, stderr.String())
	})
	if err != nil {
		return nil, fmt.Errorf("%s: listing its tests: %w", b.Package, err)
	}
	return strings.Fields(string(out)), nil
}

// List returns the scenarios that the named tests run; no names means all tests. They are followed
// by those that no test runs: see [NoTest].
func (b Binary) List(ctx context.Context, tests []string) ([]Scenario, error) {
	pattern := "."
	if len(tests) > 0 {
		quoted := make([]string, len(tests))
		for i, name := range tests {
			quoted[i] = regexp.QuoteMeta(name)
		}
		pattern = "^(" + strings.Join(quoted, "|") + ")$"
	}
	args := []string{"-test.run", pattern, "-lab.list"}
	if b.Added != "" {
		args = append(args, "-lab.inject="+b.Added)
	}
	if b.Module != "" && len(tests) > 0 { // ours skip themselves only to leave out a tier
		args = append(args, "-test.v")
	}
	var stdout *beginning
	var all *output
	var runErr error
	wasKilled := false
	killed.Retry(ctx, func() bool {
		stdout = new(beginning)
		all = new(output)
		cmd := b.command(ctx, args...)
		cmd.Stdout = stdout
		runErr = b.runBrief(cmd, all)
		wasKilled = !errors.Is(runErr, errStuck) && killed.FromOutside(runErr, all.String())
		return wasKilled
	})
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if wasKilled { // so its list may be incomplete
		return nil, fmt.Errorf("%s -lab.list: %w (%v)\n%.2000s", b.Package, killed.Err, runErr,
			all.String())
	}
	if errors.Is(runErr, errStuck) {
		return nil, StartError{fmt.Errorf("%s %w", b.Package, runErr)}
	}
	if strings.Contains(all.String(), "flag provided but not defined: -lab.list") {
		return nil, fmt.Errorf("%s is not built on 6.824/labrpc/labtest, so it has no scenarios",
			b.Package)
	}
	found, err := parseList(stdout.Bytes())
	if err != nil {
		return nil, fmt.Errorf("%s: %w", b.Package, err)
	}
	var exit *exec.ExitError
	if runErr != nil && (len(found) == 0 || !errors.As(runErr, &exit)) {
		return nil, StartError{fmt.Errorf("%s -lab.list: %w\n%s%s", b.Package, runErr,
			stdout.String(), all.String())}
	}
	missing := untested(stdout.String(), found)
	if len(found) == 0 && len(missing) > 0 {
		return nil, StartError{fmt.Errorf("%s has no scenarios: %s skips itself", b.Package,
			missing[0].Name)}
	}
	if len(found) == 0 {
		return nil, StartError{fmt.Errorf("%s has no scenarios", b.Package)}
	}
	return append(found, missing...), nil
}

// parseList parses the lines of -lab.list and skips everything else that the binary prints.
func parseList(out []byte) ([]Scenario, error) {
	var found []Scenario
	seen := map[string]bool{}
	lines := bufio.NewScanner(bytes.NewReader(out))
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		line := bytes.TrimSpace(lines.Bytes())
		if !bytes.HasPrefix(line, []byte(`{"suite":`)) {
			continue
		}
		var sc Scenario
		if err := json.Unmarshal(line, &sc); err != nil {
			return nil, fmt.Errorf("-lab.list: %w in %s", err, line)
		}
		if sc.Test == "" {
			sc.Test = sc.Name
		}
		if !seen[sc.Test] {
			seen[sc.Test] = true
			found = append(found, sc)
		}
	}
	// Names decide only if the suite does not say: some scenarios of ours extend a part.
	if !slices.ContainsFunc(found, func(sc Scenario) bool { return sc.Course }) {
		for i := range found {
			found[i].Course = courseName.MatchString(found[i].Name)
		}
	}
	return found, lines.Err()
}

// courseName matches the course's tests, whose names end in the lab's part: TestInitialElection2A.
var courseName = regexp.MustCompile(`[0-9][A-D]$`)
