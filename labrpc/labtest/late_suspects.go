package labtest

import (
	"cmp"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// This file chooses the late message that a failure report shows as a possible cause. A message is
// late if a newer message reached the same receiver first. A late message is a suspect if there is
// evidence that links it to the failure.

// recentReplyLimit defines which late messages are recent. A message is recent until the servers
// have sent this many replies to clients since its arrival. An older message is an unlikely cause,
// although it may have damaged a key or a replica that has not been read since.
const recentReplyLimit = 20

// causeOfAnswer returns the late message that most likely led to a wrong answer. repliedAt is the
// time at which a server sent that answer. A message is considered only if a newer message from
// the same sender overtook it. The suspects are, in order of preference:
//
//  1. a recent message that contains the answer;
//  2. a recent message that changed its receiver;
//  3. an older message that contains the answer.
//
// If there is no suspect, isSuspect is false and best is the last message considered, which was
// probably harmless. If no message was considered, best is nil. If requireChange is true, only
// messages that changed their receivers are considered.
func (l *lateTracker) causeOfAnswer(
	answer any, repliedAt time.Duration, requireChange bool,
) (best *lateMessage, isSuspect bool) {
	answerValues := valuesOf(answer)
	for _, message := range slices.Backward(l.messages) {
		if message.arrivedAt > repliedAt || message.inSenderOrder {
			continue
		}
		if requireChange && !message.changedReceiver {
			continue
		}

		isRecent := l.repliesBetween(message, repliedAt) < recentReplyLimit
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
	// A transit time is abnormal if it is at least lateFactor times the median.
	lateFactor = 10
	// maxCauseAge is the longest time by which a suspect may precede the onset of a failure.
	maxCauseAge = 2 * time.Second
)

// causeOfFailure returns the late message that most likely led to v, a failure other than a wrong
// answer. The message must have had an abnormal delay, and must have changed its receiver's state
// shortly before the onset of the failure, which is the time at which the run began to go wrong.
// If there is no such message, the result is nil.
func (l *lateTracker) causeOfFailure(v *sim.Violation) *lateMessage {
	if len(l.messages) == 0 || v.Failure.Undecided {
		return nil
	}
	transitTimes := slices.Sorted(slices.Values(l.transitTimes))
	median := transitTimes[(len(transitTimes)-1)/2]
	minTransit := min(lateFactor*median, longTransit)

	for _, start := range l.onsets.onsetsOf(v) {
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
// On a network that reorders constantly, some harmless message would always qualify. Therefore, if
// a late message changed its receiver and no failure followed soon, the message's RPC method
// counts as tolerant of delays. Later messages of that method must have taken at least
// [longTransit] to be suspects. The stricter threshold does not apply to a message that arrived
// exactly at the onset.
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
		if isTolerant[message.Method] && message.arrivedAt != start.at {
			required = longTransit
		}
		if message.arrivedAt-message.sentAt >= required {
			suspects = append(suspects, message)
		}
	}
	return suspects
}

// arrivedShortlyBefore reports whether message arrived close enough to the onset to have caused
// the failure. At the onset, the message must be recent and no older than maxCauseAge. Because the
// time of the onset is uncertain, an arrival up to start.slack later also counts.
func (l *lateTracker) arrivedShortlyBefore(message *lateMessage, start onset) bool {
	if message.arrivedAt > start.at {
		return message.arrivedAt <= start.at+start.slack
	}
	age := start.at - message.arrivedAt
	return age <= maxCauseAge && l.repliesBetween(message, start.at) < recentReplyLimit
}

// closestTo returns the message whose arrival is closest to the given time.
func closestTo(at time.Duration, messages []*lateMessage) *lateMessage {
	return slices.MinFunc(messages, func(a, b *lateMessage) int {
		return cmp.Compare((a.arrivedAt - at).Abs(), (b.arrivedAt - at).Abs())
	})
}

// maxShownItems limits the items of a list, and the bytes of a string, in a message that is shown.
const maxShownItems = 16

// timelineLine returns the line for the arrival of m in a report's timeline. Only a suspect is
// highlighted. repliesSince is the number of replies between the arrival and a wrong answer.
func (m *lateMessage) timelineLine(repliesSince int, isSuspect bool) trace.Told {
	content := contract.Verbatim(m.Method)
	if m.Reply {
		content = contract.Say("the reply to %s", m.Method)
	}
	if body := m.Body(); body != nil {
		fields := wording.Fields(trace.AppendValue(nil, body, maxShownItems))
		content = contract.Say("%s(%s)", content, fields)
	}

	sender := wording.Name(m.sender)
	var text contract.Message
	switch {
	case !isSuspect:
		text = contract.Say("gets a late message, perhaps harmless: %s, which %s sent at %s",
			content, sender, trace.ShortStamp(m.sentAt))
	case repliesSince >= recentReplyLimit:
		text = contract.Say("gets a late message (%d answers before the wrong answer): "+
			"%s, which %s sent at %s", repliesSince, content, sender, trace.ShortStamp(m.sentAt))
	default:
		text = contract.Say("gets a late message, a possible cause: %s, which %s sent at %s",
			content, sender, trace.ShortStamp(m.sentAt))
	}
	line := trace.Told{At: m.arrivedAt, Seq: m.seq, Blamed: isSuspect}
	line.Who = wording.Name(m.receiver)
	return withText(line, text)
}
