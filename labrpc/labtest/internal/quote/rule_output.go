package quote

import "6.824/labrpc/labtest/contract"

// outputRule explains a wrong value that the code handed directly to the test: the result of the
// function that the check names, or a message on a channel. It begins at the return or the send.
// If Raft applies an entry twice, for example:
//
//	raft/0 sent on a channel:
//	  applyCh <- rf.log[rf.applied]
//	  rf.applied = args.Index       // last write to applied, in InstallSnapshot
var outputRule = rule{
	name:    "output",
	applies: func(q *quoter) bool { return q.Func != "" || q.Channel },
	quote:   (*quoter).quoteOutput,
	isFinal: true,
}

// quoteOutput implements [outputRule].
func (q *quoter) quoteOutput() {
	switch {
	case q.Func == "":
		q.quoteChannelOutput()
	case q.Kind == contract.Space:
		// The check is about the use of storage, and the function should not have been called at
		// all. Quote the call.
		site := q.last(func(s step) bool { return s.calls(q.Func) })
		q.quoteFindings(finding{step: site, heading: contract.Say("%s ran", site.node())})
	default:
		q.quoteResult()
	}
}

// quoteResult quotes the last return from q.Func, the function that the check names.
func (q *quoter) quoteResult() {
	last := q.last(func(s step) bool {
		returnsFromFunc := s.Func == q.Func && s.isReturn() && !q.entryOf(s).isClosureEntry()
		return returnsFromFunc && q.isOnServer(s)
	})
	f := finding{step: last, heading: contract.Say("%s returned from %s", last.node(), q.Func)}
	q.quoteFindings(q.withFieldWrites(f))
}

// quoteChannelOutput quotes the server's last send to the test.
func (q *quoter) quoteChannelOutput() {
	isInternal := q.channelsWithReceivers()
	isOutput := func(s step) bool {
		return s.isChannelSend() && s.isWait() && !isInternal[s.Channel] && q.isOnServer(s)
	}
	send := q.last(isOutput)
	f := finding{step: send, heading: contract.Say("%s sent on a channel", send.node())}

	// If the goroutine is still blocked in that send, the test may have rejected the previous one.
	previous := first(q.before(send), isOutput)
	isBlocked := q.finalStepOf[send.Task] == send
	followsOtherSend := previous.exists() && previous.At == send.At && !previous.sameLine(send)
	if isBlocked && followsOtherSend {
		f.step = previous
		blocked := finding{step: send, heading: contract.Say("%s ran", send.node())}
		q.quoteFindings(q.withFieldWrites(f), blocked)
		return
	}
	q.quoteFindings(q.withFieldWrites(f))
}

// channelsWithReceivers returns the channels from which the code under test receives.
func (j *journal) channelsWithReceivers() map[int32]bool {
	channels := map[int32]bool{}
	for s := range j.between(0, j.end()) {
		if s.Channel != 0 && !s.isChannelSend() {
			channels[s.Channel] = true
		}
	}
	return channels
}
