package steps

import (
	"path"
	"slices"

	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// evaluateStep returns the state of the step at index, given the results of the step's tests.
func (p *Progress) evaluateStep(index int, tallies []*runner.Tally) state {
	isUnfinished := func(t *runner.Tally) bool { return !t.OK() }
	switch {
	case slices.ContainsFunc(tallies, (*runner.Tally).IsFailing):
		return failed
	case slices.ContainsFunc(tallies, isUnfinished):
		return notRun
	case p.lacksRequiredFeature(index, tallies):
		return unimplemented
	case p.steps[index].isInconclusive(tallies):
		return inconclusive
	default:
		return passed
	}
}

// lacksRequiredFeature reports whether a test had to skip a feature, such as persistence, that the
// learner should have implemented by the step at index.
func (p *Progress) lacksRequiredFeature(index int, tallies []*runner.Tally) bool {
	for _, tally := range tallies {
		for _, feature := range tally.MissingFeatures() {
			introducedAt, ok := p.introducedAt[feature]
			if ok && introducedAt <= index {
				return true
			}
		}
	}
	return false
}

// isInconclusive reports whether the step's tests prove too little, although none of them failed.
// That is the case if a required scenario was skipped or idle, or if all scenarios were idle. A
// scenario is idle if the situation that it tests never came up.
func (s *step) isInconclusive(tallies []*runner.Tally) bool {
	if slices.ContainsFunc(s.scenarios, s.isRequiredButSkipped) {
		return true
	}

	allIdle := true
	for _, tally := range tallies {
		if !tally.TestedNothing() {
			allIdle = false
		} else if s.requires(tally.Job.Scenario) {
			return true
		}
	}
	return allIdle
}

// requires reports whether scenario is a test of the MIT course, or is named literally in the
// step's text.
func (s *step) requires(scenario testbin.Scenario) bool {
	return scenario.Course || slices.Contains(s.Tests, path.Base(scenario.Test))
}

// isRequiredButSkipped reports whether scenario is skipped although the step depends on it. A step
// does not depend on the scenarios that need more than the assignment asks for.
func (s *step) isRequiredButSkipped(scenario testbin.Scenario) bool {
	return scenario.Skip != "" && (s.requires(scenario) || testbin.IsCoverageGap(scenario))
}
