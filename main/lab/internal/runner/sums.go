package runner

import (
	"cmp"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/testbin"
)

// Sums are the totals over a set of seeds of one job.
type Sums struct {
	Done     int              `json:"done"` // seeds that ended, including failed ones
	Failed   int              `json:"failed,omitempty"`
	Untried  int              `json:"untried,omitempty"` // passed, but tested too little
	Why      string           `json:"why,omitempty"`     // the first of these tested too little
	First    *Failure         `json:"first,omitempty"`   // see precedes
	Virtual  time.Duration    `json:"virtual_ns"`
	Wall     time.Duration    `json:"wall_ns"` // summed over processes of one core each
	CPU      time.Duration    `json:"-"`       // the part of Wall in which they had the core
	Late     bool             `json:"-"`       // a failure has the class [Late]
	Messages int64            `json:"messages"`
	Lost     int64            `json:"lost"`           // messages
	Faults   int64            `json:"faults"`         // messages, writes and processes hit
	Hits     map[string]int64 `json:"hits,omitempty"` // the same per kind of fault
	Happened map[string]int64 `json:"happened"`       // the scenario's counters
	// the least that some counters must reach over all seeds of the scenario
	Overall map[string]int64 `json:"overall,omitempty"`
}

func newSums() Sums {
	return Sums{Hits: map[string]int64{}, Happened: map[string]int64{},
		Overall: map[string]int64{}}
}

// add adds the result of one seed.
func (s *Sums) add(job Job, r testbin.Result) {
	untried := 0
	if r.Untried != "" {
		untried = 1
	}
	one := newSums()
	one.Add(Sums{
		Done: 1, Untried: untried, Why: r.Untried, Virtual: r.Virtual(), Messages: r.Messages(),
		Lost: r.Lost(), Faults: r.Hits(),
		Hits: r.Faults, Happened: r.Counters, Overall: r.Overall,
	})
	if !r.OK {
		one.fail(job, Failure{Seed: r.Seed, Class: r.Class, Check: r.Check, Text: r.Failure,
			Events: r.Events, Digest: r.Digest})
	}
	s.Add(one)
}

// crash counts a seed in which the process died.
func (s *Sums) crash(job Job, f Failure) {
	s.Done++
	s.fail(job, f)
}

func (s *Sums) fail(job Job, f Failure) {
	f.Command = job.Binary.Command(job.Scenario.Test, f.Seed)
	s.Add(Sums{Failed: 1, First: &f})
}

// Add adds the sums over other seeds of the same job.
func (s *Sums) Add(o Sums) {
	if o.First != nil && (s.First == nil || o.precedes(s)) {
		s.First = o.First
	}
	s.Done += o.Done
	s.Failed += o.Failed
	s.Untried += o.Untried
	s.Why = cmp.Or(s.Why, o.Why)
	s.Virtual += o.Virtual
	s.Wall += o.Wall
	s.CPU += o.CPU
	s.Late = s.Late || o.Late
	s.Messages += o.Messages
	s.Lost += o.Lost
	s.Faults += o.Faults
	addTo(s.Hits, o.Hits)
	addTo(s.Happened, o.Happened)
	for name, n := range o.Overall {
		s.Overall[name] = max(s.Overall[name], n)
	}
}

// Counted returns the number of failures without those that the course's version of the scenario
// would not notice.
func (s *Sums) Counted() int { return s.Failed - int(s.Happened[contract.BeyondCourse]) }

// precedes reports whether the first failure of s is shown rather than that of o: one that the
// course would notice, and then the lower seed.
func (s *Sums) precedes(o *Sums) bool {
	if counts := s.Counted() > 0; counts != (o.Counted() > 0) {
		return counts
	}
	return s.First.Seed < o.First.Seed
}

// Idle reports whether the seeds that passed have tested nothing: what the scenario is about has
// never happened.
func (s *Sums) Idle() bool {
	for name, need := range s.Overall {
		if need > 0 && s.Happened[name] == 0 {
			return true
		}
	}
	return s.Counted()+s.Untried == s.Done
}

func addTo(sums, more map[string]int64) {
	for name, n := range more {
		sums[name] += n
	}
}

// Part is a finished range of a job's seeds: Done seeds, beginning with From.
type Part struct {
	From int64 `json:"from"`
	Sums
}
