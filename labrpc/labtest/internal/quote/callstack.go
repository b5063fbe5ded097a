package quote

import (
	"iter"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file reconstructs the call stack of a step (an executed line). The journal of steps has no
// stack frames. Instead, it has an entry step at the start of each function call, and it lists the
// names of the functions that each statement calls.

// isEntryOf reports whether s begins a function or a closure that contains the line of inner.
func (s step) isEntryOf(inner step) bool {
	if !s.isClosureEntry() {
		return s.isEntry() && s.sameFunc(inner)
	}
	// The first line of a multi-line closure, such as "go func() {", also holds the enclosing
	// statement. A step of that statement is not inside the closure.
	isMultiLine := s.Until > s.Line
	isEnclosing := s.sameLine(inner) && isMultiLine && s.Note != inner.Note
	return s.spans(inner) && !isEnclosing
}

// entryOf returns the entry step of the innermost function or closure that ran a step.
func (j *journal) entryOf(inner step) step {
	return first(j.backFrom(inner), func(s step) bool { return s.isEntryOf(inner) })
}

// callSite returns the statement that called the function whose entry step is given, or the zero
// step if the caller is unknown. A closure may be called by a library, as in loop.Post(func()
// {...}). In that case, callSite returns the statement that passed the closure to the library.
func (j *journal) callSite(entry step) step {
	if !entry.exists() {
		return step{}
	}
	if entry.isClosureEntry() {
		return j.closureCallSite(entry)
	}
	previous := j.prev(entry)
	for s := range j.backFrom(previous) {
		if s.Op != entry.Op && entry.Op != nil {
			break // The test has begun the operation.
		}
		if !s.isCondition() && s.calls(entry.Func) {
			return s
		}
		// Give up at an earlier virtual time, or at an earlier call of the same function.
		if s.At != previous.At || s.Note == entry.Note {
			break
		}
	}
	if previous.startsFuncValueCall() { // the function was used as a callback
		return previous
	}
	return step{}
}

// closureCallSite implements [journal.callSite] for a closure.
func (j *journal) closureCallSite(entry step) step {
	previous := j.prev(entry)
	if previous.exists() && previous.Task != entry.Task { // the closure is a new goroutine
		return previous
	}
	// Skip the functions that computed the arguments, as in done(kv.execute(op)).
	for previous.isReturn() && !previous.startsFuncValueCall() && !previous.sameFunc(entry) {
		previous = j.callSite(j.entryOf(previous))
	}
	if previous.startsFuncValueCall() && previous.At == entry.At {
		return previous
	}
	return j.closureCreation(entry)
}

// startsFuncValueCall reports whether s precedes a call through a variable or a field.
func (s step) startsFuncValueCall() bool {
	precedesStatement := s.is(stalls.Enter) || s.isReturn()
	return precedesStatement && s.calls(stalls.FuncValue)
}

// closureCreation returns the statement that created the closure with the given entry step. It
// searches only the entry's client operation or, if there is none, the entry's virtual time. An
// older execution of the statement may belong to another request.
func (j *journal) closureCreation(entry step) step {
	creates := func(s step) bool {
		isStatement := s.is(stalls.Enter) || s.isRPC() || s.isWait()
		return isStatement && s.Owner == entry.Owner && s.spans(entry)
	}
	if entry.Op != nil {
		return first(j.before(entry), func(s step) bool { return s.Op == entry.Op && creates(s) })
	}
	from, _ := j.indexRangeAt(entry.At)
	return first(j.between(from, entry.index), creates)
}

// isExternalEntry reports whether s begins a declared function that the test or a library called.
func (j *journal) isExternalEntry(s step) bool {
	return s.isEntry() && !s.isClosureEntry() && !j.callSite(s).exists()
}

// callers yields the call sites on the stack of s, the innermost first.
func (j *journal) callers(s step) iter.Seq[step] {
	return func(yield func(step) bool) {
		site := j.callSite(j.entryOf(s))
		for site.exists() && yield(site) {
			site = j.callSite(j.entryOf(site))
		}
	}
}

// inScope yields the earlier steps that share local variables with s, the latest first. From the
// beginning of a closure, it continues in the enclosing function, which may have run on another
// goroutine.
func (j *journal) inScope(s step) iter.Seq[step] {
	return func(yield func(step) bool) {
		for inner := s; inner.exists(); {
			var entry step
			for earlier := range j.before(inner) {
				if earlier.sameFunc(s) && !yield(earlier) {
					return
				}
				if earlier.isEntryOf(inner) {
					entry = earlier
					break
				}
			}
			inner = j.enclosingStep(entry)
		}
	}
}

// enclosingStep returns the step of the enclosing function that led to a closure's entry step. It
// returns the zero step for a declared function.
func (j *journal) enclosingStep(entry step) step {
	if !entry.isClosureEntry() {
		return step{}
	}
	if site := j.callSite(entry); site.sameFunc(entry) {
		return site
	}
	return j.closureCreation(entry)
}

// whereItIs returns a finding for the last step of a goroutine, with the calls that led there.
func (j *journal) whereItIs(last step, heading contract.Message) finding {
	f := finding{step: last, heading: heading}
	j.addCallers(&f)
	return f
}

// addCallers adds the innermost and the outermost call on the way to the headline of f.
func (j *journal) addCallers(f *finding) {
	const deepest = 16
	var sites []step
	for site := range j.callers(f.step) {
		if site.Task != f.Task || len(sites) == deepest {
			break
		}
		sites = append(sites, site)
	}
	if len(sites) > 0 {
		for _, site := range []step{sites[0], sites[len(sites)-1]} {
			f.related = append(f.related, leaf(site, rootDistance, contract.Say("led there")))
		}
	}
}
