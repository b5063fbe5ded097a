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
	// HasUnlisted is true if some failed tests were left out of the lists above, because the
	// simulator itself may have caused their failures.
	HasUnlisted bool `json:"-"`
	// HasRace is true if any test found a data race.
	HasRace bool `json:"raced,omitempty"`
}

// addTest records the result of a test.
func (s *CourseSummary) addTest(test Test) {
	if test.isDoubtfulFailure() {
		s.HasUnlisted = true
		return
	}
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
		s.FailsBeyond = append(s.FailsBeyond, test.Name)
	case test.InCourse && ranPartially:
		s.PartlyRun = append(s.PartlyRun, test.Name)
	case foundRace || (test.InCourse && failed):
		s.FailsCourse = append(s.FailsCourse, test.Name)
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

// Print prints the failed tests, grouped by whether the course's own tests would fail too, and
// then what has left the result incomplete.
func (s CourseSummary) Print(out screen.Screen, opinions ...Opinion) {
	failed, contradicted := s.applyOpinions(opinions)

	fmt.Fprintln(out)
	printFailure(out, failed, maxListedTests, describeCourseFailure(failed, opinions))
	printReasons(out, opinions)
	s.printRace(out)
	for _, opinion := range contradicted {
		printContradicted(out, opinion)
	}
	printFailure(out, s.FailsBeyond, maxListedTests, s.describeFailureBeyond())

	s.printOverBudget(out)
	if len(s.PartlyRun) > 0 {
		fmt.Fprintln(out, out.Say("ran only in part: %s", abbreviate(s.PartlyRun, maxListedTests)))
	}
	if len(s.StoppedEarly) > 0 {
		fmt.Fprintln(out, out.Say("tests of the course that were stopped early: %s",
			abbreviate(s.StoppedEarly, maxListedTests)))
	}
}

// PrintBrief is like [CourseSummary.Print], but prints only the most serious group of failures.
func (s CourseSummary) PrintBrief(out screen.Screen, opinions ...Opinion) {
	failed, contradicted := s.applyOpinions(opinions)
	switch {
	case len(failed) > 0:
		printFailure(out, failed, 1, describeCourseFailure(failed, opinions))
	case len(contradicted) > 0:
		printContradicted(out, contradicted...)
	case !s.HasRace && len(s.OverBudget) == 0:
		printFailure(out, s.FailsBeyond, 1, s.describeFailureBeyond())
	}
	s.printRace(out)
	s.printOverBudget(out)
}

// printFailure prints the verdict on some failed tests, of which it names maxListed. inCourse says
// what the course's own tests would do. It prints nothing if there are no tests.
func printFailure(out screen.Screen, tests []string, maxListed int, inCourse contract.Message) {
	if len(tests) > 0 {
		verdict := out.Paint(screen.Bad, out.Say("fails %s", abbreviate(tests, maxListed)))
		fmt.Fprintln(out, out.Say("%s: %s", verdict, inCourse))
	}
}

// describeCourseFailure says what is known about the course's own versions of some failed tests.
func describeCourseFailure(failed []string, opinions []Opinion) contract.Message {
	confirmed := slices.ContainsFunc(opinions, func(o Opinion) bool { return o.Kind == Confirmed })
	switch {
	case !confirmed:
		return contract.Say("the course checks this, so its tests can fail too")
	case len(failed) > 1:
		return contract.Say("at least one of the course's own tests fails too")
	}
	return contract.Say("the course's own test fails too")
}

// printContradicted prints the verdict on tests that fail only in our version.
func printContradicted(out screen.Screen, opinions ...Opinion) {
	var tests []string
	for _, opinion := range opinions {
		tests = append(tests, opinion.Test)
	}
	inCourse := contract.Say("the course's own tests may pass")
	if len(opinions) == 1 {
		inCourse = contract.Say("the course's own test may pass (%s)", opinions[0].Text)
	}
	printFailure(out, tests, 1, inCourse)
}

// describeFailureBeyond says what is known about the course's tests if our additions have failed.
func (s CourseSummary) describeFailureBeyond() contract.Message {
	switch {
	case len(s.FailsCourse) > 0 || s.HasRace:
		return contract.Say("the course has no such check")
	case s.HasUnlisted || len(s.StoppedEarly) > 0 || s.hasIncompleteTests():
		return contract.Say(
			"the course has no such check, and its tests were not run to their end")
	case s.CourseTests == 0:
		return contract.Say("the course has no such check, and none of its tests ran")
	}
	return contract.Say("the course has no such check, and its tests that ran (%d) would pass",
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

func (s CourseSummary) printOverBudget(out screen.Screen) {
	if len(s.OverBudget) > 0 {
		heading := out.Paint(screen.Bad, out.Say("too costly to finish the course's test"))
		fmt.Fprintln(out, out.Say("%s: %s", heading, abbreviate(s.OverBudget, maxListedTests)))
	}
}

// printReasons prints the second opinions that don't contradict a failure. Tests with the same
// text share a line.
func printReasons(out screen.Screen, opinions []Opinion) {
	var texts []string
	testsByText := map[string][]string{}
	for _, opinion := range opinions {
		if opinion.Kind == Contradicted {
			continue
		}
		if testsByText[opinion.Text] == nil {
			texts = append(texts, opinion.Text)
		}
		testsByText[opinion.Text] = append(testsByText[opinion.Text], opinion.Test)
	}
	for _, text := range texts {
		tests := abbreviate(testsByText[text], maxListedTests)
		fmt.Fprintln(out, " ", out.Say("%s: %s", tests, text))
	}
}

// maxListedTests is the largest number of test names that are spelled out in one line.
const maxListedTests = 3

// abbreviate joins up to maxListed test names and counts the others, as in "A, B and 4 more".
func abbreviate(tests []string, maxListed int) contract.Message {
	if len(tests) <= maxListed {
		return contract.Verbatim(strings.Join(tests, ", "))
	}
	listed := strings.Join(tests[:maxListed], ", ")
	return contract.Say("%s and %d more", listed, len(tests)-maxListed)
}
