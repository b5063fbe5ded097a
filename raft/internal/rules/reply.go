package rules

import "6.824/raft/rafttest/names"

// An answer says whether a server has granted a vote, or accepted an AppendEntries.
type answer int

const (
	answerUnknown      answer = iota // the reply is missing, unreadable or ambiguous
	answerNo                         // VoteGranted or Success is false
	answerYes                        // VoteGranted or Success is true
	answerQualifiedYes               // like answerYes, but another flag is set, which may mean no
)

// A reply holds what the monitor could read from the reply to an RPC.
type reply struct {
	answer answer
	term   int
	// matchIndices has each number in the reply that may be the last index that the follower has
	// accepted. For example, both MatchIndex: 7 and NextIndex: 8 add a 7.
	matchIndices []int
	unreadable   input // set if the reply has an unknown form
}

// accepts reports whether the sender of a request of the given term can rely on the reply as a
// yes. The sender may ignore a reply of a later term.
func (r reply) accepts(requestTerm int) bool {
	return r.answer == answerYes && r.term <= requestTerm
}

// The names of the fields that implementations add to the replies of Figure 2.
var (
	// unrelatedNumber matches the numbers that do not say how many entries were accepted.
	unrelatedNumber = names.Of(`.*(conflict|term|first|backup|rewind).*|.*id|x.*|` +
		`from|to|me|server|peer`)
	// nextIndexNumber matches the numbers that may be one more than the last accepted index.
	nextIndexNumber = names.Of(`.*(next|len).*`)
	// problemFlag matches the flags that report a problem or a special case, such as Conflict.
	// They are false in an ordinary yes.
	problemFlag = names.Of(`.*(conflict|mismatch|inconsist|stale|old|outdate|expire|reject|` +
		`deny|fail|err|wrong|need|kill|dead|snap|heartbeat).*|(is)?pre(vote)?|x.*`)
)

// readReply reads the reply that body points to, given the kind of its request.
func readReply(kind names.RPC, body any) reply {
	view := viewOf(body)
	if !view.isValid() {
		return reply{} // the handler has failed
	}
	switch kind {
	case names.VoteRPC:
		return readReplyFields(view, inputVoteReplies)
	case names.AppendRPC:
		return readReplyFields(view, inputAppendReplies)
	}
	return reply{} // no rule needs the reply
}

// readReplyFields reads a reply, or returns a reply that reports the given input as unreadable.
func readReplyFields(view structView, in input) reply {
	answer, ok := readAnswer(view)
	if !ok {
		return reply{unreadable: in}
	}
	r := reply{answer: answer}
	r.term, _ = view.number(names.Term)

	for _, f := range view.fields {
		if !isInteger(f.Type) || unrelatedNumber.Matches(f.Name) {
			continue
		}
		index := intValue(view.valueOf(f))
		if nextIndexNumber.Matches(f.Name) {
			index--
		}
		r.matchIndices = append(r.matchIndices, index)
	}
	return r
}

// readAnswer interprets the flags of a reply. It returns false if they have an unknown form.
func readAnswer(view structView) (answer, bool) {
	mainFlag, ok := pickField(view.fields, names.Answer, isBool)
	if !ok {
		return answerUnknown, false
	}
	saysYes := view.valueOf(mainFlag).Bool()

	for _, f := range view.fields {
		if !isBool(f.Type) || f.Name == mainFlag.Name {
			continue
		}
		isSet := view.valueOf(f).Bool()
		switch {
		case isSet && saysYes:
			return answerQualifiedYes, true
		case isSet:
			return answerUnknown, true
		case saysYes && !problemFlag.Matches(f.Name):
			// A real yes may need this flag, too, as in {Success: true, Matched: false}.
			return answerUnknown, false
		}
	}
	if saysYes {
		return answerYes, true
	}
	return answerNo, true
}
