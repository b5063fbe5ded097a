package evidence

import "time"

// This file relates events, which are indices into the trace's Events, to virtual time.

// noEvent is the index of an event that did not happen, such as the delivery of a lost request.
const noEvent = -1

// gracePeriod is the time that a server is given for a required action, such as committing an
// entry. If the run ends sooner, the missing action is not reported.
const gracePeriod = time.Second

func (a *analysis) lastEvent() int { return len(a.Events) - 1 }

func (a *analysis) timeOf(event int) time.Duration { return a.Events[event].At }

// timeBetween returns the time from one event to another, rounded to milliseconds for display.
func (a *analysis) timeBetween(from, to int) time.Duration {
	return (a.timeOf(to) - a.timeOf(from)).Round(time.Millisecond)
}

// gracePeriodHasPassed reports whether the run continued for more than gracePeriod after an event.
func (a *analysis) gracePeriodHasPassed(event int) bool {
	return a.timeBetween(event, a.lastEvent()) > gracePeriod
}

// endOfInstant returns the last event with the same time as the given event. Computation takes no
// virtual time, so all immediate effects of the given event are complete by the returned event.
func (a *analysis) endOfInstant(event int) int {
	for event < a.lastEvent() && a.timeOf(event+1) == a.timeOf(event) {
		event++
	}
	return event
}
