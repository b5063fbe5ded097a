package rules

import (
	"regexp"
	"strings"

	"6.824/raft/rafttest/names"
)

// The fields whose last writes a report may quote, and the functions that save them.
var (
	termField    = inSource(names.CurrentTerm)
	voteField    = inSource(names.VotedFor)
	roleField    = inSource(names.Role)
	logField     = inSource(names.Log)
	commitField  = inSource(names.CommitIndex)
	appliedField = inSource(names.LastApplied)
	baseField    = inSource(names.SnapshotIndex)
	matchField   = inSource(names.MatchIndex)
	answerField  = inSource(names.Answer)
	successField = inSource(names.Success)
	saveCall     = regexp.MustCompile(`(?i)^(persist($|[^e]|e[^r])|save)`) // not persister
)

// TimerFields match the fields in which a server keeps its election timer.
var TimerFields = fields(regexp.MustCompile(
	`(?i)deadline|elect.*(time|at$|due)|last_?(heard|heartbeat|contact|reset)`))

// inSource returns a regular expression for the names of p in any case, and with underscores.
func inSource(p *names.Pattern) *regexp.Regexp {
	plain, letter := strings.Join(p.Choices(), "|"), regexp.MustCompile(`[a-z]`)
	return regexp.MustCompile("(?i)" + letter.ReplaceAllString(plain, "(?:${0}_*)"))
}

func fields(all ...*regexp.Regexp) []*regexp.Regexp { return all }

// FieldsOf returns the fields whose last writes a report quotes for a check of the Raft suite.
// It returns nil if the check is about no fields in particular.
func FieldsOf(check string) []*regexp.Regexp {
	switch check {
	case "Election Safety":
		return fields(termField, roleField)
	case oneVote.check:
		return oneVote.fields
	case "terms never fall":
		return fields(termField)
	case "State Machine Safety":
		return fields(logField, baseField, commitField)
	case "entries are applied in order", "a snapshot does not take the service back":
		return fields(commitField, appliedField)
	}
	return nil
}
