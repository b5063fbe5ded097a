package cli

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/workspace"
)

// stdoutPath is the value of -o that selects standard output.
const stdoutPath = "-"

// htmlFormat is the default output format of "lab view". Package view documents that it is the
// first element of Formats.
var htmlFormat = view.Formats[0]

// viewCommand implements "lab view", which converts the trace of a run to an HTML page or to
// another format.
type viewCommand struct {
	flags       *flag.FlagSet
	formatName  string
	outputFile  string
	maxEvents   int
	resolveLang languageResolver
}

// defineView defines the flags of "lab view" and returns its action.
func defineView(flags *flag.FlagSet) action {
	var formats []string
	for _, format := range view.Formats {
		formats = append(formats, format.Name+" ("+format.Doc+")")
	}

	c := &viewCommand{flags: flags, resolveLang: defineLanguageFlag(flags)}
	flags.StringVar(&c.formatName, "format", htmlFormat.Name,
		"output `FORMAT`: "+strings.Join(formats, ", "))
	flags.StringVar(&c.outputFile, "o", "",
		"write to `FILE`, or to standard output if it is - (default: next to the trace; "+
			"text goes to standard output)")
	flags.IntVar(&c.maxEvents, "events", view.MostEvents, "show the last `N` events at most")
	return c.run
}

// run converts the trace file args[0]. If it writes a file, it prints the file's path.
func (c *viewCommand) run(ctx context.Context, args []string, out screen.Screen) error {
	if err := requirePositive(c.flags, "events"); err != nil {
		return err
	}
	if len(args) != 1 {
		return missingArgError("a trace, as go test … -lab.trace=DIR writes it")
	}
	lang, err := c.resolveLang()
	if err != nil {
		return err
	}
	format, err := view.FormatNamed(c.formatName)
	if err != nil {
		return fmt.Errorf("view: -format: %w", err)
	}

	traceFile := args[0]
	var content bytes.Buffer
	if err := c.convert(ctx, &content, traceFile, format, lang); err != nil {
		return fmt.Errorf("view: %w", err)
	}

	path := c.outputPath(traceFile, format)
	if path == stdoutPath {
		_, err := out.Write(content.Bytes())
		return err
	}
	input := outfile.Input{Path: traceFile, Description: "the trace"}
	if err := saveOutput(path, content.Bytes(), input); err != nil {
		return fmt.Errorf("view: -o: %w", err)
	}
	fmt.Fprintln(out, path)
	return nil
}

// outputPath returns the value of -o, or its default for the given trace and format.
func (c *viewCommand) outputPath(traceFile string, format view.Format) string {
	switch {
	case c.outputFile != "":
		return c.outputFile
	case format.Name == "text":
		return stdoutPath
	default:
		return strings.TrimSuffix(traceFile, ".jsonl") + format.Ext
	}
}

// convert reads a trace, and writes it to w in the given format.
func (c *viewCommand) convert(ctx context.Context, w io.Writer, traceFile string,
	format view.Format, lang words.Language) error {
	run, err := trace.Read(traceFile)
	if err != nil {
		return err
	}
	if format.Name == htmlFormat.Name && triage.HasFailureReport(run) {
		return c.writeFailurePage(ctx, w, run, lang)
	}
	return format.In(lang).Write(w, run, c.maxEvents)
}

// writeFailurePage writes the HTML page of a failed run, with the failure report that is stored at
// the end of its trace.
func (c *viewCommand) writeFailurePage(ctx context.Context, w io.Writer, run *trace.Trace,
	lang words.Language) error {
	silent := screen.Plain(io.Discard)
	explainer := &triage.Explainer{Lang: lang}

	// The page's headline comes from the hints in lab's source tree. If the tree is not available,
	// the page shows the name of the failed check instead.
	ws, err := workspace.InSourceTree(ctx, silent)
	if err == nil {
		defer ws.Close()
		explainer.Catalog = ws.Catalog
	}

	failure := &runner.Failure{
		Check:        run.Footer.Failure.Check,
		Command:      run.Header.Again, // the command that reproduces the run
		StoredReport: &contract.Report{Failure: *run.Footer.Failure},
	}
	page := triage.Page{Trace: run, Failure: failure, MaxEvents: c.maxEvents}
	return explainer.WritePage(ctx, w, page, localize(silent, lang))
}
