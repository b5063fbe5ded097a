package labtest

import (
	"cmp"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// This file chooses the late message (see [lateTracker]) that a failure report shows as a possible
// cause.

// manyReplies is the number of replies to clients after which a late message is no longer recent.
// An older message is an unlikely cause, although it may have damaged a key or a replica that has
// not been read since.
const manyReplies = 20

// causeOfAnswer returns the late message that most likely led to a wrong answer, which a server
// sent at repliedAt. It considers only messages overtaken by a newer one from the same sender. The
// suspects are, in order of preference:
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
		if message.arrived > repliedAt || message.inSenderOrder {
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

const (
	// lateFactor is the multiple of the median transit time from which a delay is abnormal.
	lateFactor = 10
	// maxCauseAge is the longest time by which a suspect may precede the onset of a failure.
	maxCauseAge = 2 * time.Second
)

// causeOfFailure returns the late message that most likely led to v, a failure other than a wrong
// answer. The message must have had an abnormal delay, and must have changed its receiver's state
// shortly before the [onset] of the failure. If there is no such message, the result is nil.
func (l *lateTracker) causeOfFailure(v *sim.Violation) *lateMessage {
	if len(l.messages) == 0 || v.Failure.Undecided {
		return nil
	}
	transitTimes := slices.Sorted(slices.Values(l.transitTimes))
	median := transitTimes[(len(transitTimes)-1)/2]
	minTransit := min(lateFactor*median, longTransit)

	for _, start := range l.progress.onsetsOf(v) {
		suspects := l.suspectsBefore(start, minTransit)
		if len(suspects) > 0 {
			return closestTo(start.at, suspects)
		}
	}
	return nil
}

// suspectsBefore returns the late messages that took at least minTransit, and changed their
// receivers shortly before start.
//
// On a network that reorders constantly, some harmless message would always qualify. An RPC method
// therefore counts as tolerant of delays once the run has survived one of its late messages. Its
// messages are then suspects only after a [longTransit], or if they arrive exactly at the onset.
func (l *lateTracker) suspectsBefore(start onset, minTransit time.Duration) []*lateMessage {
	var suspects []*lateMessage
	isTolerant := map[string]bool{}
	for _, message := range l.messages {
		if !message.changedReceiver {
			continue
		}
		if !l.arrivedShortlyBefore(message, start) {
			isTolerant[message.Method] = true
			continue
		}

		required := minTransit
		if isTolerant[message.Method] && message.arrived != start.at {
			required = longTransit
		}
		if message.arrived-message.sent >= required {
			suspects = append(suspects, message)
		}
	}
	return suspects
}

// arrivedShortlyBefore reports whether message arrived at most maxCauseAge, and fewer than
// manyReplies replies, before start. An arrival up to start.slack after start also counts.
func (l *lateTracker) arrivedShortlyBefore(message *lateMessage, start onset) bool {
	if message.arrived > start.at {
		return message.arrived <= start.at+start.slack
	}
	age := start.at - message.arrived
	return age <= maxCauseAge && l.repliesBetween(message, start.at) < manyReplies
}

// closestTo returns the message whose arrival is closest to the given time.
func closestTo(at time.Duration, messages []*lateMessage) *lateMessage {
	return slices.MinFunc(messages, func(a, b *lateMessage) int {
		return cmp.Compare((a.arrived - at).Abs(), (b.arrived - at).Abs())
	})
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
	return withText(trace.Told{At: m.arrived, Who: m.receiver, Seq: m.seq, Blamed: isSuspect},
		text)
}
