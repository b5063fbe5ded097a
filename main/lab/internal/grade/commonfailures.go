package grade

import (
	"cmp"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// A CommonFailure is one reason for lost points, with the tests and students that it affects.
type CommonFailure struct {
	Requirement string // unmet requirement; usually the name of a check
	Tests       []string
	Students    []string
}

// CommonFailures returns the reasons why the graded submissions lost points, ordered by
// decreasing number of students.
func (s Sheet) CommonFailures() []*CommonFailure {
	var failures []*CommonFailure
	byRequirement := map[string]*CommonFailure{}
	for _, report := range s.Graded() {
		isStudentListed := map[*CommonFailure]bool{}
		for _, unmet := range report.unmetRequirements() {
			failure := byRequirement[unmet.name]
			if failure == nil {
				failure = &CommonFailure{Requirement: unmet.name}
				byRequirement[unmet.name] = failure
				failures = append(failures, failure)
			}
			if !isStudentListed[failure] {
				isStudentListed[failure] = true
				failure.Students = append(failure.Students, s.book.Student(report.Submission))
			}
			if unmet.test != "" && !slices.Contains(failure.Tests, unmet.test) {
				failure.Tests = append(failure.Tests, unmet.test)
			}
		}
	}
	slices.SortStableFunc(failures, func(a, b *CommonFailure) int {
		return cmp.Compare(len(b.Students), len(a.Students))
	})
	return failures
}

// A requirement is something that a submission must do to earn points.
type requirement struct {
	name string
	test string // test that enforces the requirement, or "" if all tests depend on it
}

// unmetRequirements returns the requirements that the submission failed to meet, and so lost
// points for.
func (r *Report) unmetRequirements() []requirement {
	var unmet []requirement
	if r.Problem != "" {
		unmet = append(unmet, requirement{name: "the code is there, builds and starts"})
	}
	for _, part := range r.Parts {
		for _, test := range part.Tests {
			if test.Result == Unwritten {
				unmet = append(unmet, requirement{name: "the part is written", test: test.Name})
			} else if test.Failed > 0 && test.Result != Passed {
				unmet = append(unmet, requirement{name: test.failedCheck(), test: test.Name})
			}
		}
	}
	return unmet
}

// failedCheck returns the name of the check that the test failed. If the failure names no check,
// as after a crash, the name is derived from the class of the failure.
func (t *Test) failedCheck() string {
	if t.Check != "" {
		return t.Check
	}
	switch t.Class {
	case runner.Exit:
		return testbin.CheckProcessLives.Name
	case runner.Memory:
		return testbin.CheckMemoryLimit.Name
	case runner.Timeout:
		return sim.TimeLimit
	case contract.Violation:
		return sim.CheckTestPasses.Name
	}
	return "no " + string(t.Class)
}
