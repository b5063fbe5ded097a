// Package tracediff compares two traces of one seed: from two implementations, or from one before
// and after a change.
package tracediff

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/trace"
)

// Row is a pair of corresponding events. One of them may be nil.
type Row struct{ A, B *trace.Event }

// Divergence is the first difference between two traces at a level.
type Divergence struct {
	Lane   string // node or client; "" if the level compares all of them together
	Index  int    // number of equal events in the lane
	At     time.Duration
	Common []Row // the last equal events
	After  []Row // the events from the first difference on
	Fields []Field
}

// Field is a difference between the two events at a divergence.
type Field struct{ Name, A, B string }

// Diff returns the first difference between two traces at a level, with some events of context, or
// nil if there is none.
func Diff(a, b *trace.Trace, level Level, context int) *Divergence {
	lanesA := level.lanes(a)
	lanesB := level.lanes(b)
	var first *Divergence
	for _, name := range keysOf(lanesA, lanesB) {
		p := diffLane(lanesA[name], lanesB[name], level, context)
		if p != nil && (first == nil || p.At < first.At) {
			p.Lane = name
			first = p
		}
	}
	return first
}

// keysOf returns the keys of two maps, sorted.
func keysOf[V any](a, b map[string]V) []string {
	both := maps.Clone(a)
	maps.Copy(both, b)
	return slices.Sorted(maps.Keys(both))
}

// diffLane returns the first difference between two lanes.
func diffLane(a, b []trace.Event, level Level, context int) *Divergence {
	n := 0
	for n < len(a) && n < len(b) && level.same(a[n], b[n]) {
		n++
	}
	if n == len(a) && n == len(b) {
		return nil
	}
	p := &Divergence{Index: n}
	for i := max(0, n-context); i < n; i++ {
		p.Common = append(p.Common, Row{&a[i], &b[i]})
	}
	a = a[n:min(len(a), n+context)]
	b = b[n:min(len(b), n+context)]
	switch {
	case len(a) == 0:
		p.At = b[0].At
	case len(b) == 0:
		p.At = a[0].At
	default:
		p.At = min(a[0].At, b[0].At)
		p.Fields = fields(a[0], b[0])
	}
	p.After = align(a, b)
	return p
}

// align pairs equal events by their longest common subsequence. It ignores times, because one late
// event would otherwise make all later ones differ.
func align(a, b []trace.Event) []Row {
	length := make([][]int, len(a)+1) // of what a[i:] and b[j:] have in common
	for i := range length {
		length[i] = make([]int, len(b)+1)
	}
	for i := len(a) - 1; i >= 0; i-- {
		for j := len(b) - 1; j >= 0; j-- {
			length[i][j] = max(length[i+1][j], length[i][j+1])
			if sameApartFromTime(a[i], b[j]) {
				length[i][j] = length[i+1][j+1] + 1
			}
		}
	}
	var rows []Row
	i, j := 0, 0
	for i < len(a) || j < len(b) {
		switch {
		case i < len(a) && j < len(b) && (sameApartFromTime(a[i], b[j]) ||
			length[i+1][j+1] == length[i][j]): // they match, or neither has a counterpart
			rows = append(rows, Row{&a[i], &b[j]})
			i = i + 1
			j = j + 1
		case j == len(b) || (i < len(a) && length[i+1][j] >= length[i][j+1]):
			rows = append(rows, Row{A: &a[i]})
			i++
		default:
			rows = append(rows, Row{B: &b[j]})
			j++
		}
	}
	return rows
}

// fields returns the differences between two events of the same kind and node, with one field for
// each part of a reported state. It returns nil for other events.
func fields(a, b trace.Event) []Field {
	if a.Kind != b.Kind || a.Node != b.Node || a.To != b.To || a.Method != b.Method {
		return nil
	}
	partsA := parts(a)
	partsB := parts(b)
	var differ []Field
	for _, name := range keysOf(partsA, partsB) {
		if x, y := partsA[name], partsB[name]; x != y {
			differ = append(differ, Field{name, x, y})
		}
	}
	return differ
}

func parts(e trace.Event) map[string]string {
	p := map[string]string{
		"time": e.At.String(), "call": fmt.Sprint(e.N), "copy": fmt.Sprint(e.Copy),
		"bytes":       fmt.Sprint(e.Bytes),
		"fingerprint": fmt.Sprintf("%x", e.Sum), "text": trace.Printable(e.Text),
	}
	var state map[string]json.RawMessage
	if bytes.HasPrefix(e.State, []byte("{")) && json.Unmarshal(e.State, &state) == nil {
		for name, value := range state {
			p["state "+name] = trace.Printable(string(value))
		}
	} else {
		p["state"] = trace.Printable(string(e.State))
	}
	return p
}

// Mark returns the row's symbol: blank for equal events, ~ for different times, | for different
// events, < and > for an event on one side only.
func (r Row) Mark() string {
	switch {
	case r.B == nil:
		return "<"
	case r.A == nil:
		return ">"
	case !sameApartFromTime(*r.A, *r.B):
		return "|"
	case r.A.At != r.B.At:
		return "~"
	}
	return " "
}

// Mismatch explains why two traces are not of the same scenario and seed; "" if they are.
func Mismatch(a, b *trace.Trace) string {
	x, y := a.Header, b.Header
	var facts []string
	if x.Suite != y.Suite || x.Scenario != y.Scenario {
		facts = append(facts, fmt.Sprintf("the scenarios differ: %s/%s and %s/%s", x.Suite,
			x.Scenario, y.Suite, y.Scenario))
	}
	if x.Seed != y.Seed {
		facts = append(facts, fmt.Sprintf("the seeds differ: %d and %d", x.Seed, y.Seed))
	}
	return strings.Join(facts, "; ")
}

// OneSided reports whether one trace ends at the divergence.
func (p *Divergence) OneSided() bool {
	noA := !slices.ContainsFunc(p.After, func(r Row) bool { return r.A != nil })
	noB := !slices.ContainsFunc(p.After, func(r Row) bool { return r.B != nil })
	return noA || noB
}
