package runner

import (
	"fmt"
	"regexp"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/traceback"
	"6.824/main/lab/internal/build/gotool"
)

// A Symptom is what failures have in common if they look alike.
type Symptom struct {
	Rule  string // the first that broke
	Place string // of the act: its line, or for a lack of progress its function; may be ""
	Text  string // what was observed, without numbers, if the rule and the place say too little
	Then  string // the check that failed later in the run; may be ""
}

var digits = regexp.MustCompile(`\d+`)

// Symptom returns the failure's symptom. After [Groups], it stays the same when the report changes.
func (f *Failure) Symptom() Symptom {
	if f.grouped != nil {
		return *f.grouped
	}
	r, s := f.Report(), Symptom{Rule: f.Rule()}
	if r.Then != nil {
		s.Then = r.Then.Check
	}
	act, quoted := ActOf(&r.Failure)
	switch what := r.What.String(); {
	case s.Rule == "the test passes" || s.Rule == "the scenario's assertion":
		s.Text = digits.ReplaceAllString(what, "0")
	case quoted && r.Kind == contract.Liveness:
		s.Place = act.File + " " + act.Func
	case quoted:
		s.Place = PlaceOf(&r.Failure)
	case f.Crashed(): // only the output of the process is known
		if place := firstPlace(what); place != "" {
			s.Place = place
		} else if lines := strings.SplitN(what, "\n", 3); f.Died() && len(lines) > 1 {
			s.Text = digits.ReplaceAllString(lines[1], "0") // the reason, below the exit status
		} else {
			s.Text = what
		}
	}
	return s
}

// PlaceOf returns the line and the function of a failure's act, "" if it quotes none.
func PlaceOf(f *contract.Failure) string {
	if act, ok := ActOf(f); ok {
		return fmt.Sprintf("%s:%d %s", act.File, act.Line, act.Func)
	}
	return ""
}

func ActOf(f *contract.Failure) (line contract.SourceLine, ok bool) {
	if code := f.Code; len(code) > 0 && len(code[0].Lines) > 0 {
		return code[0].Lines[0], true
	}
	return line, false
}

// Crashed reports whether the failure is a panic, or the death of the process.
func (f *Failure) Crashed() bool { return f.Died() || f.Rule() == sim.NoPanic }

// plumbing matches the functions of the network and the suites.
var plumbing = regexp.MustCompile(
	`^6\.824/(labrpc|labgob|\w+/\w+test(\.|/(adapt|lab1|standin|internal)))`)

// UnderTest reports whether a call is in the code under test, not in a dependency or our library.
func UnderTest(f traceback.Frame) bool {
	return !f.InDependency() &&
		(!plumbing.MatchString(f.Function) || gotool.IsTiny(f.Function))
}

// firstPlace returns the first line of the code under test in the tracebacks of a text, or "".
func firstPlace(text string) string {
	lines := strings.Split(text, "\n")
	for i := 1; i < len(lines); i++ {
		if f, ok := traceback.Parse(lines[i-1], lines[i]); ok && UnderTest(f) {
			return f.Place + " " + f.Name()
		}
	}
	return ""
}
