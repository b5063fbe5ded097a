package view

import (
	"slices"

	"6.824/labrpc/labtest/internal/fields"
	"6.824/labrpc/labtest/trace"
)

// The web page of a long run draws only the events from index Diagram.First on. To reconstruct the
// state of the nodes at that point, the page also needs some earlier events. This file selects
// those context events.

// maxContextEvents is a soft limit on the number of context events. It is half of the default
// limit on drawn events.
const maxContextEvents = MostEvents / 2

// shardOwnersText is the Text of the annotations (events of the kind trace.Shown) that record
// which group owns each shard.
const shardOwnersText = "owners"

// An eventSeries identifies the events of one type at one node.
type eventSeries struct {
	node      string
	eventType string // the event's Kind or, for an annotation, its Text
}

// contextEvents returns the indexes of the context events, in ascending order.
//
// Recent events have priority. Beyond maxContextEvents, the result includes only the latest event
// of each series, and all changes of shard ownership.
func (d *Diagram) contextEvents() []int {
	var indexes []int
	fieldUpdatesByNode := map[string]int{}
	seen := map[eventSeries]bool{}
	for i := d.First - 1; i >= 0; i-- {
		e := &d.Events[i]
		isFieldUpdate := e.Kind == trace.Shown && e.Text == trace.Fields
		if isFieldUpdate {
			// A field update lists the struct fields of a server that changed. One in every
			// FullEvery updates lists all fields, so the latest FullEvery updates are enough.
			fieldUpdatesByNode[e.Node]++
			if fieldUpdatesByNode[e.Node] > fields.FullEvery {
				continue
			}
		} else if !affectsState(e) {
			continue
		}

		series := eventSeries{node: e.Node, eventType: e.Kind}
		if e.Kind == trace.Shown {
			series.eventType = e.Text
		}
		isEssential := !seen[series] || e.Text == shardOwnersText
		if isEssential || len(indexes) < maxContextEvents {
			indexes = append(indexes, i)
			seen[series] = true
		}
	}
	slices.Reverse(indexes)
	return indexes
}

// affectsState reports whether e, which is not a field update, changes the state that the page
// shows for a node or client.
func affectsState(e *trace.Event) bool {
	switch e.Kind {
	case trace.KindReturn, trace.KindStart, trace.KindCrash, trace.KindRestart:
		return true
	}
	// Inside is true for output of the code under test, such as a printed line. The Sampled
	// annotation tells the page that later field updates are incomplete.
	isStateReport := len(e.State) > 0 && !e.Inside()
	return isStateReport || e.Text == trace.Sampled
}
