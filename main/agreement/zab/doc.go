// Package zab, for study, is Zab, the atomic broadcast of ZooKeeper (Junqueira, Reed, Serafini:
// "Zab: High-performance broadcast for primary-backup systems", DSN 2011), as a replicated set of
// registers. This package is not a stable API.
//
// One replica, the primary, turns requests into transactions and broadcasts them. What it sends
// may build on everything it has sent before, committed or not. So a new primary must not begin
// before all that its predecessors have committed is in its own state, and nothing of theirs may
// come later. Zab calls this primary order. It numbers primaries by epoch, and transactions by
// epoch and counter: the zxid.
//
// # The paper, file by file
//
// Comments name the steps of the paper: f.1.2 is the follower's second step in phase 1, ℓ.1.2 the
// leader's.
//
//   - election.go, phase 0: an oracle names a prospective leader.
//   - leader.go and follower.go, phase 1, discovery: a quorum promises the leader to ignore
//     earlier epochs. Phase 2, synchronization: a quorum accepts the leader's history. Phase 3,
//     broadcast: the leader proposes, a quorum acknowledges, the leader commits.
//   - messages.go: the messages of these phases.
//   - history.go: transactions, snapshots, and how a follower gets what it lacks.
//   - record.go: what is on disk. The last promise, acceptedEpoch (f.p), is apart from the last
//     leader followed, currentEpoch (f.a). Until version 3.3.3, ZooKeeper had one number for both,
//     and paid for it.
//   - fifo.go: the channels, which the paper takes for granted.
//   - peer.go: the step function, which connects all of these. replica.go puts it on a network.
//
// # As in ZooKeeper, not in the paper
//
// A prospective leader does not take over the best history of its quorum. It gives up if its own
// is not the best, and the election prefers those who have it. A follower gets only the difference
// to its own history (DIFF), or has to drop some first (TRUNC), or gets a snapshot (SNAP).
//
// # Not as in ZooKeeper
//
// Reads go through the log, like writes, so all operations are linearizable. In ZooKeeper, each
// replica answers reads from its own state, which may be old. Clients that mind call sync first.
//
// When a replica has promised an epoch to a leader that failed, and the others have gone on with
// an earlier one, it can't join them. Here the leader then gives up once, for a later epoch.
//
// Timeouts are fixed: a round trip must take less than 160 ms.
//
// Left out: observers, reconfiguration, sessions, and snapshots in pieces.
package zab
