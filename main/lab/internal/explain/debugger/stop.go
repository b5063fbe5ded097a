// Package debugger runs a case under Delve, up to the instant of one of its events.
package debugger

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// A Stop is an instant of a run. The debugger stops just before it, and so before the message or
// timer that causes all its events.
type Stop struct {
	At     time.Duration
	Events []trace.Event // of the history, at that instant; there may be none
}

// AtEvent returns the stop before the event with a number.
func AtEvent(t *trace.Trace, n int) (Stop, error) {
	events := history(t)
	if n >= len(events) {
		return Stop{}, fmt.Errorf("there is no event %d: the run has %d, from 0", n, len(events))
	}
	return stopAt(events, events[n].At), nil
}

// AtFailure returns the stop before the first rule breaks. A check may notice that later, when no
// code under test runs, so this is the last instant with an event up to then.
func AtFailure(t *trace.Trace) (Stop, error) {
	if t.Footer == nil || t.Footer.OK {
		return Stop{}, errors.New("no check fails, so say where to stop: -at N")
	}
	events := history(t)
	at := t.Footer.At
	check := t.Footer.Check
	if i := slices.IndexFunc(t.Story,
		func(line trace.Told) bool { return line.Who == "BROKEN" }); i >= 0 {
		at, check = t.Story[i].At, t.Story[i].Text
	}
	last := lastBefore(events, len(events), func(e trace.Event) bool { return e.At <= at })
	if reply := wrongReply(t, events); check == "linearizability" && reply >= 0 {
		last = reply
	}
	if last >= 0 && check != sim.NoPanic { // a panic is noticed at once
		at = events[last].At
	}
	return stopAt(events, at), nil
}

// wrongReply returns the last reply to a client before it returns the first answer that no order
// explains, or -1.
func wrongReply(t *trace.Trace, events []trace.Event) int {
	returned := slices.IndexFunc(events, t.Unexplained)
	return lastBefore(events, returned, func(e trace.Event) bool {
		return e.Kind == trace.KindReplied && e.Node == events[returned].Node
	})
}

// lastBefore returns the index of the last event before the n-th that fits, or -1.
func lastBefore(events []trace.Event, n int, fits func(trace.Event) bool) int {
	for i := n - 1; i >= 0; i-- {
		if fits(events[i]) {
			return i
		}
	}
	return -1
}

// history returns the events that have numbers of their own, which are their indices.
func history(t *trace.Trace) []trace.Event {
	return slices.DeleteFunc(slices.Clone(t.Events),
		func(e trace.Event) bool { return e.Kind == trace.Shown })
}

func stopAt(events []trace.Event, at time.Duration) Stop {
	return Stop{at, slices.DeleteFunc(events, func(e trace.Event) bool { return e.At != at })}
}

// Handler returns the Service.Method that the instant's request calls, "" if none arrives.
func (s Stop) Handler() string {
	for _, e := range s.Events {
		if e.Kind == trace.KindDelivered {
			return e.Method
		}
	}
	return ""
}
