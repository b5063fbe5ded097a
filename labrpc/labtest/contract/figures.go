package contract

import (
	"maps"
	"slices"
	"time"
)

// Figures say how the system has fared in runs with added faults, so that two settings can be
// compared. All times are virtual. The zero value stands for no run.
type Figures struct {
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
}

// AddLatency counts an answered operation.
func (f *Figures) AddLatency(latency time.Duration) {
	f.Latencies = addCounts(f.Latencies, map[time.Duration]int64{twoDigits(latency): 1})
}

// Add adds the figures of other runs of the same suite.
func (f *Figures) Add(other Figures) {
	if other.Answers != "" {
		f.Answers = other.Answers
	}
	f.Latencies = addCounts(f.Latencies, other.Latencies)
	f.Unanswered += other.Unanswered
	f.Silence = max(f.Silence, other.Silence)
	f.Own = addCounts(f.Own, other.Own)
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

// Line returns the figures after the name of their suite, in up to two lines. It returns an empty
// message if there are none.
func (f Figures) Line(suite string) Message {
	var rest []Message
	if f.Answers != "" {
		rest = append(rest, Say("longest time without an answer %v", twoDigits(f.Silence)))
	}
	for _, name := range slices.Sorted(maps.Keys(f.Own)) {
		rest = append(rest, Say("%s %d", Term(name), f.Own[name]))
	}
	figures := Join(";\n  ", f.describeAnswers(), Join(", ", rest...))
	if figures.IsZero() {
		return Message{}
	}
	return Say("%s: %s", suite, figures)
}

// describeAnswers says how many operations were answered, and how fast.
func (f Figures) describeAnswers() Message {
	if f.Answers == "" {
		return Message{}
	}
	var answered int64
	for _, n := range f.Latencies {
		answered += n
	}
	parts := []Message{Say("%s %d", Term(f.Answers), answered)}
	if f.Unanswered > 0 {
		parts = append(parts, Say("unanswered %d", f.Unanswered))
	}
	if answered > 0 {
		median := f.nthLatency((answered + 1) / 2)
		parts = append(parts, Say("median latency %v, worst %v", median, f.nthLatency(answered)))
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
