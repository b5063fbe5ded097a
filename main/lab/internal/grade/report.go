package grade

import (
	"cmp"
	"math"
	"slices"

	"6.824/labrpc/labtest/contract"
)

// Report is the result of one submission in one lab. Its JSON is for teachers' scripts: names stay
// as they are, and new ones may come.
type Report struct {
	Submission string  `json:"submission"` // its directory, as it was given
	Lab        string  `json:"lab"`
	Points     float64 `json:"points"` // earned
	Of         float64 `json:"of"`     // the most that could be earned
	// why nothing could be tested: the code does not build, say
	Problem string       `json:"problem,omitempty"`
	Parts   []PartReport `json:"parts"`
	Seconds float64      `json:"seconds"`        // wall time
	Year    int          `json:"year,omitempty"` // of the labs, for a repository of the course
	Note    string       `json:"note,omitempty"` // what may explain its failures
	Standing
	// Refused means that there is no grade, not a zero: somebody must look at Problem.
	Refused bool   `json:"refused,omitempty"`
	Digest  string `json:"digest,omitempty"` // of the submission's files
	// the year that its files suggest, if that is not Year
	LooksLike int    `json:"looks_like,omitempty"`
	Hints     int    `json:"hints,omitempty"` // the flag -hints
	Lang      string `json:"lang,omitempty"`  // of the failures' texts; "" for English
	// Undecided are the points of [Unchecked] tests. They are not in Points, and if there are any,
	// there is no grade until somebody has decided.
	Undecided float64  `json:"undecided,omitempty"`
	Remarks   []string `json:"remarks,omitempty"` // which files were graded, if that is not plain
	// Caveats say, in the language Lang, why the course's own tests may fail where ours pass.
	Caveats []string `json:"caveats,omitempty"`
	// LeftOut has the titles of the parts that would earn points, but -part has not chosen.
	LeftOut []string `json:"left_out,omitempty"`
	// NoCourse means that the code is for one of our assignments, so the text omits the course.
	NoCourse bool `json:"no_course,omitempty"`
	// ProblemInLang is Problem in the language Lang; "" for English.
	ProblemInLang string `json:"problem_in_lang,omitempty"`
}

// ShownProblem returns the problem in the student's language.
func (r *Report) ShownProblem() string { return cmp.Or(r.ProblemInLang, r.Problem) }

// PartReport is the result of one part.
type PartReport struct {
	Part   string  `json:"part"`
	InYear string  `json:"in_year,omitempty"` // its name in the course's year, if that is another
	What   string  `json:"what"`
	Points float64 `json:"points"`
	Of     float64 `json:"of"`
	Tests  []Test  `json:"tests"`
	// the most telling of its failures, nil if there is none
	Failure   *Failure `json:"failure,omitempty"`
	Undecided float64  `json:"undecided,omitempty"` // see [Report.Undecided]
}

// Title returns the name by which people know the part.
func (p PartReport) Title() string { return cmp.Or(p.InYear, p.Part) }

// Test is the result of one test.
type Test struct {
	Name      string         `json:"test"`
	Result    Result         `json:"result"`
	Seeds     int            `json:"seeds"` // that ended
	Failed    int            `json:"failed"`
	Class     contract.Class `json:"class,omitempty"`  // of the first failure
	Check     string         `json:"check,omitempty"`  // that the first failure broke
	Again     string         `json:"again,omitempty"`  // the command that runs that again
	Why       string         `json:"why,omitempty"`    // it neither passed nor failed
	Course    bool           `json:"course,omitempty"` // the code's year had this test
	Beyond    bool           `json:"beyond,omitempty"` // it fails, but only beyond the course
	OtherYear bool           `json:"-"`                // skipped: its year did not have it

	reason *contract.Message // Why in a form that can be translated, or nil; it is not stored
}

// SetResult sets the result of a test that neither passed nor failed, and the reason for it.
func (t *Test) SetResult(result Result, format string, args ...any) {
	t.reason = new(contract.Say(format, args...))
	t.Result, t.Why = result, t.reason.String()
}

// why returns Why in a language, if it has a translation.
func (t *Test) why(lang contract.Translation) string {
	if t.reason != nil && t.reason.String() == t.Why {
		return t.reason.In(lang)
	}
	return lang.Of(t.Why)
}

// Result is the verdict on a test.
type Result string

// The verdicts on a test. Only a test that passed earns points.
const (
	Passed     Result = "passed"
	Flaky      Result = "flaky"      // some seeds failed, others passed
	Failed     Result = "failed"     // all did
	Unfinished Result = "unfinished" // its time was over
	Unwritten  Result = "unwritten"  // the code that it tests is still to be written
	Blocked    Result = "blocked"    // a part that it needs fails entirely, so it did not run
	Unchecked  Result = "unchecked"  // it found no fault, but could not check all in this code
	Skipped    Result = "skipped"    // it is not for the lab's year or API, and doesn't count
)

// NotRun begins the reason why a test is [Blocked].
const NotRun = "not run, since "

// PastDeadline is why a test is [Unfinished] if the time for the whole submission ran out.
const PastDeadline = "not finished when the time for grading was over"

// notThisYear follows the description of a part that has no tests in the year of the code.
const notThisYear = " (not in this year's labs)"

// Score returns the report of a submission. failures are by part.
func (s Scheme) Score(submission, lab string, tests []Test, failures map[string]*Failure) *Report {
	r := &Report{Submission: submission, Lab: lab}
	for i, p := range s[lab] {
		if p.dropped {
			continue
		}
		part := PartReport{Part: p.Name, What: p.What, Of: math.Round(100*p.Points) / 100,
			Tests: []Test{}}
		if f := failures[p.Name]; f != nil {
			part.Failure = new(*f)
			part.Failure.Test = GradedName(lab, f.Test)
		}
		passed := 0
		unchecked := 0
		count := 0
		otherYear := false
		for _, t := range tests {
			if s.find(lab, t.Name) != i {
				continue
			}
			t.Name = GradedName(lab, t.Name)
			part.Tests = append(part.Tests, t)
			r.add(t)
			otherYear = otherYear || t.OtherYear
			if t.Result != Skipped {
				count++
			}
			if t.Result == Passed {
				passed++
			} else if t.Result == Unchecked {
				unchecked++
			}
		}
		if count == 0 && otherYear {
			part.Of = 0
			part.What = p.What + notThisYear
		}
		if count > 0 {
			part.Points = math.Round(100*p.Points*float64(passed)/float64(count)) / 100
			part.Undecided = math.Round(100*p.Points*float64(unchecked)/float64(count)) / 100
		}
		r.Undecided = math.Round(100*(r.Undecided+part.Undecided)) / 100
		r.Parts = append(r.Parts, part)
		r.Points += part.Points
		r.Of += part.Of
	}
	r.Points = math.Round(100*r.Points) / 100
	r.Of = math.Round(100*r.Of) / 100
	return r
}

// Rewritten returns a copy of the report in which change has been applied to all texts that may
// have paths.
func (r Report) Rewritten(change func(string) string) *Report {
	r.Problem, r.Note, r.Parts = change(r.Problem), change(r.Note), slices.Clone(r.Parts)
	r.ProblemInLang = change(r.ProblemInLang)
	for i := range r.Parts {
		p := &r.Parts[i]
		p.Tests = slices.Clone(p.Tests)
		for j, t := range p.Tests {
			p.Tests[j].Again, p.Tests[j].Why = change(t.Again), change(t.Why)
		}
		if p.Failure != nil {
			p.Failure = p.Failure.rewritten(change)
		}
	}
	return &r
}

// Decided reports whether the report has a grade.
func (r *Report) Decided() bool { return !r.Refused && r.Undecided == 0 }

// Full reports whether the submission has all points.
func (r *Report) Full() bool { return r.Problem == "" && r.Points >= r.Of }
