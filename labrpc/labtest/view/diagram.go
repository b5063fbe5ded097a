package view

import (
	"cmp"
	"slices"
	"time"

	"6.824/labrpc/labtest/internal/checks"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
)

// Nowhere is the value of a lane index or an event index that refers to nothing. For example, the
// loss of a message happens in no lane.
const Nowhere = -1

// Diagram is the space-time diagram of a run. The events of each node and each client are drawn
// along a separate time axis, called a lane.
type Diagram struct {
	*trace.Trace
	Lanes []string // names of the lanes, with nodes before clients
	First int      // index of the first event to draw; earlier events only provide state

	// These three slices are parallel to Events.
	Lane  []int  // index of the event's lane, or Nowhere
	Cause []int  // for a message's arrival or loss, index of its send event; otherwise Nowhere
	Reply []bool // whether the event's message is a reply

	// Bands lists the periods during which faults were active.
	Bands []Band
	// The field Told holds the lines of the textual timeline that the web page shows. If there are
	// none, the page generates a timeline from the events.
	Told []trace.Told
	// Brief makes the web page omit the details of the violation.
	Brief bool
	// Select is the virtual time of the event that the web page selects initially. If it is 0, the
	// page chooses an event.
	Select time.Duration
	// Break is the index of the event at which the violation is drawn: the last event before the
	// violation, or the first answer that is not linearizable. It is Nowhere if the run did not
	// fail, or if that event is not among the drawn events.
	Break int

	bandEvents  []eventRange   // parallel to Bands
	lang        words.Language // initial language of the web page
	totalEvents int            // number of events in the run; Events may be only a prefix of them
}

// newDiagram returns the diagram that shows the last maxEvents events of t.
func newDiagram(t *trace.Trace, maxEvents int) *Diagram {
	d := &Diagram{
		Trace:       t,
		First:       max(0, len(t.Events)-maxEvents),
		Break:       Nowhere,
		totalEvents: len(t.Events),
	}
	d.findLanes()
	d.findCauses()
	d.findBands()
	if t.Footer == nil || t.Footer.OK {
		return d
	}

	if i := eventIndex(t, t.Footer.Seq); i >= d.First {
		d.Break = i
	}
	// Linearizability is checked at the end of the run, so prefer the wrong answer itself.
	if i := wrongAnswerIndex(t, t.Footer.Check); i >= d.First {
		d.Break = i
	}
	return d
}

// newDiagramAroundFailure is like newDiagram, but ensures that the first violation is visible. If
// the run went on for long after that violation, the diagram omits the end of the run.
func newDiagramAroundFailure(t *trace.Trace, maxEvents int) *Diagram {
	margin := maxEvents / 10 // number of events to keep as context next to the violation
	numOmitted := len(t.Events) - maxEvents
	violation := firstViolationIndex(t)
	isAlreadyVisible := numOmitted <= 0 || violation >= numOmitted+margin
	if violation == Nowhere || isAlreadyVisible {
		return newDiagram(t, maxEvents)
	}

	truncated := *t
	truncated.Events = t.Events[:max(maxEvents, violation+margin+1)]
	if first := t.Footer.Failure; first != nil && first.Event != t.Footer.Seq {
		// The footer, which holds the run's result, describes a later violation. Replace it with a
		// copy that describes the first violation.
		footer := *t.Footer
		footer.Check = first.Check
		footer.Paper = first.Paper
		footer.Text = first.What.String()
		footer.Seq = first.Event
		footer.At = t.Events[violation].At
		truncated.Footer = &footer
	}
	d := newDiagram(&truncated, maxEvents)
	d.totalEvents = len(t.Events)
	return d
}

// firstViolationIndex returns the index of the event at which a check first failed, or Nowhere.
func firstViolationIndex(t *trace.Trace) int {
	footer := t.Footer
	if footer == nil || footer.OK {
		return Nowhere
	}
	checkName := footer.Check
	seq := footer.Seq
	if footer.Failure != nil {
		checkName = footer.Failure.Check
		seq = footer.Failure.Event
	}
	if i := wrongAnswerIndex(t, checkName); i != Nowhere {
		return i
	}
	return eventIndex(t, seq)
}

// wrongAnswerIndex returns the index of the first answer that is not linearizable. It returns
// Nowhere if there is none, or if failedCheck is not the linearizability check.
func wrongAnswerIndex(t *trace.Trace, failedCheck string) int {
	if failedCheck != checks.Linearizability {
		return Nowhere
	}
	return slices.IndexFunc(t.Events, t.Unexplained)
}

// eventIndex returns the index of the event with the sequence number seq, or Nowhere.
func eventIndex(t *trace.Trace, seq int) int {
	i, found := slices.BinarySearchFunc(t.Events, seq,
		func(e trace.Event, seq int) int { return cmp.Compare(e.Seq, seq) })
	if !found {
		return Nowhere
	}
	return i
}
