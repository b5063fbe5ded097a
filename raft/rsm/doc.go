// Package rsm turns a plain state machine into a replicated service. It is the layer between the
// services (kvraft, shardctrler, shardkv) and raft.
//
// A service provides a [Machine], which can apply an operation, capture its state and restore it.
// In return it gets:
//
//   - [Server.Submit]: replicates an operation and returns that operation's result. If leadership
//     is lost, waiting callers learn of it at once.
//   - Exactly-once execution: a client opens a session with [Server.Open] and numbers its
//     operations. A repeated number is answered from the session, and not applied again. Sessions
//     are part of the replicated state, and of its snapshots (Raft extended §8; Ongaro's
//     dissertation §6.3).
//   - [Server.Propose]: Submit without a session, for machines that detect repetitions themselves.
//   - [Server.Read]: linearizable access to the state without a log entry, by ReadIndex
//     (dissertation §6.4).
//   - Snapshots whenever raft's state exceeds a limit. The machine only captures its state; it is
//     encoded in the background. See also Config.LogRatio and [Streamer].
//   - Back-pressure: [ErrBusy] when too many operations, or too many bytes, are in flight, or when
//     a read or a write at an overloaded server would miss its deadline.
//   - Versions on all logged operations and snapshots: see [Versioned].
//
// # Files
//
// A write enters the log in submit.go, waits in waiters.go, and is executed in apply.go, where
// session.go filters out retries. open.go opens sessions. read.go and snapshot.go are the rest of
// the lab, and command.go has the log's entries. The files extra_*.go set limits, encode a
// snapshot's envelope, read old data, notice lost fields, and refuse operations under overload.
//
// # Sessions
//
// [Sessions] is the session table of all services. It keeps up to Config.MaxSessions: beyond that,
// opening a session drops the least recently used one, at the same log position on every replica.
// An operation of a dropped session fails with [ErrSessionExpired] and is not applied. Whether an
// earlier attempt was applied is no longer known, unless the error is [ErrSessionDropped]. In this
// way short-lived clients leave a bounded amount of state behind, however many there are.
//
// Package service has the RPC handlers that execute clients' requests on a Server. Package clerk
// has the client: numbering, retries, and the handling of expired sessions.
package rsm
