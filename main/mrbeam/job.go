package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/apache/beam/sdks/v2/go/pkg/beam"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/core/metrics"

	"6.824/main/internal/mrcmd"
	"6.824/main/internal/mrinput"
	"6.824/mr"
)

// A job is what the command line asks for. Its paths are as they were typed.
type job struct {
	engine   engine
	app      string // This is APP: a name, or a plugin's path.
	appName  string
	files    []string
	encoding string
	combine  bool
	out      output
	base     string // Workers resolve relative paths against this directory.
}

// run locks the output directory, runs the job, and cleans up if it fails.
func (j *job) run(ctx context.Context) error {
	uninterrupted := context.WithoutCancel(ctx)
	dir, err := j.out.open(uninterrupted)
	if err != nil {
		return mrcmd.Usagef("the output directory %s is not writable: %w", j.out.Dir, err)
	}
	defer dir.close()
	if j.engine.mode == dryRun {
		return j.runIn(ctx, dir)
	}
	err = dir.probe(ctx)
	if err != nil {
		return mrcmd.Usage(err)
	}
	unlock, err := dir.lock(j.files)
	if err != nil {
		return mrcmd.Usage(mrinput.Explain(err))
	}
	defer unlock()
	err = j.runIn(ctx, dir)
	if err != nil && !errors.Is(err, errMixed) {
		return errors.Join(err, dir.giveUp(uninterrupted))
	}
	return err
}

// runIn takes the job as far as its mode says, and prints the outcome.
func (j *job) runIn(ctx context.Context, dir outputDir) error {
	began := time.Now()
	e := j.engine
	if e.mode == attended || e.mode == async {
		err := dir.takeOver(ctx)
		if err != nil {
			return err
		}
	}
	stamps := mr.Stamp(j.files)
	result, err := e.execute(ctx, j.pipeline())
	if err != nil {
		return fmt.Errorf("the job failed on %s: %s", e.runner, cause(err))
	}
	switch e.mode {
	case dryRun, template:
		fmt.Printf("%s: %d files, not submitted to %s\n", j.appName, len(j.files), e.runner)
	case async:
		fmt.Printf("%s: %d files, submitted to %s\n", j.appName, len(j.files), e.runner)
	case attended:
		err = stamps.Check()
		if err != nil {
			return err
		}
		// It is too late for an interrupt now, since stopping halfway would leave a mix.
		err = dir.publishManifest(context.WithoutCancel(ctx))
		if err != nil {
			return err
		}
		fmt.Printf("%s: %d files on %s in %.2f s, output in %s\n", j.appName, len(j.files),
			e.runner, time.Since(began).Seconds(), dir.path("mr-out-*"))
		printCounters(result)
	}
	return nil
}

// cause extracts the reason from a long error of Beam, where it comes last, as one line.
func cause(err error) string {
	s := err.Error()
	if strings.Contains(s, "bundle processing goroutine: send on closed channel") {
		return errWorkerGone.Error() // Prism reports this with a stack trace of its own.
	}
	if i := strings.LastIndex(s, "failed:\n"); i >= 0 {
		s = s[i+len("failed:\n"):]
	}
	return strings.Join(strings.Fields(s), " ")
}

// printCounters prints the app's counters.
func printCounters(result beam.PipelineResult) {
	sums := map[string]int64{}
	ours := func(r metrics.SingleResult) bool { return r.Namespace() == namespace }
	for _, c := range result.Metrics().Query(ours).Counters() {
		sums[c.Name()] += c.Result()
	}
	for _, name := range slices.Sorted(maps.Keys(sums)) {
		fmt.Printf("  counter  %s = %d\n", name, sums[name])
	}
}
