package labtest

import (
	"slices"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// This file adds faults to a [story], the timeline in a failure report. A fault that crashes or
// pauses a machine is recorded twice, as the fault's event and as the machine's. One line is
// enough for both.

// addFaultStart adds the line for the beginning of a fault. notation is the result of
// [fault.Fault.String].
func (s *story) addFaultStart(e sim.Event, notation string) {
	line := eventLine(e, wording.RecordedFault(notation).Start)
	line.Who = labelFaultBegan
	s.addLine(line)
	s.latestFault = notation
}

// addFaultEnd is like [story.addFaultStart], for the end of a fault.
func (s *story) addFaultEnd(e sim.Event, notation string) {
	line := minorLine(e, wording.RecordedFault(notation).End)
	line.Who = labelFaultEnded
	s.addLine(line)
	s.latestFault = notation
}

// addMachineLine adds line, which says that the machine of e crashes, restarts, is paused or
// resumes. If the last line is about the fault that causes e, the two become one.
func (s *story) addMachineLine(e sim.Event, line trace.Told) {
	if !s.endsWithCauseOf(e) {
		s.addLine(line)
		return
	}
	last := &s.lines[len(s.lines)-1]
	switch {
	case last.Who == labelFaultEnded:
		*last = line
		last.FaultEnd = true
	case e.Kind == trace.KindCrash:
		last.Seq = e.Seq // The crashTracker finds the line of a crash by this number.
	}
}

// endsWithCauseOf reports whether the last line begins or ends a fault that causes e, and that
// affects no other machine.
func (s *story) endsWithCauseOf(e sim.Event) bool {
	if len(s.lines) == 0 {
		return false
	}
	last := s.lines[len(s.lines)-1]
	f, ok := wording.ParseFault(s.latestFault)
	if !ok || last.At != e.At || !slices.Equal(f.Nodes, []string{e.Node}) {
		return false
	}
	switch last.Who {
	case labelFaultBegan:
		return slices.Contains(eventsAtFaultStart[f.Kind], e.Kind)
	case labelFaultEnded:
		return eventAtFaultEnd[f.Kind] == e.Kind
	}
	return false
}

// These tables map a kind of fault to the kinds of events that it causes at a machine.
var (
	eventsAtFaultStart = map[string][]string{
		fault.KindCrash:   {trace.KindCrash},
		fault.KindRestart: {trace.KindCrash, trace.KindRestart},
		fault.KindPause:   {trace.KindPause},
	}
	eventAtFaultEnd = map[string]string{
		fault.KindCrash:        trace.KindRestart,
		fault.KindCrashAtWrite: trace.KindRestart,
		fault.KindPause:        trace.KindResume,
	}
)
