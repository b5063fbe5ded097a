package quote

import (
	"slices"
	"strings"
)

// This file analyzes the retries of clients' writes. A client operation repeats its RPC until it
// gets an answer, and each of these calls is a try.

// isEarlierTry reports whether other is an earlier try of the same operation as c.
func (j *journal) isEarlierTry(other, c *call) bool {
	isSameRequest := other.From == c.From && other.Method == c.Method
	return isSameRequest && other.sentIndex < c.sentIndex && j.sentAfterStartOf(other, c.caller.Op)
}

// firstTry returns the earliest try that belongs to the same operation as c and may have reached a
// server's Raft log. If no earlier try qualifies, it returns c.
func (j *journal) firstTry(c *call) *call {
	for _, other := range j.requests {
		outcomeUnknown := other.deliveredIndex > 0 && other.returnedIndex == 0
		mayBeLogged := outcomeUnknown || j.handlerWaited(other)
		if mayBeLogged && j.isEarlierTry(other, c) {
			return other
		}
	}
	return c
}

// isFinalTry reports whether c is the last try of an operation that has returned.
func (j *journal) isFinalTry(c *call) bool {
	op := c.caller.Op
	if op == nil || !j.hasReturned(op) {
		return false
	}
	return c == lastCall(j.requests,
		func(other *call) bool { return other.caller.Op == op && other.Method == c.Method })
}

// suspectWrite looks for a write that was lost or executed twice. The tests write unique values,
// so the value of such a write is either missing from the reply to read, or appears there more
// than once. suspectWrite returns the last try of the latest such write, or nil.
func (j *journal) suspectWrite(read *call) *call {
	key := j.keyOf(read)
	got := j.replyValue(read)
	// skipValue holds the values that need no further examination.
	skipValue := map[string]bool{"": true, j.requestValue(read): true}
	for _, write := range slices.Backward(j.requests) {
		value := j.requestValue(write)
		if j.keyOf(write) != key || skipValue[value] {
			continue
		}
		switch strings.Count(got, value) {
		case 0: // the value is missing, which is wrong only if the write had succeeded
			if j.wasAcknowledgedBefore(write, read) {
				return write
			}
			skipValue[value] = true
		case 1: // the value appears once, as it should
			if strings.HasPrefix(got, value) && !j.isAppend(write) {
				return nil // this Put correctly replaced all earlier writes
			}
			skipValue[value] = true
		default: // the value is duplicated, so look for a retry that was executed
			wasExecuted := write.reply != nil && j.explainExecution(write).isWrite()
			if wasExecuted && j.firstTry(write) != write {
				return write
			}
		}
	}
	return nil
}

// wasAcknowledgedBefore reports whether a write had succeeded before the server answered read.
func (j *journal) wasAcknowledgedBefore(write, read *call) bool {
	return !j.isRejectedPut(write) && write.caller.index < read.repliedIndex && j.isFinalTry(write)
}
