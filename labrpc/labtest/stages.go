package labtest

import (
	"slices"

	"6.824/labrpc/labtest/contract"
)

// A Stage is one step of a lab's assignment, such as part 2B of Raft. The lab command tests a
// stage with every scenario whose requirements are met by that stage and the earlier ones.
type Stage struct {
	Name string          // the stage's name in the grading rubric, such as "2B"
	Adds []contract.Part // the parts of the lab, such as persistence, that this stage adds
	Can  []Ability       // the optional features that an implementation gains in this stage
}

// firstSufficientStage returns the name of the earliest stage after which all requirements of sc
// are met, or "" if there is no such stage.
func (s *Suite) firstSufficientStage(sc Scenario) string {
	missingParts := slices.Clone(sc.Parts)
	missingAbilities := slices.Clone(sc.Needs)
	for _, stage := range s.Stages {
		missingParts = removeAll(missingParts, stage.Adds)
		missingAbilities = removeAll(missingAbilities, stage.Can)
		if len(missingParts) == 0 && len(missingAbilities) == 0 {
			return stage.Name
		}
	}
	return ""
}

// removeAll deletes the unwanted items from list in place, and returns the shortened list.
func removeAll[T comparable](list, unwanted []T) []T {
	return slices.DeleteFunc(list, func(item T) bool { return slices.Contains(unwanted, item) })
}
