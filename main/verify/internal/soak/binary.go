package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/tier"
)

// A binary is the test binary of a solution.
type binary struct {
	solution
	root    string // the root of the clone
	scratch string // a folder for the binary and its results
}

// build builds a solution's test binary, in place of the one that is in the scratch folder.
func build(ctx context.Context, root string, s solution, scratch string) (binary, error) {
	bin := binary{solution: s, root: root, scratch: scratch}
	cmd := exec.CommandContext(ctx, "go", "test", "-vet=off", "-c", "-o", bin.path())
	cmd.Dir = filepath.Join(root, s.dir)
	out, err := cmd.CombinedOutput()
	if err != nil {
		return bin, fmt.Errorf("go test -c: %w\n%s", err, out)
	}
	return bin, nil
}

func (bin binary) path() string { return filepath.Join(bin.scratch, "suite.exe") }

// command returns a command that runs the binary on one thread, so that seeds end in their order.
func (bin binary) command(ctx context.Context, flags ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, bin.path(), flags...)
	cmd.Dir = filepath.Join(bin.root, bin.dir)
	cmd.Env = append(os.Environ(), "GOMAXPROCS=1", "LAB_TRACES="+os.DevNull, tier.Variable+"=full")
	return cmd
}

// list returns the scenarios as they are under added faults, by the full names of their tests. It
// is an error if the suite has a scenario for which no test was found.
func (bin binary) list(ctx context.Context, faults string) (map[string]contract.Scenario, error) {
	flags := []string{"-lab.list", "-test.run=^(" + strings.Join(bin.tests, "|") + ")$"}
	if faults != "" {
		flags = append(flags, "-lab.inject="+faults)
	}
	out, err := bin.command(ctx, flags...).CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("-lab.list: %w\n%s", err, out)
	}
	listed := map[string]contract.Scenario{}
	var declared []contract.Scenario
	for line := range bytes.Lines(out) {
		line, isDeclared := bytes.CutPrefix(line, []byte(contract.Declared))
		var sc contract.Scenario
		if json.Unmarshal(line, &sc) != nil {
			continue // Package testing prints lines of its own.
		}
		if isDeclared {
			declared = append(declared, sc)
		} else {
			listed[sc.Test] = sc
		}
	}
	for _, sc := range declared {
		if _, hasTest := listed[sc.Name]; !hasTest && sc.Skip == "" {
			return nil, fmt.Errorf("it lacks func %s(t *testing.T) { suite.Test(t) }", sc.Name)
		}
	}
	return listed, nil
}

// run runs all seeds of a batch. If a process dies, the next one goes on after the fatal seed.
func (bin binary) run(ctx context.Context, b batch) (o outcome, err error) {
	for b.seeds > 0 {
		p, err := bin.runProcess(ctx, b)
		if err != nil {
			return o, err
		}
		o.cpu += p.cpu
		failures := failedSeeds(b, p.results)
		done := len(p.results)
		if done < b.seeds {
			fatal := b.only(b.first + int64(done))
			failures = append(failures, fatal.failure("the seed has no result\n"+p.output))
			done++
		} else if !p.succeeded && len(failures) == 0 {
			failures = append(failures, b.failure("the seeds pass, but the test fails\n"+p.output))
		}
		o.failures = append(o.failures, failures...)
		b = b.without(done)
	}
	return o, nil
}

// failedSeeds returns the seeds that have broken a rule, or have tested too little for a verdict.
func failedSeeds(b batch, results []contract.Result) (failures []failure) {
	for _, res := range results {
		if !res.OK || res.Untried != "" {
			failures = append(failures, b.only(res.Seed).failure(res.Failure+res.Untried))
		}
	}
	return failures
}

// A process is a run of a test binary that has ended.
type process struct {
	results   []contract.Result
	output    string
	succeeded bool
	cpu       time.Duration
}

func (bin binary) runProcess(ctx context.Context, b batch) (p process, err error) {
	results, err := os.CreateTemp(bin.scratch, "results")
	if err != nil {
		return p, err
	}
	defer os.Remove(results.Name())
	defer results.Close()

	cmd := bin.command(ctx, append(b.testFlags(), "-lab.results="+results.Name())...)
	p, err = execute(ctx, cmd)
	if err != nil {
		return p, err
	}
	for lines := json.NewDecoder(results); lines.More(); {
		var res contract.Result
		if err := lines.Decode(&res); err != nil {
			return p, fmt.Errorf("the results of %s: %w", b, err)
		}
		p.results = append(p.results, res)
	}
	return p, nil
}

// execute runs a command. It returns an error only if that can't start, or is interrupted.
func execute(ctx context.Context, cmd *exec.Cmd) (process, error) {
	out, err := cmd.CombinedOutput()
	state := cmd.ProcessState
	if state == nil {
		return process{}, err
	}
	return process{output: string(out), succeeded: err == nil,
		cpu: state.UserTime() + state.SystemTime()}, ctx.Err()
}
