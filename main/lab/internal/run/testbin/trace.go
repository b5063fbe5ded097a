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

// Trace runs one seed and returns its trace file. If the process dies or uses up cpu (see
// [Batch]), the trace ends with its last step.
func (b Binary) Trace(ctx context.Context, test string, seed int64, cpu time.Duration) (
	path string, died bool, err error) {
	all := b.Traces
	if all == "" {
		all = trace.NewDir()
	}
	if err := os.MkdirAll(all, 0o755); err != nil {
		return "", false, err
	}
	dir, err := os.MkdirTemp(all, "again-*")
	if err != nil {
		return "", false, err
	}
	b = b.Tracing(dir)
	out, err := b.Run(ctx, Batch{Tests: []string{test}, First: seed, Seeds: 1, CPU: cpu},
		func(Result) {})
	if err == nil || errors.Is(err, ErrCPULimit) {
		path, err = OnlyTrace(dir)
	}
	if err != nil {
		os.RemoveAll(dir)
		return "", false, err
	}
	return path, out.Reported == 0, nil
}

// OnlyTrace returns the file of the only trace in a directory.
func OnlyTrace(dir string) (string, error) {
	found, err := fs.Glob(os.DirFS(dir), "*.jsonl")
	if err != nil || len(found) == 0 {
		return "", errors.Join(err, errors.New("the run left no trace"))
	}
	return filepath.Join(dir, found[0]), nil
}
