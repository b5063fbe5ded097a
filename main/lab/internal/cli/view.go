package cli

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"strings"

	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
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
	chosen := words.Flag(f)
	return func(_ context.Context, args []string, out screen.Screen) error {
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
		if err := format.In(lang).Write(&shown, t, *most); err != nil {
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

// save writes the result of a quick command, unless that would destroy one of its inputs.
func save(path string, data []byte, inputs ...outfile.Input) error {
	if err := outfile.CheckAgainst(inputs, outfile.Output{Path: path}); err != nil {
		return err
	}
	return atomicfile.Save(path, data)
}
