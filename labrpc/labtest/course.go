package labtest

import (
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// A scenario with [Scenario.Course] reproduces a test of the MIT course, but may check more than
// the original does. This file helps to separate the course's requirements from those extra
// checks. If a run fails only an extra check, its failure is called "beyond the course".
//
// The distinction matters only if [Suite.Foreign] is true, which means that the code under test is
// not this project's reference implementation.

// Year declares the year of the course for which the implementation was written.
func Year(year int) Option { return func(s *Suite) { s.year = year } }

// Before reports whether the implementation's [Year] is known and earlier than year.
func (s *Suite) Before(year int) bool { return s.year != 0 && s.year < year }

// Since reports whether the implementation's [Year] is known and not earlier than year.
func (s *Suite) Since(year int) bool { return s.year >= year }

// OnlyCourse reports whether w runs one of the course's tests on an implementation other than the
// reference. If so, the scenario must omit the steps that the original test does not have.
func (s *Suite) OnlyCourse(w *sim.World) bool {
	return s.Foreign && slices.ContainsFunc(s.Scenarios, func(sc Scenario) bool {
		return sc.Course && sc.Name == w.Scenario()
	})
}

// AsCourse reports whether [Suite.OnlyCourse] is true and the option [Learners] has declared the
// code to be a student's solution. If so, the scenario must also use the faults, pauses and bounds
// of the original test. Other code is exempt, since its timeouts may be longer than the course
// allows.
func (s *Suite) AsCourse(w *sim.World) bool { return s.isCourseCode && s.OnlyCourse(w) }

// courseLimit is how long a test of the course may take. Most tests have no other time limit.
const courseLimit = 2 * time.Minute

// LimitCourse applies the course's limit of two minutes to all scenarios added so far. The limit
// affects only the runs for which [Suite.AsCourse] is true. As in the course, the time is checked
// when the test has ended.
func (s *Suite) LimitCourse() {
	for i, sc := range s.Scenarios {
		s.Scenarios[i].Run = func(w *sim.World) {
			sc.Run(w)
			if !s.AsCourse(w) || w.Now() <= courseLimit {
				return
			}
			// BadLuck records the missed limit. The runner waives the limit if other seeds rarely
			// miss it.
			waived := BadLuck(w)
			if !waived {
				w.FailCheck(sim.CheckTimeLimit.Citing("the course's bound"),
					"The test took %v, and the course allows %v.",
					w.Now().Truncate(time.Millisecond), courseLimit)
			}
		}
	}
}

// LocalLinks makes healthy links as fast as the course's, whose messages never leave the process.
// The course's speed tests assume such links.
func LocalLinks(w *sim.World) {
	w.Net().SetDefault(labrpc.Conditions{
		Delay: labrpc.Uniform(20*time.Microsecond, 100*time.Microsecond)})
}

// isCourseTest reports whether the run predicts the result of the course's own test: the scenario
// reproduces that test, the code is not the reference implementation, and the faults are
// unmodified.
func (r *runner) isCourseTest() bool {
	isUnmodified := r.plan == nil && r.faults == nil && r.addedFaults.IsZero()
	return r.scenario.Course && r.suite.Foreign && isUnmodified
}

// passesCourse reports whether the run has passed every check that the course makes.
func (res *result) passesCourse() bool {
	if res.isFrozen() {
		return false
	}
	return res.violation == nil || res.Counters[contract.BeyondCourse] > 0
}

// markIfBeyondCourse marks a failure as beyond the course if it depends on something that the
// original test lacks. To find out, it first reruns the seed without stalls, which are delays that
// the simulator injects into goroutines. It then runs [Scenario.Confirm], which has the original
// test's inputs and speeds. The failure is marked if either rerun passes.
func (r *runner) markIfBeyondCourse(failed *result) {
	isMarked := failed.Counters[contract.BeyondCourse] > 0
	cannotBeSimulated := failed.Unmodelled != ""
	if !r.isCourseTest() || isMarked || cannotBeSimulated {
		return
	}
	rerun := func(body func(*sim.World)) *result {
		res := r.runWithoutStalls(body)
		// If the rerun did something that the simulator does not support, report that too.
		if failed.Unmodelled == "" {
			failed.Unmodelled = res.Unmodelled
		}
		return res
	}

	if len(failed.outcome.Stalls) > 0 {
		unstalled := rerun(r.scenario.Run)
		if unstalled.passesCourse() {
			failed.Counters[contract.BeyondCourse] = 1
			return
		}
	}
	if r.scenario.Confirm != nil {
		original := rerun(r.scenario.Confirm)
		if original.passesCourse() {
			failed.Counters[contract.BeyondCourse] = 1
			// Record that only this project's version of the test fails.
			failed.Counters[contract.OurVersion] = 1
		}
	}
}

// runWithoutStalls runs body with the runner's seed, and delays no goroutines.
func (r *runner) runWithoutStalls(body func(*sim.World)) *result {
	unstalled := *r
	unstalled.scenario.Stalls = sim.NoStalls
	unstalled.scenario.Run = body
	return unstalled.runOnce("", nil)
}
