package quote

import (
	"slices"

	"6.824/labrpc/labtest/internal/stalls"
)

// This file finds where the values that a step uses came from: local and captured variables,
// arguments, results, and channels. state.go does the same for the fields of a server's state.

// valueDeps returns the steps that produced the values which user reads.
func (j *journal) valueDeps(user step) []dep {
	var deps []dep
	for _, v := range user.reads() {
		if isState(v) {
			deps = append(deps, j.stateDeps(user, v)...)
		}
	}
	for _, source := range j.localSources(user) {
		d := dep{step: source, distance: toLocal}
		if source.Package != user.Package && !j.isService {
			d.distance = toOtherPackage
		}
		// In "if kv.isDuplicate(op)", the predicate's return statement is the real decision.
		isPredicate := user.isCondition() && source.isReturn() && user.calls(source.Func)
		decidesOnData := isPredicate && source.readsAny(j.dataFields)
		// A value that changes goroutines through a variable cannot be found by reading the code.
		crossesGoroutines := source.writesCaptured() && source.Task != user.Task
		d.pinned = decidesOnData || crossesGoroutines
		deps = append(deps, d)
	}
	return deps
}

// localSources returns the steps that produced the values which user reads, except for writes to
// the server's state.
func (j *journal) localSources(user step) []step {
	send := j.matchingSend(user)
	if send.exists() && j.isService {
		return []step{send}
	}

	sources := append(j.calleeResults(user), j.submitResult(user))
	for _, v := range user.reads() {
		switch v.Scope {
		case stalls.CapturedScope:
			sources = append(sources, j.lastWrite(user, v, user.index))
		case stalls.LocalScope:
			sources = append(sources, j.assignments(user, v)...)
		}
	}
	if user.isEntry() {
		sources = append(sources, j.callSite(user))
	}
	sources = append(sources, send)

	return slices.DeleteFunc(sources, func(s step) bool {
		// The step before x := f() lists x among its reads, which leads to the previous iteration.
		isPreviousIteration := user.is(stalls.Enter) && s.sameLine(user)
		return !s.exists() || isPreviousIteration
	})
}

// assignments returns the steps that gave a local variable the value that user reads. If user reads
// a whole struct or map, these include the assignments to its parts.
func (j *journal) assignments(user step, v stalls.Var) []step {
	var found []step
	seen := map[*stalls.Note]bool{}
	for s := range j.inScope(user) {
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

// calleeResults returns the last step of each function whose result user has used.
func (j *journal) calleeResults(user step) []step {
	isServiceRPC := j.isService && user.isRPC()
	if !user.exists() || user.Calls == "" || user.is(stalls.Enter) || isServiceRPC {
		return nil
	}
	// A return statement is recorded before its calls, and so is the x := f() in the head of an if.
	next := first(j.after(user), func(s step) bool { return !s.is(stalls.Local) })
	isInitializer := user.is(stalls.Local) && next.sameLine(user)
	if user.isReturn() || isInitializer {
		return []step{j.laterResult(user)}
	}
	return j.earlierResults(user)
}

// laterResult returns the return from the function that user calls after its step.
func (j *journal) laterResult(user step) step {
	entry := first(j.after(user), func(s step) bool { return !s.sameLine(user) })
	if !entry.isEntry() || !j.callSite(entry).sameLine(user) {
		return step{}
	}
	return first(j.after(entry), func(s step) bool { return s.isReturn() && entry.isEntryOf(s) })
}

// earlierResults returns the last steps of the functions that user called before its step.
func (j *journal) earlierResults(user step) []step {
	if previous := j.prev(user); previous.isReturn() && previous.sameFunc(user) {
		return []step{previous} // the callee is a closure of the same function
	}
	var results []step
	for s := range j.before(user) {
		if s.sameFunc(user) {
			if s.Line != user.Line || s.is(stalls.Enter) {
				break // the statement began here
			}
			continue
		}
		known := slices.IndexFunc(results, s.sameFunc)
		if known < 0 {
			// The very last function counts too: it computed the result of "return g()".
			if results == nil || user.calls(s.Func) {
				results = append(results, s)
			}
		} else if s.isReturn() && !results[known].isReturn() { // deferred code ran after s
			results[known] = s
		}
	}
	return results
}

// matchingSend returns the send or close that ended the receive on the line of user. It returns the
// zero step if several sends qualify, or if the sender is in another package.
func (j *journal) matchingSend(user step) step {
	resume := first(j.backFrom(user),
		func(s step) bool { return s.isResume() || !s.sameLine(user) })
	if !resume.sameLine(user) {
		return step{}
	}
	for wait := range j.before(resume) { // a select has one step for each of its channels
		if wait.Channel == 0 {
			break
		}
		sends := j.channelSends[wait.Channel]
		beforeWait, _ := slices.BinarySearch(sends, wait.index)
		beforeResume, _ := slices.BinarySearch(sends, resume.index)
		isUnambiguous := beforeResume-beforeWait == 1 || beforeResume == 1
		if wait.isChannelSend() || !isUnambiguous {
			continue
		}
		if send := j.at(sends[beforeResume-1]); send.Package == user.Package {
			return send
		}
	}
	return step{}
}

// submitResult returns the return from DoOp whose result user got by calling Submit. The library's
// replicated state machine, which lies between the two, is not in the journal.
func (j *journal) submitResult(user step) step {
	submit := first(j.before(user),
		func(s step) bool { return s.is(stalls.Enter) || !s.sameLine(user) })
	if !j.isService || !submit.sameLine(user) || !submit.calls("Submit") {
		return step{}
	}
	return first(j.between(submit.index, user.index), func(s step) bool {
		leavesDoOp := s.Owner == user.Owner && s.isReturn() && s.Func == "DoOp"
		return leavesDoOp && maySameRequest(j.entryOf(s), submit)
	})
}
