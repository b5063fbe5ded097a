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
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/shell"
	"6.824/main/internal/interrupt"
	"6.824/main/internal/procgroup"
)

// Batch is a range of seeds for one process to run.
type Batch struct {
	Tests []string // full test names of scenarios with the same parent test
	First int64
	Seeds int // per test; 0 means those that go test runs
	// CPU, if positive, is the processor time that the process may use; see [MeasuresCPU].
	CPU time.Duration
	// Plain means that the tests need not be built on the kit, and report no results.
	Plain bool
	// NoPauses restarts a killed process at once. It is for code that is known to kill itself.
	NoPauses bool
}

// Outcome is how a process ended.
type Outcome struct {
	Reported int           // number of results; of a single test they are the first of the batch
	Exit     error         // nil for status 0
	Output   string        // stdout and stderr
	Wall     time.Duration // wall time
	CPU      time.Duration // time that the process had a core
	// KilledEachTime means that [Binary.Run] has given up on restarting the process.
	KilledEachTime bool

	stuck bool // we have killed the process, since it did not get to its tests
}

const (
	pollInterval = 50 * time.Millisecond // between reads of a worker's result file
	stopTimeout  = 2 * time.Second       // from asking a worker to exit to killing it
)

// quickDetector keeps the race detector from sleeping for a second at the end, and from mapping new
// shadow memory for each large allocation, such as a saved log.
const quickDetector = "atexit_sleep_ms=0 clear_shadow_mmap_threshold=16777216 "

// runProcess is [Binary.Run] with a single process.
func (b Binary) runProcess(ctx context.Context, batch Batch, each func(Result)) (Outcome, error) {
	file, err := os.CreateTemp(b.Scratch, "results-*.jsonl")
	if err != nil {
		return Outcome{}, err
	}
	defer os.Remove(file.Name())
	defer file.Close()

	args := []string{"-test.run", RunPattern(batch.Tests...)}
	if !batch.Plain {
		args = append(args, "-lab.results="+file.Name())
	}
	if batch.Seeds > 0 {
		args = append(args, fmt.Sprintf("-lab.seed=%d", batch.First),
			fmt.Sprintf("-lab.seeds=%d", batch.Seeds))
	}
	args = append(args, b.Flags...)
	if b.Again != "" {
		args = append(args, "-lab.again="+b.Again)
	}
	cmd := b.command(ctx, args...)
	cmd.Env = b.environ(fmt.Sprintf("GOMAXPROCS=%d", max(b.Cores, 1)),
		// A data race ends the process, so that we know its seed.
		"GORACE="+strings.TrimSpace(quickDetector+os.Getenv("GORACE")+
			" halt_on_error=1 log_path=stderr exitcode=66 strip_path_prefix= report_bugs=1"))
	if b.Traces != "" {
		cmd.Env = append(cmd.Env, "LAB_TRACES="+b.Traces)
	}
	cmd.Cancel = func() error { return procgroup.Stop(cmd.Process) }
	cmd.WaitDelay = stopTimeout
	procgroup.Detach(cmd) // Ctrl-C reaches lab only, which stops its workers
	var out output
	cmd.Stdout, cmd.Stderr = &out, &out

	start := time.Now()
	if err := cmd.Start(); err != nil {
		return Outcome{}, fmt.Errorf("%s: %w", b.Package, err)
	}
	defer interrupt.OnExit(func() { procgroup.Kill(cmd.Process) })()
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()

	o := Outcome{}
	spent := false
	late := time.After(b.patience())
	lines := tail{r: file}
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	for running := true; running; {
		select {
		case o.Exit = <-exited:
			running = false
		case <-late:
			if o.Reported > 0 {
				break
			}
			if r, stuck := b.stuckAtStart(ctx, batch); stuck {
				procgroup.Kill(cmd.Process)
				o.stuck = true
				each(r)
				o.Reported++
			}
		case <-ticker.C:
			if batch.CPU > 0 {
				o.CPU = max(o.CPU, CPUTime(cmd.Process.Pid))
				spent = o.CPU > batch.CPU
				if spent {
					procgroup.Kill(cmd.Process)
				}
			}
		}
		n, err := lines.results(each)
		o.Reported += n
		if err != nil {
			procgroup.Kill(cmd.Process)
			if running {
				<-exited
			}
			return o, fmt.Errorf("%s: -lab.results: %w", b.Package, err)
		}
	}
	procgroup.Kill(cmd.Process) // processes that it has left behind
	o.Wall = time.Since(start)
	if s := cmd.ProcessState; s != nil {
		o.CPU = max(o.CPU, s.UserTime()+s.SystemTime())
	}
	o.Output = out.String()
	if ctx.Err() != nil {
		return o, ctx.Err()
	}
	if spent {
		return o, ErrCPULimit
	}
	var exit *exec.ExitError
	if o.Exit != nil && !errors.As(o.Exit, &exit) && !errors.Is(o.Exit, exec.ErrWaitDelay) {
		return o, fmt.Errorf("%s: %w", b.Package, o.Exit)
	}
	return o, nil
}

// RunSeed is [Binary.Run] for one seed of one test.
func (b Binary) RunSeed(ctx context.Context, test string, seed int64) (Result, Outcome, error) {
	var result Result
	out, err := b.Run(ctx, Batch{Tests: []string{test}, First: seed, Seeds: 1},
		func(r Result) { result = r })
	return result, out, err
}

// Tracing returns the binary with the flag that records each run in a directory.
func (b Binary) Tracing(dir string) Binary {
	b.Flags = append(slices.Clone(b.Flags), "-lab.trace="+dir)
	return b
}

// Command returns the shell command that runs one seed again, anywhere in the module.
func (b Binary) Command(test string, seed int64) string {
	if b.Again != "" {
		return strings.NewReplacer("{scenario}", shell.Quote(b.InYear(path.Base(test))),
			"{seed}", fmt.Sprint(seed)).Replace(b.Again)
	}
	race := ""
	if b.Race {
		race = " -race"
	}
	args := []string{b.Package, "-run", RunPattern(test), fmt.Sprint("-lab.seed=", seed)}
	if b.Added != "" {
		args = append(args, "-lab.inject="+b.Added)
	}
	return fmt.Sprintf("go test%s %s", race, shell.Join(args...))
}

// RunPattern returns the -test.run pattern that matches exactly these tests. All must have the
// same parent test.
func RunPattern(tests ...string) string {
	parts := strings.Split(tests[0], "/")
	for i, part := range parts {
		parts[i] = "^" + regexp.QuoteMeta(part) + "$"
	}
	if len(tests) > 1 {
		names := make([]string, len(tests))
		for i, test := range tests {
			names[i] = regexp.QuoteMeta(test[strings.LastIndexByte(test, '/')+1:])
		}
		parts[len(parts)-1] = "^(" + strings.Join(names, "|") + ")$"
	}
	return strings.Join(parts, "/")
}

// tail reads a file that another process appends lines to.
type tail struct {
	r    io.Reader
	rest []byte // an incomplete line
}

// results calls each with every new result whose line is complete.
func (t *tail) results(each func(Result)) (int, error) {
	fresh, err := io.ReadAll(t.r)
	if err != nil {
		return 0, err
	}
	t.rest = append(t.rest, fresh...)
	for n := 0; ; n++ {
		end := bytes.IndexByte(t.rest, '\n')
		if end < 0 {
			return n, nil
		}
		var r Result
		if err := json.Unmarshal(t.rest[:end], &r); err != nil {
			return n, err
		}
		t.rest = t.rest[end+1:]
		each(r)
	}
}
