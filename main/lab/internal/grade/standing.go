package grade

import (
	"fmt"
	"strings"

	"6.824/main/internal/screen"
)

// Standing separates the failures of what the course asks from those beyond it.
type Standing struct {
	CourseTests int      `json:"course_tests,omitempty"` // how many of the course's tests ran
	FailsCourse []string `json:"fails_course,omitempty"`
	FailsBeyond []string `json:"fails_beyond,omitempty"`
}

// Fails reports whether any test failed.
func (s Standing) Fails() bool { return len(s.FailsCourse)+len(s.FailsBeyond) > 0 }

// Print prints a line for each of the two.
func (s Standing) Print(out screen.Screen) {
	fmt.Fprintln(out)
	switch {
	case len(s.FailsCourse) > 0:
		fmt.Fprintf(out, "%s: %s\n", out.Paint(screen.Bad, "fails what the course asks"),
			firstFew(s.FailsCourse))
	case s.CourseTests > 0:
		fmt.Fprintf(out, "%s, in the %d of its tests that ran\n",
			out.Paint(screen.Good, "passes what the course asks"), s.CourseTests)
	}
	if len(s.FailsBeyond) > 0 {
		fmt.Fprintf(out, "%s: %s\n", out.Paint(screen.Bad, "fails beyond the course"),
			firstFew(s.FailsBeyond))
	}
}

func firstFew(names []string) string {
	const most = 5
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}

// add counts a test.
func (s *Standing) add(t Test) {
	if t.Course && t.Result != Skipped && (t.Seeds > 0 || t.Failed > 0) {
		s.CourseTests++
	}
	switch {
	case t.Beyond:
		s.FailsBeyond = append(s.FailsBeyond, t.Name)
	case t.Course && (t.Failed > 0 || t.Result == Unwritten):
		s.FailsCourse = append(s.FailsCourse, t.Name)
	}
}
