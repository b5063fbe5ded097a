package labtest

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/gotest"
)

// A panic on a goroutine that the code under test started can't be recovered: it ends the process,
// and with it all scenarios that were still to come. With -lab.apart each scenario has a process
// of its own.

// isApart is set in the environment of such a process.
const isApart = "LAB_APART"

// runApart runs a test in a process of its own, on one core. It returns the failure, "" if there
// is none.
func runApart(ctx context.Context, test string) (failure string) {
	out, err := apart(ctx, test)
	for line := range strings.Lines(out) {
		// With added faults, a test that passes prints its sums.
		if strings.HasPrefix(line, "digest ") || err == nil && !added.IsZero() && line != "PASS\n" {
			fmt.Print(line)
		}
	}
	if err == nil {
		return ""
	}
	run := labelled.FindStringSubmatch(out)
	if strings.Contains(out, "--- FAIL: ") || run == nil {
		return fmt.Sprintf("%s\n(%v)", strings.TrimSpace(out), err)
	}
	suite := run[1]
	scenario := run[2]
	seed := run[3]
	failure = fmt.Sprintf("%s/%s seed=%s: the process died (%v)\n%s",
		suite, scenario, seed, err, strings.TrimSpace(out))
	dir := traceDir()
	_, err = apart(ctx, test, "-lab.seed="+seed, "-lab.seeds=1", "-lab.trace="+dir)
	n, _ := strconv.ParseInt(seed, 10, 64)
	path := tracePath(dir, suite, test, scenario, n)
	if _, missing := os.Stat(path); err != nil && missing == nil {
		failure += "\n" + contract.NewField(contract.TraceField, contract.Say(
			"%s  (up to the step in which the process died; lab view shows it)", path)).In(nil)
	}
	return failure
}

// labelled finds the run's label in a traceback.
var labelled = regexp.MustCompile(`"lab": "([^"]+)/([^"/]+) seed=(\d+)"`)

// apart runs a test in a process of its own, with this process's flags and some more.
func apart(ctx context.Context, test string, more ...string) (out string, err error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	args := []string{"-test.run=" + gotest.Only(test)}
	if !added.IsZero() {
		args = append(args, "-lab.inject="+added.String())
	}
	flag.Visit(func(f *flag.Flag) {
		ours := strings.HasPrefix(f.Name, "lab.") && f.Name != "lab.apart" &&
			f.Name != "lab.inject"
		if ours || f.Name == "test.timeout" || f.Name == "test.short" {
			args = append(args, fmt.Sprintf("-%s=%s", f.Name, f.Value))
		}
	})
	cmd := exec.CommandContext(ctx, self, append(args, more...)...)
	cmd.Env = append(os.Environ(), isApart+"=1", "GOMAXPROCS=1")
	onACore(func() {
		var text []byte
		text, err = cmd.CombinedOutput()
		out = string(text)
	})
	return out, err
}
