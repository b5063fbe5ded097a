package rules

import (
	"regexp"
	"strings"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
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
	saveCall     = regexp.MustCompile(`(?i)^(persist($|[^e]|e[^r])|save)`) // not persister
)

// TimerFields match the fields in which a server keeps its election timer.
var TimerFields = fields(regexp.MustCompile(
	`(?i)deadline|elect.*(time|at$|due)|last_?(heard|heartbeat|contact|reset)`))

// inSource returns a regular expression for the names of p in any case, and with underscores.
func inSource(p *names.Pattern) *regexp.Regexp {
	plain := strings.Join(p.Choices(), "|")
	letter := regexp.MustCompile(`[a-z]`)
	return regexp.MustCompile("(?i)" + letter.ReplaceAllString(plain, "(?:${0}_*)"))
}

func fields(all ...*regexp.Regexp) []*regexp.Regexp { return all }

// acts has the acts of the checks that the suites of Raft and of its services make themselves.
var acts = map[string]sim.Act{
	"Election Safety":  {Fields: fields(roleField, termField)},
	oneVote.check:      {Fields: oneVote.fields},
	"terms never fall": {Fields: fields(termField)},

	"no election without need": {Fields: append(fields(termField), TimerFields...)},
	"State Machine Safety":     {Channel: true, Fields: fields(logField, commitField)},

	"entries are applied in order":              {Channel: true, Fields: fields(appliedField)},
	"a snapshot does not take the service back": {Channel: true, Fields: fields(appliedField)},
	"snapshots come back as they were taken":    {Channel: true},

	"a leader is elected":                          {Fields: fields(roleField, termField)},
	"servers agree on the term":                    {Fields: fields(termField)},
	"agreement":                                    {Fields: fields(commitField)},
	"followers commit what a leader has committed": {Fields: fields(commitField)},
	"every accepted command is committed":          {Fields: fields(commitField)},

	"calls for an election":                    {Request: true},
	"calls while idle":                         {Request: true},
	"calls for agreement":                      {Request: true},
	"each command is sent to each server once": {Request: true},
	"a slow service delays no other server":    {Channel: true},

	"the log is compacted":                   {Fields: fields(baseField)},
	"snapshots keep the Raft state small":    {Fields: fields(regexp.MustCompile(`^Snapshot$`))},
	"no snapshots when there should be none": {Func: "Snapshot"},
}

// Declare tells a world what the reports on Raft quote.
func Declare(w *sim.World) {
	w.DeclareActs(acts)
	w.DeclareRoutine(isRoutine)
}

// isRoutine reports whether a call is a heartbeat that was not refused, or one of Raft that the
// rules can't read.
func isRoutine(request, reply *labrpc.Event) bool {
	if !isRaft(request.Method) {
		return false
	}
	r := readRequest(request.Method, request.Body())
	return r.kind == otherRPC ||
		(r.kind == appendEntries && len(r.runs) == 0 && !readReply(r.kind, reply.Body()).no)
}
