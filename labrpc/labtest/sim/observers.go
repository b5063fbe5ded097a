package sim

import (
	"testing/synctest"

	"6.824/labrpc"
)

// observers is the part of a [World] that shows each step to checks and traces.
type observers struct {
	onMessage []func(*labrpc.Event) // see [World.OnMessage]
	message   labrpc.Event          // reused for each call of onMessage
	inspector inspector             // copies the servers' fields into the trace
	printer   printer               // copies what the code under test prints into the trace
	steered   bool                  // somebody steers the run while it goes on: see [Steer]
}

// OnMessage calls see for each event of the network as it happens, and so before the handler runs
// for a request that is delivered. Unlike a hook of the network it can't change the message, and
// decodes it only on demand. Only the scenario and its actors may call OnMessage. see must not
// block, nor keep the event.
func (w *World) OnMessage(see func(*labrpc.Event)) {
	w.observers.onMessage = append(w.observers.onMessage, see)
}

// Inspectable reports whether the checks of [World.OnEvent] may read the fields of the servers
// without a lock: see [Config.Inspect].
func (w *World) Inspectable() bool { return w.config.Inspect }

// Traced reports whether the run is recorded for display. Events that only a reader needs are
// recorded only then.
func (w *World) Traced() bool { return w.rec.recording != nil || w.rec.shown != nil }

// settle waits until the last event has had all its consequences, and publishes them. Only the
// engine calls it, so all events get into a single order.
func (w *World) settle() {
	synctest.Wait()
	w.bubble.Step()
	w.observers.printer.endStep(w)
	w.inspect()
	if w.rec.hasPending() {
		w.publish()
	}
}

// beforeIdle is called before the engine lets time pass. It publishes the messages that were just
// sent, so that a check on them fails in the instant of the send, and not at the next event.
func (w *World) beforeIdle() {
	if (w.observers.steered || w.config.Learners) && w.rec.hasPending() {
		w.publish()
	}
}

// publish publishes the events of a step.
func (w *World) publish() {
	defer w.catchInCheck()
	w.rec.flush()
}
