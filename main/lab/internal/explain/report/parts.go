package report

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// A Lab is a suite whose results are summarized per part instead of per scenario. A part is a
// group of tests that earn points together, such as Raft's 2A.
type Lab struct {
	Binary    testbin.Binary
	Scenarios []testbin.Scenario // all selected scenarios, including the skipped ones
	Part      string             // the part that the user selected, or "" for the whole lab
}

// Has reports whether tally belongs to one of the lab's scenarios.
func (l Lab) Has(tally *runner.Tally) bool { return tally.Job.Binary.Path == l.Binary.Path }

// A partSummary holds the results of one part of a lab.
type partSummary struct {
	scenarios int // number of scenarios that test the part
	passed    int // number of scenarios that passed
	seeds     int // number of seeds in which the tested situation occurred

	courseTests     int // number of tests that the MIT course has in this part
	coursePassed    int // number of course tests that passed
	courseUndecided int // number of course tests that were stopped before a verdict

	failed             bool // whether any scenario failed
	unchecked          bool // whether any scenario could not check this code
	unfinished         bool // whether any scenario has not passed all of its seeds
	unimplemented      bool // whether a scenario was skipped because the code lacks a feature
	requiredIncomplete bool // whether a required scenario did not run in full
}

// printPartTable prints a row for each part of each lab in v.Labs.
func (v *Verdict) printPartTable(out screen.Screen) {
	if v.Labs == nil {
		return
	}

	columns := []table.Column{
		{Header: out.Say("part"), MinWidth: 20},
		{Header: out.Say("verdict")},
		{Header: out.Say("seeds"), AlignRight: true, Optional: true},
		{Header: out.Say("scenarios passed"), AlignRight: true},
	}
	if !v.IsAssignment {
		columns = append(columns,
			table.Column{Header: out.Say("the course's tests"), AlignRight: true})
	}

	results := table.New(columns...)
	for _, lab := range v.Labs {
		results.AddRow(table.Cell{Text: lab.Scenarios[0].Suite, Style: screen.Bold})
		for _, part := range grade.PartsOf(lab.Scenarios[0]) {
			summary := v.summarizePart(lab, part.Name)
			isSelected := lab.Part == "" || lab.Part == part.Name
			if !isSelected || summary.scenarios == 0 {
				continue
			}
			results.AddRow(
				"  "+lab.Binary.NameInYear(part.Name)+": "+out.Words.Of(part.Description),
				summary.verdict(out),
				number.Count(summary.seeds),
				out.Say("%d of %d", summary.passed, summary.scenarios),
				summary.formatCourseTests(out),
			)
		}
	}
	results.Print(out)
}

// summarizePart adds up the results of a part. It counts the scenarios that are graded under this
// part, and the scenarios that first become runnable with this part.
func (v *Verdict) summarizePart(lab Lab, part string) partSummary {
	// A scenario may skip the features that later parts add, such as snapshots, but no others.
	laterFeatures := grade.LaterFeatures(part, lab.Scenarios)
	isRequired := func(feature contract.Part) bool {
		return !slices.Contains(laterFeatures, feature)
	}

	var summary partSummary
	for _, scenario := range lab.Scenarios {
		isGradedHere := grade.GradedPart(scenario) == part
		// If the user selected a part, all of lab.Scenarios belong to it.
		if lab.Part == "" && !isGradedHere && grade.FirstPart(scenario) != part {
			continue
		}

		if testbin.IsOptional(scenario) {
			continue
		}

		tally := v.findTally(lab, scenario)
		lacksFeature := slices.ContainsFunc(tally.MissingFeatures(), isRequired)
		summary.addScenario(scenario, tally, lacksFeature)
		if scenario.Course && isGradedHere {
			summary.addCourseTest(tally, lacksFeature)
		}
	}
	return summary
}

// findTally returns the results of a scenario, or an empty tally if the scenario was skipped.
func (v *Verdict) findTally(lab Lab, scenario testbin.Scenario) *runner.Tally {
	for _, tally := range v.Tallies {
		if lab.Has(tally) && tally.Job.Scenario.Test == scenario.Test {
			return tally
		}
	}
	return new(runner.Tally)
}

// addScenario counts a scenario. lacksFeature means that the scenario had to skip a feature that
// the part requires.
func (s *partSummary) addScenario(sc testbin.Scenario, tally *runner.Tally, lacksFeature bool) {
	s.scenarios++
	s.seeds += conclusiveSeeds(tally)
	s.failed = s.failed || tally.IsFailing()
	s.unchecked = s.unchecked || tally.CouldNotCheck() || testbin.IsObstacle(sc.Skip)
	s.unfinished = s.unfinished || !tally.OK()
	s.unimplemented = s.unimplemented || sc.Cause == contract.Unwritten

	if hasPassed(tally) && !lacksFeature {
		s.passed++
	} else if lacksFeature || sc.Course || testbin.IsCoverageGap(sc) {
		s.requiredIncomplete = true
	}
}

// addCourseTest counts a test of the course. The test also counts as passed if it failed only
// checks that the course's original test lacks. lacksFeature is as in addScenario.
func (s *partSummary) addCourseTest(tally *runner.Tally, lacksFeature bool) {
	s.courseTests++
	if isUndecided(tally) {
		s.courseUndecided++
	}

	failsOnlyExtraChecks := tally.IsBeyondCourse() && !isUndecided(tally)
	if !lacksFeature && (hasPassed(tally) || failsOnlyExtraChecks) {
		s.coursePassed++
	}
}

// verdict returns the table cell with the part's overall result.
func (s *partSummary) verdict(out screen.Screen) table.Cell {
	switch {
	case s.failed:
		return table.Cell{Text: out.Say("FAIL"), Style: screen.Bad}
	case s.seeds == 0 && s.unimplemented:
		return table.Cell{Text: out.Say("not written"), Style: screen.Faint}
	case s.seeds == 0:
		return table.Cell{Text: out.Say("not tested"), Style: screen.Faint}
	case s.unchecked:
		return table.Cell{Text: out.Say("incomplete")}
	case s.unfinished:
		return table.Cell{Text: out.Say("ok so far")}
	case s.requiredIncomplete || s.unimplemented:
		return table.Cell{Text: out.Say("in part")}
	}
	return table.Cell{Text: out.Say("ok"), Style: screen.Good}
}

// formatCourseTests returns a text such as "2 of 3 passed, 1 undecided", or "" if the course has
// no test in the part.
func (s *partSummary) formatCourseTests(out screen.Screen) string {
	if s.courseTests == 0 {
		return ""
	}
	text := out.Say("%d of %d passed", s.coursePassed, s.courseTests)
	if s.courseUndecided > 0 {
		text = out.Say("%s, %d undecided", text, s.courseUndecided)
	}
	return text
}
