package view

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/trace"
)

// A lane is the part of a diagram that shows the events of one node or client. This file finds the
// lanes, sorts them, and assigns each event to a lane.

// findLanes sets d.Lanes to the sorted names of all nodes and clients, and d.Lane to the lane in
// which each event is drawn.
func (d *Diagram) findLanes() {
	seen := map[string]bool{}
	for i := range d.Events {
		e := &d.Events[i]
		for _, name := range []string{laneName(e.Node), laneName(e.To)} {
			if name != "" && !seen[name] {
				seen[name] = true
				d.Lanes = append(d.Lanes, name)
			}
		}
	}
	slices.SortFunc(d.Lanes, compareLanes)

	indexByName := map[string]int{}
	for i, name := range d.Lanes {
		indexByName[name] = i
	}
	d.Lane = make([]int, len(d.Events))
	for i := range d.Events {
		d.Lane[i] = eventLane(&d.Events[i], indexByName)
	}
}

// eventLane returns the index of the lane in which e happens, or Nowhere.
func eventLane(e *trace.Event, indexByName map[string]int) int {
	switch e.Kind {
	case trace.KindDropped, trace.KindReplyDropped: // These happen in the network.
		return Nowhere
	case trace.KindDelivered, trace.KindReplied: // These happen at the callee.
		return indexByName[laneName(e.To)]
	}
	if index, ok := indexByName[laneName(e.Node)]; ok {
		return index
	}
	return Nowhere
}

// laneName returns the name of the lane for a node or one of its components. For example, both
// "raft/0" and "raft/0 disk" belong to the lane "raft/0".
func laneName(node string) string {
	name, _, _ := strings.Cut(node, " ")
	return name
}

// laneIndex returns the index of node's lane, or Nowhere.
func (d *Diagram) laneIndex(node string) int { return slices.Index(d.Lanes, laneName(node)) }

// compareLanes orders nodes before clients, and otherwise uses natural order.
func compareLanes(a, b string) int {
	aIsClient := strings.HasPrefix(a, "client")
	bIsClient := strings.HasPrefix(b, "client")
	switch {
	case aIsClient == bIsClient:
		return compareNatural(a, b)
	case aIsClient:
		return 1
	default:
		return -1
	}
}

// compareNatural compares strings so that embedded numbers sort by value: raft/2 before raft/10.
func compareNatural(a, b string) int {
	for a != "" && b != "" {
		chunkA, restA := cutChunk(a)
		chunkB, restB := cutChunk(b)
		numberA, errA := strconv.Atoi(chunkA)
		numberB, errB := strconv.Atoi(chunkB)
		if errA == nil && errB == nil && numberA != numberB {
			return cmp.Compare(numberA, numberB)
		}
		if chunkA != chunkB {
			return strings.Compare(chunkA, chunkB)
		}
		a, b = restA, restB
	}
	return cmp.Compare(len(a), len(b))
}

// cutChunk splits the nonempty string s after its leading run of digits or of non-digits.
func cutChunk(s string) (chunk, rest string) {
	isDigit := func(c byte) bool { return c >= '0' && c <= '9' }
	i := 1
	for i < len(s) && isDigit(s[i]) == isDigit(s[0]) {
		i++
	}
	return s[:i], s[i:]
}
