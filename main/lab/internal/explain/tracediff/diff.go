// Package tracediff finds the first difference between two traces of the same scenario and seed.
// The traces, called A and B, come from two implementations, or from one implementation before and
// after a change.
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

// A Divergence is the first difference between two traces, with the events around it.
type Divergence struct {
	// Lane is the node or client whose events differ. It is "" if the [Level] compares the events
	// of all nodes as one sequence.
	Lane string

	Index  int           // number of equal events in the lane before the difference
	At     time.Duration // virtual time of the difference
	Common []Row         // the last equal events before the difference
	After  []Row         // the first differing events, and the events that follow them
	Fields []FieldDiff   // the fields that differ in the first pair of unequal events
}

// IsOneSided reports whether one of the traces has no more events at the divergence.
func (d *Divergence) IsOneSided() bool {
	continuesInA := slices.ContainsFunc(d.After, func(r Row) bool { return r.A != nil })
	continuesInB := slices.ContainsFunc(d.After, func(r Row) bool { return r.B != nil })
	return !continuesInA || !continuesInB
}

// A FieldDiff is an event field whose value differs: A and B are its values in the two traces.
type FieldDiff struct{ Name, A, B string }

// Diff returns the earliest difference between two traces at the given level, or nil if there is
// none. The result includes up to contextSize events before and after the difference.
func Diff(a, b *trace.Trace, level Level, contextSize int) *Divergence {
	lanesA := level.splitIntoLanes(a)
	lanesB := level.splitIntoLanes(b)

	var earliest *Divergence
	for _, lane := range unionOfKeys(lanesA, lanesB) {
		divergence := diffLane(lanesA[lane], lanesB[lane], level, contextSize)
		if divergence == nil {
			continue
		}
		divergence.Lane = lane
		if earliest == nil || divergence.At < earliest.At {
			earliest = divergence
		}
	}
	return earliest
}

// diffLane returns the first difference between two sequences of events, or nil.
func diffLane(a, b []trace.Event, level Level, contextSize int) *Divergence {
	common := 0
	for common < min(len(a), len(b)) && level.equal(a[common], b[common]) {
		common++
	}
	if common == len(a) && common == len(b) {
		return nil
	}

	restA := a[common:min(len(a), common+contextSize)]
	restB := b[common:min(len(b), common+contextSize)]
	divergence := &Divergence{Index: common, After: align(restA, restB)}
	for i := max(0, common-contextSize); i < common; i++ {
		divergence.Common = append(divergence.Common, Row{A: &a[i], B: &b[i]})
	}

	switch {
	case len(restA) == 0:
		divergence.At = restB[0].At
	case len(restB) == 0:
		divergence.At = restA[0].At
	default:
		divergence.At = min(restA[0].At, restB[0].At)
		divergence.Fields = diffFields(restA[0], restB[0])
	}
	return divergence
}

// diffFields returns the fields in which two events differ. It returns nil for unrelated events,
// where a comparison field by field would not help.
func diffFields(a, b trace.Event) []FieldDiff {
	if !sameAction(a, b) {
		return nil
	}

	valuesA := fieldValues(a)
	valuesB := fieldValues(b)
	var fields []FieldDiff
	for _, name := range unionOfKeys(valuesA, valuesB) {
		if valuesA[name] != valuesB[name] {
			fields = append(fields, FieldDiff{Name: name, A: valuesA[name], B: valuesB[name]})
		}
	}
	return fields
}

// fieldValues formats the fields of an event, keyed by their display names. If the event carries a
// node's state as a JSON object, each member becomes a field of its own, such as "state term".
func fieldValues(event trace.Event) map[string]string {
	values := map[string]string{
		"time":        event.At.String(),
		"call":        fmt.Sprint(event.N),    // the RPC's number on its link
		"copy":        fmt.Sprint(event.Copy), // nonzero for a duplicate made by the network
		"bytes":       fmt.Sprint(event.Bytes),
		"fingerprint": fmt.Sprintf("%x", event.Sum), // hash of the payload
		"text":        trace.Printable(event.Text),
	}

	var members map[string]json.RawMessage
	err := json.Unmarshal(event.State, &members)
	if err != nil || !bytes.HasPrefix(event.State, []byte("{")) {
		values["state"] = trace.Printable(string(event.State))
		return values
	}
	for name, value := range members {
		values["state "+name] = trace.Printable(string(value))
	}
	return values
}

// unionOfKeys returns the keys that are in a or in b, sorted.
func unionOfKeys[V any](a, b map[string]V) []string {
	union := maps.Clone(a)
	maps.Copy(union, b)
	return slices.Sorted(maps.Keys(union))
}

// Mismatch returns a warning if two traces are not of the same scenario and seed, and otherwise
// "".
func Mismatch(a, b *trace.Trace) string {
	var warnings []string
	if a.Header.Suite != b.Header.Suite || a.Header.Scenario != b.Header.Scenario {
		warnings = append(warnings, fmt.Sprintf("the scenarios differ: %s/%s and %s/%s",
			a.Header.Suite, a.Header.Scenario, b.Header.Suite, b.Header.Scenario))
	}
	if a.Header.Seed != b.Header.Seed {
		warnings = append(warnings, fmt.Sprintf("the seeds differ: %d and %d",
			a.Header.Seed, b.Header.Seed))
	}
	return strings.Join(warnings, "; ")
}
