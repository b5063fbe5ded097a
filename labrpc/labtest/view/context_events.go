package view

import (
	"slices"

	"6.824/labrpc/labtest/internal/fields"
	"6.824/labrpc/labtest/trace"
)

// maxContextEvents is the number of context events beyond which only essential ones are kept.
const maxContextEvents = MostEvents / 2

// shardOwnersText is the Text of the annotations that record which group owns each shard.
const shardOwnersText = "owners"

// An eventSeries identifies the events of one type at one node.
type eventSeries struct {
	node      string
	eventType string // the event's Kind or, for an annotation, its Text
}

// contextEvents returns the indexes, in ascending order, of the events before d.First that the web
// page needs in order to reconstruct the state of the nodes. The page does not draw these events.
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
			// One in every FullEvery updates lists all fields, which makes older ones redundant.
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
	isStateReport := len(e.State) > 0 && !e.Inside()
	return isStateReport || e.Text == trace.Sampled
}
