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
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/workspace"
)

// viewCmd converts a recorded run to a page or another format.
func viewCmd(f *flag.FlagSet) action {
	var formats []string
	for _, x := range view.Formats {
		formats = append(formats, x.Name+" ("+x.Doc+")")
	}
	name := f.String("format", view.Formats[0].Name,
		"output `FORMAT`: "+strings.Join(formats, ", "))
	to := f.String("o", "",
		"write to `FILE`, or to standard output if it is - (default: next to the trace; "+
			"text goes to standard output)")
	most := f.Int("events", view.MostEvents, "show the last `N` events at most")
	chosen := languageFlag(f)
	return func(ctx context.Context, args []string, out screen.Screen) error {
		if err := positive(f, "events"); err != nil {
			return err
		}
		if len(args) != 1 {
			return needs("a trace, as go test … -lab.trace=DIR writes it")
		}
		lang, err := chosen()
		if err != nil {
			return err
		}
		format, err := view.FormatNamed(*name)
		if err != nil {
			return fmt.Errorf("view: -format: %w", err)
		}
		t, err := trace.Read(args[0])
		if err != nil {
			return fmt.Errorf("view: %w", err)
		}
		var shown bytes.Buffer
		if format.Name == view.Formats[0].Name && triage.OpensOnFailure(t) {
			err = viewFailure(ctx, &shown, t, *most, lang)
		} else {
			err = format.In(lang).Write(&shown, t, *most)
		}
		if err != nil {
			return fmt.Errorf("view: %w", err)
		}
		if *to == "" && format.Name != "text" {
			*to = strings.TrimSuffix(args[0], ".jsonl") + format.Ext
		}
		if *to == "" || *to == "-" {
			_, err := out.Write(shown.Bytes())
			return err
		}
		err = save(*to, shown.Bytes(), outfile.Input{Path: args[0], What: "the trace"})
		if err != nil {
			return fmt.Errorf("view: -o: %w", err)
		}
		fmt.Fprintln(out, *to)
		return nil
	}
}

// viewFailure writes the page of a failure of which there is only the trace.
func viewFailure(ctx context.Context, w io.Writer, t *trace.Trace, most int,
	lang words.Language) error {
	flags := hintFlags{lang: lang}
	out := screen.Plain(io.Discard)
	explainer := flags.explainer(nil)
	if ws, err := workspace.InSourceTree(ctx, out); err == nil { // or the page has no headline
		defer ws.Close()
		explainer.Catalog = ws.Catalog
	}
	first := *t.Footer.Failure
	f := &runner.Failure{Check: first.Check, Command: t.Header.Again,
		Stored: &contract.Report{Failure: first}}
	return explainer.Page(ctx, w, triage.Page{Trace: t, Failure: f, Events: most},
		flags.screen(out))
}

// save writes the result of a quick command, unless that would destroy one of its inputs.
func save(path string, data []byte, inputs ...outfile.Input) error {
	if err := outfile.CheckAgainst(inputs, outfile.Output{Path: path}); err != nil {
		return err
	}
	return atomicfile.Save(path, data)
}
