package grader

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// planPart returns a job for each test of part that can run, and a result for each that cannot.
func (a *attempt) planPart(
	built *BuildResult, part grade.Part,
) (jobs []runner.Job, notRun []grade.Test) {
	for _, scenario := range built.Scenarios {
		if a.partOfTest(scenario.Name) != part.Name {
			continue
		}
		if !a.isRequired(scenario.Name) {
			notRun = append(notRun, otherYearResult(scenario.Name))
			continue
		}
		if a.repo != nil && !a.repo.YearHasTest(a.lab, scenario.Name) {
			// The repository's year did not have this test, but the graded year or the teacher
			// requires it, so count it as a course test.
			scenario.Course = true
		}
		if scenario.Skip != "" {
			notRun = append(notRun, a.unrunnableResult(scenario))
			continue
		}
		jobs = append(jobs, runner.Job{
			Binary:    built.Binary,
			Scenario:  scenario,
			FirstSeed: a.firstSeed(a.lab, scenario.Name),
			Seeds:     a.seedCount(scenario, part),
		})
	}
	return jobs, notRun
}

// partOfTest returns the name of the part that test belongs to, or "".
func (a *attempt) partOfTest(test string) string {
	part, _ := a.Scheme.PartOf(a.lab, test)
	return part.Name
}

// seedCount returns the number of seeds to run for a scenario in part.
func (a *attempt) seedCount(scenario testbin.Scenario, part grade.Part) int {
	switch {
	case a.Seeds > 0: // The flag -seeds overrides all defaults.
		return a.Seeds
	case scenario.Races: // A search for data races keeps its own default.
		return scenario.Seeds
	case scenario.LongStalls: // Only a few of its seeds expose a given bug.
		return max(part.Seeds, scenario.Seeds)
	default:
		return part.Seeds
	}
}

// isRequired reports whether test applies to the graded year, or the teacher has asked for it.
func (a *attempt) isRequired(test string) bool {
	if a.repo == nil { // Only the labs of the MIT course differ by year.
		return true
	}
	return a.spec().HasTest(a.year, test) || a.Scheme.NamesExplicitly(a.lab, test)
}

// otherYearResult returns the result of a test that the graded year did not have.
func otherYearResult(test string) grade.Test {
	result := grade.Test{Name: test, IsFromOtherYear: true}
	result.SetResult(grade.Skipped, "the labs of the code's year did not have this test")
	return result
}

// unrunnableResult returns the result of a scenario that cannot run on this code. The test is
// excluded from the grade only for a reason that holds for every student. Otherwise a student
// could gain points by deleting a faulty feature.
func (a *attempt) unrunnableResult(scenario testbin.Scenario) grade.Test {
	result := grade.Test{
		Name:     scenario.Name,
		Result:   grade.Unwritten,
		Reason:   scenario.Skip,
		InCourse: scenario.Course,
	}
	if scenario.Cause == contract.Unwritten {
		return result
	}
	isRequested := a.Scheme.NamesExplicitly(a.lab, scenario.Name)
	lab, missing := a.spec(), scenario.Ability
	if !isRequested && lab.MayLack(a.year, missing) {
		return otherYearResult(scenario.Name)
	}

	switch {
	case lab.Kind == syllabus.Raft && missing == "snapshots":
		result.SetResult(grade.Unwritten, "snapshots are not written yet")
	case lab.Kind == syllabus.Raft && missing == "disk":
		result.SetResult(grade.Unchecked, "lab can't see the writes of its Persister")
	case lab.Kind == syllabus.Ledger && missing == testbin.WireFormat:
		result.SetResult(grade.Unwritten, "not tested for proof of work or against liars: "+
			"the node lacks the RPCs that the skeleton of lab new pow declares")
	case lab.Optional[missing] != "": // This year requires it, so the result stays Unwritten.
		return result
	case scenario.Cause == contract.NoStalls:
		result.SetResult(grade.Unchecked, "lab can't make the code's goroutines stall")
	case !testbin.NeedsUnsupportedFeature(scenario):
		result.Result = grade.Unchecked
	case scenario.Course: // The course requires the feature, so the result stays Unwritten.
		return result
	case isRequested:
		result.SetResult(grade.Unwritten,
			"-parts names it, but it needs more than the course's API")
	default:
		result.SetResult(grade.Skipped, grade.BeyondAPI)
	}
	return result
}
