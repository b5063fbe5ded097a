// Package gradescope writes an autograder for Gradescope, and its results. The formats are those
// of docs/specs.md in github.com/gradescope/autograder_samples.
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

// Results is the file results.json.
type Results struct {
	Score   float64 `json:"score"`
	Seconds int     `json:"execution_time,omitempty"`
	Output  string  `json:"output"`
	Format  string  `json:"output_format"` // by default, a student's text would be taken for HTML
	Tests   []Test  `json:"tests,omitempty"`
	// Visibility holds for all tests that have none of their own.
	Visibility string `json:"visibility,omitempty"`
	Extra      struct {
		Graded bool `json:"graded"`
	} `json:"extra_data"`
}

// A Test is a part of the lab.
type Test struct {
	Name       string  `json:"name"`
	Score      float64 `json:"score"`
	MaxScore   float64 `json:"max_score"`
	Output     string  `json:"output,omitempty"`
	Visibility string  `json:"visibility,omitempty"`
}

// Visibilities are the times at which Gradescope can show results to a student.
var Visibilities = []string{visible, "after_due_date", "after_published", "hidden"}

const visible = "visible"

// notGraded returns results without a grade. The format demands a score all the same.
func notGraded(why contract.Message, lang contract.Translation) Results {
	return Results{Format: "text",
		Output: contract.Say("NOT GRADED: the score 0 is only a placeholder.\n%s", why).In(lang)}
}

var ourFault = contract.Say(
	"The autograder could not finish. Submit again, or tell the course staff.")

// ResultsOf returns the results of a gradebook with one submission and lab. visibility is one of
// [Visibilities], or "" for Gradescope's default. Why code can't be tested is always visible, so
// that a student can submit again in time.
func ResultsOf(book grade.Gradebook, visibility string, lang contract.Translation) Results {
	out := screen.Plain(nil)
	out.Words = lang
	if len(book.Reports) == 0 {
		return notGraded(ourFault, lang) // the staff sees why in the standard output
	}
	r := book.Reports[0]
	if r.Refused {
		return notGraded(contract.Say("The submission is refused: %s", r.ShownProblem()), lang)
	}
	res := Results{Score: r.Points, Seconds: int(math.Ceil(r.Seconds)), Format: "text",
		Visibility: visibility}
	res.Extra.Graded = true
	for _, p := range r.Parts {
		var lost strings.Builder
		out.Writer = &lost
		if p.Failure != nil {
			p.Failure = p.Failure.WithoutFiles(lang)
		}
		p.PrintLost(out)
		res.Tests = append(res.Tests, Test{strings.TrimSuffix(p.Title()+": "+p.About(out), ": "),
			p.Points, p.Of, strings.TrimSpace(lost.String()), visibility})
		for _, t := range p.Tests {
			res.Extra.Graded = res.Extra.Graded && t.Why != grade.PastDeadline
		}
	}
	notes := strings.Join(slices.Concat(r.Remarks, r.Caveats, []string{r.Note}), "\n")
	res.Output = strings.TrimSpace(out.Say("%s of %s points. A test earns points if all its "+
		"seeds pass. In commands, DIR is the folder of your code.\n%s\n%s", grade.Number(r.Points),
		grade.Number(r.Of), r.ShownProblem(), notes))
	if visibility != "" && visibility != visible {
		// The format does not promise to hide the output of the whole submission.
		about := Test{Name: "submission", Output: res.Output, Visibility: visibility}
		if r.Problem != "" {
			about.Visibility = visible
		}
		res.Tests = append(res.Tests, about)
		res.Output = out.Say("The course staff shows the results later.")
	}
	if r.Undecided > 0 {
		res.Output = out.Say("UNDECIDED: some tests could not check this code, and have earned "+
			"nothing so far. Tell the course staff.\n%s", res.Output)
	}
	if !res.Extra.Graded {
		res.Output = out.Say("INCOMPLETE: time ran out, because the code or the machine is "+
			"slow. The score counts only the tests that ended. Tell the course staff.\n%s",
			res.Output)
	}
	res.Extra.Graded = res.Extra.Graded && r.Decided()
	return res
}

// Write writes the results as JSON.
func (r Results) Write(w io.Writer) error { return json.NewEncoder(w).Encode(r) }
