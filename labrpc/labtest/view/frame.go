package view

import (
	"io"
	"slices"
	"time"

	"6.824/labrpc/labtest/trace"
)

// Part selects the part of a run that [WriteFrame] shows. All times are virtual.
type Part struct {
	// From and To delimit the period. A To of 0 means the end of the run.
	From, To time.Duration
	// Select makes the page initially select the last event at or before this time. If it is 0,
	// the page chooses an event.
	Select time.Duration
	// If Details is true, the page of a failed run describes the violation in full. Otherwise the
	// page gives only the name of the failed check.
	Details bool
}

// Placeholders in the output of [WriteFrame]. They allow a page with several frames to store the
// style sheet and the script only once. Replace them with [Style] and [Program] before a browser
// loads the frame.
const (
	StyleHere   = "/*the style*/"
	ProgramHere = "/*the program*/"
)

// Story returns the lines of t.Story, the run's timeline, that fall within the period of p.
func (p Part) Story(t *trace.Trace) []trace.Told {
	var lines []trace.Told
	for _, line := range t.Story {
		if line.At >= p.From && (p.To == 0 || line.At <= p.To) {
			lines = append(lines, line)
		}
	}
	return lines
}

// WriteFrame writes a web page for part of a run, to be embedded in another page as a frame. The
// page has the space-time diagram, the timeline, the nodes' states and a full-screen button.
// WriteFrame returns the number of lanes in the diagram, which is one per node and client. The
// caller can use that number to compute the height of the frame.
func WriteFrame(w io.Writer, t *trace.Trace, p Part) (lanes int, err error) {
	truncated := *t
	if p.To > 0 {
		end := slices.IndexFunc(t.Events, func(e trace.Event) bool { return e.At > p.To })
		if end >= 0 {
			truncated.Events = t.Events[:end]
		}
	}
	// Events before the period stay in the trace, since they determine the nodes' states.
	start := slices.IndexFunc(truncated.Events, func(e trace.Event) bool { return e.At >= p.From })
	numShown := len(truncated.Events) - max(0, start)

	d := newDiagram(&truncated, min(numShown, MostEvents))
	d.Select = p.Select
	d.Told = p.Story(t) // the lines of the timeline
	d.Brief = !p.Details
	err = d.writeHTML(w, pageOptions{style: StyleHere, script: ProgramHere, isFrame: true})
	return len(d.Lanes), err
}
