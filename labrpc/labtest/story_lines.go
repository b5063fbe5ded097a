package labtest

import (
	"fmt"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// This file formats single events as lines of a [story], the timeline in a failure report. Each
// line is a [trace.Told].

// eventLine returns a line with the given text, at the time and the machine of e.
func eventLine(e sim.Event, text contract.Message) trace.Told {
	line := trace.Told{At: e.At, Who: machineOf(e), Seq: e.Seq}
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
	case trace.KindBegan:
		return faultBeganLine(e, e.Text)
	case trace.KindEnded:
		return faultEndedLine(e, e.Text)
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

// crashLine returns the line for a crash that may have lost the given number of disk appends.
func crashLine(e sim.Event, appendsAtRisk int) trace.Told {
	if e.IsExit() {
		return eventLine(e, translatable(e, e.Text))
	}
	if appendsAtRisk > 0 {
		return eventLine(e, contract.Say(
			"crashes, and can lose what it has not synced (appends: %d)", appendsAtRisk))
	}
	return eventLine(e, contract.Say("crashes"))
}

// faultBeganLine returns the line for the beginning of a fault. faultText is the fault formatted
// as a string.
func faultBeganLine(e sim.Event, faultText string) trace.Told {
	line := eventLine(e, describeFault(e, faultText))
	line.Who = labelFaultBegan
	return line
}

// faultEndedLine returns the line for the end of a fault. faultText is the fault formatted as a
// string.
func faultEndedLine(e sim.Event, faultText string) trace.Told {
	line := minorLine(e, describeFault(e, faultText))
	line.Who = labelFaultEnded
	return line
}

// describeFault removes the start time from faultText, and moves the duration to the end. For
// example, "2.000000s for 1s isolate a" becomes "isolate a, for 1s".
func describeFault(e sim.Event, faultText string) contract.Message {
	// The arguments of a fault's message are its start, an optional duration, and its effect.
	args := translatable(e, faultText).Args
	if args == nil {
		return describeFaultText(faultText)
	}
	effect := args[len(args)-1]
	hasDuration := len(args) == 3
	if !hasDuration {
		return effect
	}
	return contract.Say("%s, for %s", effect, args[1])
}

// describeFaultText is [describeFault] for an event that a scenario has recorded as plain text.
func describeFaultText(faultText string) contract.Message {
	_, rest, _ := strings.Cut(faultText, " ")
	rest, hasDuration := strings.CutPrefix(rest, "for ")
	if !hasDuration {
		return contract.Verbatim(rest)
	}
	duration, effect, _ := strings.Cut(rest, " ")
	return contract.Say("%s, for %s", effect, duration)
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
