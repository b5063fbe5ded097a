package rules

import (
	"reflect"
	"slices"

	"6.824/raft/rafttest/names"
)

// A request holds what the monitor could read from the arguments of an RPC. Their type is the
// user's own, so fields are found by the names of Figure 2 and their usual variations.
type request struct {
	kind   names.RPC // a separate heartbeat RPC counts as names.AppendRPC
	method string
	term   int

	// RequestVote only.
	candidateLast entry // the last entry in the candidate's log

	// AppendEntries only.
	prev             entry   // the entry before the new entries
	termEnds         []entry // the last new entry of each term, in log order
	commit           int     // the leader's commit index, if hasCommit is set
	hasCommit        bool
	hasNoOp          bool         // an entry has no command
	hasTermZeroEntry bool         // an entry has the term 0
	entryType        reflect.Type // the element type of the list of entries

	unreadable    []input // the inputs that the request has, or may have, in an unknown form
	fromReference bool    // the request's type belongs to this library's own Raft
	senderChecked bool    // the monitor has applied the rules for the request's sender
}

// hasEntries reports whether an AppendEntries has new entries that could be read.
func (r *request) hasEntries() bool { return len(r.termEnds) > 0 }

// lastEntry returns the last new entry of an AppendEntries, or the previous entry if it has none.
func (r *request) lastEntry() entry {
	if !r.hasEntries() {
		return r.prev
	}
	return r.termEnds[len(r.termEnds)-1]
}

// referencePackages define the messages of this library's own Raft.
var referencePackages = []string{"6.824/raft", "6.824/raft/consensus"}

// readRequest reads the arguments that body points to.
func readRequest(method string, body any) *request {
	r := &request{kind: Classify(method, body), method: method}
	args := viewOf(body)
	if args.isValid() {
		r.fromReference = slices.Contains(referencePackages, args.value.Type().PkgPath())
	}
	r.term, _ = args.number(names.Term)

	switch r.kind {
	case names.VoteRPC:
		r.readVote(args)
	case names.AppendRPC, names.HeartbeatRPC:
		r.readAppend(args)
		r.kind = names.AppendRPC
	case names.VoteOrPreVoteRPC:
		r.unreadable = []input{inputVoteRequests}
	case names.UnknownRPC: // the request may carry votes or entries
		r.unreadable = []input{inputVoteRequests, inputEntries}
	}
	return r
}

// readVote reads the fields of a RequestVote.
func (r *request) readVote(args structView) {
	last, ok := args.entry(names.LastIndex, names.LastTerm)
	r.candidateLast = last
	if !ok {
		r.unreadable = []input{inputCandidateLogs}
	}
}

// readAppend reads the fields of an AppendEntries, or of a separate heartbeat RPC, which needs
// neither a commit index nor a list of entries.
func (r *request) readAppend(args structView) {
	isHeartbeat := r.kind == names.HeartbeatRPC
	r.commit, r.hasCommit = args.number(names.Commit)
	if !r.hasCommit && !isHeartbeat {
		r.unreadable = append(r.unreadable, inputCommitIndices)
	}

	prev, hasPrev := args.entry(names.PrevIndex, names.PrevTerm)
	r.prev = prev
	payloads := args.nonScalarValues()
	if isHeartbeat && len(payloads) == 0 {
		return
	}

	readable := hasPrev && len(payloads) == 1 && payloads[0].Kind() == reflect.Slice
	if readable {
		readable = r.readEntries(payloads[0])
	}
	if !readable {
		r.termEnds = nil
		r.unreadable = append(r.unreadable, inputEntries)
	}
}

// readEntries reads a slice of log entries. It returns false unless the slice seems to hold the
// entries that follow r.prev, in log order.
func (r *request) readEntries(list reflect.Value) bool {
	r.entryType = list.Type().Elem()
	termField, ok := findTermField(r.entryType)
	if !ok {
		return false
	}
	if list.Len() == 0 {
		return true
	}

	for i := range list.Len() {
		e := entry{index: r.prev.index + 1 + i, term: entryTerm(list.Index(i), termField)}
		if e.term < 0 {
			return false // this is the placeholder at the start of a log, and no real entry
		}
		if e.term == 0 {
			r.hasTermZeroEntry = true
		}

		previousTerm := r.lastEntry().term
		if i > 0 && e.term == previousTerm {
			r.termEnds[len(r.termEnds)-1] = e
			continue
		}
		// Falling terms may mean that the list is in reverse order. But a term above the sender's
		// is wrong in any order, so that list is passed on to the rules.
		if i > 0 && e.term < previousTerm && previousTerm <= r.term {
			return false
		}
		r.termEnds = append(r.termEnds, e)
		r.hasNoOp = r.hasNoOp || viewOfValue(list.Index(i)).hasNilInterface()
	}

	first := viewOfValue(list.Index(0))
	last := viewOfValue(list.Index(list.Len() - 1))
	r.hasNoOp = r.hasNoOp || last.hasNilInterface()

	// If entries carry their index, it reveals a reverse order even within one term.
	firstIndex, _ := first.number(names.EntryIndex)
	lastIndex, _ := last.number(names.EntryIndex)
	return firstIndex <= lastIndex
}
