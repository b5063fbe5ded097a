package sim

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/linear"
)

// This file keeps track of the operations that the script's clients wait for in a run with added
// faults: see recovery.go.

// noteWait records the operation that the calling actor waits for. nil means that it waits no
// more.
func (w *World) noteWait(op *linear.Operation) {
	if w.added == nil || !w.inScript() {
		return
	}
	w.mu.Lock()
	w.added.waiting[stalls.Current()] = op
	if op == nil {
		delete(w.added.waiting, stalls.Current())
	} else {
		w.added.open = append(w.added.open, op)
	}
	w.mu.Unlock()
	if op != nil && w.added.checkProgress != nil {
		w.scheduleAt(w.Now()+time.Second, "waiting clients", w.checkWaiting)
	}
}

// checkWaiting stops a script that would pile up operations without an answer. The check of a
// history takes time exponential in their number.
func (w *World) checkWaiting() {
	const maxOpen = 12
	w.mu.Lock()
	a := w.added
	a.open = slices.DeleteFunc(a.open, func(op *linear.Operation) bool { return op.Answered })
	piledUp := len(a.open) > maxOpen && w.Now()-a.open[maxOpen].Call.At >= time.Second
	w.mu.Unlock()
	if piledUp && !a.ended.Load() {
		w.stopScript(CheckNoRequestWaits.Name)
	}
}

// awaitClients fails the run unless the operations that were in progress when the script stopped
// are answered in time.
func (w *World) awaitClients() {
	const patience = time.Minute
	var clients []int
	if !w.Eventually(patience, func() bool {
		w.mu.Lock()
		defer w.mu.Unlock()
		clients = nil
		for _, op := range w.added.waiting {
			clients = append(clients, op.Client)
		}
		return clients == nil
	}) {
		w.FailCheck(CheckNoRequestWaits, "%v after all faults have ended, %s still "+
			"waits for an answer.", patience, linear.ClientName(slices.Min(clients)))
	}
}
