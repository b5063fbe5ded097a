package grade

import (
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

// CourseSummary tells a student whether the code would pass the MIT course. Our suites contain a
// version of each course test, but add further tests and stricter checks. A failure that only
// these additions detect is said to be "beyond the course".
type CourseSummary struct {
	// CourseTests is the number of course tests that ran.
	CourseTests int `json:"course_tests,omitempty"`
	// FailsCourse lists the tests that fail a check which the course makes too.
	FailsCourse []string `json:"fails_course,omitempty"`
	// FailsBeyond lists the tests whose failures are all beyond the course.
	FailsBeyond []string `json:"fails_beyond,omitempty"`
	// PartlyRun lists the course tests that skipped a step because a feature is not implemented.
	PartlyRun []string `json:"in_part,omitempty"`
	// OverBudget lists the course tests that "lab run" aborted for their use of CPU time or
	// memory.
	OverBudget []string `json:"-"`
	// StoppedEarly lists the course tests that "lab run" stopped before their last seed.
	StoppedEarly []string `json:"-"`
	// FailsAddedChecks lists the course tests among [CourseSummary.FailsBeyond].
	FailsAddedChecks []string `json:"-"`
	// HasUnlisted is true if some failures are not listed, because the simulator may be at fault.
	HasUnlisted bool `json:"-"`
	// HasRace is true if any test found a data race.
	HasRace bool `json:"raced,omitempty"`
}

// addTest records the result of a test.
func (s *CourseSummary) addTest(test Test) {
	foundRace := test.Class == runner.Race
	if foundRace {
		s.HasRace = true
	}
	hasRun := test.Seeds > 0 || test.Failed > 0
	if test.InCourse && hasRun && test.Result != Skipped {
		s.CourseTests++
	}

	ranPartially := test.Result == Unwritten && test.Seeds > 0 && test.Failed == 0
	failed := test.Failed > 0 || test.Result == Unwritten
	switch {
	case test.BeyondCourse:
		s.AddBeyond(test.Name, test.InCourse)
	case test.InCourse && ranPartially:
		s.PartlyRun = append(s.PartlyRun, test.Name)
	case foundRace || (test.InCourse && failed):
		s.FailsCourse = append(s.FailsCourse, test.Name)
	}
}

// AddBeyond records a test whose failures are all beyond the course.
func (s *CourseSummary) AddBeyond(test string, isCourseTest bool) {
	s.FailsBeyond = append(s.FailsBeyond, test)
	if isCourseTest {
		s.FailsAddedChecks = append(s.FailsAddedChecks, test)
	}
}

// Fails reports whether any test failed, was aborted, or ran only partially.
func (s CourseSummary) Fails() bool {
	failed := len(s.FailsCourse) > 0 || len(s.FailsBeyond) > 0
	return failed || s.HasRace || s.hasIncompleteTests()
}

func (s CourseSummary) hasIncompleteTests() bool {
	return len(s.OverBudget) > 0 || len(s.PartlyRun) > 0
}

// Opinion is the outcome of running the original course test in the student's repository after
// our version of that test has failed.
type Opinion struct {
	Test string
	Kind OpinionKind
	Text string // explanation for the student
}

// OpinionKind says whether the original test agrees with our version.
type OpinionKind string

// The possible outcomes of a cross-check.
const (
	Confirmed    OpinionKind = "confirmed"    // The original test fails too.
	Contradicted OpinionKind = "contradicted" // The original test passes.
	Unconfirmed  OpinionKind = "unconfirmed"  // The original test did not run, or is inconclusive.
)

// Print prints whether the code passes the course, followed by a line for each other category of
// failure. A failure that one of crossChecks contradicts does not count as failing the course.
func (s CourseSummary) Print(out screen.Screen, crossChecks ...Opinion) {
	failed := slices.Clone(s.FailsCourse)
	var contradicted []Opinion
	for _, crossCheck := range crossChecks {
		i := slices.Index(failed, crossCheck.Test)
		if i >= 0 && crossCheck.Kind == Contradicted {
			failed = slices.Delete(failed, i, i+1)
			contradicted = append(contradicted, crossCheck)
		}
	}

	fmt.Fprintln(out)
	if len(failed) > 0 {
		printFailedTests(out, out.Say("fails what the course asks"), failed)
		printCrossChecks(out, crossChecks, Confirmed)
		printCrossChecks(out, crossChecks, Unconfirmed)
	} else {
		s.printPassVerdict(out)
	}

	if s.HasRace {
		fmt.Fprintln(out, out.Paint(screen.Bad,
			out.Say("has a data race, so the course's tests can fail under go test -race")))
	}
	for _, crossCheck := range contradicted {
		heading := out.Paint(screen.Bad, out.Say("fails our version of the course's test"))
		detail := contract.Say("%s (%s)", crossCheck.Test, crossCheck.Text)
		fmt.Fprintln(out, out.Say("%s: %s", heading, detail))
	}
	if len(s.PartlyRun) > 0 {
		fmt.Fprintln(out, out.Say("ran only in part: %s", abbreviateList(s.PartlyRun)))
	}

	addedTests := slices.DeleteFunc(slices.Clone(s.FailsBeyond), func(test string) bool {
		return slices.Contains(s.FailsAddedChecks, test)
	})
	printFailedTests(out, out.Say("too costly to finish the course's test"), s.OverBudget)
	printFailedTests(out, out.Say("fails only what we add to the course's test"),
		s.FailsAddedChecks)
	printFailedTests(out, out.Say("fails beyond the course"), addedTests)
}

// printPassVerdict prints that the code passes the course, or which tests were stopped too early
// to tell. It prints nothing if there is any other reason for doubt.
func (s CourseSummary) printPassVerdict(out screen.Screen) {
	if s.HasRace || s.HasUnlisted {
		return
	}
	if len(s.StoppedEarly) > 0 {
		fmt.Fprintln(out, out.Say("tests of the course that were stopped early: %s",
			abbreviateList(s.StoppedEarly)))
		return
	}
	if s.CourseTests > 0 && len(s.FailsCourse) == 0 && !s.hasIncompleteTests() {
		fmt.Fprintln(out, out.Say("%s, in the %d of its tests that ran to the end",
			out.Paint(screen.Good, out.Say("passes what the course asks")), s.CourseTests))
	}
}

// printFailedTests prints heading and tests on one line, unless tests is empty.
func printFailedTests(out screen.Screen, heading string, tests []string) {
	if len(tests) > 0 {
		fmt.Fprintln(out, out.Say("%s: %s", out.Paint(screen.Bad, heading), abbreviateList(tests)))
	}
}

// printCrossChecks prints the cross-checks of one kind. Tests with the same text share a line.
func printCrossChecks(out screen.Screen, crossChecks []Opinion, kind OpinionKind) {
	var texts []string
	testsByText := map[string][]string{}
	for _, crossCheck := range crossChecks {
		if crossCheck.Kind != kind {
			continue
		}
		if testsByText[crossCheck.Text] == nil {
			texts = append(texts, crossCheck.Text)
		}
		testsByText[crossCheck.Text] = append(testsByText[crossCheck.Text], crossCheck.Test)
	}
	for _, text := range texts {
		tests := abbreviateList(testsByText[text])
		fmt.Fprintln(out, " ", out.Say("%s for %s: %s", contract.Term(string(kind)), tests, text))
	}
}

// maxListedTests is the largest number of test names that are spelled out in one line.
const maxListedTests = 3

// abbreviateList joins test names and shortens a long list, as in "A, B, C and 4 more".
func abbreviateList(tests []string) contract.Message {
	if len(tests) <= maxListedTests {
		return contract.Verbatim(strings.Join(tests, ", "))
	}
	listed := strings.Join(tests[:maxListedTests], ", ")
	return contract.Say("%s and %d more", listed, len(tests)-maxListedTests)
}
