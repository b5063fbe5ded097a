package testbin

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"regexp"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/interrupt"
)

// The kit cuts off a run that spins, but it is not running yet while packages are initialized. So
// the start of a binary is watched from outside.

const (
	defaultPatience = 30 * time.Second // that of -lab.patience
	startLimit      = 2 * time.Minute  // wall time, for an init that sleeps
	startMemory     = 2 << 30          // bytes; a loop may use up a machine's within the patience
)

// errStuck means that a process has been cut off while it started.
var errStuck = errors.New("does not get to its tests")

// patience returns the processor time that a process may use without progress.
func (b Binary) patience() time.Duration {
	patience := defaultPatience
	for _, flag := range b.Flags {
		if value, ok := strings.CutPrefix(flag, "-lab.patience="); ok {
			if d, err := time.ParseDuration(value); err == nil {
				patience = d
			}
		}
	}
	return patience
}

// runBrief runs a command that has nothing to do but start. If that takes too long, it returns
// [errStuck] with the place where the process was, from the traceback in stderr.
func (b Binary) runBrief(cmd *exec.Cmd, stderr *output) error {
	cmd.Stderr, cmd.WaitDelay = stderr, stopTimeout
	if err := cmd.Start(); errors.Is(err, os.ErrPermission) {
		return fmt.Errorf("%w; if that folder is mounted noexec, set GOTMPDIR to another", err)
	} else if err != nil {
		return err
	}
	defer interrupt.OnExit(func() { cmd.Process.Kill() })()
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	pid, limit := cmd.Process.Pid, ""
	for began := time.Now(); limit == ""; {
		select {
		case err := <-exited:
			return err
		case <-ticker.C:
		}
		switch used := usageOf(pid); {
		case used.cpu > b.patience():
			limit = fmt.Sprintf("%v of processor time", b.patience())
		case used.memory > startMemory:
			limit = fmt.Sprintf("%d MB of memory", startMemory>>20)
		case time.Since(began) > startLimit:
			limit = startLimit.String()
		}
	}
	if b.Contained {
		pid = innermost(pid)
	}
	quit(pid)
	force := time.AfterFunc(5*stopTimeout, func() { cmd.Process.Kill() })
	defer force.Stop()
	<-exited
	return fmt.Errorf("%w within %s: %s", errStuck, limit, stuckIn(stderr.String()))
}

var (
	mainGoroutine = regexp.MustCompile(`(?m)^goroutine 1 .*\n((?:.+\n)+)`)
	call          = regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t(.+:\d+)(?: .*)?$`)
	library       = regexp.MustCompile(
		`^((runtime|internal|sync|syscall|time|fmt|log|os|io|reflect|math)[./]|6\.824/labrpc)`)
)

// stuckIn returns the calls of the main goroutine in a traceback, without the libraries'.
func stuckIn(traceback string) string {
	var places []string
	if g := mainGoroutine.FindStringSubmatch(traceback); g != nil {
		for _, m := range call.FindAllStringSubmatch(g[1], -1) {
			if !library.MatchString(m[1]) {
				places = append(places, fmt.Sprintf("%s (%s)", path.Base(m[1]), m[2]))
			}
		}
	}
	if places == nil {
		return "does an init not end?"
	}
	return "it is stuck in " + strings.Join(places, ", called by ")
}

// stuckAtStart starts the binary once more, to find out whether a process of a batch that has no
// result yet has begun its tests at all. If not, it returns the failure of the batch's first seed.
func (b Binary) stuckAtStart(ctx context.Context, batch Batch) (Result, bool) {
	err := b.runBrief(b.command(ctx, "-test.run", "^$", "-lab.list"), new(output))
	if !errors.Is(err, errStuck) {
		return Result{}, false
	}
	const check = "the tests begin"
	r := Result{Scenario: path.Base(batch.Tests[0]), Seed: max(batch.First, 1),
		Class: contract.Freeze, Check: check}
	r.Report = &contract.Report{Title: contract.Say("%s seed=%d failed", r.Scenario, r.Seed),
		Failure: contract.Failure{Check: check, Kind: contract.Liveness,
			What: contract.Say("the process %v", err)}}
	r.Failure = r.Report.In(nil)
	return r, true
}
