package triage

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/learn/playpage"
	"6.824/main/lab/internal/run/runner"
)

// A Page holds the inputs for the HTML page of a failed run, on which the user can read the report
// and step through the events.
type Page struct {
	Trace   *trace.Trace
	Failure *runner.Failure

	// SourceDir is the directory of the code under test. If it is set, the page shows the lines
	// around each quoted source line.
	SourceDir string
	// RewritePaths, if not nil, replaces temporary paths in a text with the user's own paths.
	RewritePaths func(string) string
	// ScenarioName, if set, overrides the scenario name in the trace when SavePage is called. It
	// allows for the course years that number their tests differently, such as 3B instead of 2B.
	ScenarioName string
	// MaxEvents limits the page to the last events of the run. Zero selects a default limit.
	MaxEvents int
}

// HasFailureReport reports whether a trace contains events and a failure report, which are enough
// to build a failure's page. The report is absent if the run passed, if the process died, or if an
// earlier release wrote the trace.
func HasFailureReport(run *trace.Trace) bool {
	return run.Footer != nil && run.Footer.Failure != nil && len(run.Events) > 0
}

// WritePage writes the page of a failure to w, in the language of out. For a trace without events,
// it writes the plain trace viewer instead.
func (e *Explainer) WritePage(ctx context.Context, w io.Writer, page Page,
	out screen.Screen) error {
	if len(page.Trace.Events) == 0 {
		return writeViewerPage(w, page.Trace, e.Lang, page.MaxEvents)
	}

	failure := *page.Failure
	if failure.Headline == "" && e.Catalog != nil {
		e.addHeadline(ctx, page.Trace.Header.Suite, &failure)
	}

	content := report.ForPage(out, &failure, page.Trace)
	if page.RewritePaths != nil {
		rewriteFields(content.Summary, page.RewritePaths)
		rewriteFields(content.Details, page.RewritePaths)
	}
	if page.SourceDir != "" {
		addSurroundingLines(content.Quotes, page.SourceDir)
	}
	return content.Write(w, page.Trace, e.Lang, page.MaxEvents)
}

func rewriteFields(fields []playpage.Paragraph, rewrite func(string) string) {
	for i := range fields {
		fields[i].Text = rewrite(fields[i].Text)
	}
}

// SavePage writes the page of a failure to the file at path.
func (e *Explainer) SavePage(ctx context.Context, path string, page Page,
	out screen.Screen) error {
	if page.ScenarioName != "" {
		page.Trace.Header.Scenario = page.ScenarioName
	}
	return atomicfile.Replace(path, func(w io.Writer) error {
		return e.WritePage(ctx, w, page, out)
	})
}

// AddPage saves a failure's page as basePath.html, and the log output of the code under test as
// basePath.log. It adds both paths to the report. If the failure has no trace, it first reruns the
// seed to record one. If basePath is "", the files are named after the trace.
func (e *Explainer) AddPage(ctx context.Context, f runner.FailedSeed, basePath string,
	out screen.Screen) {
	defer recoverIntoReport(f)
	meter := progress.StartTask(out,
		out.Say("examining the failure of %s", f.Tally.Job.Scenario.Name))
	defer meter.Stop()

	retraceBeginning(ctx, f)
	if err := e.savePageAndLog(ctx, f, basePath, out); err != nil {
		f.MissingNote = contract.Join("\n", f.MissingNote,
			contract.Say("there is no page: %v", err))
	}
}

// savePageAndLog writes the files for [Explainer.AddPage]. It does nothing if the run has no
// trace.
func (e *Explainer) savePageAndLog(ctx context.Context, f runner.FailedSeed, basePath string,
	out screen.Screen) error {
	traceFile := f.Report().Trace
	run, err := trace.Read(traceFile)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if basePath == "" {
		basePath = strings.TrimSuffix(traceFile, ".jsonl")
	}

	addFailedCall(f.Report(), run)

	job := f.Tally.Job
	sourceDir := cmp.Or(job.Binary.CodeDir, job.Binary.ModuleDir)
	f.LogNote = SaveLog(run, basePath+".log")

	pageFile := basePath + ".html"
	page := Page{
		Trace:        run,
		Failure:      f.Failure,
		SourceDir:    sourceDir,
		ScenarioName: job.Binary.NameInYear(job.Scenario.Name),
	}
	err = e.SavePage(ctx, pageFile, page, out)
	// The page must come first, or it would show only the shortened timeline.
	report.AddTimeline(f.Failure, run)
	if err != nil {
		return err
	}
	replacePage(f.Failure, pageFile)
	return nil
}

// replacePage sets f.Page to file, and lists the file in the report after the trace file. It
// deletes the simpler page that the test binary may have written.
func replacePage(f *runner.Failure, file string) {
	if f.Page != file {
		os.Remove(f.Page)
	}
	f.Page = file

	fields := slices.DeleteFunc(f.Report().More, func(field contract.Field) bool {
		return field.Label == contract.PageField
	})
	traceIndex := slices.IndexFunc(fields, func(field contract.Field) bool {
		return field.Label == contract.TraceField
	})
	pageField := contract.NewField(contract.PageField, contract.Verbatim(file))
	f.Report().More = slices.Insert(fields, traceIndex+1, pageField)
}
