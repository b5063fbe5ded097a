package labtest

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"
)

// [Main] runs the tests in a child process. The child writes failure reports to its standard
// output, and the parent forwards them at once. The child writes everything else to its standard
// error, which the parent buffers.

// childVariable is the environment variable that marks the child process.
const childVariable = "LAB_HELD_BACK"

// fastRaceOptions are options for GORACE. They keep the race detector from sleeping for a second
// at exit, and from mapping new shadow memory for each allocation of more than 64 KiB. The user's
// own options are appended, and so override them.
const fastRaceOptions = "atexit_sleep_ms=0 clear_shadow_mmap_threshold=16777216 "

// reportWriter is the child's original standard output. It is nil in other processes.
var reportWriter io.Writer

// setUpChild runs at the start of the child process. It reads claimsDir, the directory through
// which several children divide the tests among themselves. It also reserves the standard output
// for failure reports, by redirecting os.Stdout to the standard error.
func setUpChild() {
	claimsDir = os.Getenv(claimsVariable)
	// A test may start this binary again, and that process must not act as the child.
	_ = os.Unsetenv(childVariable)
	_ = os.Unsetenv(claimsVariable)

	reportWriter = os.Stdout
	os.Stdout = os.Stderr
}

// A childRun is the outcome of a child process.
type childRun struct {
	state         *os.ProcessState
	output        bytes.Buffer // all output except for failure reports
	printedReport bool         // whether the child has printed a failure report
	interrupted   atomic.Bool  // whether the parent has forwarded a signal
}

// panickedWithoutReport reports whether a panic ended the child before any failure report.
func (c *childRun) panickedWithoutReport() bool {
	const panicExitCode = 2
	return c.state.ExitCode() == panicExitCode && !c.printedReport && !c.interrupted.Load()
}

// runChild runs this binary as a child process, and waits for the child to exit. It forwards the
// first termination signal to the child. It returns an error only if the child could not be
// started.
func runChild(args []string, extraEnv ...string) (*childRun, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}

	var child childRun
	var reports bytes.Buffer
	cmd := exec.Command(self, args...)
	cmd.Env = append(os.Environ(), extraEnv...)
	cmd.Env = append(cmd.Env, childVariable+"=1", "GORACE="+fastRaceOptions+os.Getenv("GORACE"))
	cmd.Stdout = io.MultiWriter(os.Stdout, &reports)
	cmd.Stderr = &child.output
	cmd.WaitDelay = time.Second // A process that a test has left behind may keep the pipes open.
	if err := cmd.Start(); err != nil {
		return nil, err
	}

	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt, syscall.SIGTERM, syscall.SIGQUIT)
	go func() {
		sig := <-interrupts
		child.interrupted.Store(true)
		_ = cmd.Process.Signal(sig)
	}()

	_ = cmd.Wait() // ProcessState has the exit status.
	child.state = cmd.ProcessState
	child.printedReport = reports.Len() > 0
	return &child, nil
}
