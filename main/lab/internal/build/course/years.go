package course

import (
	"fmt"
	"slices"

	"6.824/labrpc/labtest/syllabus"
)

// YearHasTest reports whether a test of a lab was part of the course in the repository's year.
func (r *Repo) YearHasTest(lab, test string) bool {
	return syllabus.Of(lab).HasTest(r.Year(), test)
}

// performanceTests lists the tests that only enforce a limit on time, on bytes sent, or on work
// done.
var performanceTests = []string{"Speed", "RPCBytes", "JobCount"}

// SkipReason returns the reason to skip a test for this repository, or "" if the test should run.
// Only the performance tests of other years are skipped. The remaining tests of other years still
// run, because they can find real bugs.
func (r *Repo) SkipReason(lab, test string) string {
	if slices.Contains(performanceTests, syllabus.Stem(test)) && !r.YearHasTest(lab, test) {
		return fmt.Sprintf("the labs of %d did not have this bound", r.Year())
	}
	return ""
}
