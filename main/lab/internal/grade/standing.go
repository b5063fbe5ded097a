package grade

import (
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
)

// Standing separates the failures of what the course asks from those beyond it.
type Standing struct {
	CourseTests int      `json:"course_tests,omitempty"` // how many of the course's tests ran
	FailsCourse []string `json:"fails_course,omitempty"` // the tests that fail the course's checks
	FailsBeyond []string `json:"fails_beyond,omitempty"` // those that fail only beyond the course
	// InPart has the course's tests that have left out a step, for a part that is not written.
	InPart []string `json:"in_part,omitempty"`
	// CutOff has the course's tests that lab run has not finished, for their CPU time or memory.
	CutOff []string `json:"-"`
	// Undecided has the course's tests of which lab run has not run all seeds.
	Undecided []string `json:"-"`
	// Stricter has the course's own tests among FailsBeyond.
	Stricter []string `json:"-"`
	// Unsure says that some failures are in no list, since they may be the simulator's fault.
	Unsure bool `json:"-"`
	// Raced says that some test has found a data race.
	Raced bool `json:"raced,omitempty"`
}

// AddBeyond adds a test that fails only beyond what the course asks.
func (s *Standing) AddBeyond(test string, ofCourse bool) {
	s.FailsBeyond = append(s.FailsBeyond, test)
	if ofCourse {
		s.Stricter = append(s.Stricter, test)
	}
}

// Fails reports whether any test failed, or was not finished.
func (s Standing) Fails() bool {
	return s.Raced || len(s.FailsCourse)+len(s.FailsBeyond)+len(s.CutOff)+len(s.InPart) > 0
}

// An Opinion is what a repository's own test says about a failure of our scenario of that name.
type Opinion struct {
	Test string // the scenario
	Kind OpinionKind
	Text string
}

// OpinionKind says whether a repository's own test agrees with ours.
type OpinionKind string

// The kinds of opinions.
const (
	Confirmed    OpinionKind = "confirmed"    // it fails too
	Contradicted OpinionKind = "contradicted" // it passes
	Unconfirmed  OpinionKind = "unconfirmed"  // it did not run, or proves nothing
)

// Print prints a line for each of the two, with the opinions on tests in FailsCourse. A test whose
// failure is contradicted is not said to fail what the course asks.
func (s Standing) Print(out screen.Screen, opinions ...Opinion) {
	fmt.Fprintln(out)
	fails := slices.Clone(s.FailsCourse)
	var contradicted []Opinion
	for _, o := range opinions {
		if i := slices.Index(fails, o.Test); i >= 0 && o.Kind == Contradicted {
			fails = slices.Delete(fails, i, i+1)
			contradicted = append(contradicted, o)
		}
	}
	bad := func(how string, tests contract.Message) {
		fmt.Fprintln(out, out.Say("%s: %s", out.Paint(screen.Bad, how), tests))
	}
	switch {
	case len(fails) > 0:
		bad(out.Say("fails what the course asks"), firstFew(fails))
		printOpinions(out, opinions, Confirmed)
		printOpinions(out, opinions, Unconfirmed)
	case s.Raced, s.Unsure:
	case len(s.Undecided) > 0:
		fmt.Fprintln(out, out.Say("tests of the course that were stopped early: %s",
			firstFew(s.Undecided)))
	case s.CourseTests > 0 && len(contradicted)+len(s.CutOff)+len(s.InPart) == 0:
		fmt.Fprintln(out, out.Say("%s, in the %d of its tests that ran to the end",
			out.Paint(screen.Good, out.Say("passes what the course asks")), s.CourseTests))
	}
	if s.Raced {
		fmt.Fprintln(out, out.Paint(screen.Bad,
			out.Say("has a data race, so the course's tests can fail under go test -race")))
	}
	for _, o := range contradicted {
		bad(out.Say("fails our version of the course's test"),
			contract.Say("%s (%s)", o.Test, o.Text))
	}
	if len(s.InPart) > 0 {
		fmt.Fprintln(out, out.Say("ran only in part: %s", firstFew(s.InPart)))
	}
	if len(s.CutOff) > 0 {
		bad(out.Say("too costly to finish the course's test"), firstFew(s.CutOff))
	}
	if len(s.Stricter) > 0 {
		bad(out.Say("fails only what we add to the course's test"), firstFew(s.Stricter))
	}
	if ours := slices.DeleteFunc(slices.Clone(s.FailsBeyond),
		func(test string) bool { return slices.Contains(s.Stricter, test) }); len(ours) > 0 {
		bad(out.Say("fails beyond the course"), firstFew(ours))
	}
}

// printOpinions prints the opinions of one kind, in a line for each text.
func printOpinions(out screen.Screen, all []Opinion, kind OpinionKind) {
	var texts []string
	tests := map[string][]string{}
	for _, o := range all {
		if o.Kind != kind {
			continue
		}
		if tests[o.Text] == nil {
			texts = append(texts, o.Text)
		}
		tests[o.Text] = append(tests[o.Text], o.Test)
	}
	for _, text := range texts {
		fmt.Fprintln(out, " ",
			out.Say("%s for %s: %s", contract.Term(string(kind)), firstFew(tests[text]), text))
	}
}

func firstFew(names []string) contract.Message {
	const most = 3
	if len(names) > most {
		return contract.Say("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return contract.Verbatim(strings.Join(names, ", "))
}

// add counts a test.
func (s *Standing) add(t Test) {
	s.Raced = s.Raced || t.Class == "race"
	if t.Course && t.Result != Skipped && (t.Seeds > 0 || t.Failed > 0) {
		s.CourseTests++
	}
	switch {
	case t.Beyond:
		s.AddBeyond(t.Name, t.Course)
	case t.Course && t.Failed == 0 && t.Result == Unwritten && t.Seeds > 0:
		s.InPart = append(s.InPart, t.Name)
	case t.Course && (t.Failed > 0 || t.Result == Unwritten), t.Class == "race":
		s.FailsCourse = append(s.FailsCourse, t.Name)
	}
}
