// Package shardkv is a key/value store that is sharded over many replica groups. Package
// shardctrler assigns the shards to groups. Groups join and leave, and shards move between them,
// while clients continue to read and write.
//
// # Files
//
// A shard's move is in migration.go and transfer.go, for what a group's leader does, and in
// states.go, for what its log entries do. machine.go has the replicated state, shard.go a shard and
// its pieces, and view.go the copy of the state that the leader reads. The files extra_*.go go
// beyond the course's lab: most of them are the guard against an operator's mistakes.
//
// # Life cycle of a shard
//
// A group adopts the configurations one at a time and in order, each through an entry of its log.
// It adopts the next configuration only when all shards that the current configuration moves have
// arrived or left. Each shard is in one of five states at each group, initially Absent:
//
//	              assigned to us, unowned before
//	    ┌─────────────────────────────────────────────────┐
//	    │                                                 ▼
//	┌────────┐ assigned to us ┌──────────┐ installed ┌─────────┐
//	│ Absent │ ─────────────▶ │ Awaiting │ ────────▶ │ Serving │
//	└────────┘                └──────────┘           └─────────┘
//	    ▲                                              │   │  ▲
//	    │ forgotten: the new                           │   │  │ assigned
//	    │ owner has it        ┌─────────┐  assigned    │   │  │ to us again
//	    └──────────────────── │ Leaving │ ◀────────────┘   │  │
//	                          └─────────┘  to another      │  │
//	                               ▲            unassigned ▼  │
//	                               │                     ┌──────┐
//	                               └──────────────────── │ Kept │
//	                               assigned to another   └──────┘
//
// Every transition is an entry of the group's log: a configuration, the installation of a shard,
// or its removal at the old owner. A duplicate or late entry finds another state, position or
// configuration number, and does nothing.
//
// The old owner pushes a shard in pieces: bounded messages that become bounded entries of the new
// owner's log, and whose size adapts to the link. The leader of a group with a Leaving shard sends
// a piece after the new owner has installed the previous one and returned the position to continue
// from, so a new leader on either side resumes where its predecessor stopped. The new owner serves
// the shard once it is complete. Its reply to the last piece permits the old owner to drop its
// copy, so no further message is needed. A group rejects a shard of a configuration that it has
// not adopted yet, and asks the controller for that configuration at once.
//
// Groups cannot deadlock. Among all groups, consider those at the lowest configuration n. They
// wait only for groups at n or later. Such a group sends the shards that n takes from it, and
// accepts the shards that n gives to it, or has done both before it moved on.
//
// # Guarantees
//
//   - Linearizability of each key, across all moves of its shard. Reads do not use the log.
//   - Exactly-once writes: a retried write takes effect once, even if one group executed the first
//     attempt and the retry reaches another. A client has a session with each shard that it writes
//     to, and sessions move with their shard.
//   - Durability: the old owner of a shard keeps its copy until the new owner has the shard in its
//     log, and then deletes it. A shard that a configuration leaves unassigned is kept.
//   - A reconfiguration blocks only the shards that move, each until it has arrived and
//     independently of the others.
//   - The servers of a group can be replaced while it runs: see [ShardKV.Change].
//   - A wrong address loses nothing: requests and shards name their store and their group, and
//     other servers refuse them. A group follows only the controller of its first configuration.
//   - A group whose disks have less than it has reported to the controller is halted, until the
//     latest disks are back or the operator accepts the loss: see [GroupStatus]. A loss goes
//     unnoticed if the group has reported nothing since the backup, or a restored controller has
//     forgotten the reports. A server whose controller does not answer at its start serves
//     unchecked until it does. main/docs/reference/services.md has all exceptions.
//   - No copy of a shard is deleted because another copy has arrived.
//   - A bounded log: a snapshot replaces the log when Raft's state approaches maxraftstate.
//
// # Tests
//
// Package shardtest is the conformance suite; `lab mutants shardkv` shows which bugs it finds.
//
// # Running it under faults
//
// From the root of the repository, with more seeds, or with one seed and more faults:
//
//	go test ./shardkv -v -run TestConcurrent1 -lab.seeds=20
//	go test ./shardkv -v -run TestConcurrent1 -lab.seed=7 -lab.inject=drop=30%,crash=1s
package shardkv
