package steps

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
)

// A Module is where the learner works.
type Module struct {
	Lab        string // as lab new calls it
	Page       string // the file with the assignment, as the learner would name it
	Comparable bool   // the lab has a comparison
	Installed  bool   // this lab has our solutions and the other labs
	Race       bool   // the run had the race detector
	// BuildsOn reports whether another lab can build on this module. It may be nil.
	BuildsOn func(lab string) bool
}

// nextLab has the lab that follows each in main/docs/labs.md.
var nextLab = map[string]string{"mr": "kvsrv", "raft": "kvraft", "kvraft": "shardctrler",
	"shardctrler": "shardkv", "shardkv": "pow", "kvsrv": "lock", "lock": "raft1", "raft1": "rsm",
	"rsm": "kvraft1", "kvraft1": "shardkv1", "shardkv1": "pow"}

// PrintLead says which step the report below is about, if an earlier one is green. A learner who
// has just finished a step sees the next one fail.
func (p *Progress) PrintLead(out screen.Screen) {
	i := slices.Index(p.steps, p.find(red))
	if i < 1 || p.steps[i-1].state != green {
		return
	}
	done := p.steps[i-1]
	s := p.steps[i]
	fmt.Fprintf(out, "\n%s\n%s\n", out.Paint(screen.Good,
		out.Say("Step %d of part %s is green: %s", done.Number, done.part.As, done.Title)),
		out.Say("The report below is about step %d of part %s: %s", s.Number, s.part.As, s.Title))
}

// PrintStanding prints which steps are in which state.
func (p *Progress) PrintStanding(out screen.Screen) {
	p.told = true
	list := func(style screen.Style, heading string, states ...state) {
		if names := p.inState(states...); names != nil {
			fmt.Fprintln(out,
				out.Say("%s: %s", out.Paint(style, heading), contract.Join(", ", names...)))
		}
	}
	fmt.Fprintln(out)
	list(screen.Good, out.Say("Green"), green)
	list(screen.Bad, out.Say("Red"), red)
	list("", out.Say("Could not be tested"), untested)
	list("", out.Say("Still to come"), notRun, unwritten)
}

// Print prints what to do next, below the standing unless that has been printed.
func (p *Progress) Print(out screen.Screen, m Module) {
	line := func(format string, args ...any) { fmt.Fprintln(out, out.Say(format, args...)) }
	if p.told {
		fmt.Fprintln(out)
	} else {
		p.PrintStanding(out)
	}
	s := p.next()
	if s == nil {
		printEnd(out, m)
		return
	}
	fmt.Fprintln(out, out.Paint(screen.Bold, out.Say("Next: part %s, step %d of %d: %s", s.part.As,
		s.Number, len(s.part.Steps), s.Title)))
	if n := lineOf(m.Page, s); n > 0 {
		line("  read  %s", fmt.Sprintf("%s:%d", m.Page, n))
	} else {
		line("  read  the README of a new module (lab new %s DIR): %s lacks this step", m.Lab,
			filepath.Base(m.Page))
	}
	if other, test := p.explaining(s); other != s && lineOf(m.Page, other) > 0 {
		line("  read  %s, about %s", fmt.Sprintf("%s:%d", m.Page, lineOf(m.Page, other)), test)
	}
	if s.state == untested {
		line("  why   %s", out.Pasteable("lab run -v"))
	}
	for _, command := range s.Commands {
		line("  test  %s", out.Pasteable(command))
	}
	again := "lab run"
	if m.Race { // without it, a step that is red for a data race would turn green
		again += " -race"
	}
	line("  then  %s", out.Pasteable(again))
	p.printReminder(out, slices.Index(p.steps, s))
}

// printReminder names the green step before the one with an index, if that begins a part. Tests
// can't see all that a step asks for, so a learner may have been led past it.
func (p *Progress) printReminder(out screen.Screen, next int) {
	if next < 2 || p.steps[next].Number > 1 || p.steps[next-1].state != green {
		return
	}
	s := p.steps[next-1]
	fmt.Fprintln(out, out.Say("A step can be green before you have written it. Read each one up "+
		"to step %d of part %s.", s.Number, s.part.As))
}

// printEnd says what is left to do when all parts are green.
func printEnd(out screen.Screen, m Module) {
	line := func(format string, args ...any) { fmt.Fprintln(out, out.Say(format, args...)) }
	fmt.Fprintln(out, out.Paint(screen.Bold, out.Say("All parts are green. Next:")))
	line("  your points: %s", out.Pasteable("lab grade"))
	if !m.Installed {
		out.Lab = ""
	}
	next := nextLab[m.Lab]
	if m.Comparable {
		line("  your code beside our solutions: %s", out.Pasteable("lab run -compare"))
	}
	if next != "" {
		root := path.Dir(m.Page)
		command := fmt.Sprint("lab new ", next, " ",
			path.Join(root, "../my"+strings.TrimSuffix(next, "1")))
		if m.BuildsOn != nil && m.BuildsOn(next) {
			command += " -from " + root
		}
		line("  the next lab: %s", out.Pasteable(command))
	}
	if !m.Installed && (m.Comparable || next != "") {
		line("A command that begins with plain lab needs one that make install has installed.")
	}
}

// inState names the parts whose steps are all in one of some states, and such steps of the others.
func (p *Progress) inState(states ...state) (names []contract.Message) {
	for rest := p.steps; len(rest) > 0; {
		part := rest[0].part
		var numbers []int
		for _, s := range rest[:len(part.Steps)] {
			if slices.Contains(states, s.state) {
				numbers = append(numbers, s.Number)
			}
		}
		name := contract.Verbatim(part.As)
		if _, err := strconv.Atoi(part.As); err == nil { // which would read as a count
			name = contract.Say("part %s", part.As)
		}
		rest = rest[len(part.Steps):]
		switch len(numbers) {
		case 0:
		case len(part.Steps):
			names = append(names, name)
		case 1:
			names = append(names, contract.Say("%s (step %d)", name, numbers[0]))
		default:
			names = append(names, contract.Say("%s (steps %s)", name, ranges(numbers)))
		}
	}
	return names
}

// ranges formats ascending numbers: 1-3, 5.
func ranges(numbers []int) string {
	var all []string
	for from, to := 0, 0; from < len(numbers); from = to + 1 {
		for to = from; to+1 < len(numbers) && numbers[to+1] == numbers[to]+1; {
			to++
		}
		text := strconv.Itoa(numbers[from])
		if to > from {
			text += "-" + strconv.Itoa(numbers[to])
		}
		all = append(all, text)
	}
	return strings.Join(all, ", ")
}

// lineOf returns the line of a step's heading in the learner's copy of the assignment. It is 0 if
// there is none: the copy may be edited, or from an earlier release.
func lineOf(page string, s *step) int {
	text, _ := os.ReadFile(page)
	inPart := false
	for i, line := range strings.Split(strings.ReplaceAll(string(text), "`", ""), "\n") {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "## ") {
			inPart = strings.HasSuffix(line, s.part.Title)
		} else if inPart && strings.HasPrefix(line, "#### ") && strings.HasSuffix(line, s.Title) {
			return i + 1
		}
	}
	return 0
}
