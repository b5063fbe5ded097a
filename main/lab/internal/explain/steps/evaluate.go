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

// isInconclusive reports whether the step's tests passed without sufficiently exercising the code.
// That is the case if a required scenario was skipped or vacuous, if any could not check this
// code, or if all were vacuous. A scenario is vacuous if the situation that it tests never
// occurred.
func (s *step) isInconclusive(tallies []*runner.Tally) bool {
	if slices.ContainsFunc(s.scenarios, s.isRequiredButSkipped) {
		return true
	}
	if slices.ContainsFunc(tallies, (*runner.Tally).CouldNotCheck) {
		return true
	}

	allVacuous := true
	for _, tally := range tallies {
		if !tally.TestedNothing() {
			allVacuous = false
		} else if s.requires(tally.Job.Scenario) {
			return true
		}
	}
	return allVacuous
}

// requires reports whether scenario is a test of the MIT course, or is listed in the step's tests
// by its exact name rather than by a pattern.
func (s *step) requires(scenario testbin.Scenario) bool {
	return scenario.Course || slices.Contains(s.Tests, path.Base(scenario.Test))
}

// isRequiredButSkipped reports whether scenario is skipped although the step depends on it.
// Skipping a scenario that needs optional functionality, beyond the assignment, does not count.
func (s *step) isRequiredButSkipped(scenario testbin.Scenario) bool {
	return scenario.Skip != "" && (s.requires(scenario) || testbin.IsCoverageGap(scenario))
}
