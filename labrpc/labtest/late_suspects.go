package labtest

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

// This file chooses the late message (see [lateTracker]) that a failure report shows as a possible
// cause.

// manyReplies is the number of replies to clients after which a late message is no longer recent.
// An older message is an unlikely cause, although it may have damaged a key or a replica that
// nobody has read since.
const manyReplies = 20

// causeOfAnswer returns the late message that most likely led to a wrong answer, which a server
// sent at repliedAt. The suspects are, in order of preference:
//
//  1. a recent message that contains the answer;
//  2. a recent message that changed its receiver;
//  3. an older message that contains the answer.
//
// Without a suspect, it returns the last late message, which was probably ignored, or nil. If
// requireChange is true, only messages that changed their receivers are considered.
func (l *lateTracker) causeOfAnswer(
	answer any, repliedAt time.Duration, requireChange bool,
) (best *lateMessage, isSuspect bool) {
	answerValues := valuesOf(answer)
	for _, message := range slices.Backward(l.messages) {
		if message.arrived > repliedAt {
			continue
		}
		if requireChange && !message.changedReceiver {
			continue
		}

		isRecent := l.repliesBetween(message, repliedAt) < manyReplies
		switch {
		case isSuspect && !isRecent:
			return best, true
		case containsValues(message.Body(), answerValues):
			return message, true
		case !isSuspect && isRecent && message.changedReceiver:
			best = message
			isSuspect = true
		case best == nil:
			best = message
		}
	}
	return best, isSuspect
}

// maxShownItems limits the items of a list, and the bytes of a string, in a message that is shown.
const maxShownItems = 16

// storyLine returns the line for the arrival of m in a report's timeline. Only a suspect is
// highlighted. repliesSince is the number of replies between the arrival and a wrong answer.
func (m *lateMessage) storyLine(repliesSince int, isSuspect bool) trace.Told {
	content := contract.Verbatim(m.Method)
	if m.Reply {
		content = contract.Say("the reply to %s", m.Method)
	}
	if body := m.Body(); body != nil {
		content = contract.Say("%s %s", content, trace.AppendValue(nil, body, maxShownItems))
	}

	var text contract.Message
	switch {
	case !isSuspect:
		text = contract.Say("gets a late message, perhaps harmless: %s, which %s sent at %s",
			content, m.sender, trace.Stamp(m.sent))
	case repliesSince >= manyReplies:
		text = contract.Say("gets a late message (%d answers before the wrong answer): "+
			"%s, which %s sent at %s", repliesSince, content, m.sender, trace.Stamp(m.sent))
	default:
		text = contract.Say("gets a late message, a possible cause: %s, which %s sent at %s",
			content, m.sender, trace.Stamp(m.sent))
	}
	return withText(trace.Told{At: m.arrived, Who: m.receiver, Seq: m.seq, Blamed: isSuspect}, text)
}
