package report

import (
	"fmt"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
)

// Our suites are stricter than the tests of the MIT course. This file tells the user which
// failures would also fail the course's tests, and which are "beyond the course".

// printCourseResults lists the failures within and beyond the course, followed by the notes on the
// user's code. Even if nothing failed, it prints the caveats on the results.
func (v *Verdict) printCourseResults(out screen.Screen) {
	if v.isComparableToCourse() {
		v.printCourseFailures(out)
	}

	tallies := v.Tallies
	if v.isOneScreen() {
		// Keep only the caveats that put the line about the course's tests in doubt.
		tallies = slices.DeleteFunc(slices.Clone(tallies), func(t *runner.Tally) bool {
			return !t.MayBeSpurious() && t.Counters[contract.Unlucky] == 0
		})
	}
	for _, caveat := range runner.Caveats(tallies, out.Words) {
		fmt.Fprintln(out, screen.Wrap(caveat, WidthOf(out), "\n  "))
	}
}

// isComparableToCourse reports whether the run's results can predict those of the course's tests.
func (v *Verdict) isComparableToCourse() bool {
	// The course's tests have none of the faults that -inject adds.
	hasInjectedFaults := func(t *runner.Tally) bool { return t.Job.Binary.ExtraFaults != "" }
	if v.IsAssignment || slices.ContainsFunc(v.Tallies, hasInjectedFaults) {
		return false
	}
	return slices.ContainsFunc(v.Tallies, func(t *runner.Tally) bool {
		// CodeDir is set if the code comes from a course repository.
		return t.Job.Scenario.Course || t.Job.Binary.CodeDir != ""
	})
}

// printCourseFailures classifies the scenarios, and prints the result if any of them failed.
func (v *Verdict) printCourseFailures(out screen.Screen) {
	var results grade.CourseSummary
	var opinions []grade.Opinion
	for _, tally := range v.Tallies {
		if tally.MayBeSpurious() {
			// The simulator may have caused this failure. One of the caveats explains why.
			results.HasUnlisted = true
			continue
		}

		opinion, ok := v.secondOpinion(out, tally)
		if ok {
			opinion.Test = tally.Job.Scenario.Name
			opinions = append(opinions, opinion)
		}
		classifyFailure(&results, tally, opinion)
		countCourseTest(&results, tally)
	}
	if !results.Fails() {
		return
	}

	if v.isOneScreen() {
		results.PrintBrief(out, opinions...)
	} else {
		results.Print(out, opinions...)
	}
	for _, note := range v.Notes {
		fmt.Fprintln(out, out.Say("note: %s", note))
	}
}

// classifyFailure adds a failed scenario to the matching list in results. It does nothing for a
// scenario that passed. opinion is the result of [Verdict.secondOpinion], or the zero value.
func classifyFailure(results *grade.CourseSummary, tally *runner.Tally, opinion grade.Opinion) {
	scenario := tally.Job.Scenario
	if tally.HasRace() {
		results.HasRace = true
		if !scenario.Course {
			return
		}
	}

	switch {
	case tally.IsBeyondCourse() && opinion.Kind != grade.Contradicted:
		results.FailsBeyond = append(results.FailsBeyond, scenario.Name)
	case tally.Failed > 0 && tally.FirstFailure.OverBudget():
		results.OverBudget = append(results.OverBudget, scenario.Name)
	case tally.Failed > 0:
		results.FailsCourse = append(results.FailsCourse, scenario.Name)
	}
}

// countCourseTest records whether a test of the course reached a verdict. It does nothing for
// other scenarios.
func countCourseTest(results *grade.CourseSummary, tally *runner.Tally) {
	if !tally.Job.Scenario.Course {
		return
	}
	if isUndecided(tally) {
		results.StoppedEarly = append(results.StoppedEarly, tally.Job.Scenario.Name)
		return
	}
	abortedOrOverBudget := tally.Aborted || tally.OverBudget
	if conclusiveSeeds(tally) > 0 && !abortedOrOverBudget {
		results.CourseTests++
	}
}

// secondOpinion returns evidence on whether the course's original test would also fail, given the
// result of our version of that test. It returns false if there is no such evidence.
func (v *Verdict) secondOpinion(out screen.Screen, tally *runner.Tally) (grade.Opinion, bool) {
	if opinion, ok := estimateMapReduceOpinion(out, tally); ok {
		return opinion, true
	}
	opinion, ok := v.SecondOpinions[tally]
	return opinion, ok
}

// estimateMapReduceOpinion estimates from our own results whether the course's original MapReduce
// test would fail. lab cannot simulate that test, because the test starts real processes.
func estimateMapReduceOpinion(out screen.Screen, tally *runner.Tally) (grade.Opinion, bool) {
	job := tally.Job
	isMapReduce := syllabus.Of(job.Scenario.Suite).Kind == syllabus.MapReduce
	if !isMapReduce || !job.Scenario.Course || job.Binary.CodeDir == "" {
		return grade.Opinion{}, false
	}

	courseFailures := tally.CountedFailures()
	failuresOnlyInOurVersion := tally.Counters[contract.OurVersion]
	switch {
	case courseFailures == 0 && failuresOnlyInOurVersion > 0:
		text := out.Say("ours fails %s of %s, but none with inputs and speeds like the course's",
			number.Count(failuresOnlyInOurVersion), number.Seeds(tally.Done))
		return grade.Opinion{Kind: grade.Contradicted, Text: text}, true
	case courseFailures > 0 && courseFailures < tally.Done:
		text := out.Say("only some seeds fail, so the course's own test may pass")
		return grade.Opinion{Kind: grade.Unconfirmed, Text: text}, true
	}
	return grade.Opinion{}, false
}
