package view

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/internal/wording"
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

// An eventRange holds the indexes of the events that begin and end a band. If no event ends the
// band, end is the number of events.
type eventRange struct{ begin, end int }

// findBands sets d.Bands from the events that begin and end faults, crashes and pauses.
func (d *Diagram) findBands() {
	var endOfRun time.Duration
	for i := range d.Events {
		endOfRun = max(endOfRun, d.Events[i].At)
	}
	// begin adds a band that starts at event i, and returns its index. The band initially extends
	// to the end of the run, and is shortened if a later event ends it.
	begin := func(i int, band Band) int {
		band.From = d.Events[i].At
		band.To = endOfRun
		d.Bands = append(d.Bands, band)
		d.bandEvents = append(d.bandEvents, eventRange{begin: i, end: len(d.Events)})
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
			band := begin(i, Band{Text: text, Lanes: d.lanesMentionedIn(text)})
			faultsByText[text] = append(faultsByText[text], band)
			if isInstantaneous(text) {
				d.endBand(band, i)
			}
		case trace.KindEnded:
			if bands := faultsByText[text]; len(bands) > 0 {
				d.endBand(bands[0], i)
				faultsByText[text] = bands[1:]
			}
		case trace.KindCrash:
			d.endOutage(pauseByNode, node, i) // A process that crashes never resumes.
			crashByNode[node] = begin(i, d.outageBand(i, "down"))
		case trace.KindPause:
			pauseByNode[node] = begin(i, d.outageBand(i, "paused"))
		case trace.KindStart, trace.KindRestart:
			d.endOutage(crashByNode, node, i)
		case trace.KindResume:
			d.endOutage(pauseByNode, node, i)
		}
	}
}

// isInstantaneous reports whether a recorded fault is over as soon as it has begun. No event marks
// the end of such a fault.
func isInstantaneous(text string) bool {
	f, ok := wording.ParseFault(text)
	return ok && f.Instant()
}

// outageBand returns a band for event i, which is the crash or pause of a node.
func (d *Diagram) outageBand(i int, text string) Band {
	return Band{Text: text, Lanes: []int{d.Lane[i]}, Down: true}
}

// endBand ends the band with the given index at event i.
func (d *Diagram) endBand(band, i int) {
	d.Bands[band].To = d.Events[i].At
	d.bandEvents[band].end = i
}

// endOutage ends the band that bandByNode holds for node, if any, at event i. It removes the band
// from the map.
func (d *Diagram) endOutage(bandByNode map[string]int, node string, i int) {
	if band, ok := bandByNode[node]; ok {
		d.endBand(band, i)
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
	for i, word := range words {
		words[i] = strings.TrimSuffix(strings.TrimRight(word, ".:"), "'s")
	}
	var lanes []int
	for i, name := range d.Lanes {
		if slices.Contains(words, name) || slices.Contains(words, wording.Name(name)) {
			lanes = append(lanes, i)
		}
	}
	return lanes
}
