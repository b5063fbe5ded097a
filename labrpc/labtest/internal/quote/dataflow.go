package quote

import (
	"slices"

	"6.824/labrpc/labtest/internal/stalls"
)

// This file finds where the values that a step uses came from: local and captured variables,
// arguments, results, and channels. state.go does the same for the fields of a server's state.
//
// The parameter consumer is always the step whose inputs are being traced.

// valueDeps returns the steps that produced the values read by consumer. Each result has a
// distance, which is lower for a more relevant step. A pinned result may be quoted even if its
// line only passes a value on.
func (j *journal) valueDeps(consumer step) []dep {
	var deps []dep
	for _, v := range consumer.reads() {
		if isState(v) {
			deps = append(deps, j.stateDeps(consumer, v)...)
		}
	}
	for _, source := range j.localSources(consumer) {
		d := dep{step: source, distance: localDistance}
		if source.Package != consumer.Package && !j.analyzesService {
			d.distance = otherPackageDistance
		}
		// In "if kv.isDuplicate(op)", the predicate's return statement is the real decision.
		isPredicate := consumer.isCondition() && source.isReturn() && consumer.calls(source.Func)
		decidesOnData := isPredicate && source.readsAny(j.dataFields)
		// Pin a value that is passed between goroutines in a captured variable, because that flow
		// is hard to see in the source.
		crossesGoroutines := source.writesCaptured() && source.Task != consumer.Task
		d.pinned = decidesOnData || crossesGoroutines
		if source.is(stalls.Local) && !consumer.isCondition() {
			d.consumer = consumer
			// In a service, such lines mostly select a shard or a table.
			d.pinned = d.pinned || (!j.analyzesService && j.takesFromState(source))
		}
		deps = append(deps, d)
	}
	return deps
}

// takesFromState reports whether s reads a field of the server's state, directly or through an
// accessor. Even if such a line only copies the value, it has chosen the field and the moment.
func (j *journal) takesFromState(s step) bool {
	isAccessor := func(result step) bool {
		return result.isReturn() && result.Helper && slices.ContainsFunc(result.reads(), isField)
	}
	return slices.ContainsFunc(s.reads(), isField) ||
		slices.ContainsFunc(j.calleeResults(s), isAccessor)
}

// localSources returns the steps that produced the values which consumer reads, except for writes
// to the server's state.
func (j *journal) localSources(consumer step) []step {
	send := j.matchingSend(consumer)
	if send.exists() && j.analyzesService {
		return []step{send}
	}

	sources := append(j.calleeResults(consumer), j.submitResult(consumer))
	for _, v := range consumer.reads() {
		switch v.Scope {
		case stalls.CapturedScope:
			sources = append(sources, j.lastWrite(consumer, v, consumer.index))
		case stalls.LocalScope:
			sources = append(sources, j.assignments(consumer, v)...)
		}
	}
	if consumer.isEntry() {
		sources = append(sources, j.callSite(consumer))
	}
	sources = append(sources, send)

	return slices.DeleteFunc(sources, func(s step) bool {
		// The step that starts the statement x := f() lists x among its reads. In a loop, that
		// would make the statement depend on its own previous iteration.
		isPreviousIteration := consumer.is(stalls.Enter) && s.sameLine(consumer)
		return !s.exists() || isPreviousIteration
	})
}

// assignments returns the steps that gave a local variable the value that consumer reads. If
// consumer reads a whole struct or map, these include the assignments to its parts.
func (j *journal) assignments(consumer step, v stalls.Var) []step {
	var found []step
	seen := map[*stalls.Note]bool{}
	for s := range j.inScope(consumer) {
		if slices.Contains(s.targets(), v.Whole()) || s.target() == v {
			return append(found, s)
		}
		setsPart := s.target().Whole() == v
		if setsPart && !seen[s.Note] {
			seen[s.Note] = true
			found = append(found, s)
		}
	}
	return found
}

// calleeResults returns the last step of each function whose result consumer used.
func (j *journal) calleeResults(consumer step) []step {
	isServiceRPC := j.analyzesService && consumer.isRPC()
	usesResults := consumer.exists() && consumer.Calls != "" && !consumer.is(stalls.Enter)
	if !usesResults || isServiceRPC {
		return nil
	}
	// Most statements are recorded after the functions that they call. The exceptions are a return
	// statement and the initializer in "if x := f(); ...".
	next := first(j.after(consumer), func(s step) bool { return !s.is(stalls.Local) })
	isInitializer := consumer.is(stalls.Local) && next.sameLine(consumer)
	if consumer.isReturn() || isInitializer {
		return []step{j.laterResult(consumer)}
	}
	return j.earlierResults(consumer)
}

// laterResult returns the return step of the function that consumer calls. It handles a consumer
// that was recorded before the call.
func (j *journal) laterResult(consumer step) step {
	entry := first(j.after(consumer), func(s step) bool { return !s.sameLine(consumer) })
	if !entry.isEntry() || !j.callSite(entry).sameLine(consumer) {
		return step{}
	}
	return first(j.after(entry), func(s step) bool { return s.isReturn() && entry.isEntryOf(s) })
}

// earlierResults returns the last step of each function that consumer called. It handles a
// consumer that was recorded after the calls.
func (j *journal) earlierResults(consumer step) []step {
	if previous := j.prev(consumer); previous.isReturn() && previous.sameFunc(consumer) {
		return []step{previous} // the callee is a closure of the same function
	}
	var results []step
	for s := range j.before(consumer) {
		if s.sameFunc(consumer) {
			if s.Line != consumer.Line || s.is(stalls.Enter) {
				break // the statement began here
			}
			continue
		}
		known := slices.IndexFunc(results, s.sameFunc)
		if known < 0 {
			// The function that ran last counts even if consumer did not call it directly. If the
			// callee ended with "return g()", then g computed the result.
			if results == nil || consumer.calls(s.Func) {
				results = append(results, s)
			}
		} else if s.isReturn() && !results[known].isReturn() { // deferred code ran after s
			results[known] = s
		}
	}
	return results
}

// matchingSend returns the send or close that ended the receive on the line of consumer. It
// returns the zero step if several sends qualify, or if the sender is in another package.
func (j *journal) matchingSend(consumer step) step {
	resume := first(j.backFrom(consumer),
		func(s step) bool { return s.isResume() || !s.sameLine(consumer) })
	if !resume.sameLine(consumer) {
		return step{}
	}
	for wait := range j.before(resume) { // a select has one step for each of its channels
		if wait.Channel == 0 {
			break
		}
		sends := j.channelSends[wait.Channel]
		beforeWait, _ := slices.BinarySearch(sends, wait.index)
		beforeResume, _ := slices.BinarySearch(sends, resume.index)
		// The sender is known if exactly one send happened during the wait, or if the channel had
		// only one send so far.
		isUnambiguous := beforeResume-beforeWait == 1 || beforeResume == 1
		if wait.isChannelSend() || !isUnambiguous {
			continue
		}
		if send := j.at(sends[beforeResume-1]); send.Package == consumer.Package {
			return send
		}
	}
	return step{}
}

// submitResult applies if consumer calls Submit. It finds the return step of DoOp that produced
// Submit's result. A service passes a request to the replicated state machine's Submit, which
// later calls the service's DoOp. The state machine itself is not instrumented, so the journal
// does not link the two calls.
func (j *journal) submitResult(consumer step) step {
	submit := first(j.before(consumer),
		func(s step) bool { return s.is(stalls.Enter) || !s.sameLine(consumer) })
	if !j.analyzesService || !submit.sameLine(consumer) || !submit.calls("Submit") {
		return step{}
	}
	return first(j.between(submit.index, consumer.index), func(s step) bool {
		leavesDoOp := s.Owner == consumer.Owner && s.isReturn() && s.Func == "DoOp"
		return leavesDoOp && mayBeSameRequest(j.entryOf(s), submit)
	})
}
