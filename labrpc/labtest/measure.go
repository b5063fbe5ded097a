package labtest

import "flag"

var measuring = flag.Bool("lab.measure", false,
	"in place of each scenario, run the one that measures the figures of lab run -compare")

// Measure gives a suite the scenario that measures an implementation: see package figure. It is
// none of the suite's tests, and runs only with -lab.measure.
func (f Fixture[S, C]) Measure(s *Suite, setup S, run func(C)) {
	apart := &Suite{}
	f.Add(apart, Spec[S, C]{Name: "Measure", Setup: setup, Run: run})
	s.measure = &apart.Scenarios[0]
}

// chosen returns what to run for a scenario's test.
func (s *Suite) chosen(sc Scenario) Scenario {
	switch {
	case !*measuring:
	case s.measure == nil:
		sc.Skip = "the suite measures nothing"
	default:
		return *s.measure
	}
	return sc
}
