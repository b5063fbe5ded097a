package tracediff

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/trace"
)

// A Level selects which events of two traces are compared, and how strictly.
type Level struct {
	Name string // value of the -level flag
	Doc  string // description for the user

	// kinds lists the kinds of events to compare. If it is empty, all kinds are compared.
	kinds []string
	// perNode compares the events of each node and client separately, and ignores their times.
	// This suits two different implementations, whose timing and interleaving always differ.
	perNode bool
}

// Levels lists all levels, beginning with the strictest.
var Levels = []Level{
	{
		Name: "all",
		Doc:  "every event and its time",
	},
	{
		Name: "faults",
		Doc:  "faults, crashes and restarts, and their times",
		kinds: []string{
			trace.KindBegan, trace.KindEnded, trace.KindStart, trace.KindCrash,
			trace.KindRestart, trace.KindPause, trace.KindResume,
		},
	},
	{
		Name:    "ops",
		Doc:     "each client's operations, without times",
		kinds:   []string{trace.KindInvoke, trace.KindReturn},
		perNode: true,
	},
	{
		Name:    "state",
		Doc:     "the states that each node reported, without times",
		kinds:   []string{trace.KindReport, trace.Shown},
		perNode: true,
	},
}

// LevelNamed returns the level with the given name.
func LevelNamed(name string) (Level, error) {
	var names []string
	for _, l := range Levels {
		if l.Name == name {
			return l, nil
		}
		names = append(names, l.Name)
	}
	return Level{}, fmt.Errorf("unknown level %q; known: %s", name,
		strings.Join(names, ", "))
}

// DescribeEmpty returns a note such as "only A has any" if either trace has no events at this
// level, as happens when an implementation does not report its state. Otherwise it returns "".
func (l Level) DescribeEmpty(a, b *trace.Trace) string {
	inA := slices.ContainsFunc(a.Events, l.includes)
	inB := slices.ContainsFunc(b.Events, l.includes)
	switch {
	case !inA && !inB:
		return "neither has any"
	case !inB:
		return "only A has any"
	case !inA:
		return "only B has any"
	}
	return ""
}

// includes reports whether the level compares event.
func (l Level) includes(event trace.Event) bool {
	// Skip the events that show a server's internals (its struct fields and log output), because
	// adding a field or a log statement does not change the server's behavior.
	if event.Inside() {
		return false
	}
	return len(l.kinds) == 0 || slices.Contains(l.kinds, event.Kind)
}

// splitIntoLanes returns the level's events as lanes, which are sequences that are compared
// independently. There is either one lane per node, keyed by the node's name, or a single lane
// with the key "".
func (l Level) splitIntoLanes(t *trace.Trace) map[string][]trace.Event {
	lanes := map[string][]trace.Event{}
	for _, event := range t.Events {
		if !l.includes(event) {
			continue
		}
		lane := ""
		if l.perNode {
			lane = event.Node
		}
		lanes[lane] = append(lanes[lane], event)
	}
	return lanes
}

// equal reports whether two events are equal at this level.
func (l Level) equal(a, b trace.Event) bool {
	timesMatch := l.perNode || a.At == b.At
	return timesMatch && equalIgnoringTime(a, b)
}

// equalIgnoringTime reports whether two events are equal except for their times. It also ignores
// their sequence numbers, which a single additional event would shift.
func equalIgnoringTime(a, b trace.Event) bool {
	// N is an RPC's number, Copy distinguishes its duplicates, and Sum is the hash of its payload.
	sameCall := a.N == b.N && a.Copy == b.Copy
	samePayload := a.Bytes == b.Bytes && a.Sum == b.Sum && bytes.Equal(a.State, b.State)

	// Ignore the prefix trace.Guessed, which only marks a state as inferred from a message.
	textA := strings.TrimPrefix(a.Text, trace.Guessed)
	textB := strings.TrimPrefix(b.Text, trace.Guessed)

	return sameAction(a, b) && sameCall && samePayload && textA == textB
}

// sameAction reports whether two events have the same kind, nodes and RPC method.
func sameAction(a, b trace.Event) bool {
	return a.Kind == b.Kind && a.Node == b.Node && a.To == b.To && a.Method == b.Method
}
