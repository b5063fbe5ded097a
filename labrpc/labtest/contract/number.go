package contract

import "regexp"

// NumberVariable is the environment variable with the number that a lab has in the learner's year,
// if that is not the one in the names of its tests. Reports, commands and the names of files then
// have that number. Results, traces and cases keep the suite's own names.
const NumberVariable = "LAB_NUMBER"

// ExactVariable is set in the environment of a test binary whose -test.run has the tests' own
// names, and not those of an assignment.
const ExactVariable = "LAB_EXACT_NAMES"

var numberOfPart = regexp.MustCompile(`\d([A-D])$`)

// Renumbered returns the name of a test in a year in which its lab has a number: TestBackup3B for
// TestBackup2B and 3. With the number "", or without a part at its end, the name stays.
func Renumbered(test, number string) string {
	if number == "" {
		return test
	}
	return numberOfPart.ReplaceAllString(test, number+"${1}")
}
