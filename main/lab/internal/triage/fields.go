package triage

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"6.824/main/lab/internal/runner"
	"6.824/main/lab/internal/testbin"
)

// AddFields adds the servers' fields to the trace and the page of a failure that was found with
// -race. The race detector would report reading the fields as a race, so a binary without the
// detector records the run again. The new trace replaces the first only if both have the same
// history.
func AddFields(ctx context.Context, f runner.FailedSeed) {
	b, traced := f.Tally.Job.Binary, f.Report().Trace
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
	b.Race, b.Flags = false, append(slices.Clone(b.Flags), "-lab.trace="+dir)
	var res testbin.Result
	want, test := f.Digest, f.Tally.Job.Scenario.Test
	if f.Shrunk != nil {
		want = f.Shrunk.Digest
		res, _, err = b.Replay(ctx, test, f.Shrunk.File)
	} else {
		_, err = b.Run(ctx, testbin.Batch{Tests: []string{test}, First: f.Seed, Seeds: 1},
			func(r testbin.Result) { res = r })
	}
	if err != nil || res.Digest != want {
		return
	}
	if f.Shrunk != nil && f.Page != "" {
		_ = WritePage(f.Page, dir, "") // without a page, the trace still has everything
	} else if f.Page != "" {
		_ = os.Rename(res.Page, f.Page)
	}
	_ = os.Rename(filepath.Join(dir, filepath.Base(traced)), traced)
}
