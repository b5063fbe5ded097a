package trace

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"6.824/labrpc/labtest/contract"
)

// Told is a line of a run's story: something that happened, in the words of its suite.
type Told struct {
	At    time.Duration `json:"told"` // virtual time, ns
	Who   string        `json:"who"`  // a node or client, or FAULT
	Text  string        `json:"text"`
	Minor bool          `json:"minor,omitempty"` // left out first when there is no room
	Seq   int           `json:"seq"`             // number of its event
	// Printed says that the code under test wrote the line.
	Printed bool `json:"printed,omitempty"`
	// Blamed says that the line has the call or the answer of an operation that a report is about.
	Blamed bool `json:"-"`
	// Words is Text in a form that can be translated, or nil. Files don't have it.
	Words *contract.Message `json:"-"`
}

// BlameMark begins a line that is [Told.Blamed].
const BlameMark = ">"

// Screenful is the most lines that [Tell] should write for a reader who sees the whole run.
const Screenful = 32

// Tell writes a story's lines in columns, at most the given number: the blamed ones, those that
// matter, then the latest of the minor ones. It says how many it leaves out. The latest printed
// lines get a third of the room, and what the others don't need.
func Tell(w io.Writer, lines []Told, most int) {
	for _, l := range Lines(lines, most) {
		fmt.Fprintln(w, l.Message)
	}
}

// Lines returns what [Tell] writes.
func Lines(lines []Told, most int) (all []contract.Line) {
	lines, earlier := latestPrinted(lines, most)
	if earlier > 0 {
		all = append(all, contract.Line{Message: contract.Say(
			"%12s  (earlier printed lines are in the trace: %d)", "", earlier)})
	}
	keep := fitting(lines, most)
	wide := len("BROKEN  ")
	for i, l := range lines {
		if keep[i] {
			wide = max(wide, utf8.RuneCountInString(l.Who))
		}
	}
	out := 0
	gap := func() {
		m := contract.Say("%12s  (%d lines left out)", "", out)
		if out == 1 {
			m = contract.Say("%12s  (1 line left out)", "")
		}
		if out > 0 {
			all = append(all, contract.Line{Message: m, Gap: true})
		}
		out = 0
	}
	for i, l := range lines {
		if !keep[i] {
			out++
			continue
		}
		gap()
		stamp := Stamp(l.At)
		if l.Blamed {
			stamp = fmt.Sprintf("%s%11s", BlameMark, stamp)
		}
		m := contract.Message{Key: fmt.Sprintf("%%12s  %%-%ds %%s", wide),
			Args: []contract.Message{contract.Verbatim(stamp), l.who(wide), l.what()}}
		all = append(all,
			contract.Line{Message: m, Blamed: l.Blamed, At: l.At, Fault: l.Who == "FAULT"})
	}
	gap()
	return all
}

// who returns the first column after the time.
func (l *Told) who(width int) contract.Message {
	switch l.Who {
	case "FAULT":
		return contract.Say("FAULT")
	case "over":
		return contract.Say("over")
	case "BROKEN":
		return contract.Say("BROKEN")
	}
	return contract.Verbatim(fmt.Sprintf("%-*s", width, l.Who))
}

// what returns the text, shortened. If one argument is what makes it long, the rest can still be
// translated.
func (l *Told) what() contract.Message {
	short := middleOut(strings.TrimSpace(l.Text))
	if l.Words == nil {
		return contract.Verbatim(short)
	} else if l.Words.String() == short {
		return *l.Words
	}
	for i, arg := range l.Words.Args {
		before, after, _ := strings.Cut(l.Text, arg.String())
		m := contract.Message{Key: l.Words.Key, Args: slices.Clone(l.Words.Args)}
		m.Args[i] = contract.Verbatim(strings.TrimSuffix(strings.TrimPrefix(short, before), after))
		if m.String() == short {
			return m
		}
	}
	return contract.Verbatim(short)
}

// latestPrinted returns the lines without the printed ones that don't fit, and their number. Those
// that remain are no longer minor.
func latestPrinted(lines []Told, room int) (kept []Told, earlier int) {
	printed := 0
	for _, l := range lines {
		if l.Printed {
			printed++
		}
	}
	earlier = max(0, printed-max(room/3, room-(len(lines)-printed)))
	skip := earlier
	for _, l := range lines {
		if l.Printed && skip > 0 {
			skip--
			continue
		}
		l.Minor = l.Minor && !l.Printed
		kept = append(kept, l)
	}
	return kept, earlier
}

// middleOut shortens a long text, such as a large value that a client reads. Its end is often the
// part that was written last.
func middleOut(text string) string {
	const head, tail = 160, 80
	if r := []rune(text); len(r) > head+tail+1 {
		return string(r[:head]) + "…" + string(r[len(r)-tail:])
	}
	return text
}

// fitting selects the lines to write.
func fitting(lines []Told, room int) []bool {
	keep := make([]bool, len(lines))
	for i, l := range lines {
		if l.Blamed && room > 0 {
			keep[i] = true
			room--
		}
	}
	for _, minor := range []bool{false, true} {
		for i := len(lines) - 1; i >= 0 && room > 0; i-- {
			if lines[i].Minor == minor && !keep[i] {
				keep[i] = true
				room--
			}
		}
	}
	return keep
}
