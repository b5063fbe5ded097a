// Package tasks, a part of mr, is the coordinator's table of map and reduce tasks: the "master
// data structures" of the paper (MapReduce, OSDI'04, §3.2). It is a pure state machine without a
// clock, files or a network. Its methods are told what happened and when, and return what to do
// about it. The same calls always give the same answers. This package is not a stable API.
//
// A task is in one of the paper's three states:
//
//	         Ask                     Finish
//	idle ──────────▶ in progress ──────────────▶ completed
//	  ▲                   │                          │
//	  ├───────────────────┘ WorkerDied, Fail         │
//	  └──────────────────────────────────────────────┘ Redo: the output is lost
//
// Each time a task is handed out, that execution is an [Attempt] with a number of its own. Several
// attempts at a task may run at once. The table accepts the first one that finishes, unless its
// worker was presumed dead, and the output of all others is ignored. Exported names say "running"
// for in progress and "done" for completed.
//
//	types.go     the vocabulary: ID, Attempt, Order
//	table.go     the states: handing out a task, its completion, the death of its worker
//	pick.go      which task a worker gets: locality (§3.4) and backup tasks (§3.6)
//	failures.go  outputs that are lost (§3.3), or can't be renamed
//	extra_*.go   attempts that fail or hang, bad records (§4.6), the journal, statistics
package tasks
