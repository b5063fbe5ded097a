package labtest

import "flag"

var measureFlag = flag.Bool("lab.measure", false,
	"in place of each scenario, run the one that measures the figures of lab run -compare")

// Measure sets the scenario that measures an implementation's performance: see package figure.
// This scenario is not one of the suite's tests, and runs only with -lab.measure.
func (f Fixture[S, C]) Measure(s *Suite, setup S, run func(C)) {
	scratch := &Suite{} // keeps the scenario out of s.Scenarios
	f.Add(scratch, Spec[S, C]{Name: "Measure", Setup: setup, Run: run})
	s.measure = &scratch.Scenarios[0]
}

// scenarioToRun returns sc or, with -lab.measure, the suite's measuring scenario. If the suite has
// no measuring scenario, the flag causes sc to be skipped.
func (s *Suite) scenarioToRun(sc Scenario) Scenario {
	if !*measureFlag {
		return sc
	}
	if s.measure == nil {
		sc.Skip = "the suite measures nothing"
		return sc
	}
	return *s.measure
}
