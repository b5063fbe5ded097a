package labtest

import (
	"slices"

	"6.824/labrpc/labtest/contract"
)

// A Stage is a part of a lab's assignment. The lab command tests it with every scenario that needs
// no more than this stage and the earlier ones add.
type Stage struct {
	Name string          // in the rubric of lab grade: 2B
	Adds []contract.Part // of the [Scenario.Parts]
	Can  []Ability       // of the [Scenario.Needs]
}

// enough returns the name of the first stage that is enough for a scenario, "" if none is.
func (s *Suite) enough(sc Scenario) string {
	parts := slices.Clone(sc.Parts)
	needs := slices.Clone(sc.Needs)
	for _, stage := range s.Stages {
		parts, needs = remove(parts, stage.Adds), remove(needs, stage.Can)
		if len(parts)+len(needs) == 0 {
			return stage.Name
		}
	}
	return ""
}

func remove[T comparable](from, items []T) []T {
	return slices.DeleteFunc(from, func(item T) bool { return slices.Contains(items, item) })
}
