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
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/hints"
	"6.824/main/lab/internal/hints/evidence"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// addEvidence adds what a failure's trace shows beyond its report, and the lines that ran then.
func (e *Explainer) addEvidence(ctx context.Context, f runner.FailedSeed) {
	if f.Crashed() {
		return
	}
	if dir := f.Tally.Job.Binary.Traces; f.Report().Trace == "" && f.Class == contract.Violation &&
		dir != "" && dir != os.DevNull && !isSlow(f) { // the run had no room for it
		if res, same := record(ctx, f.Tally.Job.Binary, f, dir); same && res.Report != nil {
			f.Report().Trace = res.Report.Trace
		}
	}
	g, _ := e.guide(ctx, f.Tally.Job.Scenario.Suite)
	for _, m := range g.Likely(f.Failure) {
		// The finding of a rule is what the report says already.
		if m.Seen == nil || m.Seen.Fact == f.Report().Finding ||
			strings.Contains(f.Report().What.String(), fmt.Sprint(m.Seen.Text)) {
			continue
		}
		f.Seen = seen(m)
		f.HintsHaveSeen = e.Steps == hints.Steps
		quoteFinding(ctx, f, *m.Seen)
		return
	}
	if f.Report().Kind == contract.Liveness {
		for _, x := range findings(f.Failure) {
			if x.Fact == trace.BusyLoop {
				f.Seen = seen(hints.Guess{Seen: &x})
				return
			}
		}
	}
}

// quoteFinding adds to a report the lines that ran in the step of a finding.
func quoteFinding(ctx context.Context, f runner.FailedSeed, seen evidence.Finding) {
	r := f.Report()
	b := f.Tally.Job.Binary
	if seen.Moment.Node == "" || r.Code == nil || (f.Shrunk == nil && isSlow(f)) {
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
		// Remarks rely on the line above, so the quote ends before a line that is quoted already.
		if i := slices.IndexFunc(q.Lines,
			func(l contract.SourceLine) bool { return quotes(r.Code, l) }); i >= 0 {
			q.Lines = q.Lines[:i]
		}
		if !q.InText && len(q.Lines) > 0 {
			r.Code = append(r.Code, q)
			return
		}
	}
}

// quotes reports whether one of some quotes has a line.
func quotes(all []contract.Quote, l contract.SourceLine) bool {
	return slices.ContainsFunc(all, func(q contract.Quote) bool {
		return slices.ContainsFunc(q.Lines,
			func(h contract.SourceLine) bool { return h.File == l.File && h.Line == l.Line })
	})
}

// isSlow reports whether another run of a failure would delay its report by many seconds.
func isSlow(f runner.FailedSeed) bool {
	const manyEvents = 500_000
	return f.Frozen() || f.Events > manyEvents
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
	res, _, err := b.RunSeed(ctx, test, f.Seed)
	return res, err == nil && res.Digest == f.Digest
}
