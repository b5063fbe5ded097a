package runner

import (
	"regexp"
	"strings"

	"6.824/labrpc/labtest/sim"
)

// A Symptom is what failures have in common if they look alike.
type Symptom struct {
	Rule  string // the first that broke
	Place string // the line of a panic, or the function that the report quotes first; may be ""
	Text  string // what was observed, without numbers, if the rule and the place say too little
}

var digits = regexp.MustCompile(`\d+`)

// Symptom returns the failure's symptom. After [Groups], it stays the same when the report changes.
func (f *Failure) Symptom() Symptom {
	if f.grouped != nil {
		return *f.grouped
	}
	r, s := f.Report(), Symptom{Rule: f.Rule()}
	switch what := r.What.String(); {
	case f.Crashed():
		if calls := Calls(what); len(calls) > 0 {
			s.Place = calls[0].Place
		} else if lines := strings.SplitN(what, "\n", 3); f.Died() && len(lines) > 1 {
			s.Text = digits.ReplaceAllString(lines[1], "0") // the reason, below the exit status
		} else {
			s.Text = what
		}
	case s.Rule == "the test passes" || s.Rule == "the scenario's assertion":
		s.Text = digits.ReplaceAllString(what, "0")
	case len(r.Code) > 0 && len(r.Code[0].Lines) > 0:
		line := r.Code[0].Lines[0]
		s.Place = line.File + ": " + line.Func
	}
	return s
}

// Crashed reports whether the failure is a panic, or the death of the process.
func (f *Failure) Crashed() bool { return f.Died() || f.Rule() == sim.NoPanic }

// A Call is a frame of one of Go's tracebacks.
type Call struct {
	Function string
	Place    string // file:line
	Creates  bool   // the frame is that of the go statement
}

// The two lines of a frame, and the functions through which a panic or a race is reported.
var (
	callLine = regexp.MustCompile(`^\s*(?:(created by )(\S+).*|(\S.*)\([^()]*\))$`)
	fileLine = regexp.MustCompile(`^\s+(.+(?:\.go|\.s|>):\d+)(?: \+0x\w+)?$`)
	plumbing = regexp.MustCompile(`^(runtime|panic|internal|sync|reflect|testing|log)\b|` +
		`^6\.824/(labrpc|labgob|\w+/\w+test(\.|/(adapt|lab1|standin|internal)))`)
)

// ParseCall returns the frame that two lines of a traceback describe, if they do.
func ParseCall(first, second string) (c Call, ok bool) {
	call, file := callLine.FindStringSubmatch(first), fileLine.FindStringSubmatch(second)
	if call == nil || file == nil {
		return c, false
	}
	return Call{Function: call[2] + call[3], Place: file[1], Creates: call[1] != ""}, true
}

// UnderTest reports whether the frame is in the code under test, not in Go or in our library.
func (c Call) UnderTest() bool { return !plumbing.MatchString(c.Function) }

// Calls returns the frames of the code under test in the tracebacks of a text.
func Calls(text string) (all []Call) {
	lines := strings.Split(text, "\n")
	for i := 1; i < len(lines); i++ {
		if c, ok := ParseCall(lines[i-1], lines[i]); ok && c.UnderTest() {
			all = append(all, c)
		}
	}
	return all
}
