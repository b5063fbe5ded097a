package cli

import (
	"bytes"
	"cmp"
	"context"
	"flag"
	"fmt"
	"strings"
	"unicode/utf8"

	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/number"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/lab/internal/explain/tracediff"
)

// wide is the width at which two events fit side by side.
const wide = 140

// diffCmd shows where two traces diverge.
func diffCmd(f *flag.FlagSet) action {
	var names []string
	for _, l := range tracediff.Levels {
		names = append(names, l.Name+" ("+l.Doc+")")
	}
	levelName := f.String("level", "all", "compare at `LEVEL`: "+strings.Join(names, ", "))
	around := f.Int("context", 8,
		"show `N` events before the first difference, and N after it")
	page := f.String("o", "", "write a page with all levels to `FILE.html`, too")
	return func(_ context.Context, args []string, out screen.Screen) error {
		if err := positive(f, "context"); err != nil {
			return err
		}
		if len(args) != 2 {
			return needs("two traces, as go test … -lab.trace=DIR writes them")
		}
		level, err := tracediff.LevelNamed(*levelName)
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
		if *page != "" {
			var html bytes.Buffer
			if err := tracediff.Page(&html, a, b, max(*around, 40)); err != nil {
				return fmt.Errorf("diff: -o: %w", err)
			}
			err := save(*page, html.Bytes(), outfile.Input{Path: args[0], What: "the first trace"},
				outfile.Input{Path: args[1], What: "the second trace"})
			if err != nil {
				return fmt.Errorf("diff: -o: %w", err)
			}
		}
		return printComparison(out, a, b, level, *around)
	}
}

// printComparison prints the comparison of two traces. It returns errFailed if they differ.
func printComparison(out screen.Screen, a, b *trace.Trace, level tracediff.Level,
	around int) error {
	sides := table.New(table.Column{}, table.Column{Head: "trace", Gives: 20},
		table.Column{Head: "seed", Right: true},
		table.Column{Head: "events", Right: true}, table.Column{Head: "end", Gives: 20})
	sides.Row("A", a.Path, a.Header.Seed, number.Count(len(a.Events)), a.End())
	sides.Row("B", b.Path, b.Header.Seed, number.Count(len(b.Events)), b.End())
	sides.Print(out)
	mismatch := tracediff.Mismatch(a, b)
	if mismatch != "" {
		fmt.Fprintln(out, out.Paint(screen.Bad, mismatch))
	}

	fmt.Fprintln(out)
	levels := table.New(table.Column{Head: "level"},
		table.Column{Head: "first difference", Gives: 20},
		table.Column{Head: "compares", Gives: 10})
	var chosen *tracediff.Divergence
	for _, l := range tracediff.Levels {
		p := tracediff.Diff(a, b, l, around)
		if l.Name == level.Name {
			chosen = p
		}
		if lacking := l.Lacking(a, b); lacking != "" {
			levels.Row(l.Name, table.Cell{Text: lacking, Style: screen.Faint}, l.Doc)
			continue
		}
		levels.Row(l.Name, where(p), l.Doc)
	}
	levels.Print(out)
	fmt.Fprintln(out)
	if chosen == nil {
		fmt.Fprintf(out, "%s at level %s\n", out.Paint(screen.Good, "equal"), level.Name)
		if mismatch != "" {
			return errFailed
		}
		return nil
	}
	printDivergence(out, chosen)
	return errFailed
}

// where describes the position of a difference.
func where(p *tracediff.Divergence) any {
	if p == nil {
		return table.Cell{Text: "none", Style: screen.Good}
	}
	text := fmt.Sprintf("%.6fs", p.At.Seconds())
	if p.Lane != "" {
		text += " " + p.Lane
	}
	return text + ", after " + number.Plural(p.Index, "event")
}

// printDivergence prints the events around a difference.
func printDivergence(out screen.Screen, p *tracediff.Divergence) {
	if p.Lane != "" {
		fmt.Fprintln(out, out.Paint(screen.Bold, p.Lane))
	}
	width := out.Width()
	for i, r := range append(p.Common, p.After...) {
		if i == len(p.Common) {
			fmt.Fprintln(out, out.Paint(screen.Faint,
				"-- first difference; | differs, < only in A, > only in B, ~ at another time"))
		}
		row(out, r, width)
	}
	if first := p.After[0]; first.A == nil || first.B == nil {
		side := "A"
		if first.B == nil {
			side = "B"
		}
		if p.OneSided() {
			fmt.Fprintf(out, "%s has no more events\n", side)
		}
	}
	for _, f := range p.Fields {
		fmt.Fprintf(out, "%s %s: %s in A, %s in B\n", out.Paint(screen.Bad, "differs"), f.Name,
			cmp.Or(f.A, "nothing"), cmp.Or(f.B, "nothing"))
	}
}

// row prints the events of a row side by side, or below each other if there is no room.
func row(out screen.Screen, r tracediff.Row, width int) {
	mark := r.Mark()
	style := screen.Style("")
	if mark != " " && mark != "~" {
		style = screen.Bad
	}
	switch {
	case width >= wide:
		half := (width - 4) / 2
		left := screen.Cut(text(r.A), half)
		right := screen.Cut(text(r.B), half)
		pad := strings.Repeat(" ", half-utf8.RuneCountInString(left))
		fmt.Fprintln(out, strings.TrimRight(left+pad+" "+out.Paint(style, mark)+" "+right, " "))
	case mark == " ":
		fmt.Fprintln(out, screen.Cut("    "+text(r.A), width))
	default:
		for _, side := range []struct {
			name  string
			event *trace.Event
		}{{"A", r.A}, {"B", r.B}} {
			if side.event != nil {
				fmt.Fprintln(out,
					out.Paint(style, screen.Cut(mark+" "+side.name+" "+text(side.event), width)))
			}
		}
	}
}

// text formats an event in one line; "" for nil.
func text(e *trace.Event) string {
	if e == nil {
		return ""
	}
	return fmt.Sprintf("%6d %11s  %s", e.Seq, e.Stamp(), e.What())
}
