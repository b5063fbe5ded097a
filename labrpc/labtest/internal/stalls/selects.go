package stalls

import (
	"reflect"
	"slices"
)

// This file decides whether a send in a select statement can be a part of a predicted deadlock.
// The send can block forever only if no other case becomes ready while the server runs, as in:
//
//	select {
//	case applyCh <- msg:
//	case <-rf.killed:
//	}
//
// The analysis assumes that the other cases never become ready if their channels stayed unused
// until the server's Kill method closed them. A select with a timer case never deadlocks.

// A selectExecution is one execution of a select statement.
type selectExecution struct {
	receives []reflect.Value // the channels of the cases that receive
	// endsOnlyByKill means that none of these channels was ready until Kill closed them all.
	endsOnlyByKill bool
}

// mayTakeOtherCase reports whether the request is a send in a select that could proceed through
// another case.
func (r *request) mayTakeOtherCase() bool {
	if r.otherCases == 0 {
		return false
	}
	allCasesKnown := r.selection != nil && len(r.selection.receives) == r.otherCases
	return !allCasesKnown || !r.selection.endsOnlyByKill
}

// Kill calls the function stop, which shuts down the code of o's crashed process. Kill compares
// the channels of selects before and after that call. If all channels from which a select receives
// were unused before the call and are closed after it, Kill sets the select's endsOnlyByKill.
func (o *Owner) Kill(stop func()) {
	d := o.Director
	if d == nil {
		stop()
		return
	}
	idle := d.idleSelects(o)
	stop()

	d.mu.Lock()
	defer d.mu.Unlock()
	for _, s := range idle {
		s.endsOnlyByKill = !slices.ContainsFunc(s.receives, isOpen)
	}
}

// idleSelects examines the selects that are part of a possible deadlock in o. It returns those in
// which no receive case was ever ready.
func (d *Director) idleSelects(o *Owner) []*selectExecution {
	d.mu.Lock()
	defer d.mu.Unlock()
	mayHaveBeenReady := func(v reflect.Value) bool {
		ch := d.prediction.channels[v.UnsafePointer()]
		isTimer := ch == nil // the channels of timers are not recorded
		return isTimer || ch.sendCount > 0 || !isOpen(v)
	}
	var idle []*selectExecution
	for _, c := range d.prediction.cycles {
		for _, dep := range c {
			if dep.task.owner != o || dep.selection == nil {
				continue
			}
			if !slices.ContainsFunc(dep.selection.receives, mayHaveBeenReady) {
				idle = append(idle, dep.selection)
			}
		}
	}
	return idle
}

// isOpen reports whether a channel has not been closed. It may consume a value, so it is only for
// the channels of a crashed process.
func isOpen(ch reflect.Value) bool {
	value, received := ch.TryRecv()
	wouldBlock := !value.IsValid()
	return received || wouldBlock
}
