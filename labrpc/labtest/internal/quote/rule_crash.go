package quote

import (
	"iter"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// crashRule explains a torn save: a server saved its state in two disk writes, and the simulator
// crashed the server before both were complete. The rule quotes the two writes. The server then
// restarted from a disk that had only the first half, so the recovery code is not at fault. If
// Raft saves its log and its snapshot separately:
//
//	kv/2 was crashed while it saved in two steps, at 2.902s:
//	  rf.persister.SaveSnapshot(snapshot)    // in trim
//	  rf.persister.SaveRaftState(state)      // the write before, in persist
//
// The rule only supplements the quotes of another rule. It adds its quote if those quotes include
// a line that the server ran while restarting after the crash.
var crashRule = rule{
	name:         "crash",
	applies:      func(q *quoter) bool { return len(q.quotedSteps) > 0 },
	quote:        (*quoter).quoteTornSave,
	isSupplement: true,
}

// quoteTornSave finds the last torn save that precedes a quoted restart, and inserts its quote
// before all others.
func (q *quoter) quoteTornSave() {
	for crash := range q.between(0, q.end()) {
		if !crash.CrashedInWrite || !q.quotesRestartAfter(crash) {
			continue
		}
		other := q.otherHalfOfSave(crash)
		if !other.exists() {
			continue
		}
		remark := contract.Say("the write before")
		if other.index > crash.index {
			remark = contract.Say("the crash prevented this write")
		}
		f := finding{step: q.savingStatement(crash),
			heading: contract.Say("%s was crashed while it saved in two steps", crash.node())}

		earlierQuotes := q.quotes
		q.quotes = nil
		q.addQuote(f, []dep{leaf(q.savingStatement(other), rootDistance, remark)})
		q.quotes = append(q.quotes, earlierQuotes...)
		return
	}
}

// quotesRestartAfter reports whether a quoted step belongs to a restart of the crashed machine
// after the crash.
func (q *quoter) quotesRestartAfter(crash step) bool {
	return slices.ContainsFunc(q.quotedSteps, func(s step) bool {
		return s.node() == crash.node() && s.index > crash.index && s.inRestart()
	})
}

// otherHalfOfSave returns the other disk write of a torn save, or the zero step. crash is the
// write during which the server crashed. The other write must be on a different line, and the same
// goroutine must reach it just before or after crash, without blocking in between.
func (j *journal) otherHalfOfSave(crash step) step {
	statement := j.savingStatement(crash)
	for _, steps := range []iter.Seq[step]{j.before(crash), j.after(crash)} {
		for s := range steps {
			if s.At != crash.At || s.Task != crash.Task || s.isWait() || s.isResume() {
				break
			}
			if j.writesDisk(s) && areSeparateWrites(j.savingStatement(s), statement) {
				return s
			}
		}
	}
	return step{}
}

// areSeparateWrites reports whether two statements may each save a part of the state. One line
// that runs twice saves a complete state each time, and a Sync only finishes the write before it.
// If the earlier statement has saved both the state and the snapshot, the disk lacks neither.
func areSeparateWrites(a, b step) bool {
	earlier := slices.MinFunc([]step{a, b}, earliestFirst)
	// Since 2023, the course has only Save, and a second argument of nil stores no snapshot.
	savesBoth := earlier.calls("Save") && !strings.Contains(earlier.Code, "nil")
	if savesBoth || earlier.calls("SaveStateAndSnapshot") {
		return false
	}
	return !a.sameLine(b) && !a.calls("Sync") && !b.calls("Sync")
}

// writesDisk reports whether s wrote to the disk or, for a step after a crash, would have written
// to it. Writes after a crash are not recorded. So such a step counts if its line wrote to the
// disk at another time, or if it calls a method whose name begins with "Save".
func (j *journal) writesDisk(s step) bool {
	if !s.AfterCrash {
		return s.WritesDisk
	}
	next := first(j.after(s), step.exists)
	// If the called function is instrumented, its own steps show whether it writes to the disk.
	callsInstrumented := next.isEntry() && next.Func == s.opName()
	callsSave := s.is(stalls.Enter) && strings.HasPrefix(s.opName(), "Save") && !callsInstrumented
	return callsSave || slices.ContainsFunc(j.executions[s.Note],
		func(i int) bool { return j.steps[i].WritesDisk })
}

// savingStatement returns the statement that made a disk write, given s, the last step recorded
// before the write. That statement is usually s itself. But in Save(rf.encode()), s is the return
// from encode, and the result is the line that calls Save.
func (j *journal) savingStatement(s step) step {
	for s.isReturn() {
		entry := j.entryOf(s)
		if site := j.callSite(entry); site.exists() {
			return site
		}
		// The journal lacks the caller, as for the function clone in the course's Persister.
		previous := j.prev(entry)
		if s.Calls != "" || !previous.exists() {
			break
		}
		s = previous
	}
	return s
}
