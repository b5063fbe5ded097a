package labtest

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/seal"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/testnames"
)

// Run runs every scenario as a parallel subtest of t.
func (s *Suite) Run(t *testing.T) {
	testHasFailed := watchForFailure(t)
	var subtests []*testing.T
	// If t fails although no subtest and no run has failed, a scenario has probably called
	// t.Errorf on this parent test. Explain that mistake to the user.
	t.Cleanup(func() {
		if !testHasFailed() {
			return
		}
		subtestFailed := slices.ContainsFunc(subtests, (*testing.T).Failed)
		if !subtestFailed && !thisInvocation.hasViolation.Load() {
			printSharedTAdvice(t)
		}
	})

	// A context creates its Done channel on first use. Force that now: a channel that is created
	// during a run belongs to the run's synctest bubble, and can't be used outside of it.
	t.Context().Done()

	if *flags.list && seal.IsOn() {
		listDeclared(s) // The code under test could cut the list short.
	}
	for _, sc := range s.Scenarios {
		if !testnames.Includes(t, sc.Name) {
			continue
		}
		t.Run(sc.Name, func(t *testing.T) {
			subtests = append(subtests, t)
			s.beginTest(t)
			s.runScenario(t, sc)
		})
	}
	for _, name := range s.omittedRaceScenarios {
		if testnames.Includes(t, name) {
			t.Run(name, skipRaceScenario)
		}
	}
}

// Test runs the scenario that has the same name as t. It makes t a parallel test, unless t is one
// already or has called t.Setenv or t.Chdir.
func (s *Suite) Test(t *testing.T) {
	t.Helper()
	s.beginTest(t)
	claimed := claim(t.Name()) // Under [ParallelMain], only one process may run each test.
	if !claimed {
		t.Skip("another process runs it")
	}
	if *flags.list {
		listDeclared(s)
	}

	name := filepath.Base(t.Name())
	if i := s.indexOf(s.currentName(name)); i >= 0 {
		s.runScenario(t, s.Scenarios[i])
		return
	}
	if slices.Contains(s.omittedRaceScenarios, name) {
		skipRaceScenario(t)
		return
	}
	t.Fatalf("suite %s has no scenario %s", s.Name, name)
}

// beginTest applies the defaults of the flags, and registers t so that the process prints its
// totals only after t has ended. It also makes t parallel, so that other scenarios can use any
// idle cores. It does nothing under -lab.list, whose output must stay in order.
func (s *Suite) beginTest(t *testing.T) {
	if *flags.list {
		return
	}
	applyFlagDefaults()
	if wantsFaultHelp {
		s.exitWithFaultHelp()
	}
	thisInvocation.register(t)
	tryParallel(t)
}

// runScenario lists, skips, replays or runs sc, as the flags demand.
func (s *Suite) runScenario(t *testing.T, sc Scenario) {
	t.Helper()
	if !runsTests {
		panic("labtest: this program was built with the tag lab_notests")
	}
	sc = s.scenarioToRun(sc).withDefaultLimit()
	sc.Skip = s.decideSkip(t, sc)
	if *flags.list {
		printListed(scenarioJSON(s, sc, t.Name()))
		return
	}

	if err := errors.Join(validateSeedFlags(), validateSweepFlags()); err != nil {
		t.Fatal(err)
	}
	if sc.Skip != "" {
		t.Skip(sc.Skip)
	}
	if sc.Run == nil && *flags.replay == "" {
		t.Fatalf("the scenario %s has no function Run", sc.Name)
	}
	countRepetition(t)
	if *flags.isolate && os.Getenv(isolatedVariable) == "" {
		failure := runIsolated(t.Context(), t.Name())
		if failure != "" {
			t.Error(failure)
		}
		return
	}

	faults, err := scheduleFromFlag(s.Targets)
	if err != nil {
		t.Fatal(err)
	}
	if *flags.replay != "" {
		s.replay(t, sc, *flags.replay)
		return
	}
	s.runRegressions(t, sc)
	s.runAndReportSeeds(t, sc, faults)
}

// notInstrumented is the reason for skipping a scenario that needs to delay goroutines.
const notInstrumented = "goroutines stall only in instrumented code: lab run LAB/SCENARIO -stalls"

// decideSkip returns the reason for skipping sc, or "" if sc can run. If -lab.inject names a fault
// that the suite does not support, decideSkip fails the first test that calls it. Later tests are
// skipped, so that the error appears only once.
func (s *Suite) decideSkip(t *testing.T, sc Scenario) string {
	t.Helper()
	if refusal := s.addedFaultsRefusal(); refusal != "" {
		_, isRepeat := firstPrintingTest.LoadOrStore(refusal, t.Name())
		if !isRepeat && !*flags.list {
			t.Fatal(refusal)
		}
		return refusal
	}
	if sc.Skip != "" {
		return sc.Skip
	}
	if sc.cannotStall() {
		return notInstrumented
	}

	reason := sc.addedFaultsSkipReason()
	if reason != "" {
		thisInvocation.skippedScenarios.Add(1)
	}
	return reason
}

// runAndReportSeeds runs the seeds of sc, and reports their results to t.
func (s *Suite) runAndReportSeeds(t *testing.T, sc Scenario, faults fault.Schedule) {
	t.Helper()
	testHasFailed := watchForFailure(t)
	results := s.runSeeds(t, sc, faults)

	// No result has been reported yet. If t has failed, the scenario has probably used t directly,
	// so print advice against that. There are two exceptions: a failure report may already contain
	// the advice, and in a scenario that looks for data races, the race detector may have failed
	// t.
	reportHasAdvice := slices.ContainsFunc(results, func(res *result) bool {
		return res.Check == sim.CheckUsesWorld.Name
	})
	if testHasFailed() && !reportHasAdvice && sc.Stalls != sim.FreeRun {
		printSharedTAdvice(t)
	}
	s.reportResults(t, sc, results)
}

// runSeeds runs the seeds of sc that the flags and the test tier (quick or long) select. If too
// little happened in those runs for a verdict, it runs the scenario's other seeds, one at a time,
// until a verdict is possible. A later repetition of -count runs new seeds instead. faults, if not
// nil, replaces the scenario's faults.
func (s *Suite) runSeeds(t *testing.T, sc Scenario, faults fault.Schedule) []*result {
	repetition := repetitionOf(t.Name())
	if userChoseSeeds() {
		return s.runTrials(t, sc, faults, s.chosenTrials(t, sc, repetition))
	}
	selected, spare := s.selectTrials(t, sc)
	if repetition > 0 {
		return s.runTrials(t, sc, faults, listTrials(newTrials(t, repetition, selected, spare)...))
	}

	results := s.runTrials(t, sc, faults, listTrials(selected...))
	for _, next := range spare {
		if !needsMoreSeeds(sc, results) {
			break
		}
		results = append(results, s.runTrials(t, sc, faults, listTrials(next))...)
	}
	return results
}
