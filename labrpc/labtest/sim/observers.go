package sim

import (
	"testing/synctest"

	"6.824/labrpc"
)

// observers is the part of a [World] that passes the run's events to checks and traces. It works
// in steps: a step is one scheduled event, plus everything that goroutines do until all are
// blocked again.
type observers struct {
	onMessage []func(*labrpc.Event) // the callbacks for each network event
	message   labrpc.Event          // the callbacks' argument, reused to avoid allocations
	inspector inspector             // copies the servers' fields into the trace
	printer   printer               // copies what the code under test prints into the trace
	isLive    bool                  // whether the run is controlled interactively
}

// OnMessage registers a callback for each network event. The callback is called immediately, so it
// sees the delivery of a request before the handler runs. Unlike a [labrpc.Network.Hook], the
// callback can't change the message. The message is decoded only on demand. The callback must not
// block, or modify or retain the event. Only the scenario and its actors may call OnMessage.
func (w *World) OnMessage(callback func(*labrpc.Event)) {
	w.observers.onMessage = append(w.observers.onMessage, callback)
}

// Inspectable reports whether the checks of [World.OnEvent] may read the fields of the servers
// without a lock. [Config.Inspect] enables this.
func (w *World) Inspectable() bool { return w.config.Inspect }

// Traced reports whether the run is recorded for display. Display-only events are recorded only in
// such a run.
func (w *World) Traced() bool { return w.config.Recording != nil || w.config.Shown != nil }

// finishStep waits until all goroutines are blocked, and then publishes the events of the step.
// Only the network's event loop calls it, so the events get a single total order.
func (w *World) finishStep() {
	synctest.Wait()
	w.bubble.Step() // Report progress to the watchdog that detects frozen runs.
	if w.Traced() {
		w.observers.printer.endStep(w)
		w.recordChangedFields()
		w.direct.checkDisks()
	}
	w.publish()
}

// beforeIdle is called before virtual time advances. In interactive runs and for students' code,
// it publishes the messages that were just sent. A check that rejects such a message then fails at
// the time of the send instead of at the next event.
func (w *World) beforeIdle() {
	isStudentCode := w.config.Learners
	if w.observers.isLive || isStudentCode {
		w.publish()
	}
}

// publish passes the pending events to the trace and the checks. A panic in a check fails the run.
func (w *World) publish() {
	defer w.catchInCheck()
	w.rec.flush()
}
