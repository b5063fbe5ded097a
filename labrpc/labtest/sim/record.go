package sim

import (
	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

// This file has the methods that add events to the record of a run, or subscribe to them.

// Record adds an event to the record. At defaults to now; Seq is set at the end of the step.
func (w *World) Record(e Event) {
	if w.sched.free {
		return
	}
	if e.At == 0 {
		e.At = w.Now()
	}
	w.rec.add(&e)
}

// recordEngineEvent records an event of the engine.
func (w *World) recordEngineEvent(kind string, words contract.Message) {
	e := Event{At: w.Now(), Kind: kind}.Described(words)
	w.rec.addCause(&e, nil)
}

// Logf records a note, which shows in the trace and in failure reports.
func (w *World) Logf(format string, args ...any) {
	w.Record(Event{Kind: trace.KindNote}.Described(contract.Say(format, args...)))
}

// Annotate says in the run's story what the scenario does with messages to or from a machine or
// client. It is no part of the history.
func (w *World) Annotate(who, format string, args ...any) {
	words := contract.Say(format, args...)
	w.Record(Event{Kind: trace.Shown, Node: who, Text: trace.Steered, State: words.String(),
		Words: &words})
}

// OnEvent calls check with every event from now on, in the run's total order, at the end of the
// event's step. Checks run one at a time and must not block.
func (w *World) OnEvent(check func(Event)) {
	check = scriptedHook(w, check)
	w.rec.mu.Lock()
	defer w.rec.mu.Unlock()
	w.rec.sinks = append(w.rec.sinks, check)
}

// observe records a network event.
func (w *World) observe(e labrpc.Event) {
	w.faults.active.Observe(&e)
	if w.sched.stalling {
		w.sched.director.Observe(&e)
	}
	if w.sched.director != nil && w.Traced() {
		w.sched.director.RecordMessage(&e)
	}
	for _, see := range w.observers.onMessage {
		w.observers.message = e // taking &e would move e to the heap in every run
		see(&w.observers.message)
	}
	w.counters.network[e.Kind]++
	var message *labrpc.Event
	if w.Traced() && (e.Kind == labrpc.Sent || e.Kind == labrpc.Replied ||
		e.Kind == labrpc.Tampered) {
		message = new(labrpc.Event)
		*message = e
	}
	w.rec.addCause(&Event{
		At: w.Now(), Kind: e.Kind.String(), Node: e.From, To: e.To, Method: e.Method,
		N: e.N, Copy: e.Copy, Bytes: e.Bytes, Sum: e.Sum, Text: e.Why, Lost: e.Lost,
	}, message)
}
