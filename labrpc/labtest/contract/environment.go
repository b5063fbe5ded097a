package contract

import "regexp"

// This file names the environment variables with which a tool configures a test binary.

// FirstRule names an environment variable. If it is not empty, every run ends at its first
// violation. By default, a run of one of the MIT course's tests continues after failing a check
// that the original test does not make.
const FirstRule = "LAB_FIRST_RULE"

// Impatient names an environment variable. If it is not empty, a traced run of instrumented code
// ends once a client has waited for several seconds without any fault, so that the report can show
// what the client is waiting for.
const Impatient = "LAB_IMPATIENT"

// ExactVariable names an environment variable. It is set if -test.run contains the actual names of
// the tests, rather than their names in an assignment.
const ExactVariable = "LAB_EXACT_NAMES"

// NumberVariable names an environment variable that holds the lab's number in the student's year of
// the course, if that differs from the number in the tests' names. Reports, commands and file names
// then use [Renumbered] names. Results, traces and saved cases keep the original names.
const NumberVariable = "LAB_NUMBER"

// labSuffix matches the lab's number and the part's letter at the end of a test's name, as in "2B".
var labSuffix = regexp.MustCompile(`\d([A-D])$`)

// Renumbered replaces the lab's number in a test's name. For example, "TestBackup2B" and "3" give
// "TestBackup3B". The name is unchanged if number is empty, or if the name has no such suffix.
func Renumbered(test, number string) string {
	if number == "" {
		return test
	}
	return labSuffix.ReplaceAllString(test, number+"${1}")
}
