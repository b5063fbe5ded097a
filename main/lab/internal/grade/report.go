package grade

import (
	"math"

	"6.824/labrpc/labtest/contract"
)

// Report is the result of one submission in one lab. Its JSON is for teachers' scripts: names stay
// as they are, and new ones may come.
type Report struct {
	Submission string  `json:"submission"` // its directory, as it was given
	Lab        string  `json:"lab"`
	Points     float64 `json:"points"`
	Of         float64 `json:"of"`
	// why nothing could be tested: the code does not build, say
	Problem string       `json:"problem,omitempty"`
	Parts   []PartReport `json:"parts"`
	Seconds float64      `json:"seconds"`        // wall time
	Year    int          `json:"year,omitempty"` // of the labs, for a repository of the course
	Note    string       `json:"note,omitempty"` // what may explain its failures
	Standing
}

// PartReport is the result of one part.
type PartReport struct {
	Part   string  `json:"part"`
	What   string  `json:"what"`
	Points float64 `json:"points"`
	Of     float64 `json:"of"`
	Tests  []Test  `json:"tests"`
	// the most telling of its failures, nil if there is none
	Failure *Failure `json:"failure,omitempty"`
}

// Test is the result of one test.
type Test struct {
	Name      string         `json:"test"`
	Result    Result         `json:"result"`
	Seeds     int            `json:"seeds"` // that ended
	Failed    int            `json:"failed"`
	Class     contract.Class `json:"class,omitempty"`  // of the first failure
	Again     string         `json:"again,omitempty"`  // the command that runs that again
	Why       string         `json:"why,omitempty"`    // it neither passed nor failed
	Course    bool           `json:"course,omitempty"` // the code's year had this test
	Beyond    bool           `json:"beyond,omitempty"` // it fails, but only beyond the course
	OtherYear bool           `json:"-"`                // skipped: its year did not have it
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
	Skipped    Result = "skipped"    // it can't test this code, and doesn't count
)

// Failure is a run that failed.
type Failure struct {
	Test  string         `json:"test"`
	Seed  int64          `json:"seed"`
	Class contract.Class `json:"class"`
	Check string         `json:"check,omitempty"`
	Text  string         `json:"text"`           // the whole report
	Again string         `json:"again"`          // the command that runs it again
	Page  string         `json:"page,omitempty"` // the file that shows it
}

// Score returns the report of a submission. failures are by part.
func (s Scheme) Score(submission, lab string, tests []Test, failures map[string]*Failure) *Report {
	r := &Report{Submission: submission, Lab: lab}
	for i, p := range s[lab] {
		if p.dropped {
			continue
		}
		part := PartReport{Part: p.Name, What: p.What, Of: p.Points, Tests: []Test{},
			Failure: failures[p.Name]}
		passed, count, otherYear := 0, 0, false
		for _, t := range tests {
			if s.find(lab, t.Name) != i {
				continue
			}
			part.Tests = append(part.Tests, t)
			r.add(t)
			otherYear = otherYear || t.OtherYear
			if t.Result != Skipped {
				count++
			}
			if t.Result == Passed {
				passed++
			}
		}
		if count == 0 && otherYear {
			part.Of, part.What = 0, p.What+" (not in this year's labs)"
		}
		if passed > 0 {
			part.Points = math.Round(100*p.Points*float64(passed)/float64(count)) / 100
		}
		r.Parts = append(r.Parts, part)
		r.Points += part.Points
		r.Of += part.Of
	}
	r.Points = math.Round(100*r.Points) / 100
	return r
}

// Full reports whether the submission has all points.
func (r *Report) Full() bool { return r.Problem == "" && r.Points >= r.Of }
