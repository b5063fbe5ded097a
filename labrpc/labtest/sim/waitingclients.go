package sim

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/linear"
)

// Faults added by the user ([Config.Added]) may leave a scenario's clients waiting for a long
// time. This file tracks the unanswered operations of these clients. The "script" is the
// scenario's own sequence of steps, which can be stopped early without failing the run.

// setPendingOperation records that the calling actor is waiting for op, or has stopped waiting if
// op is nil. For a new operation, it schedules a check of the backlog a second later.
func (w *World) setPendingOperation(op *linear.Operation) {
	if w.added == nil || !w.inScript() {
		return
	}
	w.mu.Lock()
	w.added.waiting[stalls.Current()] = op
	if op == nil {
		delete(w.added.waiting, stalls.Current())
	} else {
		w.added.unanswered = append(w.added.unanswered, op)
	}
	w.mu.Unlock()
	// Stopping the script is useful only if the suite has a check of recovery to run afterwards.
	if op != nil && w.added.checkProgress != nil {
		w.scheduleAt(w.Now()+time.Second, "waiting clients", w.stopIfBacklogged)
	}
}

// stopIfBacklogged stops the script if too many operations have been unanswered for a second or
// more. Checking linearizability takes time exponential in the number of unanswered operations.
func (w *World) stopIfBacklogged() {
	const maxUnanswered = 12
	w.mu.Lock()
	a := w.added
	a.unanswered = slices.DeleteFunc(a.unanswered,
		func(op *linear.Operation) bool { return op.Answered })
	// The list is in order of calls, so the operations before this index are at least as old.
	backlogged := len(a.unanswered) > maxUnanswered &&
		w.Now()-a.unanswered[maxUnanswered].Call.At >= time.Second
	w.mu.Unlock()
	if backlogged && a.begun.Load() && !a.ended.Load() {
		w.stopScript(CheckNoRequestWaits.Name)
	}
}

// awaitClients fails the run unless the operations that were in progress when the script stopped
// are answered in time.
func (w *World) awaitClients() {
	const timeout = time.Minute
	var clients []int
	allAnswered := w.Eventually(timeout, func() bool {
		w.mu.Lock()
		defer w.mu.Unlock()
		clients = nil
		for _, op := range w.added.waiting {
			clients = append(clients, op.Client)
		}
		return clients == nil
	})
	if !allAnswered {
		w.FailCheck(CheckNoRequestWaits, "%v after all faults have ended, %s still "+
			"waits for an answer.", timeout, wording.Name(linear.ClientName(slices.Min(clients))))
	}
}
