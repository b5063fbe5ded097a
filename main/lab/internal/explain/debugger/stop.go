// Package debugger replays a saved test case under Delve, and stops just before a chosen event.
package debugger

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// A Stop is a point in the virtual time of a simulated run. The debugger stops just before that
// time, before any message or timer due at that time is handled.
type Stop struct {
	At     time.Duration
	Events []trace.Event // the events that happen exactly at that time, if any
}

// Handler returns the name of the RPC handler that receives a request at the stop, such as
// "Raft.AppendEntries". It returns "" if no request arrives.
func (s Stop) Handler() string {
	for _, e := range s.Events {
		if e.Kind == trace.KindDelivered {
			return e.Method
		}
	}
	return ""
}

// AtEvent returns the stop before event number n of a run, counting from 0.
func AtEvent(run *trace.Trace, n int) (Stop, error) {
	events := numberedEvents(run)
	if n >= len(events) {
		return Stop{}, fmt.Errorf("there is no event %d: the run has %d, from 0", n, len(events))
	}
	return newStop(events, events[n].At), nil
}

// AtFailure returns the stop before the event that made the run fail.
func AtFailure(run *trace.Trace) (Stop, error) {
	if run.Footer == nil || run.Footer.OK {
		return Stop{}, errors.New("no check fails, so say where to stop: -at N")
	}
	events := numberedEvents(run)
	failedCheck, failedAt := firstViolation(run)

	switch failedCheck {
	case sim.NoPanic:
		// A panic is detected immediately, so failedAt is exact.
		return newStop(events, failedAt), nil
	case sim.CheckLinearizable.Name:
		if reply, ok := findWrongReply(run, events); ok {
			return newStop(events, reply.At), nil
		}
	}

	// A check may detect a violation late, at a time when none of the user's code is running. Stop
	// at the last event up to that time instead.
	for _, event := range slices.Backward(events) {
		if event.At <= failedAt {
			return newStop(events, event.At), nil
		}
	}
	return newStop(events, failedAt), nil
}

// firstViolation returns the name of the first check that failed, and the time of the failure. A
// run can continue after a failed check, so firstViolation looks for the first line of the
// timeline (run.Story) that is marked "BROKEN". If there is none, it returns the check that ended
// the run.
func firstViolation(run *trace.Trace) (name string, at time.Duration) {
	for _, line := range run.Story {
		if line.Who == "BROKEN" {
			return line.Text, line.At
		}
	}
	return run.Footer.Check, run.Footer.At
}

// findWrongReply finds the first client operation whose result is not linearizable, and returns
// the last RPC reply that was sent to that client before the operation returned.
func findWrongReply(run *trace.Trace, events []trace.Event) (trace.Event, bool) {
	wrongReturn := slices.IndexFunc(events, run.Unexplained)
	if wrongReturn < 0 {
		return trace.Event{}, false
	}

	client := events[wrongReturn].Node
	for _, event := range slices.Backward(events[:wrongReturn]) {
		if event.Kind == trace.KindReplied && event.Node == client {
			return event, true
		}
	}
	return trace.Event{}, false
}

// numberedEvents returns the events of a run, indexed by event number. It leaves out the
// annotations that are recorded only for display, which have no number of their own.
func numberedEvents(run *trace.Trace) []trace.Event {
	return slices.DeleteFunc(slices.Clone(run.Events), func(e trace.Event) bool {
		return e.Kind == trace.Shown
	})
}

// newStop returns the stop at the given time.
func newStop(events []trace.Event, at time.Duration) Stop {
	atOtherTime := func(e trace.Event) bool { return e.At != at }
	return Stop{At: at, Events: slices.DeleteFunc(slices.Clone(events), atOtherTime)}
}
