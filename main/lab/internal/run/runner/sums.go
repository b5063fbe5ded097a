package runner

import (
	"cmp"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/testbin"
)

// Sums holds the totals over a set of seeds of one job. Result files store it as JSON.
type Sums struct {
	// Done is the number of seeds that finished, whether they passed or failed.
	Done int `json:"done"`
	// Failed is the number of seeds that failed.
	Failed int `json:"failed,omitempty"`
	// VacuousSeeds is the number of seeds that passed without reaching the situation to be tested.
	VacuousSeeds int `json:"untried,omitempty"`
	// VacuousReason describes what did not happen in the first of those seeds.
	VacuousReason string `json:"why,omitempty"`

	// FirstFailure is the failure that comes first by [compareFailures], or nil.
	FirstFailure *Failure `json:"first,omitempty"`
	// OtherFailures holds one failure for each further [Symptom], in the same order.
	OtherFailures []*Failure `json:"others,omitempty"`

	Virtual  time.Duration `json:"virtual_ns"` // simulated time
	Wall     time.Duration `json:"wall_ns"`    // wall time, summed over single-core processes
	CPU      time.Duration `json:"-"`          // CPU time of those processes
	TimedOut bool          `json:"-"`          // whether the job exceeded [Options.CPULimit]

	// Messages is the number of requests and replies that were sent.
	Messages int64 `json:"messages"`
	// Lost is the number of messages that the simulated network dropped.
	Lost int64 `json:"lost"`
	// Faults is the number of messages, writes and processes that injected faults affected.
	Faults int64 `json:"faults"`
	// FaultsByKind breaks Faults down by the kind of fault.
	FaultsByKind map[string]int64 `json:"hits,omitempty"`
	// Struck is the number of the faults themselves. It is nil in the files of earlier releases.
	Struck *int64 `json:"struck,omitempty"`
	// Figures say how the system has fared under added faults.
	Figures contract.Figures `json:"figures,omitzero"`
	// Counters holds the scenario's event counters, such as the number of elections.
	Counters map[string]int64 `json:"happened"`
	// MinCounters holds the totals that some counters must reach for the scenario to be
	// meaningful.
	MinCounters map[string]int64 `json:"overall,omitempty"`

	// CoverageSeeds is the number of seeds that reported their code coverage.
	CoverageSeeds int `json:"-"`
	// Coverage maps each block of [testbin.Binary.Blocks] to the number of seeds that executed it.
	Coverage map[int]int `json:"-"`
}

// newSums returns empty sums whose maps are ready for use.
func newSums() Sums {
	return Sums{
		FaultsByKind: map[string]int64{},
		Counters:     map[string]int64{},
		MinCounters:  map[string]int64{},
		Coverage:     map[int]int{},
	}
}

// addResult adds the result of one seed of job.
func (s *Sums) addResult(job Job, result testbin.Result) {
	seedSums := newSums()
	seedSums.Add(Sums{
		Done:          1,
		VacuousReason: result.Untried,
		Virtual:       result.Virtual(),
		Messages:      result.Messages(),
		Lost:          result.Lost(),
		Faults:        result.Hits(),
		FaultsByKind:  result.Faults,
		Figures:       result.Figures,
		Counters:      result.Counters,
		MinCounters:   result.Overall,
	})
	seedSums.Struck = new(int64)
	for _, n := range result.Struck {
		*seedSums.Struck += n
	}
	// result.Untried is the reason why the seed was vacuous, if it was.
	if result.Untried != "" {
		seedSums.VacuousSeeds = 1
		if isExcused(job, result) {
			seedSums.Counters[excusedSeeds] = 1
		}
	}
	if !result.OK {
		failure := FailureOf(result)
		failure.PassesCourse = result.Counters[contract.BeyondCourse] > 0
		seedSums.addFailure(job, *failure)
	}
	s.Add(seedSums)

	// result.Ran lists the blocks of code that the seed executed.
	if result.Ran != nil {
		s.CoverageSeeds++
	}
	for _, block := range result.Ran {
		s.Coverage[block]++
	}
}

// addAbortedSeed adds a seed that has no result, because its process crashed or timed out.
func (s *Sums) addAbortedSeed(job Job, failure Failure) {
	s.Done++
	s.addFailure(job, failure)
}

// addFailure adds the failure of a seed that is already counted in Done.
func (s *Sums) addFailure(job Job, failure Failure) {
	failure.Command = job.Binary.ReproCommand(job.Scenario.Test, failure.Seed)
	s.Add(Sums{Failed: 1, FirstFailure: &failure})
}

// Add adds the sums over other seeds of the same job.
func (s *Sums) Add(other Sums) {
	for _, original := range other.Failures() {
		failure := *original
		if other.CountedFailures() == 0 { // Earlier releases did not store PassesCourse.
			failure.PassesCourse = true
		}
		s.mergeFailure(&failure)
	}

	s.Done += other.Done
	s.Failed += other.Failed
	s.VacuousSeeds += other.VacuousSeeds
	s.VacuousReason = cmp.Or(s.VacuousReason, other.VacuousReason)
	s.Virtual += other.Virtual
	s.Wall += other.Wall
	s.CPU += other.CPU
	s.TimedOut = s.TimedOut || other.TimedOut
	s.Messages += other.Messages
	s.Lost += other.Lost
	s.Faults += other.Faults
	if other.Struck != nil {
		s.Struck = new(*cmp.Or(s.Struck, new(int64)) + *other.Struck)
	}
	s.Figures.Add(other.Figures)
	s.CoverageSeeds += other.CoverageSeeds

	addCounts(s.Coverage, other.Coverage)
	addCounts(s.FaultsByKind, other.FaultsByKind)
	addCounts(s.Counters, other.Counters)
	for name, minimum := range other.MinCounters {
		s.MinCounters[name] = max(s.MinCounters[name], minimum)
	}
}

// addCounts adds each value in counts to the value with the same key in totals.
func addCounts[K comparable, N int | int64](totals, counts map[K]N) {
	for key, n := range counts {
		totals[key] += n
	}
}

// CountedFailures returns the number of failed seeds, except those that the MIT course's version
// of the same test would have passed.
func (s *Sums) CountedFailures() int {
	return s.Failed - int(s.Counters[contract.BeyondCourse])
}

// TestedNothing reports whether the situation that the scenario is meant to test never arose:
// either a required counter is zero, or every seed failed or was vacuous.
func (s *Sums) TestedNothing() bool {
	for name, minimum := range s.MinCounters {
		if minimum > 0 && s.Counters[name] == 0 {
			return true
		}
	}
	return s.CountedFailures()+s.VacuousSeeds == s.Done
}

// Failures returns one failure for each symptom, ordered by [compareFailures].
func (s *Sums) Failures() []*Failure {
	if s.FirstFailure == nil {
		return nil
	}
	return append([]*Failure{s.FirstFailure}, s.OtherFailures...)
}

// maxSymptoms limits the number of failures that are kept for one job.
const maxSymptoms = 64

// mergeFailure adds failure to those that are kept. Of two failures with the same symptom, it
// keeps the first by [compareFailures] and counts the other. It never modifies a kept failure,
// because a [Snapshot] may share it.
func (s *Sums) mergeFailure(failure *Failure) {
	kept := s.Failures()
	symptom := failure.Symptom()
	i := slices.IndexFunc(kept, func(other *Failure) bool { return other.Symptom() == symptom })
	if i < 0 {
		kept = append(kept, failure)
	} else {
		merged := *kept[i]
		if compareFailures(failure, kept[i]) < 0 {
			merged = *failure
		}
		merged.Duplicates = kept[i].Duplicates + failure.Duplicates + 1
		kept[i] = &merged
	}

	slices.SortFunc(kept, compareFailures)
	s.FirstFailure = kept[0]
	s.OtherFailures = nil
	if len(kept) > 1 {
		s.OtherFailures = kept[1:min(maxSymptoms, len(kept))]
	}
}

// compareFailures orders the failures of one job. It prefers, in this order, a failure that the
// course would detect, one that is not a timeout, one with a usual cluster size, and a lower seed.
func compareFailures(a, b *Failure) int {
	return cmp.Or(
		cmp.Compare(lastIf(a.PassesCourse), lastIf(b.PassesCourse)),
		cmp.Compare(lastIf(a.Class == Timeout), lastIf(b.Class == Timeout)),
		cmp.Compare(lastIf(a.UnusualSize), lastIf(b.UnusualSize)),
		cmp.Compare(a.Seed, b.Seed),
	)
}
