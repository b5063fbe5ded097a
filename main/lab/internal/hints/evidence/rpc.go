package evidence

import "6.824/raft/rafttest/names"

// An rpc is a request in a trace, with its reply. Each duplicate made by the network is a separate
// rpc. A number that the trace does not show has the value [unknown].
type rpc struct {
	method       string
	kind         names.RPC // a separate heartbeat RPC counts as names.AppendRPC
	from, to     *serverHistory
	isDuplicated bool // whether the network duplicated the request or its reply

	// The indices of the call's events in the trace, or noEvent for a stage that it did not reach.
	sendEvent    int // the request leaves the caller
	deliverEvent int // the request reaches the receiver
	replyEvent   int // the handler returns
	returnEvent  int // the reply reaches the caller

	args object
	term int
	// logIndex and logTerm identify the entry that the request refers to: the candidate's last
	// entry (RequestVote), the entry before the new entries (AppendEntries), or the last included
	// entry (InstallSnapshot).
	logIndex, logTerm int
	entryTerms        []int // the term of each new entry
	lastIndex         int   // logIndex plus the number of new entries

	replyTerm             int
	isAccepted, isRefused bool // both are false if the reply is missing or can't be read
}

// newRPC decodes the arguments of a request that was sent at sendEvent. The caller sets from and
// to.
func newRPC(method string, args object, sendEvent int) *rpc {
	call := &rpc{
		method:       method,
		kind:         classify(method, args),
		sendEvent:    sendEvent,
		deliverEvent: noEvent,
		replyEvent:   noEvent,
		returnEvent:  noEvent,
		args:         args,
		term:         args.number(names.Term),
		logIndex:     unknown,
		logTerm:      unknown,
		lastIndex:    unknown,
		replyTerm:    unknown,
	}

	switch call.kind {
	case names.VoteRPC:
		call.logIndex = args.number(names.LastIndex)
		call.logTerm = args.number(names.LastTerm)
	case names.SnapshotRPC:
		call.logIndex = args.number(names.SnapshotIndex)
		call.logTerm = args.number(names.SnapshotTerm)
	case names.AppendRPC, names.HeartbeatRPC:
		call.kind = names.AppendRPC
		call.logIndex = args.number(names.PrevIndex)
		call.logTerm = args.number(names.PrevTerm)
		// The name of the entries field varies, so treat any list as the entries.
		for _, field := range args {
			if entries, isList := field.([]any); isList {
				call.entryTerms = append(call.entryTerms, termsOf(entries)...)
			}
		}
	}

	if known(call.logIndex) && known(call.entryTerms...) {
		call.lastIndex = call.logIndex + len(call.entryTerms)
	}
	return call
}

// bytesField matches the usual names of the field with a snapshot's bytes.
var bytesField = names.Of(`.*(data|bytes|chunk|payload|content|snap(shot)?)|state`)

// classify returns the kind of an RPC, using [names.Classify] like the suite's checks. It first
// restores the types lost in JSON, which decodes integers as float64 and most byte slices as
// strings.
func classify(method string, args object) names.RPC {
	fields := make(map[string]any, len(args))
	for name, value := range args {
		fields[name] = value
		if number, isNumber := value.(float64); isNumber {
			fields[name] = int(number)
		}
		if text, isString := value.(string); isString && bytesField.Matches(name) {
			fields[name] = []byte(text)
		}
	}

	kind := names.Classify(method, fields)
	if kind != names.PreVoteRPC && !known(args.number(names.Term)) {
		return names.UnknownRPC // the term is missing or out of range
	}
	return kind
}

// readReply records the term and the outcome of the call's reply. reply is nil if the trace lacks
// its contents.
func (call *rpc) readReply(reply object) {
	answerField := names.Success
	if call.kind == names.VoteRPC {
		answerField = names.Granted
	}
	if answer, ok := reply.field(answerField).(bool); ok {
		call.isAccepted = answer
		call.isRefused = !answer
	}
	call.replyTerm = reply.number(names.Term)

	if call.kind == names.SnapshotRPC { // the Raft paper's reply has no success flag
		call.isAccepted = reply != nil && !call.isRefused && call.replyTerm <= call.term
	}
}

// isVoteRequest reports whether the call is a candidate's RequestVote.
func (call *rpc) isVoteRequest() bool { return call.kind == names.VoteRPC }

// isLeaderRequest reports whether the call is of a kind that only a leader sends.
func (call *rpc) isLeaderRequest() bool {
	return call.kind == names.AppendRPC || call.kind == names.SnapshotRPC
}

// mayBeAccepted reports whether the caller may have received a positive reply. If the call was
// duplicated, the caller may have received the reply to another copy.
func (call *rpc) mayBeAccepted() bool { return !call.isRefused || call.isDuplicated }

// indexByTerm maps the term of each call to the call. The terms must be distinct.
func indexByTerm(calls []*rpc) map[int]*rpc {
	byTerm := map[int]*rpc{}
	for _, call := range calls {
		byTerm[call.term] = call
	}
	return byTerm
}
