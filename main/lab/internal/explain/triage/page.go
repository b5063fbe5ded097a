package triage

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/learn/playpage"
	"6.824/main/lab/internal/run/runner"
)

// OnlyTrace returns the file of the only trace in a directory.
func OnlyTrace(dir string) (string, error) {
	found, err := fs.Glob(os.DirFS(dir), "*.jsonl")
	if err != nil || len(found) == 0 {
		return "", errors.Join(err, errors.New("the run left no trace"))
	}
	return filepath.Join(dir, found[0]), nil
}

// ReadOnlyTrace reads that trace.
func ReadOnlyTrace(dir string) (*trace.Trace, error) {
	path, err := OnlyTrace(dir)
	if err != nil {
		return nil, err
	}
	return trace.Read(path)
}

// WritePage writes the viewer's page of the only trace in a directory.
func WritePage(path, dir string, lang words.Language) error {
	t, err := ReadOnlyTrace(dir)
	if err != nil {
		return err
	}
	return atomicfile.Replace(path,
		func(w io.Writer) error { return view.Formats[0].In(lang).Write(w, t, 0) })
}

// OpensOnFailure reports whether a trace has what [Explainer.Page] needs to open on a failure.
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
	if !OpensOnFailure(p.Trace) {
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
		addContext(shown.Code, os.DirFS(p.Code))
	}
	return shown.Write(w, p.Trace, e.Lang, p.Events)
}

// SavePage writes a page to a file. It reads the trace that the failure's report names.
func (e *Explainer) SavePage(ctx context.Context, path string, p Page,
	out screen.Screen) (err error) {
	if p.Trace, err = trace.Read(p.Failure.Report().Trace); err != nil {
		return err
	}
	p.Trace.Header.Scenario = cmp.Or(p.Name, p.Trace.Header.Scenario)
	return atomicfile.Replace(path, func(w io.Writer) error { return e.Page(ctx, w, p, out) })
}

// addContext gives quoted lines their neighbours. A quote has only the name of its file, so
// exactly one file of that name must have its text in that line.
func addContext(quotes []playpage.Quote, code fs.FS) {
	const around = 1
	paths := map[string][]string{} // by name
	_ = fs.WalkDir(code, ".", func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			paths[d.Name()] = append(paths[d.Name()], path)
		}
		return nil // the lines can do without
	})
	plain := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	for _, q := range quotes {
		for i := range q.Lines {
			l := &q.Lines[i]
			var found [][]string
			for _, path := range paths[l.File] {
				text, _ := fs.ReadFile(code, path)
				lines := strings.Split(strings.ReplaceAll(string(text), "\r\n", "\n"), "\n")
				if l.Code != "" && l.Number > 0 && l.Number <= len(lines) &&
					strings.HasPrefix(plain(lines[l.Number-1]), plain(l.Code)) {
					found = append(found, lines)
				}
			}
			if k := l.Number - 1; len(found) == 1 {
				lines := found[0]
				l.Before, l.Code = lines[max(0, k-around):k], lines[k]
				l.After = lines[k+1 : min(len(lines), k+1+around)]
			}
		}
	}
}
