package labtest

import (
	"slices"
	"testing"
	"time"
)

// Bench runs one seed after another of a scenario, b.N in all, and reports how many virtual
// seconds and events it simulates per second.
func (s *Suite) Bench(b *testing.B, scenario string) {
	b.Helper()
	sc := s.benched(b, scenario)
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

// BenchRecording runs one seed after another of a scenario, with and without a trace, and reports
// the overhead of the trace in per cent.
func (s *Suite) BenchRecording(b *testing.B, scenario string) {
	b.Helper()
	sc := s.benched(b, scenario)
	dir := b.TempDir()
	var took [2]time.Duration
	for seed := int64(1); b.Loop(); seed++ {
		for i, traceDir := range []string{"", dir} {
			start := time.Now()
			s.benchSeed(b, sc, seed, traceDir)
			took[i] += time.Since(start)
		}
	}
	b.ReportMetric(100*(took[1].Seconds()/took[0].Seconds()-1), "%recording")
}

// benched returns the scenario of that name.
func (s *Suite) benched(b *testing.B, scenario string) Scenario {
	b.Helper()
	i := slices.IndexFunc(s.Scenarios, func(sc Scenario) bool { return sc.Name == scenario })
	if i < 0 {
		b.Fatalf("suite %s has no scenario %s", s.Name, scenario)
	}
	sc := s.Scenarios[i]
	if sc.Skip != "" {
		b.Skip(sc.Skip)
	}
	if sc.Limit == 0 {
		sc.Limit = defaultLimit
	}
	return sc
}

func (s *Suite) benchSeed(b *testing.B, sc Scenario, seed int64, traceDir string) *result {
	b.Helper()
	// a bubble needs a T, but does not use it
	r := &runner{t: new(testing.T), suite: s, sc: sc, seed: seed}
	res := r.once(traceDir, nil)
	if res.violation != nil || res.run.Frozen != "" {
		b.Fatalf("seed %d failed; to see how: %s", seed, res.Repro)
	}
	return res
}
