package raftplay

import (
	"strings"

	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
)

// uncheckedKeyPrefix starts the keys of all texts in this file. They are in catalog/own.words.
const uncheckedKeyPrefix = "play.raft.unchecked."

// listUnchecked returns a notice for each property of a student's Raft that the playground does
// not check. Some are only checked by "lab run", and others cannot be checked for this Raft at
// all.
func (m *monitor) listUnchecked() []*play.Text {
	var notices []*play.Text
	if m.world.Delay > 0 { // this Raft only works on a faster network than the default
		notices = append(notices, play.NewText(uncheckedKeyPrefix+"slow",
			"usual", catalog.StudentRaft.Delay.Milliseconds(), "ms", m.world.Delay.Milliseconds()))
	}
	for _, data := range m.unreadableData {
		notices = append(notices, unreadableNotice(data))
	}
	if m.hasSeenLeader && !m.hasSeenPersist { // the student has not implemented persistence
		notices = append(notices, play.NewText(uncheckedKeyPrefix+"saving"))
	}
	for _, neverChecked := range []string{"stalls", "races", "snapshots", "progress"} {
		notices = append(notices, play.NewText(uncheckedKeyPrefix+neverChecked))
	}
	return notices
}

// unreadableKeys selects the localized notice for data that the test suite could not decode, such
// as a student's messages or persisted state. The suite describes the data in English, and each
// entry maps the start of such a description to a text key.
var unreadableKeys = []struct{ prefix, key string }{
	{prefix: "requests for votes", key: "unread.votes"},
	{prefix: "candidates' logs", key: "unread.candidates"},
	{prefix: "replies to RequestVote", key: "unread.granted"},
	{prefix: "entries in", key: "unread.entries"},
	{prefix: "commit indices", key: "unread.commits"},
	{prefix: "replies to AppendEntries", key: "unread.success"},
	{prefix: "the saved log", key: "unread.disk"},
	{prefix: "a log in a map", key: "unread.map"},
}

// unreadableNotice explains which checks are skipped because the described data cannot be decoded.
func unreadableNotice(description string) *play.Text {
	for _, known := range unreadableKeys {
		if strings.HasPrefix(description, known.prefix) {
			return play.NewText(uncheckedKeyPrefix + known.key)
		}
	}
	return play.NewText(uncheckedKeyPrefix+"unread", "part", description)
}
