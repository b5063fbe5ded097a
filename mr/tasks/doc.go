// Package tasks is the coordinator's table of map and reduce tasks, as a pure state
// machine (MapReduce, OSDI'04, §3.2). It has no clock, no files and no network: its
// methods are told what happened and when, and return what to do about it. The same
// calls always give the same answers.
//
// A task is idle, running or done. Each time it is handed out, that [Attempt] gets a
// number of its own. Exactly one attempt at a task is accepted; the output of all
// others is ignored.
//
//	table.go     handing out tasks, heartbeats, completions
//	pick.go      which task a worker gets: locality and backups
//	failures.go  failed attempts, lost outputs, bad records
//	stalled.go   workers that are alive, but don't get on
//	replay.go    what must outlive the coordinator
//	stats.go     the state of the job, for people
package tasks
