package runner

import (
	"fmt"
	"math"
	"path"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/screen"
)

// Width is the number of columns that short reports are made for.
const Width = 100

// Rows returns how many rows of that width a text takes.
func Rows(text string) (n int) {
	for line := range strings.Lines(text) {
		n += max(1, (screen.Columns(strings.TrimSuffix(line, "\n"))+Width-1)/Width)
	}
	return n
}

// A share is a number of lines of a field.
type share struct {
	label string
	lines int
}

const whole = math.MaxInt

// A short report has the essential shares in any case, and the optional ones in this order as long
// as they fit.
var (
	essential = []share{{"check", whole}, {"what", 3}, {"frozen", 6}, {"code", 6}, {"then", 1},
		{"digest", whole}, {"shrunk", whole}, {"again", whole}}
	optional = []share{{"code", 11}, {"error", 3}, {"locks", 6}, {"stall", 7}, {"story", 5},
		{"events", 5}, {"page", 1}, {"what", 6}, {"then", 2}, {"paper", 1}, {"story", 9},
		{"when", 1}, {"under", 2}, {"trace", 1}, {"code", whole}, {"locks", whole},
		{"error", whole}, {"stall", 14}, {"what", 12}, {"story", 14}, {"whole", 1},
		{"frozen", whole}, {"story", whole}, {"what", whole}, {"events", 10}}
)

// Brief returns the fields of the report in about so many rows, and whether any text is left out.
// Of a story it keeps the end and the blamed lines, and of other fields the beginning.
func (f *Failure) Brief(rows int) (text string, cut bool) {
	fields, shown := f.condensed(), map[string]int{}
	write := func() (text string) {
		for _, x := range fields {
			text += x.format(shown[x.label])
		}
		return text
	}
	for _, s := range essential {
		shown[s.label] = s.lines
	}
	// These texts quote the code, and half a cycle is of no use.
	if rule := f.Rule(); rule == sim.NoDeadlock || rule == sim.NoPossibleDeadlock {
		shown["what"] = whole
	}
	for _, s := range optional {
		before, most := shown[s.label], 0
		i := slices.IndexFunc(fields, func(x field) bool { return x.label == s.label })
		if i >= 0 {
			most = min(s.lines, len(fields[i].lines), rows)
		}
		for shown[s.label] = most; shown[s.label] > before && Rows(write()) > rows; {
			shown[s.label]--
		}
		shown[s.label] = max(shown[s.label], before)
	}
	text = write()
	_, all, _ := strings.Cut(strings.TrimSpace(f.Text), "\n")
	return text, !slices.Equal(strings.Fields(text), strings.Fields(all))
}

// Gist returns two lines: the first broken rule with the beginning of what was seen, and the
// command that repeats the failure.
func (f *Failure) Gist() string { return f.gist(f.Rule()) }

// Preview is [Failure.Gist] without the rule, to follow a line that names it.
func (f *Failure) Preview() string { return f.gist("") }

func (f *Failure) gist(rule string) string {
	var words []string
	for _, x := range f.condensed() {
		if x.label == "what" {
			words = strings.Fields(strings.Join(x.lines, " "))
		}
	}
	label, text := "what", strings.Join(words, " ")
	if rule != "" {
		label, text = "check", strings.TrimSuffix(rule+": "+text, ": ")
	}
	return field{label, []string{screen.Cut(text, Width-len(margin))}}.format(1) +
		field{"again", []string{f.Again()}}.format(1)
}

// condensed returns the fields of the report with lines that fit the width. What a process that
// died has written becomes the field "what". There is always a field "again".
func (f *Failure) condensed() (all []field) {
	for _, x := range f.fields() {
		if x.label == "" && f.field("what")+f.field("check")+f.field("frozen") == "" {
			if _, reason, ok := strings.Cut(x.lines[0], ": "); ok { // after scenario and seed
				x.lines[0] = reason
			}
			x.label = "what"
		}
		switch x.label {
		case "":
			continue
		case "code", "story", "events":
			for i, line := range x.lines {
				x.lines[i] = screen.Cut(line, Width-len(margin))
			}
		case "again", "whole", "trace", "page", "faults": // to be copied
		default:
			x.lines = wrapped(calls(x.lines))
		}
		all = append(all, x)
	}
	if f.field("again") == "" && f.Command != "" {
		all = append(all, field{"again", []string{f.Command}})
	}
	return all
}

// format returns the field as a report has it, in at most n lines.
func (x field) format(n int) string {
	lines := slices.Clone(x.lines)
	switch {
	case n == 0:
		return ""
	case n >= len(lines):
	case x.label != "story" && x.label != "events":
		lines = lines[:n]
		lines[n-1] = screen.Cut(lines[n-1]+" …", max(Width-len(margin), len(lines[n-1])))
	case n == 1:
		return ""
	default:
		lines = ending(lines, n)
	}
	return fmt.Sprintf("  %-7s %s\n", x.label, strings.Join(lines, "\n"+margin))
}

// ending shortens a story to at most n lines, n > 1: its last ones, and before them the blamed
// ones if there is room.
func ending(lines []string, n int) []string {
	const gap = "   …"
	join := func(head, tail []string) []string {
		if strings.HasSuffix(tail[0], " left out)") {
			tail = tail[1:]
		}
		return slices.Concat(head, []string{gap}, tail)
	}
	for from := len(lines) - n + 1; from < len(lines); from++ {
		blamed := slices.DeleteFunc(slices.Clone(lines[:from]),
			func(line string) bool { return !strings.HasPrefix(line, trace.BlameMark) })
		if len(blamed) > 0 {
			blamed = slices.Insert(blamed, 0, gap)
		}
		if len(blamed)+1+len(lines)-from <= n {
			return join(blamed, lines[from:])
		}
	}
	return join(nil, lines[len(lines)-n+1:])
}

// The two lines of a call in a traceback.
var (
	callLine = regexp.MustCompile(`^\s*(?:(created by )(\S+).*|(\S.*)\([^()]*\))$`)
	fileLine = regexp.MustCompile(`^\s+(.+(?:\.go|\.s|>):\d+)(?: \+0x\w+)?$`)
)

// calls rewrites the tracebacks among lines: a call in the code under test takes one line, and the
// others go.
func calls(lines []string) (kept []string) {
	for i := 0; i < len(lines); i++ {
		var file []string
		call := callLine.FindStringSubmatch(lines[i])
		if call != nil && i+1 < len(lines) {
			file = fileLine.FindStringSubmatch(lines[i+1])
		}
		if file == nil {
			kept = append(kept, lines[i])
			continue
		}
		if function := call[2] + call[3]; !plumbing.MatchString(function) {
			function = strings.TrimPrefix(function, "your%2ecode.") // the copy's root package
			kept = append(kept,
				fmt.Sprintf("  %s  %s%s", path.Base(file[1]), call[1], path.Base(function)))
		}
		i++
	}
	return kept
}

// wrapped breaks lines that are too long, and drops blank ones. It cuts a word that is longer than
// a line, unless that names a place in the source.
func wrapped(lines []string) (short []string) {
	const width = Width - len(margin)
	for _, long := range lines {
		for line := range strings.SplitSeq(screen.Wrap(long, width, "\n"), "\n") {
			if !strings.Contains(line, ".go:") {
				line = screen.Cut(line, width)
			}
			if strings.TrimSpace(line) != "" {
				short = append(short, line)
			}
		}
	}
	return short
}
