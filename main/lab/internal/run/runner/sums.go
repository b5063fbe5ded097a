package runner

import (
	"cmp"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/testbin"
)

// Sums holds the totals over some seeds of one job. Result files store it as JSON.
type Sums struct {
	// Done is the number of seeds that finished, whether they passed or failed.
	Done int `json:"done"`
	// Failed is the number of seeds that failed.
	Failed int `json:"failed,omitempty"`
	// Untried is the number of seeds that passed without reaching the situation to be tested.
	Untried int `json:"untried,omitempty"`
	// Why describes what did not happen in the first of those seeds.
	Why string `json:"why,omitempty"`

	// First is the failure that comes first by [compareFailures], or nil.
	First *Failure `json:"first,omitempty"`
	// Others holds one failure for each further [Symptom], in the same order.
	Others []*Failure `json:"others,omitempty"`

	Virtual time.Duration `json:"virtual_ns"` // simulated time
	Wall    time.Duration `json:"wall_ns"`    // wall time, summed over single-core processes
	CPU     time.Duration `json:"-"`          // CPU time of those processes
	Late    bool          `json:"-"`          // whether the job exceeded [Options.Limit]

	// Messages is the number of requests and replies that were sent.
	Messages int64 `json:"messages"`
	// Lost is the number of messages that the simulated network dropped.
	Lost int64 `json:"lost"`
	// Faults is the number of messages, writes and processes that injected faults affected.
	Faults int64 `json:"faults"`
	// Hits breaks Faults down by the kind of fault.
	Hits map[string]int64 `json:"hits,omitempty"`
	// Happened holds the scenario's event counters, such as the number of elections.
	Happened map[string]int64 `json:"happened"`
	// Overall holds the totals that some counters must reach for the scenario to be meaningful.
	Overall map[string]int64 `json:"overall,omitempty"`

	// Told is the number of seeds that reported their code coverage.
	Told int `json:"-"`
	// Ran maps each block of [testbin.Binary.Blocks] to the number of seeds that executed it.
	Ran map[int]int `json:"-"`
}

// newSums returns empty sums whose maps are ready for use.
func newSums() Sums {
	return Sums{
		Hits:     map[string]int64{},
		Happened: map[string]int64{},
		Overall:  map[string]int64{},
		Ran:      map[int]int{},
	}
}

// addResult adds the result of one seed of job.
func (s *Sums) addResult(job Job, result testbin.Result) {
	seed := newSums()
	seed.Add(Sums{
		Done:     1,
		Why:      result.Untried,
		Virtual:  result.Virtual(),
		Messages: result.Messages(),
		Lost:     result.Lost(),
		Faults:   result.Hits(),
		Hits:     result.Faults,
		Happened: result.Counters,
		Overall:  result.Overall,
	})
	if result.Untried != "" {
		seed.Untried = 1
	}
	if !result.OK {
		failure := FailureOf(result)
		failure.Excused = result.Counters[contract.BeyondCourse] > 0
		seed.addFailure(job, *failure)
	}
	s.Add(seed)

	if result.Ran != nil {
		s.Told++
	}
	for _, block := range result.Ran {
		s.Ran[block]++
	}
}

// addAbortedSeed adds a seed that has no result, because its process died or was ended.
func (s *Sums) addAbortedSeed(job Job, failure Failure) {
	s.Done++
	s.addFailure(job, failure)
}

// addFailure adds the failure of a seed that is already counted in Done.
func (s *Sums) addFailure(job Job, failure Failure) {
	failure.Command = job.Binary.Command(job.Scenario.Test, failure.Seed)
	s.Add(Sums{Failed: 1, First: &failure})
}

// Add adds the sums over other seeds of the same job.
func (s *Sums) Add(other Sums) {
	for _, original := range other.Failures() {
		failure := *original
		if other.Counted() == 0 { // Earlier releases stored only a counter, not this flag.
			failure.Excused = true
		}
		s.mergeFailure(&failure)
	}

	s.Done += other.Done
	s.Failed += other.Failed
	s.Untried += other.Untried
	s.Why = cmp.Or(s.Why, other.Why)
	s.Virtual += other.Virtual
	s.Wall += other.Wall
	s.CPU += other.CPU
	s.Late = s.Late || other.Late
	s.Messages += other.Messages
	s.Lost += other.Lost
	s.Faults += other.Faults
	s.Told += other.Told

	addCounts(s.Ran, other.Ran)
	addCounts(s.Hits, other.Hits)
	addCounts(s.Happened, other.Happened)
	for name, minimum := range other.Overall {
		s.Overall[name] = max(s.Overall[name], minimum)
	}
}

// addCounts adds each value in counts to the value with the same key in totals.
func addCounts[K comparable, N int | int64](totals, counts map[K]N) {
	for key, n := range counts {
		totals[key] += n
	}
}

// Counted returns the number of failed seeds, except those that the MIT course's version of the
// same test would have passed.
func (s *Sums) Counted() int {
	return s.Failed - int(s.Happened[contract.BeyondCourse])
}

// Idle reports whether no passing seed has tested anything, because the situation that the scenario
// is about never arose.
func (s *Sums) Idle() bool {
	for name, minimum := range s.Overall {
		if minimum > 0 && s.Happened[name] == 0 {
			return true
		}
	}
	return s.Counted()+s.Untried == s.Done
}

// Failures returns one failure for each symptom, ordered by [compareFailures].
func (s *Sums) Failures() []*Failure {
	if s.First == nil {
		return nil
	}
	return append([]*Failure{s.First}, s.Others...)
}

// maxSymptoms limits the number of failures that are kept for one job.
const maxSymptoms = 64

// mergeFailure adds failure to those that are kept. Of two failures with the same symptom, it keeps
// the first by [compareFailures] and counts the other. It never modifies a kept failure, because a
// [Snapshot] may share it.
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
		merged.Alike = kept[i].Alike + failure.Alike + 1
		kept[i] = &merged
	}

	slices.SortFunc(kept, compareFailures)
	s.First = kept[0]
	s.Others = nil
	if len(kept) > 1 {
		s.Others = kept[1:min(maxSymptoms, len(kept))]
	}
}

// compareFailures orders the failures of one job. It prefers, in this order, a failure that the
// course would detect, one that is not a timeout, one with a usual cluster size, and a lower seed.
func compareFailures(a, b *Failure) int {
	return cmp.Or(
		cmp.Compare(lastIf(a.Excused), lastIf(b.Excused)),
		cmp.Compare(lastIf(a.Class == Late), lastIf(b.Class == Late)),
		cmp.Compare(lastIf(a.UnusualSize), lastIf(b.UnusualSize)),
		cmp.Compare(a.Seed, b.Seed),
	)
}
