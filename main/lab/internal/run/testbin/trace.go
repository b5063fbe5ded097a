package testbin

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"6.824/labrpc/labtest/trace"
)

// Trace runs one seed with tracing, and returns the path of the trace file. If the process dies or
// exceeds a positive cpuLimit, died is true, and the trace ends with the last recorded step.
func (b Binary) Trace(
	ctx context.Context, test string, seed int64, cpuLimit time.Duration,
) (path string, died bool, err error) {
	dir, err := b.makeTraceDir()
	if err != nil {
		return "", false, err
	}
	defer func() {
		if err != nil {
			os.RemoveAll(dir)
		}
	}()

	batch := Batch{Tests: []string{test}, FirstSeed: seed, Seeds: 1, CPULimit: cpuLimit}
	outcome, err := b.WithTracing(dir).Run(ctx, batch, func(Result) {})
	if err != nil && !errors.Is(err, ErrCPULimit) {
		return "", false, err
	}
	path, err = FindTrace(dir)
	if err != nil {
		return "", false, err
	}
	return path, outcome.Reported == 0, nil
}

// makeTraceDir creates an empty directory for the trace of a single run.
func (b Binary) makeTraceDir() (string, error) {
	parent := b.TraceDir
	if parent == "" {
		parent = trace.NewDir()
	}
	if err := os.MkdirAll(parent, 0o755); err != nil {
		return "", err
	}
	return os.MkdirTemp(parent, "again-*")
}

// FindTrace returns the path of the trace file in dir, which must hold the output of a single run.
func FindTrace(dir string) (string, error) {
	names, err := fs.Glob(os.DirFS(dir), "*.jsonl")
	if err != nil || len(names) == 0 {
		return "", errors.Join(err, errors.New("the run left no trace"))
	}
	return filepath.Join(dir, names[0]), nil
}
