package triage

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/explain/evidence"
	"6.824/main/lab/internal/explain/hints"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// addEvidence adds what a failure's trace shows beyond its report, and the lines that ran then.
func (e *Explainer) addEvidence(ctx context.Context, f runner.FailedSeed) {
	if f.Crashed() {
		return
	}
	g, _ := e.guide(ctx, f.Tally.Job.Scenario.Suite)
	for _, m := range g.Likely(f.Failure) {
		// The finding of a rule is what the report says already.
		if m.Seen == nil || m.Seen.Fact == f.Report().Finding ||
			strings.Contains(f.Report().What.String(), fmt.Sprint(m.Seen.Text)) {
			continue
		}
		f.Seen, f.HintsHaveSeen = seen(m), e.Steps == hints.Steps
		quoteFinding(ctx, f, *m.Seen)
		return
	}
}

// quoteFinding adds to a report the lines that ran in the step of a finding. The failure may be
// only a late consequence, so they come first. But if the report knows the node at fault, only
// another broken rule comes before its lines.
func quoteFinding(ctx context.Context, f runner.FailedSeed, seen evidence.Finding) {
	r, b := f.Report(), f.Tally.Job.Binary
	if seen.Moment.Node == "" || r.Code == nil {
		return
	}
	dir, err := os.MkdirTemp(filepath.Dir(r.Trace), "quote-")
	if err != nil {
		return
	}
	defer os.RemoveAll(dir)
	moment, _ := json.Marshal(seen.Moment) // which has only plain fields
	b.Flags = append(slices.Clone(b.Flags), "-lab.quote="+string(moment))
	res, same := record(ctx, b, f, dir)
	if !same || res.Report == nil {
		return
	}
	for _, q := range res.Report.Code {
		if q.Node != seen.Moment.Node || q.InText || !addsLine(q, r.Code) {
			continue
		}
		if r.Nodes == nil || seen.Breach {
			r.Code = slices.Insert(r.Code, 0, q)
		} else {
			r.Code = append(r.Code, q)
		}
		return
	}
}

// addsLine reports whether a quote has a line that the others lack.
func addsLine(q contract.Quote, others []contract.Quote) bool {
	var have []contract.SourceLine
	for _, o := range others {
		have = append(have, o.Lines...)
	}
	return slices.ContainsFunc(q.Lines, func(l contract.SourceLine) bool {
		return !slices.ContainsFunc(have,
			func(h contract.SourceLine) bool { return h.File == l.File && h.Line == l.Line })
	})
}

// record repeats the run that a failure's report is about, and writes its trace into a directory.
// It reports whether the history is the same.
func record(ctx context.Context, b testbin.Binary, f runner.FailedSeed, dir string) (
	res testbin.Result, same bool) {
	b = b.Tracing(dir)
	test := f.Tally.Job.Scenario.Test
	if f.Shrunk != nil {
		res, _, err := b.Replay(ctx, test, f.Shrunk.File)
		return res, err == nil && res.Digest == f.Shrunk.Digest
	}
	_, err := b.Run(ctx, testbin.Batch{Tests: []string{test}, First: f.Seed, Seeds: 1},
		func(r testbin.Result) { res = r })
	return res, err == nil && res.Digest == f.Digest
}
