package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"6.824/main/internal/atomicfile"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/gradescope"
	"6.824/main/lab/internal/lang/zh"
	"6.824/main/lab/internal/run/testbin"
)

// gradeResults holds the outcome of "lab grade".
type gradeResults struct {
	book    grade.Gradebook // the finished grades
	partial []*grade.Report // results of the submission that was interrupted, if any
	// stored is the content of the result file, including grades from earlier runs.
	stored *grade.ClassResults
}

// publishGrades prints the grades, and saves them unless the run was interrupted. It returns
// errFailed if grading succeeded but [allHaveFullPoints] is false.
func (c *gradeCommand) publishGrades(ctx context.Context, results gradeResults,
	out screen.Screen) error {
	// After an interrupt, the students who have not been graded yet would be listed as absent.
	if ctx.Err() == nil {
		c.exporter.matchStudents(&results.book)
	}
	printErr := c.printGrades(results, out)
	if ctx.Err() != nil {
		return errInterrupted
	}
	saveErr := c.saveGrades(results, out)

	errs := []error{printErr, saveErr}
	for _, ungraded := range results.book.Missing {
		errs = append(errs, fmt.Errorf("no grade for %s: %s", ungraded.Name, ungraded.Reason))
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	if !allHaveFullPoints(results.book) {
		return errFailed
	}
	return nil
}

// allHaveFullPoints reports whether every submission earned all points. With a roster, it also
// requires that each submission has a known author, and that every student has a submission.
func allHaveFullPoints(book grade.Gradebook) bool {
	for _, result := range book.Reports {
		if !result.HasFullMarks() || book.Authors[result.Submission].IsUnknown {
			return false
		}
	}
	return book.Absent == nil
}

// saveGrades writes all requested files. An error in one file does not prevent the others.
func (c *gradeCommand) saveGrades(results gradeResults, out screen.Screen) error {
	var errs []error

	// Accept marks the result file as up to date. Skip that if the file still holds an old grade
	// for a submission that could not be graded this time (one listed in book.Missing).
	hasOldGrade := func(entry grade.UngradedEntry) bool {
		return results.stored.ReportsOf(entry.Name) != nil
	}
	if !slices.ContainsFunc(results.book.Missing, hasOldGrade) {
		errs = append(errs, c.resultMarker.Accept())
	}

	errs = append(errs, c.exporter.writeFiles(results.book, out))
	for _, dir := range c.grader.OrphanedFeedback {
		fmt.Fprintf(os.Stderr, "lab: warning: %s has the grade of a submission that is gone or "+
			"has another name now; don't hand it out\n", dir)
	}

	if c.forGradescope() {
		translation := zh.For(c.policy.hints.lang)
		content := gradescope.ResultsOf(results.book, c.policy.visibility, translation)
		errs = append(errs, atomicfile.Replace(c.gradescopeFile, content.Write))
	}
	return errors.Join(errs...)
}

// printGrades prints the detailed grade of a single submission, or else the whole gradebook.
func (c *gradeCommand) printGrades(results gradeResults, out screen.Screen) error {
	book := results.book
	if c.exporter.asJSON {
		// The gradebook's table includes this warning, but the JSON does not.
		for _, sheet := range book.Sheets() {
			if warning := sheet.MixedYearsWarning(); warning != "" {
				fmt.Fprintf(os.Stderr, "lab: %s: %s\n", sheet.Lab, warning)
			}
		}
	}

	if c.exporter.asJSON || c.gradesClass() || book.Missing != nil {
		return c.exporter.printGradebook(book, out)
	}
	return printGradesChecked(localize(out, c.policy.hints.lang), func(out screen.Screen) {
		c.printSingleSubmission(results, out)
	})
}

// printSingleSubmission prints a submission's points for each lab, and the resource limits under
// which the tests ran.
func (c *gradeCommand) printSingleSubmission(results gradeResults, out screen.Screen) {
	for _, result := range results.book.Reports {
		result.Print(out)
	}
	if results.partial != nil {
		// Print the notice first, so that unfinished tests with 0 points are not mistaken for
		// failures.
		fmt.Fprintf(out, "\n%s\n", out.Say("Interrupted: these are the results so far."))
		for _, result := range results.partial {
			result.Print(out)
		}
	}

	const bytesPerMB = 1 << 20
	policy := c.policy
	limits := out.Say("Its processes may run for %v in all.", policy.CPULimit)
	if !policy.Race && testbin.LimitsMemory(policy.MemoryMB*bytesPerMB) {
		limits = out.Say("Its processes may run for %v in all and allocate %d MB each.",
			policy.CPULimit, policy.MemoryMB)
	}
	fmt.Fprintf(out, "\n%s\n", out.Say("A test earns points if all its seeds pass. %s", limits))

	if !policy.Race && slices.ContainsFunc(results.book.Reports, (*grade.Report).HasFullMarks) {
		fmt.Fprintln(out, report.RaceReminder(out))
	}
}
