package compare

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/figure"
)

// A Lab is one whose suite has a scenario that measures. Its reference is the full solution.
type Lab struct {
	Name      string
	Small     string // the import path of the small solution
	SmallTest string // the test function that runs the suite on it
	rows      []row
}

// A row is a figure with the usual cause of a large gap. We have not looked for that cause in the
// learner's code, so it is never worded as a finding.
type row struct {
	figure       figure.Figure
	label, cause contract.Message
	follows      figure.Figure // an earlier row, whose gap usually explains a like one here
}

// Of returns the lab of a suite's name. ok is false if it has no comparison.
func Of(suite string) (l Lab, ok bool) {
	i := slices.IndexFunc(labs, func(l Lab) bool { return l.Name == suite })
	if i < 0 {
		return l, false
	}
	return labs[i], true
}

func (l Lab) label(f figure.Figure) contract.Message {
	return l.rows[slices.IndexFunc(l.rows, func(r row) bool { return r.figure == f })].label
}

var labs = []Lab{
	{"raft", "6.824/raft/rafttest/tinyraft", "TestTinyRaft", raft},
	{"kvraft", "6.824/kvraft/kvtest/tinykv", "TestTinyKV", store},
	{"kvraft1", "6.5840/kvraft1/kvrafttest/tinykv", "TestTinyKV", store},
	{"shardkv", "6.824/shardkv/shardtest/tinyshard", "TestTinyShard", shards},
	{"shardkv1", "6.5840/shardkv1/shardtest/tinyshard", "TestTinyShard", shards},
}

var raft = []row{
	{figure.Elect, contract.Say("time to elect a leader"), contract.Say(
		"long election timeouts, or so narrow a range of them that votes split."), ""},
	{figure.Commit, contract.Say("time to commit a command"), contract.Say(
		"entries wait for the next heartbeat, or a loop sleeps before it commits or applies."),
		""},
	{figure.Recover, contract.Say("time to recover from the leader's crash"), contract.Say(
		"long election timeouts, or a candidate that waits for the dead server's reply."),
		figure.Elect},
	{figure.Repair, contract.Say("time to repair a follower's log"), contract.Say(
		"the leader backs up one entry at a time, or retries only with the next heartbeat."),
		figure.Commit},
	{figure.Messages, contract.Say("messages per command"), contract.Say(
		"very frequent heartbeats, or several goroutines that send the same entries."), ""},
	{figure.Sent, contract.Say("bytes sent per command"), contract.Say(
		"AppendEntries carries entries that the follower already has."), figure.Messages},
	{figure.Written, contract.Say("bytes written per command"), contract.Say(
		"the state is saved although it has not changed, as on every heartbeat."), ""},
}

var store = []row{
	{figure.Commit, contract.Say("time for a put"), contract.Say(
		"a handler or the clerk sleeps between tries, or the Raft below is slow to commit."), ""},
	{figure.Recover, contract.Say("time to recover from the leader's crash"), contract.Say(
		"long timeouts or sleeps in the clerk or the handler, or long election timeouts."), ""},
	{figure.Messages, contract.Say("messages per put"), contract.Say(
		"the clerk forgets who leads, or heartbeats go out while a slow put waits."), ""},
	{figure.Sent, contract.Say("bytes sent per put"), contract.Say(
		"entries or snapshots are sent to followers that do not need them."), figure.Messages},
	{figure.Written, contract.Say("bytes written per put"), contract.Say(
		"snapshots are taken too often or never, or Raft saves a state that has not changed."),
		""},
}

// Both of our sharded stores run on our full Raft, which only appends to its disk.
var shards = append(slices.Clone(store[:len(store)-1]),
	row{figure.Written, contract.Say("bytes written per put"), contract.Say(
		"a Raft that saves its whole log each time, as the course's does; ours here appends."),
		""},
	row{figure.Move, contract.Say("time to move shards to a new group"), contract.Say(
		"long sleeps between polls or retries, or shards that move one after the other."),
		figure.Commit})
