package triage

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/learn/playpage"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// ReadTraceIn reads the only trace in a directory.
func ReadTraceIn(dir string) (*trace.Trace, error) {
	path, err := testbin.OnlyTrace(dir)
	if err != nil {
		return nil, err
	}
	return trace.Read(path)
}

// WritePage writes the viewer's page of the only trace in a directory.
func WritePage(path, dir string, lang words.Language) error {
	t, err := ReadTraceIn(dir)
	if err != nil {
		return err
	}
	return atomicfile.Replace(path,
		func(w io.Writer) error { return view.Formats[0].In(lang).Write(w, t, 0) })
}

// OpensOnFailure reports whether a trace has the report that [Explainer.Page] needs.
// That of a run that has passed or died has not, nor that of an earlier release.
func OpensOnFailure(t *trace.Trace) bool {
	return t.Footer != nil && t.Footer.Failure != nil && len(t.Events) > 0
}

// A Page is the page of a run.
type Page struct {
	Trace   *trace.Trace
	Failure *runner.Failure     // whose report it shows
	Code    string              // the directory of the code under test, if it is known
	Paths   func(string) string // rewrites the paths in a text; may be nil
	Name    string              // of the scenario in the learner's year; "" means the trace's
	Events  int                 // how many of the last ones it has; 0 means the viewer's default
}

// Page writes a page in the language of out: that of the failure, or else the viewer's.
func (e *Explainer) Page(ctx context.Context, w io.Writer, p Page, out screen.Screen) error {
	if len(p.Trace.Events) == 0 {
		return view.Formats[0].In(e.Lang).Write(w, p.Trace, p.Events)
	}
	f := *p.Failure
	if f.Headline == "" && e.Catalog != nil {
		e.addHeadline(ctx, p.Trace.Header.Suite, &f)
	}
	shown := report.ForPage(out, &f, p.Trace)
	for _, fields := range [][]playpage.Field{shown.Fields, shown.Further} {
		for i := 0; p.Paths != nil && i < len(fields); i++ {
			fields[i].Text = p.Paths(fields[i].Text)
		}
	}
	if p.Code != "" {
		addContext(shown.Code, p.Code)
	}
	return shown.Write(w, p.Trace, e.Lang, p.Events)
}

// SavePage writes a page to a file.
func (e *Explainer) SavePage(ctx context.Context, path string, p Page, out screen.Screen) error {
	p.Trace.Header.Scenario = cmp.Or(p.Name, p.Trace.Header.Scenario)
	return atomicfile.Replace(path, func(w io.Writer) error { return e.Page(ctx, w, p, out) })
}

// AddPage writes the page of a failure and the lines that its code has logged, and names them in
// the report. The files are called base, or else like the trace, with other extensions.
func (e *Explainer) AddPage(ctx context.Context, f runner.FailedSeed, base string,
	out screen.Screen) {
	defer survive(f)
	b := f.Tally.Job.Binary
	sc := f.Tally.Job.Scenario
	r := f.Report()
	defer progress.Doing(out, out.Say("examining the failure of %s", sc.Name)).Stop()
	noPage := func(err error) {
		f.Missing = contract.Join("\n", f.Missing, contract.Say("there is no page: %v", err))
	}
	traceBriefly(ctx, f)
	t, err := trace.Read(r.Trace)
	if err != nil {
		if !errors.Is(err, os.ErrNotExist) { // some runs have no trace
			noPage(err)
		}
		return
	}
	base = cmp.Or(base, strings.TrimSuffix(r.Trace, ".jsonl"))
	code := cmp.Or(b.Code, b.Module)
	path := base + ".html"
	f.Log = SaveLog(t, base+".log")
	if f.Log.IsZero() && code != "" {
		f.Log = contract.Say("no log lines: set Debug = true if you have DPrintf, " +
			"or call log.Printf; run it again")
	}
	page := Page{Trace: t, Failure: f.Failure, Code: code, Name: b.InYear(sc.Name)}
	if err := e.SavePage(ctx, path, page, out); err != nil {
		noPage(err)
		return
	}
	if f.Page != path {
		os.Remove(f.Page) // the kit's, if it has drawn one
	}
	r.More = slices.DeleteFunc(r.More,
		func(x contract.Field) bool { return x.Label == contract.PageField })
	i := slices.IndexFunc(r.More,
		func(x contract.Field) bool { return x.Label == contract.TraceField })
	f.Page = path
	r.More = slices.Insert(r.More, i+1,
		contract.NewField(contract.PageField, contract.Verbatim(path)))
}

// SaveLog writes the lines that the code of a run has logged to a file, and says so. If there are
// none, it says nothing.
func SaveLog(t *trace.Trace, path string) contract.Message {
	var text []byte
	for _, e := range t.Events {
		var line string
		if e.Inside() && e.Text == trace.Printed && json.Unmarshal(e.State, &line) == nil {
			text = fmt.Appendf(text, "%12s  %-9s %s\n", e.Stamp(), e.Node, line)
		}
	}
	if text == nil {
		return contract.Message{}
	}
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755),
		atomicfile.Save(path, text)); err != nil {
		return contract.Verbatim(err.Error())
	}
	return contract.Say("%s  (your log lines)", path)
}
