// Package gradescope writes an autograder for Gradescope, and the results that it reports. Both
// formats are specified in docs/specs.md of github.com/gradescope/autograder_samples.
package gradescope

import (
	"encoding/json"
	"io"
	"math"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/grade"
)

// Results is the content of results.json, from which Gradescope reads the grade of a submission.
type Results struct {
	Score   float64 `json:"score"`
	Seconds int     `json:"execution_time,omitempty"`
	Output  string  `json:"output"`
	// OutputFormat is always "text". By default, Gradescope would render a student's output as
	// HTML.
	OutputFormat string `json:"output_format"`
	Tests        []Test `json:"tests,omitempty"`
	// Visibility is the default for [Test.Visibility].
	Visibility string `json:"visibility,omitempty"`
	Extra      struct {
		// Graded is true if Score is a final grade.
		Graded bool `json:"graded"`
	} `json:"extra_data"`
}

// A Test is one scored item in Gradescope. It corresponds to a whole part of the lab, such as 2A.
type Test struct {
	Name       string  `json:"name"`
	Score      float64 `json:"score"`
	MaxScore   float64 `json:"max_score"`
	Output     string  `json:"output,omitempty"`
	Visibility string  `json:"visibility,omitempty"`
}

// Visibilities lists Gradescope's settings for when a student can see a result.
var Visibilities = []string{visible, "after_due_date", "after_published", "hidden"}

const visible = "visible"

// autograderFailed is shown to the student if grading fails through no fault of the submission.
var autograderFailed = contract.Say(
	"The autograder could not finish. Submit again, or tell the course staff.")

// ResultsOf converts a gradebook with one submission and one lab to Gradescope's format. The
// visibility is one of [Visibilities], or "" for Gradescope's default. If the code cannot be
// tested at all, the reason is always visible, so that the student can resubmit in time.
func ResultsOf(book grade.Gradebook, visibility string, lang contract.Translation) Results {
	if len(book.Reports) == 0 {
		// The course staff can find the cause in the autograder's standard output.
		return ungradedResults(autograderFailed, lang)
	}
	report := book.Reports[0]
	if report.Refused {
		reason := contract.Say("The submission is refused: %s", report.LocalizedProblem())
		return ungradedResults(reason, lang)
	}

	results := Results{
		Score:        report.Points,
		Seconds:      int(math.Ceil(report.Seconds)),
		Output:       summarize(report, lang),
		OutputFormat: "text",
		Visibility:   visibility,
	}
	for _, part := range report.Parts {
		results.Tests = append(results.Tests, newTest(part, visibility, lang))
	}

	if visibility != "" && visibility != visible {
		// Gradescope does not promise to hide the top-level output, so move it into a test.
		summary := Test{Name: "submission", Output: results.Output, Visibility: visibility}
		if report.Problem != "" {
			summary.Visibility = visible
		}
		results.Tests = append(results.Tests, summary)
		results.Output = contract.Say("The course staff shows the results later.").In(lang)
	}

	if report.UndecidedPoints > 0 {
		results.Output = contract.Say("UNDECIDED: some tests could not check this code, and have "+
			"earned nothing so far. Tell the course staff.\n%s", results.Output).In(lang)
	}
	timedOut := missedDeadline(report)
	if timedOut {
		results.Output = contract.Say("INCOMPLETE: time ran out, because the code or the machine "+
			"is slow. The score counts only the tests that ended. Tell the course staff.\n%s",
			results.Output).In(lang)
	}
	results.Extra.Graded = report.IsFinal() && !timedOut
	return results
}

// ungradedResults returns the results for a submission that has no grade. Gradescope requires a
// score, so the output explains that the zero is a placeholder.
func ungradedResults(reason contract.Message, lang contract.Translation) Results {
	output := contract.Say("NOT GRADED: the score 0 is only a placeholder.\n%s", reason)
	return Results{OutputFormat: "text", Output: output.In(lang)}
}

// summarize returns the text about the submission as a whole: its points and all notes.
func summarize(report *grade.Report, lang contract.Translation) string {
	notes := slices.Concat(report.Remarks, report.Caveats, []string{report.Note})
	summary := contract.Say("%s of %s points. A test earns points if all its seeds pass. "+
		"In commands, DIR is the folder of your code.\n%s\n%s",
		grade.FormatPoints(report.Points), grade.FormatPoints(report.MaxPoints),
		report.LocalizedProblem(), strings.Join(notes, "\n"))
	return strings.TrimSpace(summary.In(lang))
}

// newTest converts the result of one part of the lab to a Gradescope test.
func newTest(part grade.PartReport, visibility string, lang contract.Translation) Test {
	if part.Failure != nil {
		// Students cannot download files from the autograder.
		part.Failure = part.Failure.WithoutFiles(lang)
	}
	var failures strings.Builder
	out := screen.Plain(&failures)
	out.Words = lang
	part.PrintFailures(out)

	return Test{
		Name:       strings.TrimSuffix(part.Title()+": "+part.Describe(out), ": "),
		Score:      part.Points,
		MaxScore:   part.MaxPoints,
		Output:     strings.TrimSpace(failures.String()),
		Visibility: visibility,
	}
}

// missedDeadline reports whether the time for grading ran out before all tests had finished.
func missedDeadline(report *grade.Report) bool {
	for _, part := range report.Parts {
		for _, test := range part.Tests {
			if test.Reason == grade.PastDeadline {
				return true
			}
		}
	}
	return false
}

// Write writes the results as JSON.
func (r Results) Write(w io.Writer) error { return json.NewEncoder(w).Encode(r) }
