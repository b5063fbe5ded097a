//go:build !js

// A browser can't start processes, and this file's assertions would enlarge the playground.

package mrtest

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"6.824/labrpc/labtest/seal"
)

// Commands are the commands of an implementation whose coordinator and workers are processes. They
// run in a directory that is theirs alone, and MR_SOCKET in their environment names a Unix socket
// there. Build them with -race, as the course does.
type Commands struct {
	Coordinator func(ctx context.Context, files ...string) *exec.Cmd
	// Worker runs one of the course's applications: wc, indexer, mtiming, rtiming, jobcount,
	// early_exit, crash or nocrash.
	Worker func(ctx context.Context, app string) *exec.Cmd
	// Sequential leaves the output of a sequential run in mr-out-0.
	Sequential func(ctx context.Context, app string, files ...string) *exec.Cmd
	// Timescale is passed on as MR_TIMESCALE, for applications that sleep. 0 means 1.
	Timescale float64
	// AnyExit accepts workers that fail once the job is over: the course's do when they can't
	// reach the coordinator any more.
	AnyExit bool
}

// The bounds on the real time of a check.
const (
	checkWithin = 100 * time.Second
	// A third of the calls crash, and each crash may cost the course's timeout of 10 s. Correct
	// code needs more than 100 s in one of a few hundred jobs, and this long in one of 400,000.
	crashWithin = 180 * time.Second
)

// Check runs the checks of the course's test-mr.sh, each as a subtest.
func (c Commands) Check(t *testing.T) {
	t.Helper()
	(&checker{Commands: c}).check(t)
}

// coordinatorWithin bounds the wait for a coordinator.
const coordinatorWithin = 20 * time.Second

// A checker runs the jobs of the checks.
type checker struct {
	Commands
	// inputsAbove puts the inputs into the directory above the job's, as the course does.
	inputsAbove bool
	// inTurn says that the coordinator ignores MR_SOCKET, so that only one job can run at a time.
	inTurn bool
	hung   bool // with inTurn: a job has not ended
}

// startWithin is how long a coordinator that may ignore MR_SOCKET gets to listen, once its process
// has started. On a busy machine, that start alone may take longer.
const startWithin = 3 * time.Second

// Files of a job: the socket that MR_SOCKET names, and the sign that the coordinator has started.
const socketFile, startedFile = "sock", "../started"

// checkAnySocket is [Commands.Check] for a coordinator that may have an address of its own. Its
// process must begin by creating [startedFile].
func (c Commands) checkAnySocket(t *testing.T) {
	t.Helper()
	all := &checker{Commands: c, inputsAbove: true}
	s := all.newStage(t, checkWithin)
	ctx, cancel := context.WithCancel(s.ctx)
	s.ctx = ctx
	coordinator := s.run(s.Coordinator(ctx, s.files...))
	all.inTurn = !s.appears(startedFile, coordinatorWithin) || !s.appears(socketFile, startWithin)
	cancel()
	_ = coordinator.Wait() // it has been killed
	all.check(t)
}

// runCheck runs a check as a subtest. The code under test can print whatever package testing does,
// so for a grade, runCheck also prints a signed line if the check passes.
func runCheck(t *testing.T, name string, check func(*testing.T)) {
	t.Run(name, func(t *testing.T) {
		check(t)
		if seal.IsOn() && !t.Failed() {
			require.NoError(t, seal.WriteLine(os.Stdout, "--- PASS: "+t.Name()+" (0s)"))
		}
	})
}

func (c *checker) check(t *testing.T) {
	t.Helper()
	for _, app := range []string{"wc", "indexer"} {
		runCheck(t, app, func(t *testing.T) {
			s := c.stage(t, checkWithin)
			s.job(app, 3)
			s.requireSame(s.sequential(app), s.output(), notSequential)
		})
	}
	runCheck(t, "map parallelism", func(t *testing.T) {
		s := c.stage(t, checkWithin)
		s.job("mtiming", 2)
		out := s.output()
		require.Len(t, regexp.MustCompile(`(?m)^times-`).FindAllString(out, -1), 2,
			"not both workers have mapped:\n%s", out)
		require.Regexp(t, `(?m)^parallel-.* 2`, out, "map tasks did not run in parallel")
	})
	runCheck(t, "reduce parallelism", func(t *testing.T) {
		s := c.stage(t, checkWithin)
		s.job("rtiming", 2)
		out := s.output()
		require.GreaterOrEqual(t, len(regexp.MustCompile(`(?m)^[a-z] 2`).FindAllString(out, -1)),
			2, "reduce tasks did not run in parallel:\n%s", out)
	})
	runCheck(t, "job count", func(t *testing.T) {
		s := c.stage(t, checkWithin)
		s.job("jobcount", 4)
		require.Equal(t, "a 8\n", s.output(), "map tasks were not run once each")
	})
	runCheck(t, "early exit", func(t *testing.T) {
		s := c.stage(t, checkWithin)
		coordinator, workers := s.start("early_exit", 3)
		exited := make(chan string, 4)
		var processes errgroup.Group
		for i, p := range append(workers, coordinator) {
			processes.Go(func() error {
				err := p.Wait()
				exited <- fmt.Sprintf("process %d (%v)", i, err)
				return nil
			})
		}
		who, then := <-exited, s.output()
		processes.Wait()
		s.requireSame(then, s.output(), "the output has changed after "+who+" had exited")
		s.requireSame(s.sequential("early_exit"), then, notSequential)
	})
	runCheck(t, "crash", func(t *testing.T) {
		s := c.stage(t, crashWithin)
		s.crash()
		s.requireSame(s.sequential("nocrash"), s.output(), notSequential)
	})
}

// stage is the directory of a job.
type stage struct {
	*checker
	t     *testing.T
	ctx   context.Context
	dir   string
	files []string
}

// stage returns the stage of a check, which runs beside the others if it can.
func (c *checker) stage(t *testing.T, within time.Duration) *stage {
	if !c.inTurn {
		t.Parallel()
		return c.newStage(t, within)
	}
	require.False(t, c.hung, "not run, since an earlier job has not ended")
	s := c.newStage(t, within)
	t.Cleanup(func() { c.hung = s.ctx.Err() == context.DeadlineExceeded })
	return s
}

// newStage makes the directory of a job, and its inputs.
func (c *checker) newStage(t *testing.T, within time.Duration) *stage {
	dir, err := os.MkdirTemp("", "mr") // not t.TempDir: the path of a socket must be short
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	ctx, cancel := context.WithTimeout(context.Background(), within)
	t.Cleanup(cancel)
	s := &stage{checker: c, t: t, ctx: ctx, dir: filepath.Join(dir, "mr-tmp")}
	require.NoError(t, os.Mkdir(s.dir, 0o755))
	for i, name := range []string{"being_ernest", "dorian_gray", "frankenstein", "grimm",
		"huckleberry_finn", "metamorphosis", "sherlock_holmes", "tom_sawyer"} {
		name = "pg-" + name + ".txt"
		if c.inputsAbove {
			name = "../" + name
		}
		s.files = append(s.files, name)
		require.NoError(t, os.WriteFile(filepath.Join(s.dir, s.files[i]), []byte(Text(i, 20_000)),
			0o644))
	}
	return s
}

// Text returns a text of about size bytes, whose words are distributed as in a natural language.
// The number selects the text.
func Text(number, size int) string {
	var b strings.Builder
	b.Grow(size + 32)
	x := uint64(number)*0x9e3779b97f4a7c15 + 1
	for b.Len() < size {
		x ^= x << 13
		x ^= x >> 7
		x ^= x << 17
		rank := 40_000 / (1 + x%40_000) // Zipf's law
		rank += x >> 20 % max(rank/8+1, 1) % 3
		for n := rank + 3; n > 0; n /= 26 {
			b.WriteByte("etaoinshrdlucmfwypvbgkjqxz"[n%26])
		}
		switch x >> 40 % 24 {
		case 0:
			b.WriteString(".\n")
		case 1:
			b.WriteString(" naïve ")
		case 2:
			b.WriteString("'s 42, ")
		default:
			b.WriteByte(' ')
		}
	}
	return b.String()
}

// run starts a command in the stage.
func (s *stage) run(cmd *exec.Cmd) process {
	cmd.Dir = s.dir
	cmd.Env = append(cmd.Environ(), "MR_SOCKET="+filepath.Join(s.dir, socketFile))
	if s.Timescale != 0 {
		cmd.Env = append(cmd.Env, fmt.Sprintf("MR_TIMESCALE=%g", s.Timescale))
	}
	cmd.WaitDelay = time.Second
	out := &bytes.Buffer{}
	cmd.Stdout, cmd.Stderr = out, out
	s.t.Cleanup(func() {
		if s.t.Failed() && out.Len() > 0 {
			s.t.Logf("%s:\n%s", strings.Join(cmd.Args[:min(2, len(cmd.Args))], " "), out)
		}
	})
	require.NoError(s.t, cmd.Start())
	return s.watch(cmd, out)
}

// A process is a command that has started.
type process struct{ Wait func() error }

// runtimeGivesUp matches how a Go program ends after SIGQUIT, or for lack of memory.
var runtimeGivesUp = regexp.MustCompile(`(?m)^(SIGQUIT: |fatal error: .*(of|allocate) memory)`)

// watch follows a command that has started, and that the test kills only when its time is over.
// lab reads the line about any other death of that kind, and then runs the tests again.
func (s *stage) watch(cmd *exec.Cmd, out *bytes.Buffer) process {
	var disturbed atomic.Bool
	wait := sync.OnceValue(func() error {
		err := cmd.Wait()
		if err != nil && s.ctx.Err() == nil {
			disturbed.Store(cmd.ProcessState.ExitCode() < 0 || runtimeGivesUp.Match(out.Bytes()))
		}
		return err
	})
	go wait() // the test may fail before it waits for this process
	s.t.Cleanup(func() {
		if s.t.Failed() && disturbed.Load() {
			s.t.Logf("a process may have been ended from outside (%v)", wait())
		}
	})
	return process{Wait: wait}
}

// start starts a coordinator and some workers.
func (s *stage) start(app string, workers int) (coordinator process, others []process) {
	coordinator = s.run(s.Coordinator(s.ctx, s.files...))
	s.awaitSocket()
	for range workers {
		others = append(others, s.run(s.Worker(s.ctx, app)))
	}
	return coordinator, others
}

// awaitSocket waits until the coordinator listens.
func (s *stage) awaitSocket() {
	if s.inTurn {
		require.True(s.t, s.appears(startedFile, coordinatorWithin),
			"the coordinator does not start")
		time.Sleep(time.Second) // as the course does
	} else {
		require.True(s.t, s.appears(socketFile, coordinatorWithin),
			"the coordinator does not listen at MR_SOCKET")
	}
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
	s.checkCoordinatorExit(coordinator.Wait())
	for _, w := range others {
		if err := w.Wait(); !s.AnyExit {
			require.NoError(s.t, err, "a worker")
		}
	}
}

// checkCoordinatorExit fails the test if the coordinator's process has ended with an error.
func (s *stage) checkCoordinatorExit(err error) {
	if err != nil && s.ctx.Err() != nil {
		require.FailNow(s.t, "The job did not end in time, so the test killed the coordinator.")
	}
	require.NoError(s.t, err, "the coordinator")
}

// crash runs a job whose workers crash. Each of them is replaced.
func (s *stage) crash() {
	coordinator := s.run(s.Coordinator(s.ctx, s.files...))
	s.awaitSocket()
	over, cancel := context.WithCancel(s.ctx)
	var workers errgroup.Group
	for range 3 {
		workers.Go(func() error {
			for over.Err() == nil {
				cmd := s.Worker(s.ctx, "crash")
				cmd.Dir = s.dir
				cmd.Env = append(cmd.Environ(), "MR_SOCKET="+filepath.Join(s.dir, socketFile),
					fmt.Sprintf("MR_TIMESCALE=%g", s.crashScale()))
				cmd.Run() // it may fail
				time.Sleep(20 * time.Millisecond)
			}
			return nil
		})
	}
	err := coordinator.Wait()
	cancel()
	workers.Wait()
	s.checkCoordinatorExit(err)
}

// crashScale shortens the pauses of the application crash to a tenth. That is long enough, and
// there are many.
func (s *stage) crashScale() float64 {
	if s.Timescale == 0 {
		return 1
	}
	return s.Timescale / 10
}

// output returns the sorted lines of all output files.
func (s *stage) output() string {
	names, err := filepath.Glob(filepath.Join(s.dir, "mr-out-*"))
	require.NoError(s.t, err)
	var lines []string
	for _, name := range names {
		b, err := os.ReadFile(name)
		require.NoError(s.t, err)
		lines = slices.AppendSeq(lines, strings.Lines(string(b)))
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}

const notSequential = "the output is not the sequential one"

// requireSame fails unless two outputs are the same. It quotes only the first line that differs,
// since they have hundreds.
func (s *stage) requireSame(want, got, complaint string) {
	s.t.Helper()
	if want == got {
		return
	}
	// The last line of each is the only one without a newline, so the loop stays within both.
	a := strings.SplitAfter(want, "\n")
	b := strings.SplitAfter(got, "\n")
	i := 0
	for a[i] == b[i] {
		i++
	}
	s.t.Fatalf("%s: it has %d lines, want %d; sorted, line %d is %.200q, want %.200q", complaint,
		len(b)-1, len(a)-1, i+1, b[i], a[i])
}

// sequential returns the sorted output of the sequential program for the same input.
func (s *stage) sequential(app string) string {
	names, _ := filepath.Glob(filepath.Join(s.dir, "mr-out-*"))
	for _, name := range names {
		require.NoError(s.t, os.Rename(name, filepath.Join(s.dir, "was-"+filepath.Base(name))))
	}
	require.NoError(s.t, s.run(s.Sequential(s.ctx, app, s.files...)).Wait(),
		"the sequential program")
	want := s.output()
	require.NoError(s.t, os.Remove(filepath.Join(s.dir, "mr-out-0")))
	for _, name := range names {
		require.NoError(s.t, os.Rename(filepath.Join(s.dir, "was-"+filepath.Base(name)), name))
	}
	return want
}
