package sim

import (
	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

// This file has the methods that record the events of a run, or subscribe to them.

// Record adds an event to the run. If e.At is zero, it is set to the current time. e.Seq is
// assigned later, when the event is published. A search for data races ([FreeRun]) records
// nothing.
func (w *World) Record(e Event) {
	if w.sched.freeRun {
		return
	}
	if e.At == 0 {
		e.At = w.Now()
	}
	w.rec.add(e)
}

// recordEngineEvent records an event caused by the simulator itself, such as the start of a fault.
// It is ordered before the nodes' reactions to it.
func (w *World) recordEngineEvent(kind string, description contract.Message) {
	e := Event{At: w.Now(), Kind: kind}.Described(description)
	w.rec.addCause(e, nil)
}

// Logf records a formatted message, which appears in the trace and in failure reports.
func (w *World) Logf(format string, args ...any) {
	w.Record(Event{Kind: trace.KindNote}.Described(contract.Say(format, args...)))
}

// Annotate adds a line about the named machine or client to the timeline in a failure report, for
// example to say that the scenario is delaying its messages. The line is only for display: checks
// don't see it, and it does not affect the hash of the run's events.
func (w *World) Annotate(node, format string, args ...any) {
	description := contract.Say(format, args...)
	w.Record(Event{Kind: trace.Shown, Node: node, Text: trace.Steered, State: description.String(),
		Words: &description})
}

// OnEvent registers check, which is called with every later event, in order. Events are published
// in batches, whenever all goroutines have blocked. Checks run one at a time, and must not block.
func (w *World) OnEvent(check func(Event)) {
	check = wrapHook(w, check)
	w.rec.mu.Lock()
	defer w.rec.mu.Unlock()
	w.rec.sinks = append(w.rec.sinks, check)
}

// recordNetworkEvent counts and records e. It first passes e to three observers: the active
// faults, the director (which delays goroutines and logs executed lines), and the callbacks of
// [World.OnMessage].
func (w *World) recordNetworkEvent(e labrpc.Event) {
	w.faults.active.Observe(&e)
	if w.sched.stalling {
		w.sched.director.Observe(&e)
	}
	isTraced := w.Traced()
	if isTraced && w.sched.director != nil {
		w.sched.director.RecordMessage(&e)
	}
	w.observers.message = e // Passing &e to a callback would move e to the heap.
	for _, callback := range w.observers.onMessage {
		callback(&w.observers.message)
	}
	w.counters.network[e.Kind]++
	var message *labrpc.Event // set only if the trace needs the message's body
	hasNewBody := e.Kind == labrpc.Sent || e.Kind == labrpc.Replied || e.Kind == labrpc.Tampered
	if isTraced && hasNewBody {
		message = new(labrpc.Event)
		*message = e
	}
	w.rec.addCause(Event{
		At: w.Now(), Kind: e.Kind.String(), Node: e.From, To: e.To, Method: e.Method,
		N: e.N, Copy: e.Copy, Bytes: e.Bytes, Sum: e.Sum, Text: e.Why, Lost: e.Lost,
	}, message)
}
