package grade

import (
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
)

// Print prints the report for the student: a table of the points by part, the tests that lost
// points, and any notes.
func (r *Report) Print(out screen.Screen) {
	fmt.Fprintf(out, "%s %s\n", out.Paint(screen.Bold, r.Lab), r.Submission)
	if r.Year != 0 && !r.IsOwnAssignment {
		fmt.Fprintln(out, out.Paint(screen.Faint, out.Say("graded as the labs of %d", r.Year)))
	}
	problem := r.LocalizedProblem()
	if r.Refused {
		fmt.Fprintln(out, out.Paint(screen.Bad, out.Say("refused, no grade:")), problem)
		return
	}
	if r.Problem != "" {
		fmt.Fprintln(out, out.Paint(screen.Bad, out.Say("FAIL")), strings.TrimSpace(problem))
	}

	r.printPoints(out)
	for _, part := range r.Parts {
		part.PrintFailures(out)
	}
	isCourseLab := !r.IsOwnAssignment && (r.CourseTests > 0 || r.Year != 0)
	if isCourseLab && r.Fails() {
		r.printCourseSummary(out)
	}

	skippedNote := r.skippedNoteForStudent(out.Words)
	for _, note := range slices.Concat(r.Remarks, r.Caveats, []string{skippedNote, r.Note}) {
		if note != "" {
			fmt.Fprintln(out, out.Say("note: %s", note))
		}
	}
	if r.UndecidedPoints > 0 {
		fmt.Fprintln(out, out.Paint(screen.Bad, r.FormatRange(out.Words)))
	}
}

// printPoints prints a table with one row per part, and a row for the total.
func (r *Report) printPoints(out screen.Screen) {
	points := table.New(
		table.Column{Header: out.Say("part")},
		table.Column{Header: out.Say("points"), AlignRight: true},
		table.Column{Header: out.Say("of"), AlignRight: true},
		table.Column{Header: out.Say("tests"), AlignRight: true},
		table.Column{Header: out.Say("seeds"), AlignRight: true},
		table.Column{Header: "", MinWidth: 20},
	)
	for _, part := range r.Parts {
		passed := countResults(part.Tests, Passed)
		counted := len(part.Tests) - countResults(part.Tests, Skipped)
		seeds := 0
		for _, test := range part.Tests {
			seeds += test.Seeds
		}
		earned := table.Cell{Text: FormatPoints(part.Points), Style: screen.Good}
		if part.Points < part.MaxPoints {
			earned.Style = screen.Bad
		}
		points.AddRow(part.Title(), earned, FormatPoints(part.MaxPoints),
			fmt.Sprintf("%d/%d", passed, counted), seeds, part.Describe(out))
	}
	totalLabel := table.Cell{Text: out.Say("all"), Style: screen.Bold}
	points.AddRow(totalLabel, FormatPoints(r.Points), FormatPoints(r.MaxPoints))
	points.Print(out)
}

// Describe returns the part's description in the language of out. A description that a teacher
// wrote has no translation, and is returned unchanged.
func (p *PartReport) Describe(out screen.Screen) string {
	if description, ok := strings.CutSuffix(p.Description, otherYearSuffix); ok {
		return out.Say("%s"+otherYearSuffix, out.Words.Of(description))
	}
	return out.Words.Of(p.Description)
}

// printCourseSummary prints which failures matter for the MIT course, with the test names of the
// report's year.
func (r *Report) printCourseSummary(out screen.Screen) {
	summary := r.CourseSummary
	summary.FailsCourse = r.testNamesInYear(summary.FailsCourse)
	summary.FailsBeyond = r.testNamesInYear(summary.FailsBeyond)
	summary.PartlyRun = r.testNamesInYear(summary.PartlyRun)
	summary.Print(out, r.unconfirmedOpinions(out)...)
}

// unconfirmedOpinions returns an [Unconfirmed] opinion for each failed course test. For all labs
// but MapReduce, "lab run" confirms such a failure by running the original test in the student's
// repository. Grading never does, because a student can edit those tests.
func (r *Report) unconfirmedOpinions(out screen.Screen) []Opinion {
	if r.Year == 0 || isMapReduce(r.Lab) {
		return nil
	}
	var opinions []Opinion
	for _, part := range r.Parts {
		for _, test := range part.Tests {
			failsCourse := test.InCourse && test.Failed > 0 && !test.BeyondCourse
			if failsCourse && !test.isDoubtfulFailure() {
				opinions = append(opinions, Opinion{
					Test: part.testNameInYear(test.Name),
					Kind: Unconfirmed,
					Text: out.Say("lab grade never runs a repository's own tests; lab run does"),
				})
			}
		}
	}
	return opinions
}

// PrintFailures prints the tests of the part that failed or earned no points, grouped by reason,
// and then one failure in detail. It prints nothing if there are no such tests.
func (p *PartReport) PrintFailures(out screen.Screen) {
	var flaky []Test
	var reasons []string
	testsByReason := map[string][]string{}
	for _, test := range p.Tests {
		if test.Result == Flaky {
			flaky = append(flaky, test)
			continue
		}
		reason := test.describeProblem(out)
		if reason == "" {
			continue
		}
		if testsByReason[reason] == nil {
			reasons = append(reasons, reason)
		}
		testsByReason[reason] = append(testsByReason[reason], p.testNameInYear(test.Name))
	}
	if len(reasons) == 0 && len(flaky) == 0 {
		return
	}

	fmt.Fprintf(out, "\n%s %s\n", out.Paint(screen.Bad, out.Say("part")), p.Title())
	for _, test := range flaky {
		class := contract.Term(string(test.Class))
		fmt.Fprintln(out, " ", out.Say("flaky: %s fails %d of %d seeds (%s): %s",
			p.testNameInYear(test.Name), test.Failed, test.Seeds, class, test.ReproCommand))
	}
	for _, reason := range reasons {
		fmt.Fprintln(out, " ",
			out.Say("%s: %s", reason, strings.Join(testsByReason[reason], ", ")))
	}
	if p.Failure != nil {
		p.Failure.print(out)
	}
}

// describeProblem returns a phrase for what went wrong in the test. It returns "" if the test
// passed all checks, was skipped, or is flaky.
func (t *Test) describeProblem(out screen.Screen) string {
	switch class := contract.Term(string(t.Class)); t.Result {
	case Passed:
		if t.BeyondCourse {
			return out.Say("fails only a check that the course does not have, " +
				"and keeps its points")
		}
	case Failed:
		if t.Seeds == 1 {
			return out.Say("fails (%s)", class)
		}
		return out.Say("fails with every seed (%s)", class)
	case Unfinished, Unwritten, Blocked:
		return t.reasonIn(out.Words)
	case Unchecked:
		return out.Say("undecided, since %s", t.reasonIn(out.Words))
	}
	return ""
}
