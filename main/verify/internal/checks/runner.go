package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/procgroup"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
)

// stateDir has the output of each step, and the progress of make full.
const stateDir = ".checks"

// A verdict is what became of a step.
type verdict string

const (
	passed        verdict = "ok"
	passedEarlier verdict = "ok earlier"
	failed        verdict = "FAIL"
	interrupted   verdict = "interrupted"
	left          verdict = "left"
	skipped       verdict = "skipped" // this machine lacks what the step needs
)

// An outcome is a row of the final table.
type outcome struct {
	step    step
	verdict verdict
	took    time.Duration
}

// A runner runs steps and keeps their outcomes.
type runner struct {
	root  string // of the clone
	out   screen.Screen
	dry   bool // only list the steps
	quiet bool // show only the output of failed steps, since several run at a time

	mu       sync.Mutex // guards outcomes and out while steps run
	outcomes []outcome
}

// run runs a step and notes its outcome. It returns an error only if it can't keep the output.
func (r *runner) run(ctx context.Context, s step) (outcome, error) {
	if r.dry || ctx.Err() != nil {
		return r.note(outcome{step: s, verdict: left}), nil
	}
	if s.needs != nil {
		if err := s.needs(); err != nil {
			r.printf("\n== %s: %s: %v\n", s.name, skipped, err)
			return r.note(outcome{step: s, verdict: skipped}), nil
		}
	}
	if err := os.MkdirAll(filepath.Join(r.root, stateDir), 0o755); err != nil {
		return outcome{}, err
	}
	log, err := os.Create(filepath.Join(r.root, s.log()))
	if err != nil {
		return outcome{}, err
	}
	r.printf("\n%s\n", r.out.Paint(screen.Bold, "== "+s.name+": "+s.command))
	cmd := exec.CommandContext(ctx, "sh", "-c", s.command)
	cmd.Dir = r.root
	cmd.Env = slices.DeleteFunc(os.Environ(), narrows)
	var held bytes.Buffer
	cmd.Stdout = io.MultiWriter(log, r.out)
	if r.quiet {
		cmd.Stdout = io.MultiWriter(log, &held)
	}
	cmd.Stderr = cmd.Stdout
	procgroup.Detach(cmd)
	cmd.Cancel = func() error { return procgroup.Stop(cmd.Process) }
	cmd.WaitDelay = 10 * time.Second
	start := time.Now()
	err = cmd.Run()
	o := outcome{s, passed, time.Since(start)}
	switch {
	case err != nil && ctx.Err() != nil:
		o.verdict = interrupted
	case err != nil:
		o.verdict = failed
		fmt.Fprintf(cmd.Stdout, "%s: %v\n", s.name, err)
		r.printf("%s", &held)
	}
	r.printf("== %s: %s after %s\n", s.name, o.verdict, clock(o.took))
	return r.note(o), log.Close()
}

// narrows reports whether an entry of the environment could make a step check less than it says.
// make exports the variables of its command line, as in make full PKG=./raft.
func narrows(entry string) bool {
	name, _, _ := strings.Cut(entry, "=")
	return slices.Contains([]string{tier.Variable, "MAKEFLAGS", "MAKELEVEL", "PKG", "EXCEPT",
		"TESTFLAGS", "MODULES", "STALLED", "PLATFORMS", "HISTORIES"}, name)
}

// log returns the file with the step's output, relative to the root.
func (s step) log() string { return filepath.Join(stateDir, s.name+".log") }

func (r *runner) printf(format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fmt.Fprintf(r.out, format, args...)
}

func (r *runner) note(o outcome) outcome {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.outcomes = append(r.outcomes, o)
	return o
}

// failed reports whether a step has failed.
func (r *runner) failed() bool {
	return slices.ContainsFunc(r.outcomes, func(o outcome) bool { return o.verdict == failed })
}

// summarize prints the table of steps and times, and where the output of each failure is.
func (r *runner) summarize(start time.Time) {
	t := table.New(table.Column{Header: "step"}, table.Column{Header: "result"},
		table.Column{Header: "time", AlignRight: true}, table.Column{Header: "command"})
	styles := map[verdict]screen.Style{passed: screen.Good, failed: screen.Bad}
	count := map[verdict]int{}
	for _, o := range r.outcomes {
		took := clock(o.took)
		if o.verdict == left || o.verdict == skipped {
			took = ""
		}
		t.AddRow(o.step.name, table.Cell{Text: string(o.verdict), Style: styles[o.verdict]}, took,
			o.step.command)
		count[o.verdict]++
	}
	fmt.Fprintln(r.out)
	t.Print(r.out)
	fmt.Fprintf(r.out, "\n%d passed, %d failed, %d left, %d skipped; %s in all\n",
		count[passed]+count[passedEarlier], count[failed], count[left]+count[interrupted],
		count[skipped], clock(time.Since(start)))
	for _, o := range r.outcomes {
		if o.verdict == failed {
			fmt.Fprintf(r.out, "%s %s: see %s\n", r.out.Paint(screen.Bad, "FAIL"), o.step.name,
				o.step.log())
		}
	}
}

// clock formats a duration as minutes and seconds.
func clock(d time.Duration) string {
	seconds := int(d.Round(time.Second).Seconds())
	return fmt.Sprintf("%d:%02d", seconds/60, seconds%60)
}
