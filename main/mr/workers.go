package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"strings"
	"sync"

	"6.824/main/internal/mrcmd"
	"6.824/mr"
)

// pool is the worker processes of a job. Dead workers are replaced.
type pool struct {
	command func(name string) *exec.Cmd // starts a worker
	onDeath func(name string)
	stop    context.CancelFunc // stops all workers

	running sync.WaitGroup

	mu           sync.Mutex
	started      int    // workers so far
	missing      int    // workers to be started
	deaths       int    // in total
	deathsInARow int    // deaths since the last task was done
	done         int    // how many tasks were done at the last call of fill
	lastOutput   string // the output of the last worker that died
	closed       bool
}

// maxDeathsInARow is how many workers may die in a row without a task being done.
const maxDeathsInARow = 20

// work is a worker process of a pool. Its standard input is a pipe from the parent process, so
// the worker notices when the parent ends, even by kill -9, and ends too.
func work(address, name string, app mr.App, out string) error {
	return mrcmd.Interruptible(func(ctx context.Context) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		go func() {
			io.Copy(io.Discard, os.Stdin)
			cancel()
		}()
		return mrcmd.Work(ctx, address, name, app, out)
	})
}

// newPool returns a pool whose workers run this program again.
func newPool(ctx context.Context, j *job, socket string, onDeath func(name string)) *pool {
	ctx, stop := context.WithCancel(ctx)
	command := func(name string) *exec.Cmd {
		args := []string{"-worker", socket, "-name", name, "-o", j.out, "-encoding=" + j.encoding}
		if j.nocombine {
			args = append(args, "-nocombine")
		}
		self, err := os.Executable()
		if err != nil {
			self = os.Args[0]
		}
		cmd := exec.CommandContext(ctx, self, append(args, j.app)...)
		cmd.WaitDelay = mrcmd.Grace
		if j.memory < math.MaxInt64 {
			cmd.Env = append(os.Environ(), fmt.Sprintf("GOMEMLIMIT=%d", j.memory))
		}
		return cmd
	}
	return &pool{command: command, onDeath: onDeath, stop: stop, missing: j.workers}
}

// fill starts the missing workers. It returns an error if workers keep dying while the number of
// done tasks and skipped records does not grow.
func (p *pool) fill(done int) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if done > p.done {
		p.done, p.deathsInARow = done, 0
	}
	if p.deathsInARow >= maxDeathsInARow {
		return fmt.Errorf("%d workers have died in a row and no task was done; "+
			"the last one said: %s",
			p.deathsInARow, p.lastOutput)
	}
	for ; p.missing > 0; p.missing-- {
		var output bytes.Buffer
		p.started++
		name := fmt.Sprint("worker", p.started)
		cmd := p.command(name)
		cmd.Stdout, cmd.Stderr = &output, &output
		stdin, err := cmd.StdinPipe() // see work
		if err != nil {
			return fmt.Errorf("can't start a worker: %w", err)
		}
		cmd.Cancel = stdin.Close // unlike a signal, that works on Windows too
		if err := cmd.Start(); err != nil {
			return fmt.Errorf("can't start a worker: %w", err)
		}
		p.running.Go(func() { p.ended(name, cmd.Wait(), output.String()) })
	}
	return nil
}

// ended records the end of a worker process.
func (p *pool) ended(name string, err error, output string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return
	}
	p.missing++
	if err == nil { // the coordinator told it that the job is over
		return
	}
	p.onDeath(name)
	p.deaths++
	p.deathsInARow++
	if p.lastOutput = strings.TrimSpace(output); p.lastOutput == "" {
		p.lastOutput = err.Error()
	}
}

// close stops all workers, and waits until they have ended. It does not wait for them to hear that
// the job is over: an idle worker asks only twice a second.
func (p *pool) close() {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.stop()
	p.running.Wait()
}

// died returns how many workers have died.
func (p *pool) died() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.deaths
}
