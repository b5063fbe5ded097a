// Package steps runs a learner's tests in the order of the assignment, and reports the learner's
// progress and what to do next.
//
// An assignment consists of parts, such as Raft's 2A. Each part consists of steps, and each step
// ends with tests that must pass. A feature (type [contract.Part]) is functionality that a step
// introduces: the log, persistence or snapshots.
package steps

import (
	"path"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// A state is the result of testing a step.
type state int

const (
	notRun        state = iota // the step's tests have not run to the end
	passed                     // every test passed all of its seeds
	passedBefore               // the step passed in an earlier run, and has not run in this one
	failed                     // a test failed
	unimplemented              // a test needs a feature that the learner has not written yet
	inconclusive               // no test failed, but the tests could not exercise the code
)

// A step is one step of the assignment, with its tests and their results.
type step struct {
	skeleton.Step
	part      *skeleton.Part
	scenarios []testbin.Scenario // the scenarios that must pass

	// laterFeatures lists the features that later parts add. They are disabled in this step's
	// tests, so that a bug in a later part does not fail this step.
	laterFeatures []contract.Part

	state   state
	tallies []*runner.Tally // the results of the scenarios, once they have run
}

// includes reports whether scenario is one of the step's tests. A step can name its tests, and can
// also ask for all tests of its part.
func (s *step) includes(scenario testbin.Scenario) bool {
	if s.NeedsWholePart && grade.IsTestedWith(s.part.Name, scenario) {
		return true
	}
	return s.mentions(scenario)
}

// mentions reports whether the step's text names scenario, literally or with a pattern.
func (s *step) mentions(scenario testbin.Scenario) bool {
	// The patterns use the suite's own test names. scenario.Name may have been renumbered to match
	// the learner's year of the course.
	name := path.Base(scenario.Test)
	return slices.ContainsFunc(s.Tests, func(pattern string) bool {
		matches, _ := path.Match(pattern, name) // The patterns are validated by a unit test.
		return matches
	})
}

// needsUnimplementedFeature reports whether one of the step's scenarios is skipped because the
// learner has not written a feature yet.
func (s *step) needsUnimplementedFeature() bool {
	return slices.ContainsFunc(s.scenarios, isUnimplemented)
}

func isUnimplemented(scenario testbin.Scenario) bool {
	return scenario.Cause == contract.Unwritten
}

// Progress holds the state of each step of an assignment. [Progress.Run] sets the states.
type Progress struct {
	steps []*step
	// introducedAt maps each feature to the index of the first step that tests it.
	introducedAt map[contract.Part]int
}

// New assigns the scenarios of a suite to the steps of the suite's assignment.
func New(parts []skeleton.Part, scenarios []testbin.Scenario) *Progress {
	p := &Progress{introducedAt: map[contract.Part]int{}}
	for i := range parts {
		for _, definition := range parts[i].Steps {
			p.steps = append(p.steps, newStep(definition, &parts[i], scenarios))
		}
	}

	for _, feature := range contract.Parts() {
		testsFeature := func(sc testbin.Scenario) bool { return sc.About.Has(feature) }
		for i, s := range p.steps {
			if slices.ContainsFunc(s.scenarios, testsFeature) {
				p.introducedAt[feature] = i
				break
			}
		}
	}
	return p
}

// newStep returns a step of part, and selects its tests from the scenarios of the whole suite.
func newStep(definition skeleton.Step, part *skeleton.Part, scenarios []testbin.Scenario) *step {
	s := &step{
		Step:          definition,
		part:          part,
		laterFeatures: grade.LaterFeatures(part.Name, scenarios),
	}
	for _, scenario := range scenarios {
		if s.includes(scenario) {
			s.scenarios = append(s.scenarios, scenario)
		}
	}
	return s
}

// MarkFailed marks the steps that include the tally's scenario as failed. It is called for a
// scenario that passed its seeds, but failed when an earlier failure was rechecked.
func (p *Progress) MarkFailed(tally *runner.Tally) {
	for _, s := range p.steps {
		if slices.Contains(s.tallies, tally) {
			s.state = failed
		}
	}
}

// MarkPassedAsProcesses records that a MapReduce passed its tests as real processes, outside the
// simulator. Real processes run all tests of the first part, and cannot test the other parts.
func (p *Progress) MarkPassedAsProcesses() {
	for _, s := range p.steps {
		if s.part == p.steps[0].part {
			s.state = passed
		} else {
			s.state = inconclusive
		}
	}
}

// Finished reports whether all steps have passed.
func (p *Progress) Finished() bool { return p.nextStep() == nil }

// HasInconclusiveStep reports whether the run reached a step that it could not test.
func (p *Progress) HasInconclusiveStep() bool { return p.firstStepIn(inconclusive) != nil }

func (p *Progress) hasFailed() bool { return p.firstStepIn(failed) != nil }

// nextStep returns the step that the learner should work on, or nil if all steps have passed.
func (p *Progress) nextStep() *step {
	if s := p.firstStepIn(failed); s != nil {
		return s
	}
	if s := p.firstStepIn(notRun, unimplemented); s != nil {
		return s
	}
	return p.firstStepIn(inconclusive, passedBefore)
}

// firstStepIn returns the first step that is in one of the given states, or nil.
func (p *Progress) firstStepIn(states ...state) *step {
	for _, s := range p.steps {
		if slices.Contains(states, s.state) {
			return s
		}
	}
	return nil
}
