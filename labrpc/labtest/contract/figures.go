package contract

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"time"
)

// Figures say how the system has fared in runs with added faults, so that two settings can be
// compared. All times are virtual. The zero value stands for no run.
type Figures struct {
	// Runs is the number of runs, without those of a sweep.
	Runs int `json:"runs,omitempty"`
	// Answers is the label of the number of answers, such as "operations answered". It is empty if
	// no operation was seen. The next three fields are then unset.
	Answers string `json:"answers,omitempty"`
	// Latencies counts the answered operations by their latency, rounded to two digits.
	Latencies map[time.Duration]int64 `json:"latencies_ns,omitempty"`
	// Unanswered is the number of operations that never got an answer.
	Unanswered int64 `json:"unanswered,omitempty"`
	// Silence is the longest time in which an operation was waiting and none was answered.
	Silence time.Duration `json:"silence_ns,omitempty"`
	// Own holds the lab's own counts by name, such as "elections". It lacks those that could not
	// be seen in the code under test.
	Own map[string]int64 `json:"own,omitempty"`
	// Peaks holds the lab's own figures of which the greatest counts, such as "deepest reorg".
	Peaks map[string]int64 `json:"peaks,omitempty"`

	// Sweep has the runs of a sweep, each by itself. They are not in the fields above.
	Sweep []Sample `json:"sweep,omitempty"`
}

// A Sample has the figures of one run of a sweep. Its times are rounded to two digits.
type Sample struct {
	Point int    `json:"point"` // the position of Value among the values of the sweep, from 0
	Value string `json:"value"`

	Answers    string           `json:"answers,omitempty"` // as in [Figures]
	Answered   int64            `json:"answered"`
	Unanswered int64            `json:"unanswered,omitempty"`
	Lasted     time.Duration    `json:"lasted_ns"` // the whole run; not rounded
	Median     time.Duration    `json:"median_ns"`
	Worst      time.Duration    `json:"worst_ns"`
	Silence    time.Duration    `json:"silence_ns"`
	Own        map[string]int64 `json:"own,omitempty"` // with the peaks
}

// Sample sums up the figures of one run, which had the given value of a sweep.
func (f Figures) Sample(point int, value string) Sample {
	s := Sample{Point: point, Value: value, Answers: f.Answers, Silence: twoDigits(f.Silence),
		Unanswered: f.Unanswered, Own: addCounts(maps.Clone(f.Own), f.Peaks)}
	for _, n := range f.Latencies {
		s.Answered += n
	}
	s.Median, s.Worst = f.nthLatency((s.Answered+1)/2), f.nthLatency(s.Answered)
	return s
}

// AddLatency counts an answered operation.
func (f *Figures) AddLatency(latency time.Duration) {
	f.Latencies = addCounts(f.Latencies, map[time.Duration]int64{twoDigits(latency): 1})
}

// RaisePeak makes the named one of f.Peaks at least n.
func (f *Figures) RaisePeak(name string, n int64) {
	if f.Peaks == nil {
		f.Peaks = map[string]int64{}
	}
	f.Peaks[name] = max(f.Peaks[name], n)
}

// Add adds the figures of other runs of the same suite.
func (f *Figures) Add(other Figures) {
	if other.Answers != "" {
		f.Answers = other.Answers
	}
	f.Latencies = addCounts(f.Latencies, other.Latencies)
	f.Runs += other.Runs
	f.Unanswered += other.Unanswered
	f.Silence = max(f.Silence, other.Silence)
	f.Own = addCounts(f.Own, other.Own)
	for name, n := range other.Peaks {
		f.RaisePeak(name, n)
	}
	f.Sweep = append(f.Sweep, other.Sweep...)
}

// Add adds the numbers of another run of the same seed, with another value of a sweep.
func (r *Result) Add(other *Result) {
	r.Counters = addCounts(r.Counters, other.Counters)
	r.Faults = addCounts(r.Faults, other.Faults)
	r.Struck = addCounts(r.Struck, other.Struck)
	r.Figures.Add(other.Figures)
	r.Digest = fmt.Sprintf("%.16x", sha256.Sum256([]byte(r.Digest+other.Digest)))
	r.VirtualNS += other.VirtualNS
	r.WallNS += other.WallNS
	r.Events += other.Events
}

// addCounts adds counts to totals, which may be nil, and returns the result.
func addCounts[K comparable](totals, counts map[K]int64) map[K]int64 {
	for key, n := range counts {
		if totals == nil {
			totals = map[K]int64{}
		}
		totals[key] += n
	}
	return totals
}

// Line returns the figures after the name of their suite, in up to three lines. It returns an
// empty message if there are none.
func (f Figures) Line(suite string) Message {
	var rest []Message
	if f.Answers != "" {
		rest = append(rest, Say("longest time without an answer %v", twoDigits(f.Silence)))
	}
	rest = append(rest, describeNumbers(f.Own))
	figures := Join(";\n  ", f.describeAnswers(), Join(", ", rest...), describeNumbers(f.Peaks))
	if figures.IsZero() {
		return Message{}
	}
	if f.Runs > 1 {
		return Say("%s, %d runs together: %s", suite, f.Runs, figures)
	}
	return Say("%s: %s", suite, figures)
}

// describeNumbers lists the lab's own figures.
func describeNumbers(byName map[string]int64) Message {
	var list []Message
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		list = append(list, Say("%s %d", Term(name), byName[name]))
	}
	return Join(", ", list...)
}

// describeAnswers says how many operations were answered, and how fast.
func (f Figures) describeAnswers() Message {
	if f.Answers == "" {
		return Message{}
	}
	all := f.Sample(0, "")
	parts := []Message{Say("%s %d", Term(f.Answers), all.Answered)}
	if f.Unanswered > 0 {
		parts = append(parts, Say("unanswered %d", f.Unanswered))
	}
	if all.Answered > 0 {
		parts = append(parts, Say("median latency %v, worst %v", all.Median, all.Worst))
	}
	return Join(", ", parts...)
}

// nthLatency returns the latency of the n-th fastest operation, counting from 1.
func (f Figures) nthLatency(n int64) time.Duration {
	for _, latency := range slices.Sorted(maps.Keys(f.Latencies)) {
		n -= f.Latencies[latency]
		if n <= 0 {
			return latency
		}
	}
	return 0
}

// twoDigits rounds d to two significant digits.
func twoDigits(d time.Duration) time.Duration {
	unit := time.Nanosecond
	for d/unit >= 100 {
		unit *= 10
	}
	return d.Round(unit)
}
