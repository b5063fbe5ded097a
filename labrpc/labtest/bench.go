package labtest

import (
	"testing"
	"time"
)

// Bench benchmarks the named scenario, with a new seed in each iteration. It reports how many
// virtual seconds and how many events are simulated per second.
func (s *Suite) Bench(b *testing.B, scenario string) {
	b.Helper()
	sc := s.scenarioToBench(b, scenario)
	b.ReportAllocs()
	var virtual time.Duration
	var events int
	for seed := int64(1); b.Loop(); seed++ {
		res := s.benchSeed(b, sc, seed, "")
		virtual += time.Duration(res.VirtualNS)
		events += res.Events
	}
	b.ReportMetric(virtual.Seconds()/b.Elapsed().Seconds(), "virtual-s/s")
	b.ReportMetric(float64(events)/b.Elapsed().Seconds(), "events/s")
}

// BenchRecording runs each seed of the named scenario with and without a trace file, and reports
// the overhead of tracing in percent.
func (s *Suite) BenchRecording(b *testing.B, scenario string) {
	b.Helper()
	sc := s.scenarioToBench(b, scenario)
	dir := b.TempDir()
	timeRun := func(seed int64, traceDir string) time.Duration {
		start := time.Now()
		s.benchSeed(b, sc, seed, traceDir)
		return time.Since(start)
	}

	var untraced, traced time.Duration
	for seed := int64(1); b.Loop(); seed++ {
		untraced += timeRun(seed, "")
		traced += timeRun(seed, dir)
	}
	b.ReportMetric(100*(traced.Seconds()/untraced.Seconds()-1), "%recording")
}

// scenarioToBench returns the named scenario. It fails b if the suite has no such scenario, and
// skips b if the scenario can't run.
func (s *Suite) scenarioToBench(b *testing.B, name string) Scenario {
	b.Helper()
	i := s.indexOf(name)
	if i < 0 {
		b.Fatalf("suite %s has no scenario %s", s.Name, name)
	}
	sc := s.Scenarios[i]
	if sc.Skip != "" {
		b.Skip(sc.Skip)
	}
	return sc.withDefaultLimit()
}

// benchSeed runs one seed, which must pass. It writes a trace to traceDir, unless traceDir is
// empty.
func (s *Suite) benchSeed(b *testing.B, sc Scenario, seed int64, traceDir string) *result {
	if !runsTests {
		panic("labtest: this program was built with the tag lab_notests")
	}
	b.Helper()
	// The simulator requires a testing.T for package synctest, but reports nothing to it.
	r := &runner{t: new(testing.T), suite: s, scenario: sc, seed: seed}
	res := r.runOnce(traceDir, nil)
	if !res.endedCleanly() {
		b.Fatalf("seed %d failed; to see how: %s", seed, res.Repro)
	}
	return res
}
