package mr

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"time"

	"6.824/labrpc/loop"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// How a job starts and ends, and what the user's program sees of it (§3.1, steps 1 and 7).

// Config configures a coordinator.
type Config struct {
	Files   []string    // the input, one map task per file; or else
	Splits  []Split     // the input, one map task per split; see [Splits]
	Reduces int         // number of reduce tasks: the paper's R
	Store   store.Store // holds the intermediate and output files

	App string // the app that workers must have; with "", the first worker decides
	ID  string // unique among the jobs of a folder; letters and digits, part of file names

	Journal Journal              // makes the job survive the coordinator; may be nil
	Hosts   func(m int) []string // see [tasks.Config]
	Tasks   tasks.Config         // timeouts and limits; the coordinator sets the other fields
	Host    loop.Host            // the machine that the coordinator runs on; default [loop.Real]
	Log     *slog.Logger         // default: none
	Observe func(Change)         // called for each change; may call anything but Close; may be nil
}

// NewCoordinator starts a coordinator. It resumes the job in the journal, if there is one. The
// error lists everything that is wrong with the configuration, or is a [store.InputError].
func NewCoordinator(cfg Config) (*Coordinator, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	cfg.setDefaults()
	if err := cfg.checkFolder(); err != nil {
		return nil, err
	}
	c := &Coordinator{
		cfg: cfg, started: time.Now(), loop: loop.New[event](cfg.Host),
		stopped: make(chan struct{}), committed: map[int]tasks.Attempt{},
		job: Job{
			ID: cfg.ID, App: cfg.App, Reduces: cfg.Reduces, Heartbeat: cfg.Tasks.Lease / 5,
			Durable: cfg.Journal != nil,
		},
	}
	history, err := c.beginIncarnation() // empty for a new job
	if err != nil {
		return nil, err
	}
	t := c.cfg.Tasks
	t.Maps, t.Reduces, t.Hosts = len(c.cfg.Splits), c.cfg.Reduces, c.cfg.Hosts
	t.Name, t.InRecord = c.nameOf, c.mayBeInRecord
	c.table = tasks.New(t)
	c.initExtensions()
	if err := c.restore(history); err != nil {
		c.verifier.Close()
		return nil, err
	}
	c.publish()
	go func() {
		defer close(c.stopped)
		c.loop.Run(c.turn)
		c.verifier.Close()
	}()
	return c, nil
}

// outcome is how a job has ended.
type outcome struct {
	result Result
	err    error
}

// Done reports whether the job is over: all output is there, or it has failed (see Err).
func (c *Coordinator) Done() bool { return c.outcome.Load() != nil }

// Err returns why the job has failed, or nil if it has not.
func (c *Coordinator) Err() error {
	if o := c.outcome.Load(); o != nil {
		return o.err
	}
	return nil
}

// Result returns the result of the job, or its zero value while the job is not over.
func (c *Coordinator) Result() Result {
	if o := c.outcome.Load(); o != nil {
		return o.result
	}
	return Result{}
}

// Counters returns the counters of the [Result].
func (c *Coordinator) Counters() map[string]int64 { return c.Result().Counters }

// Kill stops the coordinator as a crash would: an unfinished job stays unfinished.
func (c *Coordinator) Kill() { c.loop.Close() }

// validID matches the ID of a job.
var validID = regexp.MustCompile(`^[A-Za-z0-9]+$`)

// check returns an error that lists everything that is wrong with the configuration.
func (cfg *Config) check() error {
	var errs []error
	wrong := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	switch {
	case len(cfg.Files) == 0 && len(cfg.Splits) == 0:
		wrong("no input files")
	case len(cfg.Files) > 0 && len(cfg.Splits) > 0:
		wrong("the input must be files or splits, not both")
	}
	if cfg.Reduces < 1 || cfg.Reduces > maxReduces {
		wrong("the number of reduce tasks must be from 1 to %d, not %d", maxReduces, cfg.Reduces)
	}
	if n := len(cfg.Files) + len(cfg.Splits); n > maxInputs {
		wrong("a job can have %d map tasks, not %d", maxInputs, n)
	}
	if l := cfg.Tasks.Lease; l != 0 && l < time.Microsecond { // the loop would never rest
		wrong("the lease must be at least 1µs, not %v", l)
	}
	if !validID.MatchString(cfg.ID) {
		wrong("a job's id must be letters and digits, not %q", cfg.ID)
	}
	return errors.Join(errs...)
}

func (cfg *Config) setDefaults() {
	for _, file := range cfg.Files {
		cfg.Splits = append(cfg.Splits, Split{{File: file}})
	}
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	if cfg.Host == nil {
		cfg.Host = loop.Real
	}
	if cfg.Tasks.Lease == 0 {
		cfg.Tasks.Lease = 10 * time.Second
	}
}

// spec returns the job's [Job.Spec], which does not depend on how files are divided among tasks.
func (cfg *Config) spec() string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%d %q", cfg.Reduces, filesOf(cfg.Splits)))
	return fmt.Sprintf("%x", sum[:8])
}

// filesOf returns the names of the files in splits, once for consecutive pieces.
func filesOf(splits []Split) (names []string) {
	for _, p := range slices.Concat(splits...) {
		names = append(names, p.File)
	}
	return slices.Compact(names)
}

// finalResult returns the result of the job, which must be over.
func (c *Coordinator) finalResult() *Result {
	if c.result == nil {
		c.result = &Result{Counters: c.table.Counters()}
		for r := 0; r < c.cfg.Reduces && c.table.Err() == nil; r++ {
			c.result.Outputs = append(c.result.Outputs, OutputFile(r))
		}
	}
	return c.result
}
