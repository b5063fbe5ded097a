package triage

import (
	"context"
	"os"
	"path/filepath"

	"6.824/main/lab/internal/run/runner"
)

// addFields adds the servers' fields to the trace and the page of a failure that was found with
// -race. The race detector would report reading the fields as a race, so a binary without the
// detector records the run again. The new trace replaces the first only if both have the same
// history.
func addFields(ctx context.Context, f runner.FailedSeed) {
	b := f.Tally.Job.Binary
	traced := f.Report().Trace
	if b.WithoutRace == nil || f.Died() || traced == "" {
		return
	}
	dir, err := os.MkdirTemp(filepath.Dir(traced), "fields-")
	if err != nil {
		return
	}
	defer os.RemoveAll(dir)
	if b.Path, err = b.WithoutRace(); err != nil {
		return
	}
	b.Race = false
	res, same := record(ctx, b, f, dir)
	if !same {
		return
	}
	if f.Shrunk != nil && f.Page != "" {
		_ = WritePage(f.Page, dir, "") // without a page, the trace still has everything
	} else if f.Page != "" {
		_ = os.Rename(res.Page, f.Page)
	}
	_ = os.Rename(filepath.Join(dir, filepath.Base(traced)), traced)
}
