package grade

import (
	"path"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
)

// This file decides which scenarios (simulated tests) "lab run" uses to test a part of a lab, such
// as 2A, in the default grading scheme.
//
// A scenario earns points in exactly one part, but can often test an earlier part too. For
// example, TestLateVotes is graded under "networks", yet needs only leader election, so it also
// tests 2A.

// PartsOf returns the default parts of the scenario's lab. Callers must not modify them.
func PartsOf(scenario contract.Scenario) []Part {
	return defaultScheme()[syllabus.Base(scenario.Suite)]
}

// partIndex returns the position of part in the scenario's lab, or -1.
func partIndex(scenario contract.Scenario, part string) int {
	return slices.IndexFunc(PartsOf(scenario), func(p Part) bool { return p.Name == part })
}

// GradedPart returns the part in which the scenario earns points, or "" if there is none.
func GradedPart(scenario contract.Scenario) string {
	// Unlike scenario.Name, the name of the test is never renumbered for the student's year.
	return PartOf(syllabus.Base(scenario.Suite), path.Base(scenario.Test))
}

// FirstPart returns the earliest part that the scenario tests, or "" if it tests none.
func FirstPart(scenario contract.Scenario) string {
	gradedPart := GradedPart(scenario)
	// scenario.Enough names the first part after which the scenario can pass.
	firstRunnable := partIndex(scenario, scenario.Enough)
	if firstRunnable >= 0 && firstRunnable < partIndex(scenario, gradedPart) {
		return scenario.Enough
	}
	return gradedPart
}

// requiresNewCode reports whether part asks the student to implement something. The other parts
// only add tests for the code of earlier parts.
func requiresNewCode(part string) bool { return part != networksPart && part != beyondPart }

// IsTestedWith reports whether part is tested with the scenario. Every part gets the scenarios
// that are graded under it. A part that requires new code also gets each runnable scenario that
// needs no later part.
func IsTestedWith(part string, scenario contract.Scenario) bool {
	if GradedPart(scenario) == part {
		return true
	}
	if scenario.Skip != "" || !requiresNewCode(part) {
		return false
	}
	first := partIndex(scenario, FirstPart(scenario))
	return first >= 0 && first <= partIndex(scenario, part)
}

// LaterFeatures returns the features, such as snapshots, that are introduced only after part.
// (Package contract calls a feature a Part.) The argument scenarios must list all scenarios of the
// lab. The tests of part must run without these features, or a bug in a later part would fail
// them.
func LaterFeatures(part string, scenarios []contract.Scenario) []contract.Part {
	return slices.DeleteFunc(contract.Parts(), func(feature contract.Part) bool {
		return !isIntroducedAfter(feature, part, scenarios)
	})
}

// isIntroducedAfter reports whether feature is needed by some later part, but neither by part
// itself nor by an earlier one.
func isIntroducedAfter(feature contract.Part, part string, scenarios []contract.Scenario) bool {
	neededLater := false
	for _, scenario := range scenarios {
		first := FirstPart(scenario)
		// scenario.About is the set of features that the scenario needs.
		if !scenario.About.Has(feature) || !requiresNewCode(first) {
			continue
		}
		if partIndex(scenario, first) <= partIndex(scenario, part) {
			return false
		}
		neededLater = true
	}
	return neededLater
}
