package workspace

import (
	"fmt"
	"path/filepath"
	"slices"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/testbin"
)

// filterByPart removes the scenarios that don't belong to the graded part (such as 2A) that the
// user has selected, and returns the builds that have scenarios left. If the user has selected no
// part, it returns all builds.
func (s *Subject) filterByPart(builds []*BuiltSuite) ([]*BuiltSuite, error) {
	if s.part == nil {
		return builds, nil
	}

	var remaining []*BuiltSuite
	for _, built := range builds {
		lab := s.gradedLabOf(built)
		if !s.part.isResolved() {
			if err := s.part.resolve(lab); err != nil {
				return nil, err
			}
		}
		s.restrictToPart(built, lab)
		if len(built.Scenarios) > 0 {
			remaining = append(remaining, built)
		}
	}
	if len(remaining) == 0 {
		return nil, fmt.Errorf("no test belongs to %s", s.part)
	}
	return remaining, nil
}

// gradedLabOf returns the name that the grading scheme uses for the lab that built tests.
func (s *Subject) gradedLabOf(built *BuiltSuite) string {
	if s.UseRepoTests { // a build of the repository's own tests is named after its directory
		return syllabus.Base(s.Repo.LabAt(filepath.Join(s.Repo.String(), built.Name)))
	}
	return syllabus.Base(built.Scenarios[0].Suite)
}

// restrictToPart removes the scenarios of built, a suite for lab, that don't test the selected
// part.
func (s *Subject) restrictToPart(built *BuiltSuite, lab string) {
	part, labHasPart := s.part.selectedIn(lab)
	if labHasPart {
		built.Part = part.Part
	}

	// For MapReduce, the grading scheme lists only the scenarios for students' code. A
	// repository's own tests and the reference's scenarios have other names, so all of them are
	// assigned to the part that contains the word-count test TestWc.
	usesStudentSuite := !s.UseRepoTests && built.Binary.CodeDir != ""
	if syllabus.Of(lab).Kind == syllabus.MapReduce && !usesStudentSuite {
		if !s.part.containsTest(lab, "TestWc", false) {
			built.Scenarios = nil
		}
		return
	}

	var graded []testbin.Scenario // the scenarios that earn the part's points
	for _, scenario := range built.Scenarios {
		if s.part.containsTest(lab, scenario.Name, s.UseRepoTests) {
			graded = append(graded, scenario)
		}
	}

	// If no graded scenario can run, the part is not written yet. Keep only the graded scenarios
	// in that case, because passing ungraded scenarios would make the part look complete.
	canRun := func(scenario testbin.Scenario) bool { return scenario.Skip == "" }
	if s.UseRepoTests || !labHasPart || !slices.ContainsFunc(graded, canRun) {
		built.Scenarios = graded
		return
	}

	// Keep the other scenarios that exercise this part, too. Disable the features of later parts,
	// so that a bug in one of those can't make this part fail.
	built.disableParts(grade.LaterFeatures(built.Part, built.Scenarios))
	built.Scenarios = slices.DeleteFunc(built.Scenarios, func(scenario testbin.Scenario) bool {
		return !grade.IsTestedWith(built.Part, scenario)
	})
}
