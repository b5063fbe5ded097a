package quote

import (
	"regexp"
	"strings"

	"6.824/labrpc/labtest/internal/stalls"
)

// This file recognizes the purpose of a step (an executed line) from the names in its source. The
// code under test varies, but it always uses the names of the course's API.

var (
	// applyNames matches the fields of Raft's ApplyMsg that describe a committed entry, as in
	// msg.CommandValid.
	applyNames = regexp.MustCompile(`\.Command(Valid|Index)`)
	// restoreNames matches the sources of a snapshot to restore: msg.Snapshot and
	// persister.ReadSnapshot.
	restoreNames = regexp.MustCompile(`\.Snapshot\b|ReadSnapshot`)
	// timerNames matches the channels of timers in a line of code.
	timerNames = regexp.MustCompile(`time\.(After|Tick)\(|\.C\b`)
	// encodingNames matches serialization functions, such as Encode and Marshal.
	encodingNames = regexp.MustCompile(`(?i)\b(encode|marshal)\b`)
	// bookkeepingNames matches the type and the log index of an ApplyMsg, as in msg.SnapshotIndex,
	// and the names used to check the log's size, such as maxraftstate.
	bookkeepingNames = regexp.MustCompile(
		`\.(Command|Snapshot)(Index|Valid)|(?i)maxraftstate|StateSize|PersistBytes`)
)

// mentions reports whether s reads a variable or calls a function whose name matches.
func (s step) mentions(names *regexp.Regexp) bool {
	return s.exists() && (names.MatchString(s.Reads) || names.MatchString(s.Calls))
}

// appliesEntry reports whether s examines a committed log entry. Such a step either reads an
// ApplyMsg, or enters DoOp, the method by which a replicated state machine executes an entry.
func (s step) appliesEntry() bool {
	entersDoOp := s.isEntry() && s.Func == "DoOp"
	return entersDoOp || s.mentions(applyNames)
}

// accessesChannelElement reports whether s accesses an element of a map or a slice of channels, as
// in kv.waiters[index] = ch.
func (s step) accessesChannelElement() bool {
	if !s.selectsElement() {
		return false
	}
	collection := s.Indices.What // identifies the map or slice, and ends with its type
	return strings.Contains(collection, "chan ")
}

// waitsForTimer reports whether s sleeps, or waits for a timer among other things.
func (s step) waitsForTimer() bool {
	return s.is(stalls.Enter) && s.opName() == "Sleep" ||
		s.isWait() && timerNames.MatchString(s.Code)
}

// deletesMapEntry reports whether the line of s calls the built-in function delete.
func (s step) deletesMapEntry() bool { return strings.Contains(s.Code, "delete(") }
