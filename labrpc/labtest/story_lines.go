package labtest

import (
	"fmt"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// This file formats single events as lines of a [story], the timeline in a failure report. Each
// line is a [trace.Told].

// eventLine returns a line with the given text, at the time and the machine of e.
func eventLine(e sim.Event, text contract.Message) trace.Told {
	line := trace.Told{At: e.At, Who: wording.Name(machineOf(e)), Seq: e.Seq}
	if text.IsZero() {
		return line
	}
	return withText(line, text)
}

// minorLine is like [eventLine], but the line is among the first to be dropped from a long story.
func minorLine(e sim.Event, text contract.Message) trace.Told {
	line := eventLine(e, text)
	line.Minor = true
	return line
}

// withText returns line with its text set, both in English and in translatable form.
func withText(line trace.Told, text contract.Message) trace.Told {
	line.Text = text.String()
	line.Words = &text
	return line
}

// standardLine returns the line for an event whose wording depends neither on the suite nor on
// earlier events. For any other event it returns an empty line.
func standardLine(e sim.Event) trace.Told {
	switch e.Kind {
	case trace.KindRestart: // A machine's first start is not worth a line.
		return eventLine(e, contract.Say("restarts"))
	case trace.KindPause:
		return eventLine(e, contract.Say("is paused"))
	case trace.KindResume:
		return minorLine(e, contract.Say("resumes"))
	case trace.KindLie: // A Byzantine fault falsified a message.
		return eventLine(e, contract.Say("lies %s", translatable(e, e.Text)))
	case trace.KindDisk:
		return eventLine(e, translatable(e, e.Text))
	case sim.Overlooked: // A check failed without ending the run.
		text := contract.Say("%s, but the run goes on: %s", contract.Term(e.Text), e.State)
		line := eventLine(e, text)
		line.Who = labelViolation
		return line
	}
	return trace.Told{}
}

// annotationText returns the content of an annotation, an event that is recorded only for display.
func annotationText(e sim.Event) contract.Message { return translatable(e, fmt.Sprint(e.State)) }

// translatable returns e.Words, the event's translatable message, if its English form equals text.
// Otherwise it returns text as an untranslatable message.
func translatable(e sim.Event, text string) contract.Message {
	if e.Words != nil && e.Words.String() == text {
		return *e.Words
	}
	return contract.Verbatim(text)
}

// machineOf returns the machine on which e happened. e.Node is the machine's name, optionally
// followed by a space and a suffix that identifies a component of the process.
func machineOf(e sim.Event) string {
	name, _, _ := strings.Cut(e.Node, " ")
	return name
}

// isFaultEvent reports whether e begins or ends a fault, or stops or resumes a process.
func isFaultEvent(e sim.Event) bool {
	switch e.Kind {
	case trace.KindBegan, trace.KindEnded, trace.KindCrash, trace.KindRestart, trace.KindPause,
		trace.KindResume:
		return true
	}
	return e.Kind == trace.Shown && (e.Text == trace.FaultBegan || e.Text == trace.FaultEnded)
}
