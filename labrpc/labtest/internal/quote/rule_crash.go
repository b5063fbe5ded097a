package quote

import (
	"iter"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// crashRule quotes the disk write during which the simulator crashed a server, if that write was
// one of two writes that together save the server's state (a torn save). The server then restarted
// from a disk that had only the first half, so the recovery code is not at fault. If Raft saves
// its log and its snapshot separately:
//
//	kv/2 was crashed while it saved in two steps, at 2.902s:
//	  rf.persister.SaveSnapshot(snapshot)    // in trim
//	  rf.persister.SaveRaftState(state)      // the write before, in persist
//
// The rule adds to another rule's quotes, and only if those show a later restart of that server.
var crashRule = rule{
	name:         "crash",
	applies:      func(q *quoter) bool { return RequestedMoment == nil && len(q.quotedSteps) > 0 },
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
		q.addQuote(f, []dep{leaf(q.savingStatement(other), 0, remark)})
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

// otherHalfOfSave returns the disk write on another line that the crashed goroutine made just
// before the crash, or would have made just after it.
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
func areSeparateWrites(a, b step) bool {
	return !a.sameLine(b) && !a.calls("Sync") && !b.calls("Sync")
}

// writesDisk reports whether s wrote to the disk. A crashed process cannot, so its step counts if
// the same line wrote to the disk at another time, or calls a method such as SaveSnapshot.
func (j *journal) writesDisk(s step) bool {
	if !s.AfterCrash {
		return s.WritesDisk
	}
	next := first(j.after(s), step.exists)
	callsOwnFunc := next.isEntry() && next.Func == s.What // if so, its lines are examined instead
	callsSave := s.is(stalls.Enter) && strings.HasPrefix(s.What, "Save") && !callsOwnFunc
	return callsSave || slices.ContainsFunc(j.executions[s.Note],
		func(i int) bool { return j.steps[i].WritesDisk })
}

// savingStatement returns the statement that made the disk write after s. In Save(rf.encode()),
// the last step before the write is the return from encode.
func (j *journal) savingStatement(s step) step {
	if site := j.callSite(j.entryOf(s)); s.isReturn() && site.exists() {
		return site
	}
	return s
}
