package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"sync"
	"testing"

	"golang.org/x/sync/errgroup"

	"6.824/main/agreement/internal/protocol"
	"6.824/main/agreement/internal/report"
	"6.824/main/agreement/internal/trial"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/command"
	"6.824/main/internal/outfile"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
)

// inVirtualTime makes the experiments and prints the results. It does so in a test, since
// testing/synctest provides virtual time only to tests. It does not return.
func inVirtualTime(ctx context.Context, o options, stdout, stderr screen.Screen) {
	os.Args = os.Args[:1] // package testing would reject our flags
	testing.Main(func(string, string) (bool, error) { return true, nil },
		[]testing.InternalTest{{Name: "agreement", F: func(t *testing.T) {
			os.Exit(run(ctx, t, o, stdout, stderr))
		}}}, nil, nil)
}

// run makes the experiments, prints the results and returns the exit status.
func run(ctx context.Context, t *testing.T, o options, stdout, stderr screen.Screen) int {
	if err := outfile.Check(o.csv, o.page); err != nil {
		return command.Report(stderr, "agreement", err)
	}
	if o.breaks != "" {
		return show(t, o, stdout, stderr)
	}
	results, total := measure(ctx, t, o, stderr)
	r := report.Report{Language: o.language, Columns: o.columns, Seeds: o.seeds, Results: results}
	if len(results) > 0 {
		r.Print(stdout)
	}
	if len(results) < total {
		fmt.Fprintf(stderr, "agreement: interrupted after %d of %d experiments\n",
			len(results), total)
	}
	status := command.Success
	for _, result := range results {
		if result.Err != nil {
			status = command.Report(stderr, "agreement", result.Err)
		}
	}
	if o.page != "" && ctx.Err() == nil {
		var err error
		if r.Runs, err = breakdowns(t, o, results); err != nil {
			status = command.Report(stderr, "agreement", err)
		}
	}
	save := func(name string, write func(io.Writer) error) {
		if name == "" {
			return
		}
		if old, err := os.Stat(name); ctx.Err() != nil && err == nil && old.Mode().IsRegular() &&
			old.Size() > 0 {
			fmt.Fprintf(stderr, "agreement: %s still has the earlier results\n", name)
		} else if err := atomicfile.Replace(name, write); err != nil {
			status = command.Report(stderr, "agreement", fmt.Errorf("%s: %w", name, err))
		}
	}
	save(o.csv, r.CSV)
	save(o.page, r.Page)
	if ctx.Err() != nil {
		return command.Interrupted
	}
	return status
}

// measure measures all protocols with all numbers of replicas, until ctx ends. It returns the
// results in the order of the table, and the number of results that a complete run has.
func measure(ctx context.Context, t *testing.T, o options, stderr screen.Screen) (
	results []trial.Result, total int) {
	type job struct {
		order int
		c     protocol.Protocol
		n     int
	}
	var jobs []job
	for _, c := range o.protocols {
		for _, n := range o.sizesOf(c) {
			jobs = append(jobs, job{len(jobs), c, n})
		}
	}
	done := map[int]trial.Result{}
	var mu sync.Mutex
	meter := progress.Start(stderr, func(int) string {
		mu.Lock()
		defer mu.Unlock()
		return fmt.Sprintf("%s %d/%d", progress.Bar(20, float64(len(done))/float64(len(jobs))),
			len(done), len(jobs))
	})
	// Start the largest clusters first, so that no long experiment runs alone at the end.
	largest := slices.SortedStableFunc(slices.Values(jobs),
		func(a, b job) int { return b.n - a.n })
	all := make(chan struct{})
	go func() {
		defer close(all)
		var workers errgroup.Group
		workers.SetLimit(runtime.GOMAXPROCS(0))
		for _, j := range largest {
			workers.Go(func() error {
				if ctx.Err() != nil {
					return nil
				}
				r := trial.Measure(t, j.c, j.n, report.Needs(o.columns), o.seeds)
				mu.Lock()
				defer mu.Unlock()
				done[j.order] = r
				return nil
			})
		}
		_ = workers.Wait()
	}()
	select {
	case <-all:
	case <-ctx.Done(): // unfinished experiments end with the process
	}
	meter.Stop()
	mu.Lock()
	defer mu.Unlock()
	for i := range jobs {
		if r, ok := done[i]; ok {
			results = append(results, r)
		}
	}
	return results, len(jobs)
}
