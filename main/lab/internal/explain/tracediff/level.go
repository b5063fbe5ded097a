package tracediff

import (
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/trace"
)

// Level selects what to compare.
type Level struct {
	Name, Doc string
	kinds     []string // of events; none means all
	// apart compares each node's and client's events separately and ignores times, because two
	// implementations differ in timing and interleaving.
	apart bool
}

// Levels are the levels, beginning with the most thorough.
var Levels = []Level{
	{Name: "all", Doc: "every event and its time"},
	{Name: "faults", Doc: "faults, crashes and restarts, and their times",
		kinds: []string{trace.KindBegan, trace.KindEnded, trace.KindStart, trace.KindCrash,
			trace.KindRestart, trace.KindPause, trace.KindResume}},
	{Name: "ops", Doc: "each client's operations, without times",
		kinds: []string{trace.KindInvoke, trace.KindReturn}, apart: true},
	{Name: "state", Doc: "the states that each node reported, without times",
		kinds: []string{trace.KindReport, trace.Shown}, apart: true},
}

// LevelNamed returns a level by name.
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

// sees reports whether the level includes an event. None includes fields and printed lines: a new
// field or log statement makes no other history.
func (l Level) sees(e trace.Event) bool {
	return !e.Inside() && (len(l.kinds) == 0 || slices.Contains(l.kinds, e.Kind))
}

// Lacking explains which traces have no events at this level, such as those of an implementation
// that does not report its state; "" if both have some.
func (l Level) Lacking(a, b *trace.Trace) string {
	hasA := slices.ContainsFunc(a.Events, l.sees)
	hasB := slices.ContainsFunc(b.Events, l.sees)
	switch {
	case !hasA && !hasB:
		return "neither has any"
	case !hasB:
		return "only A has any"
	case !hasA:
		return "only B has any"
	}
	return ""
}

// lanes groups the events that the level compares in order.
func (l Level) lanes(t *trace.Trace) map[string][]trace.Event {
	lanes := map[string][]trace.Event{}
	for _, e := range t.Events {
		if !l.sees(e) {
			continue
		}
		lane := ""
		if l.apart {
			lane = e.Node
		}
		lanes[lane] = append(lanes[lane], e)
	}
	return lanes
}

// same reports whether two events are equal at this level. It ignores their numbers, which one
// additional event would shift.
func (l Level) same(a, b trace.Event) bool {
	return (l.apart || a.At == b.At) && sameApartFromTime(a, b)
}

// sameApartFromTime compares everything but number and time.
func sameApartFromTime(a, b trace.Event) bool {
	return a.Kind == b.Kind && a.Node == b.Node && a.To == b.To && a.Method == b.Method &&
		a.N == b.N && a.Copy == b.Copy &&
		a.Bytes == b.Bytes && a.Sum == b.Sum &&
		strings.TrimPrefix(a.Text, trace.Guessed) == strings.TrimPrefix(b.Text, trace.Guessed) &&
		string(a.State) == string(b.State)
}
