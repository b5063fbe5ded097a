package grade

import (
	"math"
	"slices"
)

// otherYearSuffix is appended to the description of a part that has no tests in the submission's
// year.
const otherYearSuffix = " (not in this year's labs)"

// Score computes the report of a submission from the results of its tests. The map failures holds
// the failure to show for each part, by part name.
func (s Scheme) Score(submission, lab string, tests []Test, failures map[string]*Failure) *Report {
	report := &Report{Submission: submission, Lab: lab}
	for i, part := range s[lab] {
		if part.deselected {
			continue
		}

		partTests := []Test{} // The JSON must have [] and not null.
		for _, test := range tests {
			if s.indexOfPart(lab, test.Name) == i {
				test.Name = GradedName(lab, test.Name)
				partTests = append(partTests, test)
				report.addTest(test)
			}
		}

		result := part.score(partTests)
		if original := failures[part.Name]; original != nil {
			failure := *original
			failure.Test = GradedName(lab, failure.Test)
			result.Failure = &failure
		}

		report.Parts = append(report.Parts, result)
		report.Points += result.Points
		report.MaxPoints += result.MaxPoints
		report.UndecidedPoints += result.UndecidedPoints
	}
	report.Points = roundPoints(report.Points)
	report.MaxPoints = roundPoints(report.MaxPoints)
	report.UndecidedPoints = roundPoints(report.UndecidedPoints)
	return report
}

// score divides the part's points evenly among its tests that were not skipped. A part that did
// not exist in the submission's year of the course is worth no points.
func (p Part) score(tests []Test) PartReport {
	result := PartReport{
		Part:        p.Name,
		Description: p.Description,
		MaxPoints:   roundPoints(p.Points),
		Tests:       tests,
	}
	counted := len(tests) - countResults(tests, Skipped)
	if counted > 0 {
		result.Points = p.pointsFor(countResults(tests, Passed), counted)
		result.UndecidedPoints = p.pointsFor(countResults(tests, Unchecked), counted)
		return result
	}
	if slices.ContainsFunc(tests, func(test Test) bool { return test.IsFromOtherYear }) {
		result.MaxPoints = 0
		result.Description += otherYearSuffix
	}
	return result
}

// pointsFor returns the fraction n/total of the part's points, rounded to two decimals.
func (p Part) pointsFor(n, total int) float64 {
	hundredths := 100 * p.Points * float64(n) / float64(total)
	return math.Round(hundredths) / 100
}

// roundPoints rounds points to two decimals.
func roundPoints(points float64) float64 { return math.Round(100*points) / 100 }

// countResults returns the number of tests with the given result.
func countResults(tests []Test, result Result) int {
	count := 0
	for _, test := range tests {
		if test.Result == result {
			count++
		}
	}
	return count
}
