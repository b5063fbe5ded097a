package runner

import (
	"cmp"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/testbin"
)

// Sums are the totals over a set of seeds of one job.
type Sums struct {
	Done     int              `json:"done"` // seeds that ended, including failed ones
	Failed   int              `json:"failed,omitempty"`
	Untried  int              `json:"untried,omitempty"` // passed, but tested too little
	Why      string           `json:"why,omitempty"`     // why the first of these did
	First    *Failure         `json:"first,omitempty"`   // see precedes
	Others   []*Failure       `json:"others,omitempty"`  // the first with each other symptom
	Virtual  time.Duration    `json:"virtual_ns"`
	Wall     time.Duration    `json:"wall_ns"` // summed over processes of one core each
	CPU      time.Duration    `json:"-"`       // processor time of these processes
	Late     bool             `json:"-"`       // a failure has the class [Late]
	Messages int64            `json:"messages"`
	Lost     int64            `json:"lost"`           // messages
	Faults   int64            `json:"faults"`         // messages, writes and processes hit
	Hits     map[string]int64 `json:"hits,omitempty"` // the same per kind of fault
	Happened map[string]int64 `json:"happened"`       // the scenario's counters
	// minimum totals of some counters over all seeds; below them the scenario is vacuous
	Overall map[string]int64 `json:"overall,omitempty"`

	// Told is the number of seeds that have told which of [testbin.Binary.Blocks] they have run,
	// and Ran has the number of these seeds for each block. Neither is stored.
	Told int         `json:"-"`
	Ran  map[int]int `json:"-"`
}

func newSums() Sums {
	return Sums{Hits: map[string]int64{}, Happened: map[string]int64{},
		Overall: map[string]int64{}, Ran: map[int]int{}}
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
		f := FailureOf(r)
		f.Excused = r.Counters[contract.BeyondCourse] > 0
		one.fail(job, *f)
	}
	s.Add(one)
	if r.Ran != nil {
		s.Told++
	}
	for _, block := range r.Ran {
		s.Ran[block]++
	}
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
	for _, f := range o.Failures() {
		own := *f
		own.Excused = f.Excused || o.Counted() == 0 // earlier releases stored only the count
		s.addFailure(&own)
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
	s.Told += o.Told
	addTo(s.Ran, o.Ran)
	addTo(s.Hits, o.Hits)
	addTo(s.Happened, o.Happened)
	for name, n := range o.Overall {
		s.Overall[name] = max(s.Overall[name], n)
	}
}

// Counted returns the number of failures without those that the course's version of the scenario
// would not notice.
func (s *Sums) Counted() int { return s.Failed - int(s.Happened[contract.BeyondCourse]) }

// Failures returns the first failure with each symptom, in the order of [Failure.precedes].
func (s *Sums) Failures() []*Failure {
	if s.First == nil {
		return nil
	}
	return append([]*Failure{s.First}, s.Others...)
}

// mostSymptoms is the number of failures that the sums of one job keep.
const mostSymptoms = 64

// addFailure keeps a failure, or counts it if one with its symptom precedes it. It changes none of
// those that it has, since a [Snapshot] may share them.
func (s *Sums) addFailure(f *Failure) {
	all := s.Failures()
	symptom := f.Symptom()
	if i := slices.IndexFunc(all, func(o *Failure) bool { return o.Symptom() == symptom }); i < 0 {
		all = append(all, f)
	} else {
		both := *slices.MinFunc([]*Failure{all[i], f}, (*Failure).precedes)
		both.Alike = all[i].Alike + f.Alike + 1
		all[i] = &both
	}
	slices.SortFunc(all, (*Failure).precedes)
	s.First, s.Others = all[0], nil
	s.Others = append(s.Others, all[1:min(mostSymptoms, len(all))]...)
}

// precedes orders the failures of one job: those that the course would notice come first, then
// those with a usual cluster, and then the lower seeds. A time limit comes after any verdict.
func (f *Failure) precedes(o *Failure) int {
	return cmp.Or(asInt(f.Excused)-asInt(o.Excused),
		asInt(f.Class == Late)-asInt(o.Class == Late),
		asInt(f.UnusualSize)-asInt(o.UnusualSize),
		cmp.Compare(f.Seed, o.Seed))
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

func addTo[K comparable, N int | int64](sums, more map[K]N) {
	for name, n := range more {
		sums[name] += n
	}
}

// Part is a finished range of a job's seeds: Done seeds, beginning with From.
type Part struct {
	From int64 `json:"from"`
	Sums
}
