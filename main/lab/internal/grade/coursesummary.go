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
	// FailsCourse lists the tests that fail a check that the course's original test also makes.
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
	// HasUnlisted is true if some failed tests were left out of the lists above, because the
	// simulator itself may have caused their failures.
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

// An Opinion is a second opinion on a test that failed in our suite: the outcome of running the
// course's original version of that test in the student's repository.
type Opinion struct {
	Test string
	Kind OpinionKind
	Text string // explanation for the student
}

// OpinionKind says whether the original test agrees with our version.
type OpinionKind string

// The possible kinds of second opinion.
const (
	Confirmed    OpinionKind = "confirmed"    // The original test fails too.
	Contradicted OpinionKind = "contradicted" // The original test passes.
	Unconfirmed  OpinionKind = "unconfirmed"  // The original test did not run, or is inconclusive.
)

// Print prints whether the code passes the course, followed by a line for each other category of
// failure. A failure that is contradicted by a second opinion does not count as failing the
// course.
func (s CourseSummary) Print(out screen.Screen, opinions ...Opinion) {
	failed, contradicted := s.applyOpinions(opinions)

	fmt.Fprintln(out)
	if len(failed) > 0 {
		printFailedTests(out, out.Say("fails what the course asks"), failed)
		printOpinions(out, opinions, Confirmed)
		printOpinions(out, opinions, Unconfirmed)
	} else {
		s.printPassVerdict(out)
	}

	s.printRace(out)
	for _, opinion := range contradicted {
		fmt.Fprintln(out, describeContradicted(out, opinion))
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

// PrintBrief is like [CourseSummary.Print], but usually needs one line. It mentions the failures
// beyond the course only if there are no others.
func (s CourseSummary) PrintBrief(out screen.Screen, opinions ...Opinion) {
	failed, contradicted := s.applyOpinions(opinions)
	switch {
	case len(failed) > 0:
		fmt.Fprintln(out, describeCourseFailures(out, failed, opinions))
	case len(contradicted) > 0:
		line := describeContradicted(out, contradicted[0])
		if len(contradicted) > 1 {
			line = out.Say("%s and %d more", line, len(contradicted)-1)
		}
		fmt.Fprintln(out, line)
	case !s.HasRace && len(s.OverBudget) == 0:
		fmt.Fprintln(out, s.describeFailuresBeyond(out))
	}
	s.printRace(out)
	printFailedTests(out, out.Say("too costly to finish the course's test"), s.OverBudget)
}

// describeCourseFailures names the first of the course's tests that fail, counts the others, and
// says whether a second opinion has confirmed any of them.
func describeCourseFailures(out screen.Screen, failed []string, opinions []Opinion) string {
	tests := failed[0]
	if len(failed) > 1 {
		tests = out.Say("%s and %d more", tests, len(failed)-1)
	}
	line := out.Say("%s: %s", out.Paint(screen.Bad, out.Say("fails what the course asks")), tests)
	for _, kind := range []OpinionKind{Confirmed, Unconfirmed} {
		if slices.ContainsFunc(opinions, func(o Opinion) bool { return o.Kind == kind }) {
			return out.Say("%s (%s)", line, contract.Term(string(kind)))
		}
	}
	return line
}

// describeFailuresBeyond says what is known about the course's tests if only our additions failed.
func (s CourseSummary) describeFailuresBeyond(out screen.Screen) string {
	switch {
	case s.HasUnlisted || len(s.StoppedEarly) > 0:
		return out.Say("fails a check that we add; the course's own tests have no verdict yet")
	case s.CourseTests == 0:
		return out.Say("fails a check that we add; none of the course's own tests ran")
	}
	return out.Say("fails only checks that we add; the course's tests that ran (%d) would pass",
		s.CourseTests)
}

// applyOpinions splits s.FailsCourse into the tests that still count as failed, and the opinions
// that contradict the others.
func (s CourseSummary) applyOpinions(all []Opinion) (failed []string, contradicted []Opinion) {
	failed = slices.Clone(s.FailsCourse)
	for _, opinion := range all {
		i := slices.Index(failed, opinion.Test)
		if i >= 0 && opinion.Kind == Contradicted {
			failed = slices.Delete(failed, i, i+1)
			contradicted = append(contradicted, opinion)
		}
	}
	return failed, contradicted
}

// printRace prints a line if any test found a data race.
func (s CourseSummary) printRace(out screen.Screen) {
	if s.HasRace {
		fmt.Fprintln(out, out.Paint(screen.Bad,
			out.Say("has a data race, so the course's tests can fail under go test -race")))
	}
}

// describeContradicted returns the line about a test that fails only in our version.
func describeContradicted(out screen.Screen, opinion Opinion) string {
	heading := out.Paint(screen.Bad, out.Say("fails our version of the course's test"))
	detail := contract.Say("%s (%s)", opinion.Test, opinion.Text)
	return out.Say("%s: %s", heading, detail)
}

// printPassVerdict prints that the code passes the course, or which tests were stopped too early
// to tell. It prints nothing if no course test ran, or if a data race, a failure or an incomplete
// test leaves the verdict in doubt.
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

// printOpinions prints the second opinions of one kind. Tests with the same text share a line.
func printOpinions(out screen.Screen, opinions []Opinion, kind OpinionKind) {
	var texts []string
	testsByText := map[string][]string{}
	for _, opinion := range opinions {
		if opinion.Kind != kind {
			continue
		}
		if testsByText[opinion.Text] == nil {
			texts = append(texts, opinion.Text)
		}
		testsByText[opinion.Text] = append(testsByText[opinion.Text], opinion.Test)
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
