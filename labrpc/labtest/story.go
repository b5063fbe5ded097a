package labtest

import (
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// A story is the timeline in a failure report. It is built from the events of a run, and has a
// line for each event that a reader needs, such as a fault, a crash or a client's operation:
//
//	2.084000s  FAULT    crash c keep, for 234ms
//	2.084000s  c        crashes
//	3.875910s  client/1 calls get
type story struct {
	storyteller
	lines []trace.Told

	// replayed is true if the clients' requests come from a saved case, not from the scenario.
	replayed bool
	// scenarioTellsFaults is true if the scenario writes its own lines about faults.
	scenarioTellsFaults bool

	clients    clientIndex
	crashes    *crashTracker // nil if the suite describes events itself: see [Suite.Tell]
	stallCount int           // number of goroutine stalls so far
	showsCause bool          // whether a line shows a late message as a possible cause

	// backdated is the set of lines added by insertBackdated. The key is a line's Words pointer,
	// which, unlike its index, survives insertions.
	backdated map[*contract.Message]bool
}

// These labels replace the name of a node in lines that are not about one node.
const (
	labelFaultBegan = "FAULT"
	labelFaultEnded = "over"
	labelViolation  = "BROKEN"
)

// maxMajorStalls is the number of goroutine stalls that get a regular line. The lines of further
// stalls are minor, which means that a long story drops them first. A shrunk run has no more
// stalls than this.
const maxMajorStalls = 5

// newStory returns an empty story. tell describes events in the suite's terms (see [Suite.Tell]),
// and may be nil. replayed says whether the clients' requests come from a saved case.
func newStory(tell func(sim.Event) string, replayed bool) *story {
	s := &story{
		storyteller: storyteller{tell: tell},
		replayed:    replayed,
		clients:     newClientIndex(),
		backdated:   map[*contract.Message]bool{},
	}
	if tell == nil {
		s.crashes = &crashTracker{unsyncedAppends: map[string]int{}}
	}
	return s
}

// newStory returns an empty story with the storyteller and the settings of the runner's suite.
func (r *runner) newStory(replayed bool) *story {
	var tell func(sim.Event) string
	var err error
	if r.suite.Tell != nil {
		err = catchPanic(func() { tell = r.suite.Tell() })
	}

	s := newStory(tell, replayed)
	s.tellErr = err
	s.scenarioTellsFaults = r.suite.TellsFaults
	return s
}

// addEvent takes the next event of the run, and adds at most one line.
func (s *story) addEvent(e sim.Event) {
	if s.scenarioTellsFaults && isFaultEvent(e) {
		return
	}
	switch e.Kind {
	case trace.KindAsked:
		s.addReplayedRequest(e)
	case trace.KindInvoke:
		s.addCall(e)
	case trace.KindReturn:
		s.addAnswer(e)
	case trace.KindReturned:
		s.recordReplier(e)
	case trace.KindFailed:
		if fault.IsClient(e.Node) {
			s.addNarration(e)
		}
	case trace.KindReport:
		s.addLine(minorLine(e, s.narrate(e)))
	case trace.KindAppend, trace.KindSync, trace.KindReplace:
		if s.crashes != nil {
			s.crashes.recordDiskEvent(e)
		}
	case trace.KindCrash:
		s.addCrash(e)
	case trace.Shown:
		s.addAnnotation(e)
	default:
		s.addLine(standardLine(e))
	}
}

// addCrash adds the line for a process that has crashed or exited.
func (s *story) addCrash(e sim.Event) {
	appendsAtRisk := 0
	if s.crashes != nil {
		appendsAtRisk = s.crashes.recordCrash(e)
	}
	s.addLine(crashLine(e, appendsAtRisk))
}

// addAnnotation adds a display-only event, of the kind [trace.Shown]. The Text of such an event is
// its subtype, and its State is the content.
func (s *story) addAnnotation(e sim.Event) {
	switch e.Text {
	case trace.Fields, trace.Sampled:
		// Dumps of a server's state are too detailed for a story.
	case trace.FaultBegan:
		s.addLine(faultBeganLine(e, fmt.Sprint(e.State)))
	case trace.FaultEnded:
		s.addLine(faultEndedLine(e, fmt.Sprint(e.State)))
	case trace.Stalled:
		s.stallCount++
		line := eventLine(e, annotationText(e))
		line.Minor = s.stallCount > maxMajorStalls
		s.addLine(line)
	case trace.Printed:
		line := minorLine(e, contract.Say("» %s", annotationText(e)))
		line.Printed = true
		s.addLine(line)
	case trace.Steered:
		s.addScenarioNote(e)
	default:
		s.addNarration(e)
	}
}

// addScenarioNote adds a line that the scenario has written: see [sim.World.Annotate]. If e.N is
// not zero, it is the earlier time to which the note refers.
func (s *story) addScenarioNote(e sim.Event) {
	line := eventLine(e, annotationText(e))
	isBackdated := e.N != 0
	if isBackdated {
		line.At = time.Duration(e.N)
	}
	if isBackdated && s.scenarioTellsFaults {
		s.insertBackdated(line)
		return
	}
	s.addLine(line)
}

// addLine appends line, unless it has no text.
func (s *story) addLine(line trace.Told) {
	if line.Text != "" {
		s.lines = append(s.lines, line)
	}
}

// insertBackdated inserts line in order of time. Within one instant, backdated lines come first,
// so that a process's last action precedes the fault that stops the process.
func (s *story) insertBackdated(line trace.Told) {
	i := len(s.lines)
	for ; i > 0; i-- {
		previous := s.lines[i-1]
		if previous.At < line.At || (previous.At == line.At && s.backdated[previous.Words]) {
			break
		}
	}
	s.lines = slices.Insert(s.lines, i, line)
	s.backdated[line.Words] = true
}
