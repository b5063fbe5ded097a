package testbin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"

	"6.824/labrpc/labtest/seal"
	"6.824/main/internal/interrupt"
	"6.824/main/internal/procgroup"
)

// Options for the race detector. The user's GORACE can override the default options, but not the
// required ones.
const (
	// Do not sleep for a second at exit, and do not map new shadow memory for each large
	// allocation, such as a saved log.
	defaultRaceOptions = "atexit_sleep_ms=0 clear_shadow_mmap_threshold=16777216"
	// End the process at the first race, so that its seed is known, and use the standard report.
	requiredRaceOptions = "halt_on_error=1 log_path=stderr exitcode=66 strip_path_prefix= " +
		"report_bugs=1"
)

// A process is a running test binary. It appends the result of each seed to a file, as a line of
// JSON.
type process struct {
	binary   Binary
	batch    Batch
	cmd      *exec.Cmd
	onResult func(Result)

	checker    *seal.Checker
	resultFile io.Reader
	unparsed   []byte // data from resultFile that does not yet end in a newline

	outcome     Outcome
	exceededCPU bool
}

// runProcess is like [Binary.Run], but does not restart a process that is killed.
func (b Binary) runProcess(
	ctx context.Context, batch Batch, onResult func(Result),
) (Outcome, error) {
	resultFile, err := os.CreateTemp(b.Scratch, "results-*.jsonl")
	if err != nil {
		return Outcome{}, err
	}
	defer os.Remove(resultFile.Name())
	defer resultFile.Close()

	var output outputBuffer
	cmd := b.batchCommand(ctx, batch, resultFile.Name())
	cmd.Stdout = &output
	cmd.Stderr = &output
	checker := b.seal(cmd)
	start := time.Now()
	if err := cmd.Start(); err != nil {
		return Outcome{}, fmt.Errorf("%s: %w", b.Package, err)
	}
	p := &process{binary: b, batch: batch, cmd: cmd, onResult: onResult,
		checker: checker, resultFile: resultFile}
	unregister := interrupt.OnExit(p.killGroup)
	defer unregister()

	if err := p.monitor(ctx); err != nil {
		return p.outcome, fmt.Errorf("%s: -lab.results: %w", b.Package, err)
	}
	outcome := p.outcome
	outcome.Wall = time.Since(start)
	outcome.Output = output.String()
	if state := cmd.ProcessState; state != nil {
		outcome.CPU = max(outcome.CPU, state.UserTime()+state.SystemTime())
	}

	switch {
	case ctx.Err() != nil:
		return outcome, ctx.Err()
	case p.exceededCPU:
		return outcome, ErrCPULimit
	case isWaitFailure(outcome.ExitErr):
		return outcome, fmt.Errorf("%s: %w", b.Package, outcome.ExitErr)
	}
	return outcome, nil
}

// isWaitFailure reports whether err from [exec.Cmd.Wait] means that waiting itself went wrong, as
// opposed to the process failing or leaving its output open.
func isWaitFailure(err error) bool {
	_, isExitStatus := errors.AsType[*exec.ExitError](err)
	return err != nil && !isExitStatus && !errors.Is(err, exec.ErrWaitDelay)
}

// batchCommand returns the command that runs batch and writes its results to resultPath.
func (b Binary) batchCommand(ctx context.Context, batch Batch, resultPath string) *exec.Cmd {
	args := []string{"-test.run", RunPattern(batch.Tests...)}
	if !batch.IsPlainGoTest {
		args = append(args, "-lab.results="+resultPath)
	}
	if batch.Seeds > 0 {
		args = append(args,
			fmt.Sprintf("-lab.seed=%d", batch.FirstSeed),
			fmt.Sprintf("-lab.seeds=%d", batch.Seeds))
	}
	if batch.PageDir != "" {
		args = append(args, "-lab.page="+batch.PageDir)
	}
	args = append(args, b.Flags...)
	if b.ReproTemplate != "" {
		args = append(args, "-lab.again="+b.ReproTemplate)
	}

	cmd := b.newGroupCommand(ctx, args...)
	cmd.Env = b.environ(
		fmt.Sprintf("GOMAXPROCS=%d", max(b.Cores, 1)),
		"GORACE="+defaultRaceOptions+" "+os.Getenv("GORACE")+" "+requiredRaceOptions)
	if b.TraceDir != "" {
		cmd.Env = append(cmd.Env, "LAB_TRACES="+b.TraceDir)
	}
	return cmd
}

// monitor delivers results and enforces limits until the process has exited. If the results cannot
// be read, it kills the process and returns the error.
func (p *process) monitor(ctx context.Context) error {
	exited := make(chan error, 1)
	go func() { exited <- p.cmd.Wait() }()
	startupDeadline := time.After(p.binary.progressTimeout())
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()

	for {
		select {
		case p.outcome.ExitErr = <-exited:
			err := p.readResults()
			p.killGroup() // The process may have left children behind.
			return err
		case <-startupDeadline:
			p.killIfStuckAtStartup(ctx)
		case <-ticker.C:
			p.enforceCPULimit()
		}
		if err := p.readResults(); err != nil {
			p.killGroup()
			<-exited
			return err
		}
	}
}

// killIfStuckAtStartup checks a process that has reported no result yet, by starting the same
// binary again without tests. If that hangs during initialization, it kills the process and
// reports its first seed as failed.
func (p *process) killIfStuckAtStartup(ctx context.Context) {
	if p.outcome.Reported > 0 {
		return
	}
	if err := p.binary.probeStartup(ctx); errors.Is(err, errStuck) {
		p.killGroup()
		p.outcome.stuckAtStartup = true
		p.deliver(startupFailure(p.batch, err))
	}
}

// enforceCPULimit kills the process if it has exceeded the CPU time of its batch.
func (p *process) enforceCPULimit() {
	if p.batch.CPULimit <= 0 {
		return
	}
	p.outcome.CPU = max(p.outcome.CPU, CPUTime(p.cmd.Process.Pid))
	if p.outcome.CPU > p.batch.CPULimit {
		p.exceededCPU = true
		p.killGroup()
	}
}

// readResults delivers each complete line that has been added to the result file.
func (p *process) readResults() error {
	data, err := io.ReadAll(p.resultFile)
	if err != nil {
		return err
	}
	p.unparsed = append(p.unparsed, data...)
	for {
		signed, rest, isComplete := bytes.Cut(p.unparsed, []byte("\n"))
		if !isComplete {
			return nil
		}
		p.unparsed = rest
		if len(signed) == 0 { // An empty line precedes each signed one.
			continue
		}
		line, ok := p.checker.Open(string(signed))
		if !ok {
			return ErrForged
		}
		var result Result
		if err := json.Unmarshal([]byte(line), &result); err != nil {
			return err
		}
		p.deliver(result)
	}
}

// deliver passes result to the caller, and counts it.
func (p *process) deliver(result Result) {
	p.onResult(result)
	p.outcome.Reported++
}

// killGroup kills the process and all its children.
func (p *process) killGroup() { procgroup.Kill(p.cmd.Process) }
