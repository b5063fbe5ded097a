package labtest

import "flag"

var measureFlag = flag.Bool("lab.measure", false,
	"in place of each scenario, run the one that measures the figures of lab run -compare")

// Measure sets the scenario that measures an implementation's performance. The fixture starts the
// system with setup, and then calls run, which takes the measurements with package figure. This
// scenario is not one of the suite's tests, and runs only with -lab.measure.
func (f Fixture[S, C]) Measure(s *Suite, setup S, run func(C)) {
	scratch := &Suite{} // keeps the scenario out of s.Scenarios
	f.Add(scratch, Spec[S, C]{Name: "Measure", Setup: setup, Run: run})
	s.performanceScenario = &scratch.Scenarios[0]
}

// scenarioToRun normally returns sc. With -lab.measure, it returns the suite's performance
// scenario instead or, if the suite has none, a copy of sc that is marked as skipped.
func (s *Suite) scenarioToRun(sc Scenario) Scenario {
	if !*measureFlag {
		return sc
	}
	if s.performanceScenario == nil {
		sc.Skip = "the suite measures nothing"
		return sc
	}
	return *s.performanceScenario
}
