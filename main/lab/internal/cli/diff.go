package cli

import (
	"bytes"
	"cmp"
	"context"
	"flag"
	"fmt"
	"strings"

	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/number"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/lab/internal/explain/tracediff"
)

const (
	// sideBySideWidth is the minimum terminal width for a two-column diff.
	sideBySideWidth = 140
	// minPageContext is the minimum number of events around a difference on the HTML page.
	minPageContext = 40
)

// diffCommand implements "lab diff", which shows where two traces, A and B, first differ. A level
// ([tracediff.Level]) selects which events are compared, such as all events or only faults.
type diffCommand struct {
	flags       *flag.FlagSet
	levelName   string // -level: the level whose first difference is printed
	contextSize int    // -context: number of events to print before and after it
	pageFile    string // -o: path of the HTML page, or ""
}

// defineDiff defines the flags of "lab diff" and returns its action.
func defineDiff(flags *flag.FlagSet) action {
	var levels []string
	for _, level := range tracediff.Levels {
		levels = append(levels, level.Name+" ("+level.Doc+")")
	}

	c := &diffCommand{flags: flags}
	flags.StringVar(&c.levelName, "level", "all",
		"compare at `LEVEL`: "+strings.Join(levels, ", "))
	flags.IntVar(&c.contextSize, "context", 8,
		"show `N` events before the first difference, and N after it")
	flags.StringVar(&c.pageFile, "o", "", "write a page with all levels to `FILE.html`, too")
	return c.run
}

// run compares the two trace files in args. It returns errFailed if they differ.
func (c *diffCommand) run(_ context.Context, args []string, out screen.Screen) error {
	if err := requirePositive(c.flags, "context"); err != nil {
		return err
	}
	if len(args) != 2 {
		return missingArgError("two traces, as go test … -lab.trace=DIR writes them")
	}
	level, err := tracediff.LevelNamed(c.levelName)
	if err != nil {
		return fmt.Errorf("diff: -level: %w", err)
	}

	a, err := trace.Read(args[0])
	if err != nil {
		return fmt.Errorf("diff: %w", err)
	}
	b, err := trace.Read(args[1])
	if err != nil {
		return fmt.Errorf("diff: %w", err)
	}

	if c.pageFile != "" {
		if err := c.savePage(a, b); err != nil {
			return fmt.Errorf("diff: -o: %w", err)
		}
	}
	return c.printComparison(out, a, b, level)
}

// savePage writes an HTML page with the comparison at all levels to c.pageFile.
func (c *diffCommand) savePage(a, b *trace.Trace) error {
	var page bytes.Buffer
	if err := tracediff.WritePage(&page, a, b, max(c.contextSize, minPageContext)); err != nil {
		return err
	}
	return saveOutput(c.pageFile, page.Bytes(),
		outfile.Input{Path: a.Path, Description: "the first trace"},
		outfile.Input{Path: b.Path, Description: "the second trace"})
}

// printComparison prints an overview of all levels, and the first difference at the selected
// level. It returns errFailed if the traces differ at that level, or are of different scenarios or
// seeds.
func (c *diffCommand) printComparison(out screen.Screen, a, b *trace.Trace,
	selected tracediff.Level) error {
	printTraceTable(out, a, b)
	mismatch := tracediff.Mismatch(a, b)
	if mismatch != "" {
		fmt.Fprintln(out, out.Paint(screen.Bad, mismatch))
	}

	overview := table.New(
		table.Column{Header: "level"},
		table.Column{Header: "first difference", MinWidth: 20},
		table.Column{Header: "compares", MinWidth: 10},
	)
	divergences := map[string]*tracediff.Divergence{}
	for _, level := range tracediff.Levels {
		divergences[level.Name] = tracediff.Diff(a, b, level, c.contextSize)
		cell := describeDivergence(divergences[level.Name])
		if note := level.DescribeEmpty(a, b); note != "" {
			cell = table.Cell{Text: note, Style: screen.Faint}
		}
		overview.AddRow(level.Name, cell, level.Doc)
	}
	fmt.Fprintln(out)
	overview.Print(out)
	fmt.Fprintln(out)

	if divergence := divergences[selected.Name]; divergence != nil {
		printDivergence(out, divergence)
		return errFailed
	}
	fmt.Fprintf(out, "%s at level %s\n", out.Paint(screen.Good, "equal"), selected.Name)
	if mismatch != "" {
		return errFailed
	}
	return nil
}

// printTraceTable prints the file, seed, length and outcome of both traces.
func printTraceTable(out screen.Screen, a, b *trace.Trace) {
	traces := table.New(
		table.Column{},
		table.Column{Header: "trace", MinWidth: 20},
		table.Column{Header: "seed", AlignRight: true},
		table.Column{Header: "events", AlignRight: true},
		table.Column{Header: "end", MinWidth: 20},
	)
	traces.AddRow("A", a.Path, a.Header.Seed, number.Count(len(a.Events)), a.End())
	traces.AddRow("B", b.Path, b.Header.Seed, number.Count(len(b.Events)), b.End())
	traces.Print(out)
}

// describeDivergence returns a cell such as "1.250000s, after 40 events", or "none" for nil.
func describeDivergence(divergence *tracediff.Divergence) table.Cell {
	if divergence == nil {
		return table.Cell{Text: "none", Style: screen.Good}
	}
	position := fmt.Sprintf("%.6fs", divergence.At.Seconds())
	if divergence.Lane != "" {
		position += " " + divergence.Lane
	}
	return table.Cell{Text: position + ", after " + number.Plural(divergence.Index, "event")}
}

// printDivergence prints the events around a difference, and the fields that differ.
func printDivergence(out screen.Screen, divergence *tracediff.Divergence) {
	if divergence.Lane != "" {
		fmt.Fprintln(out, out.Paint(screen.Bold, divergence.Lane))
	}

	width := out.Width()
	for _, row := range divergence.Common {
		printDiffRow(out, row, width)
	}
	fmt.Fprintln(out, out.Paint(screen.Faint,
		"-- first difference; | differs, < only in A, > only in B, ~ at another time"))
	for _, row := range divergence.After {
		printDiffRow(out, row, width)
	}

	if divergence.IsOneSided() {
		shorter := "A"
		if divergence.After[0].B == nil {
			shorter = "B"
		}
		fmt.Fprintf(out, "%s has no more events\n", shorter)
	}
	for _, field := range divergence.Fields {
		fmt.Fprintf(out, "%s %s: %s in A, %s in B\n", out.Paint(screen.Bad, "differs"), field.Name,
			cmp.Or(field.A, "nothing"), cmp.Or(field.B, "nothing"))
	}
}

// printDiffRow prints two corresponding events side by side. On a narrow terminal, it prints them
// one below the other, or only once if they are equal.
func printDiffRow(out screen.Screen, row tracediff.Row, width int) {
	mark := row.Mark()
	var style screen.Style
	if mark != tracediff.MarkEqual && mark != tracediff.MarkTimeDiffers {
		style = screen.Bad
	}

	if width >= sideBySideWidth {
		const reserved = 4 // the mark, a space on each side of it, and a right margin
		half := (width - reserved) / 2
		left := screen.Truncate(formatEvent(row.A), half)
		right := screen.Truncate(formatEvent(row.B), half)
		line := fmt.Sprintf("%-*s %s %s", half, left, out.Paint(style, mark), right)
		fmt.Fprintln(out, strings.TrimRight(line, " "))
		return
	}

	if mark == tracediff.MarkEqual {
		fmt.Fprintln(out, screen.Truncate("    "+formatEvent(row.A), width))
		return
	}
	if row.A != nil {
		fmt.Fprintln(out, out.Paint(style, screen.Truncate(mark+" A "+formatEvent(row.A), width)))
	}
	if row.B != nil {
		fmt.Fprintln(out, out.Paint(style, screen.Truncate(mark+" B "+formatEvent(row.B), width)))
	}
}

// formatEvent returns an event's number, time and description, or "" for nil.
func formatEvent(event *trace.Event) string {
	if event == nil {
		return ""
	}
	return fmt.Sprintf("%6d %11s  %s", event.Seq, event.Stamp(), event.What())
}
