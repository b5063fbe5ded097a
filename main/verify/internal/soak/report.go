package main

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
)

// reportLimit is the number of characters that are printed of a failure's report.
const reportLimit = 3000

// A report prints a line for each batch as it ends, and a summary.
type report struct {
	out io.Writer

	mu       sync.Mutex // guards out and the fields below
	seeds    int        // the number of seeds that have run
	skips    int        // the number of batches that could not run
	cuts     int        // the number of batches that were too costly for all their seeds
	cpu      time.Duration
	failures []failure
}

func (r *report) begin(firstFresh int64) {
	fmt.Fprintf(r.out, "The fresh seeds begin at %d. For the same ones: -first=%[1]d\n", firstFresh)
}

// ran prints the seeds that a batch has got, and the report of its first failure.
func (r *report) ran(b batch, o outcome) {
	r.mu.Lock()
	defer r.mu.Unlock()
	seeds := b.seeds - o.notRun
	r.seeds += seeds
	count := fmt.Sprint(seeds)
	if o.notRun > 0 {
		count = fmt.Sprintf("only %d of %d", seeds, b.seeds)
		r.cuts++
	}
	r.cpu += o.cpu
	r.failures = append(r.failures, o.failures...)
	verdict := "ok"
	if len(o.failures) > 0 {
		verdict = "FAIL"
	}
	fmt.Fprintf(r.out, "%-7s %s: seeds %d to %d (%s), %.2f s\n", verdict, b, b.first,
		b.first+int64(seeds)-1, count, o.cpu.Seconds())
	if len(o.failures) > 0 {
		first := o.failures[0]
		text := fmt.Sprintf("%s\n%.*s", first.command, reportLimit, strings.TrimSpace(first.report))
		fmt.Fprintln(r.out, "\t"+strings.ReplaceAll(text, "\n", "\n\t"))
	}
}

// spent returns the CPU time of the batches that have ended.
func (r *report) spent() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.cpu
}

func (r *report) skipped(b batch) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.skips++
	fmt.Fprintf(r.out, "skipped %s: %s\n", b, b.skip)
}

// notStarted names work for which no time was left.
func (r *report) notStarted(work string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fmt.Fprintf(r.out, "left    %s\n", work)
}

// end prints the sums, and the command of each failure. It returns an error if no seed has run.
func (r *report) end() error {
	fmt.Fprintf(r.out,
		"\nseeds: %d; failures: %d; ranges of seeds cut short: %d, skipped: %d; CPU time: %v\n",
		r.seeds, len(r.failures), r.cuts, r.skips, r.cpu.Round(time.Second))
	for _, f := range r.failures {
		fmt.Fprintln(r.out, "FAIL", f.command)
	}
	if r.seeds == 0 {
		return errors.New("no seed has run")
	}
	return nil
}
