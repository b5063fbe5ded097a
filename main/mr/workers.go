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
	"syscall"
	"time"

	"6.824/main/mr/mrcmd"
	"6.824/mr"
)

// pool is the worker processes of a job. Dead workers are replaced.
type pool struct {
	command func(name string) *exec.Cmd // starts a worker
	onDeath func(name string)
	stop    context.CancelFunc // stops all workers

	running sync.WaitGroup

	mu       sync.Mutex
	started  int    // workers so far
	missing  int    // workers to be started
	deaths   int    // in total
	futile   int    // deaths since the last task was done
	done     int    // tasks
	lastWord string // the output of the last worker that died
	closed   bool
}

// maxFutile is how many workers may die in a row without a task being done.
const maxFutile = 20

// work is a worker process of a pool. It ends with the process that has started it, even if that
// is killed, since its standard input is a pipe from there.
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
		cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
		cmd.WaitDelay = mrcmd.Grace
		if j.memory < math.MaxInt64 {
			cmd.Env = append(os.Environ(), fmt.Sprintf("GOMEMLIMIT=%d", j.memory))
		}
		return cmd
	}
	return &pool{command: command, onDeath: onDeath, stop: stop, missing: j.workers}
}

// fill starts the missing workers. It returns an error if workers keep dying while the number of
// done tasks does not grow.
func (p *pool) fill(done int) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if done > p.done {
		p.done, p.futile = done, 0
	}
	if p.futile >= maxFutile {
		return fmt.Errorf("%d workers have died in a row and no task was done; "+
			"the last one said: %s",
			p.futile, p.lastWord)
	}
	for ; p.missing > 0; p.missing-- {
		var output bytes.Buffer
		p.started++
		name := fmt.Sprint("worker", p.started)
		cmd := p.command(name)
		cmd.Stdout, cmd.Stderr = &output, &output
		if _, err := cmd.StdinPipe(); err != nil { // see work
			return fmt.Errorf("can't start a worker: %w", err)
		}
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
	p.futile++
	if p.lastWord = strings.TrimSpace(output); p.lastWord == "" {
		p.lastWord = err.Error()
	}
}

// close waits until all workers have ended. It stops them: at once or, if the coordinator is
// telling them that the job is over, after a moment.
func (p *pool) close(jobIsOver bool) {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	ended := make(chan struct{})
	go func() {
		p.running.Wait()
		close(ended)
	}()
	if jobIsOver {
		select {
		case <-ended:
		case <-time.After(2 * time.Second):
		}
	}
	p.stop()
	<-ended
}

// died returns how many workers have died.
func (p *pool) died() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.deaths
}
