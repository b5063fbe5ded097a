package compare

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/figure"
	"6.824/labrpc/labtest/syllabus"
)

// A Lab describes what is compared in one lab. The lab's suite has a scenario that measures
// performance figures. The student's figures are compared with those of a small solution written
// for study, and with those of the full reference implementation.
type Lab struct {
	Name         string
	SmallPackage string // import path of the small solution
	SmallTest    string // test function that runs the suite on the small solution
	rows         []row
}

// A row is one measured figure in the table of a comparison.
type row struct {
	figure figure.Figure
	label  contract.Message
	// cause is the usual reason for a much worse figure than ours. Nothing checks that it applies
	// to the student's code, so it must not be worded as a finding.
	cause contract.Message
	// technique is what closes a gap in the figure, as an exercise for the student.
	technique contract.Message
	// dependsOn, if set, is the figure of an earlier row that usually determines this row's
	// figure.
	dependsOn figure.Figure
}

// Lookup returns the lab with the given name, and reports whether it has a comparison.
func Lookup(name string) (Lab, bool) {
	lab, rows := syllabus.Of(name), kvRows
	if lab.Kind == syllabus.Raft {
		rows = raftRows
	} else if lab.IsSharded {
		rows = shardedRows
	}
	return Lab{name, lab.Small, lab.SmallTest, rows}, lab.Small != ""
}

// Names returns the comma-separated names of the labs that have a comparison.
func Names() string {
	var names []string
	for _, lab := range syllabus.Labs {
		if lab.Small != "" {
			names = append(names, lab.Name)
		}
	}
	return strings.Join(names, ", ")
}

// label returns the label of metric, which must be in one of the lab's rows.
func (l Lab) label(metric figure.Figure) contract.Message {
	i := slices.IndexFunc(l.rows, func(r row) bool { return r.figure == metric })
	return l.rows[i].label
}

var appendOnly = contract.Say("save once per batch of entries. To go further, append them to a " +
	"file, as raft/storage.go does; the course's Persister can only replace all.")

// raftRows are the figures of Raft.
var raftRows = []row{
	{
		figure: figure.Elect,
		label:  contract.Say("time to elect a leader"),
		cause: contract.Say(
			"long election timeouts, or so narrow a range of them that votes split."),
		technique: contract.Say(
			"draw each election timeout anew, from a range of two to four heartbeats (§5.2, " +
				"§9.3)."),
	},
	{
		figure: figure.Commit,
		label:  contract.Say("time to commit a command"),
		cause: contract.Say(
			"entries wait for the next heartbeat, or a loop sleeps before it commits or applies."),
		technique: contract.Say(
			"let Start wake a sender for each follower, and let a commit wake the applier."),
	},
	{
		figure: figure.Recover,
		label:  contract.Say("time to recover from the leader's crash"),
		cause: contract.Say(
			"long election timeouts, or a candidate that waits for the dead server's reply."),
		technique: contract.Say(
			"ask all servers for their votes at once, and lead as soon as a majority has " +
				"answered."),
		dependsOn: figure.Elect,
	},
	{
		figure: figure.Repair,
		label:  contract.Say("time to repair a follower's log"),
		cause: contract.Say(
			"the leader backs up one entry at a time, or retries only with the next heartbeat."),
		technique: contract.Say(
			"let a refusal name the conflicting term, skip that term, and send again at once " +
				"(§5.3)."),
		dependsOn: figure.Commit,
	},
	{
		figure: figure.Messages,
		label:  contract.Say("messages per command"),
		cause: contract.Say(
			"very frequent heartbeats, or several goroutines that send the same entries."),
		technique: contract.Say(
			"keep one request under way per follower, and send what has piled up as one batch."),
	},
	{
		figure: figure.Sent,
		label:  contract.Say("bytes sent per command"),
		cause: contract.Say(
			"AppendEntries carries entries that the follower already has."),
		technique: contract.Say(
			"send only the entries from nextIndex on, and advance it with each reply."),
		dependsOn: figure.Messages,
	},
	{
		figure: figure.Written,
		label:  contract.Say("bytes written per command"),
		cause: contract.Say(
			"the state is saved although it has not changed, as on every heartbeat."),
		technique: appendOnly,
	},
}

// serviceRows are the figures that all key/value services have in common.
var serviceRows = []row{
	{
		figure: figure.Commit,
		label:  contract.Say("time for a put"),
		cause: contract.Say(
			"a handler or the clerk sleeps between tries, or the Raft below is slow to commit."),
		technique: contract.Say(
			"let the clerk remember the leader and any configuration until it is refused, " +
				"and let the applier wake the handler."),
	},
	{
		figure: figure.Recover,
		label:  contract.Say("time to recover from the leader's crash"),
		cause: contract.Say(
			"long timeouts or sleeps in the clerk or the handler, or long election timeouts."),
		technique: contract.Say(
			"give up on a server after a short time, and try the others without a pause."),
	},
	{
		figure: figure.Messages,
		label:  contract.Say("messages per put"),
		cause: contract.Say(
			"the clerk forgets who leads, or heartbeats go out while a slow put waits."),
		technique: contract.Say(
			"let the clerk remember the leader, and let Raft send several commands in one " +
				"request."),
	},
	{
		figure: figure.Sent,
		label:  contract.Say("bytes sent per put"),
		cause: contract.Say(
			"entries or snapshots are sent to followers that do not need them."),
		technique: contract.Say(
			"send a snapshot only if the follower's next entry is gone, and keep log entries " +
				"small."),
		dependsOn: figure.Messages,
	},
}

// kvRows are the figures of a key/value service without shards.
var kvRows = slices.Concat(serviceRows, []row{
	{
		figure: figure.Written,
		label:  contract.Say("bytes written per put"),
		cause: contract.Say(
			"snapshots are taken too often or never, or Raft saves a state that has not changed."),
		technique: appendOnly,
	},
})

// shardedRows are the figures of a sharded service. Both of our solutions run on our full Raft,
// which only appends to its disk, so the usual reason for writing more bytes is a different one.
var shardedRows = slices.Concat(serviceRows, []row{
	{
		figure: figure.Written,
		label:  contract.Say("bytes written per put"),
		cause: contract.Say(
			"a Raft that saves its whole log each time, as the course's does; ours here appends."),
		technique: appendOnly,
	},
	{
		figure: figure.Move,
		label:  contract.Say("time to move shards to a new group"),
		cause: contract.Say(
			"long sleeps between polls or retries, or shards that move one after the other."),
		technique: contract.Say(
			"move all shards at once, and begin each step as soon as the last has ended."),
		dependsOn: figure.Commit,
	},
})
