package report

import (
	"fmt"
	"math"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/traceback"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

// A share is a number of lines of a field.
type share struct {
	label contract.Label
	lines int
}

const whole = math.MaxInt

// A short report has the essential shares in any case, and the optional ones in this order as long
// as they fit.
var (
	essential = []share{{"check", whole}, {"what", 3}, {"frozen", 6}, {"code", 8}, {"then", 1},
		{"later", 3}, {"seen", 2}, {"harm", whole}, {"digest", whole}, {"shrunk", whole},
		{"again", whole}}
	optional = []share{{"code", 14}, {"error", 3}, {"then", 2}, {"locks", 6}, {"stall", 7},
		{"page", 1}, {"later", 5}, {"story", 5}, {"events", 5}, {"what", 6}, {"paper", 1},
		{"story", 9}, {"when", 1}, {"under", 2}, {"trace", 1}, {"code", whole}, {"later", whole},
		{"locks", whole}, {"error", whole}, {"seen", whole}, {"stall", 14}, {"what", 12},
		{"story", 14}, {"whole", 1}, {"frozen", whole}, {"story", whole}, {"what", whole},
		{"events", 10}}
)

// Brief returns the fields of a report in about so many rows, and whether any text is left out.
// Of a story it keeps the end and the blamed lines, and of other fields the beginning.
func Brief(out screen.Screen, f *runner.Failure, rows int) (text string, cut bool) {
	text = textOf(out, briefFields(out, f, rows))
	return text, !slices.Equal(strings.Fields(text), strings.Fields(textOf(out, fieldsOf(out, f))))
}

func briefFields(out screen.Screen, f *runner.Failure, rows int) []contract.Field {
	fields, shown := condensed(out, f), map[contract.Label]int{}
	chosen := func() (all []contract.Field) {
		for _, x := range fields {
			all = append(all, shortened(x, shown[x.Label]))
		}
		return all
	}
	for _, s := range essential {
		shown[s.label] = s.lines
	}
	// These texts quote the code, and half a cycle is of no use.
	if rule := f.Rule(); rule == sim.NoDeadlock || rule == sim.NoPossibleDeadlock {
		shown[contract.WhatField] = whole
	}
	for _, s := range optional {
		if s.label == contract.PageField && !slices.ContainsFunc(fields, has(s.label)) {
			s.label = contract.TraceField // of which lab view makes the page
		}
		before, most := shown[s.label], 0
		if i := slices.IndexFunc(fields, has(s.label)); i >= 0 {
			most = min(s.lines, len(fields[i].Lines), rows)
		}
		for shown[s.label] = most; shown[s.label] > before && Rows(textOf(out, chosen())) > rows; {
			shown[s.label]--
		}
		shown[s.label] = max(shown[s.label], before)
	}
	return chosen()
}

// Gist returns the least that is of use below a failure's title: the beginning of what was
// observed, the first quoted lines, the possible harm, and the command that repeats it.
func Gist(out screen.Screen, f *runner.Failure) string {
	return gist(out, f, f.Headline == "" && !f.Died())
}

// Preview is [Gist] below a line of [Announce], which has named the check.
func Preview(out screen.Screen, f *runner.Failure) string { return gist(out, f, false) }

func gist(out screen.Screen, f *runner.Failure, namesCheck bool) string {
	label, what := contract.WhatField, observed(out, f)
	if namesCheck {
		label = contract.CheckField
		what = strings.TrimSuffix(out.Words.Of(f.Rule())+": "+what, ": ")
	}
	const most = 2
	var first contract.Failure
	if quotes := f.Report().Code; len(quotes) > 0 {
		lines := quotes[0].Lines
		first.Code = []contract.Quote{{Lines: lines[:min(most, len(lines))]}}
	}
	var code []string
	for line := range strings.Lines(first.CodeIn(out.Words)) {
		if line = strings.TrimSuffix(strings.TrimPrefix(line, "  "), "\n"); line != "" {
			code = append(code, screen.Cut(line, textWidth))
		}
	}
	return out.Field(label, screen.Cut(what, textWidth)) +
		out.Field(contract.CodeField, strings.Join(code, "\n")) + out.Field(harmField, f.Harm) +
		out.Command(contract.AgainField, f.Again())
}

// observed returns the field "what" in one line. A semicolon ends each line that has no mark.
func observed(out screen.Screen, f *runner.Failure) (text string) {
	for _, line := range calls(strings.Split(f.Report().What.In(out.Words), "\n")) {
		if line = strings.Join(strings.Fields(line), " "); line == "" {
			continue
		}
		if last, _ := utf8.DecodeLastRuneInString(text); text == "" {
			text = line
		} else if strings.ContainsRune(".,:;。，：；", last) {
			text += " " + line
		} else {
			text += "; " + line
		}
	}
	return text
}

// condensed returns the fields of a report in words, with a line for each row.
func condensed(out screen.Screen, f *runner.Failure) (all []contract.Field) {
	for _, x := range fieldsOf(out, f) {
		short := contract.Field{Label: x.Label}
		add := func(like contract.Line, text string) {
			like.Message = contract.Verbatim(text)
			short.Lines = append(short.Lines, like)
		}
		switch x.Label {
		case "code", "later", "story", "events":
			for _, line := range x.Lines {
				rows := strings.Split(line.In(out.Words), "\n")
				if line.Blamed && x.Label == contract.StoryField {
					rows = withSecondRows(rows)
				}
				for _, row := range rows {
					add(line, screen.Cut(row, textWidth))
				}
			}
		case "again", "whole", "trace", "page", "faults": // to be copied
			add(contract.Line{}, x.Text(out.Words))
		default:
			for _, row := range wrapped(calls(strings.Split(x.Text(out.Words), "\n"))) {
				add(contract.Line{}, row)
			}
		}
		all = append(all, short)
	}
	return all
}

// withSecondRows continues each of a story's rows that is too long in one more row.
func withSecondRows(rows []string) (all []string) {
	const indent = "                " // to the right of the time
	for _, row := range rows {
		if first, rest, long := strings.Cut(screen.Wrap(row, textWidth, "\n"), "\n"); long {
			all = append(all, first, indent+strings.ReplaceAll(rest, "\n", " "))
		} else {
			all = append(all, row)
		}
	}
	return all
}

// shortened returns at most n lines of a condensed field.
func shortened(x contract.Field, n int) contract.Field {
	tells := x.Label == contract.StoryField || x.Label == contract.EventsField
	switch {
	case n >= len(x.Lines):
	case n == 0, n == 1 && tells:
		x.Lines = nil
	case tells:
		x.Lines = ending(x.Lines, n)
	default:
		x.Lines = slices.Clone(x.Lines[:n])
		last := &x.Lines[n-1].Text
		*last = screen.Cut(*last+" …", max(textWidth, screen.Columns(*last)))
	}
	return x
}

// ending shortens a story to at most n lines, n > 1: its last ones, and before them the blamed
// ones if there is room.
func ending(lines []contract.Line, n int) []contract.Line {
	gap := contract.Line{Message: contract.Verbatim("   …")}
	join := func(head, tail []contract.Line) []contract.Line {
		if tail[0].Gap {
			tail = tail[1:]
		}
		return slices.Concat(head, []contract.Line{gap}, tail)
	}
	for from := len(lines) - n + 1; from < len(lines); from++ {
		blamed := slices.DeleteFunc(slices.Clone(lines[:from]),
			func(l contract.Line) bool { return !l.Blamed })
		if len(blamed) > 0 {
			blamed = slices.Insert(blamed, 0, gap)
		}
		if len(blamed)+1+len(lines)-from <= n {
			return join(blamed, lines[from:])
		}
	}
	return join(nil, lines[len(lines)-n+1:])
}

// calls rewrites Go's tracebacks among lines: a call in the code under test takes one line, and
// the others go.
func calls(lines []string) (kept []string) {
	for i := 0; i < len(lines); i++ {
		c, ok := traceback.Parse(lines[i], lines[min(i+1, len(lines)-1)])
		if !ok {
			kept = append(kept, lines[i])
			continue
		}
		function := path.Base(strings.TrimPrefix(c.Function, "your%2ecode.")) // the copy's root
		if c.Creates {
			function = "created by " + function
		}
		if i++; runner.UnderTest(c) {
			kept = append(kept, fmt.Sprintf("  %s  %s", path.Base(c.Place), function))
		}
	}
	return kept
}

// wrapped breaks lines that are too long, and drops blank ones. It cuts a word that is longer than
// a line, unless that names a place in the source.
func wrapped(lines []string) (short []string) {
	for _, long := range lines {
		for line := range strings.SplitSeq(screen.Wrap(long, textWidth, "\n"), "\n") {
			if !strings.Contains(line, ".go:") {
				line = screen.Cut(line, textWidth)
			}
			if strings.TrimSpace(line) != "" {
				short = append(short, line)
			}
		}
	}
	return short
}
