// Package shardctrler is the shard controller: a replicated service that assigns the [NShards]
// shards of a store to replica groups, in a numbered sequence of configurations.
//
// What Join, Leave, Move and Query do is in machine.go. The files extra_*.go wrap that machine with
// requests beyond the course's lab.
//
// # Guarantees
//
//   - Configuration 0 has no groups, and its shards belong to gid 0, which means unassigned. Every
//     successful Join, Leave, Move or Replace creates the next configuration. Configurations never
//     change.
//   - After a Join or a Leave, the groups' numbers of shards differ by at most one, and as few
//     shards as possible have moved. The result depends only on the previous configuration and on
//     the set of groups, so that all replicas compute the same.
//   - A Move assigns one shard, balanced or not, until the next Join or Leave.
//   - All requests are linearizable, and a retried request changes the configuration only once
//     (package raft/rsm/clerk).
//
// An invalid request, such as a Join of an existing group or a Leave of a missing one, creates no
// configuration. [Client] returns the reason; [Clerk], the course's client, logs it.
//
// Package ctrltest is the conformance suite. The package's own tests compare the balance with an
// exhaustive search.
//
// # Running it under faults
//
// From the root of the repository, with more seeds, or with one seed and more faults:
//
//	go test ./shardctrler -v -run TestMulti -lab.seeds=20
//	go test ./shardctrler -v -run TestMulti -lab.seed=7 -lab.inject=drop=30%,crash=1s
package shardctrler
