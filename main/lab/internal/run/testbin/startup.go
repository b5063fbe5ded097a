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
	"6.824/labrpc/labtest/traceback"
	"6.824/main/internal/interrupt"
)

// A test binary detects an endless loop in a test by itself, but not one in a package's init
// function, which runs earlier. This file watches the startup of a binary from outside.

const (
	defaultProgressTimeout = 30 * time.Second // same as the default of the flag -lab.patience
	maxStartupWallTime     = 2 * time.Minute  // catches an init function that sleeps
	maxStartupBytes        = 2 << 30          // catches a loop that fills memory before any timeout
	stackDumpTimeout       = 5 * stopTimeout  // time that a stuck process gets to print its stacks
)

// errStuck means that a process was killed because it exceeded a limit during startup.
var errStuck = errors.New("does not get to its tests")

// progressTimeout returns the CPU time that a process may use without making progress.
func (b Binary) progressTimeout() time.Duration {
	timeout := defaultProgressTimeout
	for _, flag := range b.Flags {
		if value, ok := strings.CutPrefix(flag, "-lab.patience="); ok {
			if parsed, err := time.ParseDuration(value); err == nil {
				timeout = parsed
			}
		}
	}
	return timeout
}

// probeStartup starts the binary without running any test. The error wraps [errStuck] if the
// binary does not finish initializing.
func (b Binary) probeStartup(ctx context.Context) error {
	cmd := b.newCommand(ctx, "-test.run", "^$", "-lab.list")
	return b.runWithStartupLimits(cmd, new(outputBuffer))
}

// startupFailure returns a failed result for the first seed of a batch whose process hung during
// startup. The error says where it hung.
func startupFailure(batch Batch, err error) Result {
	scenario := path.Base(batch.Tests[0])
	seed := max(batch.FirstSeed, 1)
	report := &contract.Report{
		Title: contract.Say("%s seed=%d failed", scenario, seed),
		Failure: contract.Failure{
			Check: CheckTestsBegin.Name,
			Kind:  CheckTestsBegin.Kind,
			What:  contract.Say("the process %v", err),
		},
	}
	return Result{
		Scenario: scenario,
		Seed:     seed,
		Class:    contract.Freeze,
		Check:    CheckTestsBegin.Name,
		Report:   report,
		Failure:  report.In(nil),
	}
}

// runWithStartupLimits runs a command that should exit soon after it has started. If the process
// exceeds a limit instead, the error wraps [errStuck] and says where the process was.
func (b Binary) runWithStartupLimits(cmd *exec.Cmd, stderr *outputBuffer) error {
	cmd.Stderr = stderr
	cmd.WaitDelay = stopTimeout
	if err := cmd.Start(); err != nil {
		if errors.Is(err, os.ErrPermission) {
			return fmt.Errorf("%w; if that folder is mounted noexec, set GOTMPDIR to another", err)
		}
		return err
	}
	kill := func() { cmd.Process.Kill() }
	unregister := interrupt.OnExit(kill)
	defer unregister()

	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()

	pid := cmd.Process.Pid
	start := time.Now()
	exceededLimit := ""
	for exceededLimit == "" {
		select {
		case err := <-exited:
			return err
		case <-ticker.C:
			exceededLimit = b.exceededStartupLimit(usageOf(pid), time.Since(start))
		}
	}

	if b.Sandbox.Contains() {
		pid = innermostPID(pid)
	}
	quitProcess(pid)
	killTimer := time.AfterFunc(stackDumpTimeout, kill)
	defer killTimer.Stop()
	<-exited
	return fmt.Errorf("%w within %s: %s", errStuck, exceededLimit, describeStack(stderr.String()))
}

// exceededStartupLimit describes the limit that a starting process has exceeded, or returns "".
func (b Binary) exceededStartupLimit(used usage, elapsed time.Duration) string {
	switch {
	case used.cpu > b.progressTimeout():
		return fmt.Sprintf("%v of processor time", b.progressTimeout())
	case used.residentBytes > maxStartupBytes:
		return fmt.Sprintf("%d MB of memory", maxStartupBytes>>20)
	case elapsed > maxStartupWallTime:
		return maxStartupWallTime.String()
	}
	return ""
}

// innermostPID follows the chain of first children from a sandbox down to the test binary.
func innermostPID(pid int) int {
	if children := childPIDs(pid); len(children) > 0 {
		return innermostPID(children[0])
	}
	return pid
}

// mainStackPattern captures the frames of the main goroutine in a dump of stacks.
var mainStackPattern = regexp.MustCompile(`(?m)^goroutine 1 .*\n((?:.+\n)+)`)

// describeStack says which of the user's functions the main goroutine is in, given a stack dump.
func describeStack(dump string) string {
	var calls []string
	if stack := mainStackPattern.FindStringSubmatch(dump); stack != nil {
		lines := strings.Split(stack[1], "\n")
		for i := range len(lines) - 1 {
			frame, ok := traceback.Parse(lines[i], lines[i+1])
			if ok && frame.Owner() > traceback.Harness {
				calls = append(calls,
					fmt.Sprintf("%s (%s)", path.Base(frame.Function), frame.Place))
			}
		}
	}
	if len(calls) == 0 {
		return "does an init not end?"
	}
	return "it is stuck in " + strings.Join(calls, ", called by ")
}
