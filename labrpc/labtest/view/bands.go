package view

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/trace"
)

// A Band is a shaded period in a diagram, during which a fault was active or a node was stopped. A
// band covers some or all lanes. A lane is the part of the diagram that shows one node or client.
type Band struct {
	From, To time.Duration // virtual time
	Text     string        // description of the fault, or "down" or "paused"
	Lanes    []int         // indexes of the affected lanes; empty for a fault of the whole network
	Down     bool          // whether the band shows a crashed or paused node
}

// findBands sets d.Bands from the events that begin and end faults, crashes and pauses.
func (d *Diagram) findBands() {
	var endOfRun time.Duration
	for i := range d.Events {
		endOfRun = max(endOfRun, d.Events[i].At)
	}
	// begin adds a band and returns its index. The band initially extends to the end of the run,
	// and is shortened if a later event ends it.
	begin := func(band Band) int {
		band.To = endOfRun
		d.Bands = append(d.Bands, band)
		return len(d.Bands) - 1
	}

	// These maps hold the indexes of the bands that have not ended yet.
	faultsByText := map[string][]int{} // oldest first, since identical faults can overlap
	crashByNode := map[string]int{}
	pauseByNode := map[string]int{}

	for i := range d.Events {
		e := &d.Events[i]
		node := laneName(e.Node)
		switch kind, text := normalizeFault(e); kind {
		case trace.KindBegan:
			band := begin(Band{From: e.At, Text: text, Lanes: d.lanesMentionedIn(text)})
			faultsByText[text] = append(faultsByText[text], band)
		case trace.KindEnded:
			if bands := faultsByText[text]; len(bands) > 0 {
				d.Bands[bands[0]].To = e.At
				faultsByText[text] = bands[1:]
			}
		case trace.KindCrash:
			crashByNode[node] = begin(d.outageBand(i, "down"))
		case trace.KindPause:
			pauseByNode[node] = begin(d.outageBand(i, "paused"))
		case trace.KindStart, trace.KindRestart:
			d.endOutage(crashByNode, node, e.At)
		case trace.KindResume:
			d.endOutage(pauseByNode, node, e.At)
		}
	}
}

// outageBand returns a band that starts at event i, which is the crash or pause of a node.
func (d *Diagram) outageBand(i int, text string) Band {
	return Band{From: d.Events[i].At, Text: text, Lanes: []int{d.Lane[i]}, Down: true}
}

// endOutage ends the band that bandByNode holds for node, if any, and removes it from the map.
func (d *Diagram) endOutage(bandByNode map[string]int, node string, end time.Duration) {
	if band, ok := bandByNode[node]; ok {
		d.Bands[band].To = end
		delete(bandByNode, node)
	}
}

// normalizeFault returns the kind and text of e. Faults are recorded in two ways: as KindBegan and
// KindEnded events if the simulator injects them, and as annotations (trace.Shown) if the scenario
// implements them itself. normalizeFault converts the second form to the first.
func normalizeFault(e *trace.Event) (kind, text string) {
	isFault := e.Text == trace.FaultBegan || e.Text == trace.FaultEnded
	if e.Kind != trace.Shown || !isFault {
		return e.Kind, e.Text
	}
	var description string
	if err := json.Unmarshal(e.State, &description); err != nil {
		return e.Kind, e.Text
	}
	if e.Text == trace.FaultBegan {
		return trace.KindBegan, description
	}
	return trace.KindEnded, description
}

// lanesMentionedIn returns the indexes of the lanes whose names occur as words in text, such as
// raft/0 and raft/1 in "cut raft/0→raft/1".
func (d *Diagram) lanesMentionedIn(text string) []int {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" ,;|()[]{}→", r) }
	words := strings.FieldsFunc(text, isSeparator)
	var lanes []int
	for i, name := range d.Lanes {
		if slices.Contains(words, name) {
			lanes = append(lanes, i)
		}
	}
	return lanes
}
