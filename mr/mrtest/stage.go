//go:build !js

package mrtest

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"
)

// coordinatorWithin bounds the wait for a coordinator.
const coordinatorWithin = 20 * time.Second

// Files of a job: the socket that MR_SOCKET names, and the sign that the coordinator has started.
const socketFile, startedFile = "sock", "../started"

// A stage is the directory of a job, and its processes.
type stage struct {
	*checker
	ctx       context.Context // ends when the time is over
	dir       string
	files     []string
	processes []*process

	complaint string // why the test has failed, or ""
	timedOut  bool
}

// A process is a command that has started.
type process struct {
	name   string
	wait   func() error
	output bytes.Buffer
	// disturbed says that the process was killed, or has lacked memory, before its time was over.
	disturbed bool
}

// perform runs a test on a new stage, and returns the stage once all its processes have ended.
func (c *checker) perform(within time.Duration, test func(*stage)) *stage {
	ctx, cancel := context.WithTimeout(context.Background(), within)
	s := &stage{checker: c, ctx: ctx}
	root, err := os.MkdirTemp("", "mr") // not t.TempDir: the path of a socket must be short
	defer os.RemoveAll(root)

	var running sync.WaitGroup
	running.Go(func() {
		s.ensureNoError("the directory of the job", err)
		s.dir = filepath.Join(root, "mr-tmp")
		s.writeInputs()
		test(s)
	})
	running.Wait()
	s.timedOut = ctx.Err() != nil
	cancel()
	for _, p := range s.processes {
		_ = p.wait() // The verdict is in.
	}
	return s
}

// ensure ends the test with a complaint unless ok is true.
func (s *stage) ensure(ok bool, format string, args ...any) {
	if !ok {
		s.complaint = fmt.Sprintf(format, args...)
		runtime.Goexit()
	}
}

// ensureNoError ends the test if something has failed with an error.
func (s *stage) ensureNoError(what string, err error) {
	s.ensure(err == nil || s.ctx.Err() == nil,
		"The job did not end in time, so the test killed its processes.")
	s.ensure(err == nil, "%s: %v", what, err)
}

// ensureSame ends the test unless two outputs are the same. It quotes only the first line that
// differs, since they have hundreds.
func (s *stage) ensureSame(want, got, complaint string) {
	a, b := strings.SplitAfter(want, "\n"), strings.SplitAfter(got, "\n")
	// The last line of each is the only one without a newline, so the loop stays within both.
	for i := range a {
		s.ensure(a[i] == b[i], "%s: it has %d lines, want %d; sorted, line %d is %.200q, "+
			"want %.200q", complaint, len(b)-1, len(a)-1, i+1, b[i], a[i])
	}
}

func (s *stage) writeInputs() {
	s.ensureNoError("the directory of the job", os.Mkdir(s.dir, 0o755))
	for i, name := range []string{"being_ernest", "dorian_gray", "frankenstein", "grimm",
		"huckleberry_finn", "metamorphosis", "sherlock_holmes", "tom_sawyer"} {
		name = "pg-" + name + ".txt"
		if s.inputsAbove {
			name = "../" + name
		}
		s.files = append(s.files, name)
		text := []byte(Text(i, 20_000))
		s.ensureNoError("an input", os.WriteFile(filepath.Join(s.dir, name), text, 0o644))
	}
}

// prepare makes a command run on the stage. A timescale of 0 is not passed on.
func (s *stage) prepare(cmd *exec.Cmd, timescale float64) *exec.Cmd {
	cmd.Dir = s.dir
	cmd.Env = append(cmd.Environ(), "MR_SOCKET="+filepath.Join(s.dir, socketFile))
	if timescale != 0 {
		cmd.Env = append(cmd.Env, fmt.Sprintf("MR_TIMESCALE=%g", timescale))
	}
	cmd.WaitDelay = time.Second
	return cmd
}

// runtimeGivesUp matches how a Go program ends after SIGQUIT, or for lack of memory.
var runtimeGivesUp = regexp.MustCompile(`(?m)^(SIGQUIT: |fatal error: .*(of|allocate) memory)`)

// run starts a command on the stage.
func (s *stage) run(name string, cmd *exec.Cmd) *process {
	p := &process{name: name}
	cmd.Stdout, cmd.Stderr = &p.output, &p.output
	s.ensureNoError(name, s.prepare(cmd, s.Timescale).Start())
	p.wait = sync.OnceValue(func() error {
		err := cmd.Wait()
		p.disturbed = err != nil && s.ctx.Err() == nil &&
			(cmd.ProcessState.ExitCode() < 0 || runtimeGivesUp.Match(p.output.Bytes()))
		return err
	})
	go p.wait() // The test may wait for another process until the time is over.
	s.processes = append(s.processes, p)
	return p
}

// start starts a coordinator and, once that listens, some workers.
func (s *stage) start(app string, workers int) (coordinator *process, others []*process) {
	coordinator = s.run("the coordinator", s.Coordinator(s.ctx, s.files...))
	if s.inTurn {
		s.ensure(s.appears(startedFile, coordinatorWithin), "the coordinator does not start")
		time.Sleep(time.Second) // as the course does
	} else {
		s.ensure(s.appears(socketFile, coordinatorWithin),
			"the coordinator does not listen at MR_SOCKET")
	}
	for range workers {
		others = append(others, s.run("a worker", s.Worker(s.ctx, app)))
	}
	return coordinator, others
}

// appears reports whether a file of the job appears in time.
func (s *stage) appears(file string, within time.Duration) bool {
	for end := time.Now().Add(within); ; time.Sleep(5 * time.Millisecond) {
		if _, err := os.Lstat(filepath.Join(s.dir, file)); err == nil || time.Now().After(end) {
			return err == nil
		}
	}
}

// job runs a job.
func (s *stage) job(app string, workers int) {
	coordinator, others := s.start(app, workers)
	s.ensureNoError(coordinator.name, coordinator.wait())
	for _, worker := range others {
		if err := worker.wait(); !s.AnyExit {
			s.ensureNoError(worker.name, err)
		}
	}
}

func (s *stage) outputFiles() []string {
	names, err := filepath.Glob(filepath.Join(s.dir, "mr-out-*"))
	s.ensureNoError("the output", err)
	return names
}

// output returns the sorted lines of all output files.
func (s *stage) output() string {
	var lines []string
	for _, name := range s.outputFiles() {
		text, err := os.ReadFile(name)
		s.ensureNoError("the output", err)
		lines = slices.AppendSeq(lines, strings.Lines(string(text)))
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}

// sequential returns the sorted output of the sequential program for the same input.
func (s *stage) sequential(app string) string {
	names := s.outputFiles()
	aside := func(name string) string { return filepath.Join(s.dir, "was-"+filepath.Base(name)) }
	for _, name := range names {
		s.ensureNoError("the output", os.Rename(name, aside(name)))
	}
	program := s.run("the sequential program", s.Sequential(s.ctx, app, s.files...))
	s.ensureNoError(program.name, program.wait())
	want := s.output()
	s.ensureNoError("the output", os.Remove(filepath.Join(s.dir, "mr-out-0")))
	for _, name := range names {
		s.ensureNoError("the output", os.Rename(aside(name), name))
	}
	return want
}
