package grade

import (
	"cmp"
	"slices"

	"6.824/labrpc/labtest/contract"
)

// Report is the result of one submission in one lab. Teachers' scripts read its JSON, so fields
// may be added, but existing JSON names must not change.
type Report struct {
	// Submission is the path of the submission, as given on the command line.
	Submission string `json:"submission"`
	// Lab is the name of the lab, or "" if the submission contains none.
	Lab string `json:"lab"`
	// Points is the number of points earned.
	Points float64 `json:"points"`
	// MaxPoints is the number of points that could be earned.
	MaxPoints float64 `json:"of"`
	// Problem explains why nothing could be tested, for example because the code does not build.
	Problem string `json:"problem,omitempty"`
	// Parts holds the results of the graded parts, in the order of the scheme.
	Parts []PartReport `json:"parts"`
	// Seconds is the wall time that grading took.
	Seconds float64 `json:"seconds"`
	// Year is the year of the course whose tests were used, or 0 if none applies.
	Year int `json:"year,omitempty"`
	// Note describes circumstances that may explain the failures.
	Note string `json:"note,omitempty"`

	CourseSummary

	// Refused is true if the submission has no grade until a teacher has looked at Problem. That
	// is different from a grade of zero.
	Refused bool `json:"refused,omitempty"`
	// Digest is a hash of the submission's files.
	Digest string `json:"digest,omitempty"`
	// ApparentYear is the year that the submitted files suggest, if it differs from Year.
	ApparentYear int `json:"looks_like,omitempty"`
	// Hints is the number of hints requested for each failure with the flag -hints.
	Hints int `json:"hints,omitempty"`
	// Lang is the language of the failure texts, or "" for English.
	Lang string `json:"lang,omitempty"`
	// UndecidedPoints is the number of points that the [Unchecked] tests are worth. They are not
	// included in Points. Unless it is zero, the submission has no grade until a teacher decides
	// whether to award them.
	UndecidedPoints float64 `json:"undecided,omitempty"`
	// Remarks explain which files were graded, where that is not obvious.
	Remarks []string `json:"remarks,omitempty"`
	// Caveats explain, in the language Lang, why the course's own tests may fail where ours pass.
	Caveats []string `json:"caveats,omitempty"`
	// ExcludedParts lists the parts that are worth points but were excluded by the flag -part.
	ExcludedParts []string `json:"left_out,omitempty"`
	// IsOwnAssignment is true if the code solves one of this project's own assignments. The
	// printed report then does not mention the MIT course.
	IsOwnAssignment bool `json:"no_course,omitempty"`
	// ProblemInLang is Problem translated into Lang, or "" if Lang is English.
	ProblemInLang string `json:"problem_in_lang,omitempty"`
	// Runtime is the Go runtime on which the tests ran. Releases up to 9 did not record it.
	Runtime Runtime `json:"runtime,omitempty"`
}

// LocalizedProblem returns Problem in the student's language.
func (r *Report) LocalizedProblem() string { return cmp.Or(r.ProblemInLang, r.Problem) }

// IsFinal reports whether Points is a final grade.
func (r *Report) IsFinal() bool { return !r.Refused && r.UndecidedPoints == 0 }

// HasFullMarks reports whether the submission has earned all points.
func (r *Report) HasFullMarks() bool { return r.Problem == "" && r.Points >= r.MaxPoints }

// ReplacePaths returns a copy of the report in which replace has been applied to every text that
// may contain file paths.
func (r Report) ReplacePaths(replace func(string) string) *Report {
	r.Problem = replace(r.Problem)
	r.ProblemInLang = replace(r.ProblemInLang)
	r.Note = replace(r.Note)
	r.Remarks = slices.Clone(r.Remarks)
	for i, remark := range r.Remarks {
		r.Remarks[i] = replace(remark)
	}

	r.Parts = slices.Clone(r.Parts)
	for i := range r.Parts {
		part := &r.Parts[i]
		part.Tests = slices.Clone(part.Tests)
		for j, test := range part.Tests {
			part.Tests[j].ReproCommand = replace(test.ReproCommand)
			part.Tests[j].Reason = replace(test.Reason)
		}
		if part.Failure != nil {
			part.Failure = part.Failure.withPathsReplaced(replace)
		}
	}
	return &r
}

// PartReport is the result of one [Part].
type PartReport struct {
	// Part is the name of the part in the scheme, such as "2A".
	Part string `json:"part"`
	// CourseName is the name of the part in the student's year, if it differs from Part.
	CourseName string `json:"in_year,omitempty"`
	// Description is the topic of the part, such as "leader election".
	Description string `json:"what"`
	// Points is the number of points earned.
	Points float64 `json:"points"`
	// MaxPoints is the number of points that could be earned.
	MaxPoints float64 `json:"of"`
	// Tests holds the result of each test of the part.
	Tests []Test `json:"tests"`
	// Failure is the failure that the student should look at first, or nil if there is none.
	Failure *Failure `json:"failure,omitempty"`
	// UndecidedPoints is the part's share of [Report.UndecidedPoints].
	UndecidedPoints float64 `json:"undecided,omitempty"`
}

// Title returns the name to display for the part.
func (p PartReport) Title() string { return cmp.Or(p.CourseName, p.Part) }

// Test is the result of one test over all its seeds.
type Test struct {
	Name   string `json:"test"`
	Result Result `json:"result"`
	// Seeds is the number of seeds that finished.
	Seeds int `json:"seeds"`
	// Failed is the number of seeds that failed.
	Failed int `json:"failed"`
	// Class is the category of the first failure, such as "panic" or "race".
	Class contract.Class `json:"class,omitempty"`
	// Check is the name of the check that the first failure violated.
	Check string `json:"check,omitempty"`
	// ReproCommand is the shell command that reproduces the first failure.
	ReproCommand string `json:"again,omitempty"`
	// Reason explains why the test neither passed nor failed.
	Reason string `json:"why,omitempty"`
	// InCourse is true if the course had this test in the submission's year.
	InCourse bool `json:"course,omitempty"`
	// BeyondCourse is true if the test has failures, but none that the course's tests would
	// detect.
	BeyondCourse bool `json:"beyond,omitempty"`
	// IsFromOtherYear is true if the test was skipped because the submission's year did not have
	// it.
	IsFromOtherYear bool `json:"-"`

	// translatableReason is [Test.Reason] in a form that can be translated. It is not stored, and
	// may be nil.
	translatableReason *contract.Message
}

// SetResult sets the result of a test that neither passed nor failed, and the reason for it.
func (t *Test) SetResult(result Result, format string, args ...any) {
	reason := contract.Say(format, args...)
	t.Result = result
	t.Reason = reason.String()
	t.translatableReason = &reason
}

// isDoubtfulFailure reports whether the test has failed, but the simulator may be the cause.
func (t *Test) isDoubtfulFailure() bool {
	return t.Result == Unchecked && t.Failed > 0 && !t.BeyondCourse
}

// reasonIn returns [Test.Reason] in lang, or in English if there is no translation.
func (t *Test) reasonIn(lang contract.Translation) string {
	// The message is stale if Reason was changed after SetResult.
	if t.translatableReason != nil && t.translatableReason.String() == t.Reason {
		return t.translatableReason.In(lang)
	}
	return lang.Of(t.Reason)
}

// Result is the verdict on a test.
type Result string

// The possible verdicts. Only a test that passed earns points.
const (
	Passed     Result = "passed"
	Flaky      Result = "flaky"      // Some seeds failed and others passed.
	Failed     Result = "failed"     // All seeds failed.
	Unfinished Result = "unfinished" // Time ran out.
	Unwritten  Result = "unwritten"  // The tested feature is not implemented yet.
	Blocked    Result = "blocked"    // The test did not run, because a prerequisite failed.
	Unchecked  Result = "unchecked"  // A check was impossible, or a failure may be our fault.
	Skipped    Result = "skipped"    // The test is for another year or API, and does not count.
)

// Texts in [Test.Reason] that other code recognizes.
const (
	// NotRunPrefix begins the reason of every [Blocked] test.
	NotRunPrefix = "not run, since "
	// PastDeadline is the reason of a test that is [Unfinished] at the deadline for grading.
	PastDeadline = "not finished when the time for grading was over"
	// BeyondAPI is the reason of a test that is [Skipped] because it needs a feature that only
	// our reference implementations have.
	BeyondAPI = "it needs more than the course's API"
)
