// Package kvraft is a key/value store replicated by Raft. Every acknowledged write survives the
// crash of any minority of the servers. TOUR.md follows a Put through the code.
//
// # Guarantees
//
//   - Linearizability: each operation takes effect at one instant between its call and its return,
//     the same for all clients. That includes reads, which use ReadIndex instead of the log. With
//     ForwardReads in [raft.Config], all servers answer them; LeaseDrift saves their round of
//     messages if clocks can be trusted.
//   - Exactly-once writes: a write takes effect once, even if it is retried because a reply was
//     lost or a leader died (package raft/rsm).
//   - A bounded log: a snapshot replaces the log when Raft's state approaches maxraftstate.
//
// Keys and values are arbitrary bytes, in strings, and may be empty. A key has at most [MaxKey]
// bytes, a value at most [MaxValue].
//
// Every value has a version: 1 when its key is created, and one more after each change. Version 0
// stands for a key that does not exist. [store.Client.PutIf] writes only if the version is the
// expected one; [Lock] builds on that.
//
// # Clients
//
// [Clerk] is the course's client: Get, Put and Append block until they succeed. [Client] takes
// contexts, returns errors, and has more operations. Both use package raft/rsm/clerk to find the
// leader and to execute each write once. Their timeouts grow with the size of a value, so that a
// large value on a slow link is sent only once.
//
// The servers keep 65,536 sessions and drop the least recently used one. So a write can find its
// session gone, but only if 65,536 other clients have written since its last use. Client then
// returns [ErrMaybe]. Clerk, whose API has no errors, writes again if the servers know that the
// write was not executed. Otherwise it panics.
//
// # Tests
//
// The scenarios of package kvtest check all of this over many seeds, and `lab mutants kvraft`
// shows that each scenario finds the bug it is meant for:
//
//   - Linearizability: the kit checks the history of every scenario. TestReadAtDeposedLeader,
//     TestReadAtPausedLeader, TestReadAtNewLeader, TestReadWithLateAcks, TestReplacedReads,
//     TestReadAtFollower and TestReadByLease look for stale reads.
//   - Exactly-once writes: TestUnansweredRequests, TestOldRequests, TestReplacedCommands,
//     TestSkippedCommands, TestDelayedCommit, TestDuplicatedRequests, TestLostReplies,
//     TestRetryAtNewLeader, TestSessionsExpire, TestFewSessions; and in the client's order:
//     TestLateWrites, TestLateLocks.
//   - Large values on slow links: TestLargeValues.
//   - Durability: TestCrashAtEveryWrite, TestPowerFailures, TestSwarm.
//   - A bounded log, and snapshots that replace the state: TestSnapshotSize3B,
//     TestFarBehindFollower, TestSnapshotReplaces, TestThousandsOfKeys. While they are saved,
//     clients go on: TestLargeSnapshots.
//   - A minority completes nothing, and clients continue once there is a majority again:
//     TestOnePartition3A, TestLeaderChangeIsNoticed, TestDeposedLeaderAnswers.
//   - Versions, locks, scans and contexts: TestCounters, TestLocks, TestScans, TestDeadlines.
//   - All operations and their errors, under random settings and changes of members:
//     TestWholeSwarm, which runs only on this implementation.
//
// # Running it under faults
//
// From the root of the repository, with more seeds, or with one seed and more faults:
//
//	go test ./kvraft -v -run TestConcurrent3A -lab.seeds=20
//	go test ./kvraft -v -run TestConcurrent3A -lab.seed=7 -lab.inject=drop=30%,crash=1s
package kvraft
