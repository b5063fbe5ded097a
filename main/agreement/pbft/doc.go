// Package pbft, for study, is Practical Byzantine Fault Tolerance: n replicas execute the same
// requests in the same order, and clients get right answers, though f < n/3 of them may lie, in an
// asynchronous network (Castro, Liskov, OSDI 1999; "the thesis" is Castro 2001). This package is
// not a stable API.
//
// The replicas move through views. The primary of view v is replica v mod n. It gives each request
// a sequence number with a pre-prepare message. The backups repeat to each other what they were
// told. Once 2f+1 replicas say the same, no other request can prepare with that number in that
// view: two sets of 2f+1 have a correct replica in common, and it says one thing. Then the
// replicas tell each other that they know this. After 2f+1 commit messages, a later view will
// learn of the request from at least one correct replica, and so the request can be executed:
//
//	client    ─request─▶ primary ─pre-prepare─▶ backups
//	replicas  ─prepare─▶ each other ─commit─▶ each other ─reply─▶ client
//
// That takes 5 message delays, and 2n(n-1) messages between replicas: n-1 pre-prepares, (n-1)²
// prepares and n(n-1) commits. There are no heartbeats: backups suspect the primary when a request
// that they know is not executed in time. They tell the next primary what has prepared, and it
// begins a new view with that. From the timeout to the answer, that takes 5 message delays as
// well.
//
// # The paper, file by file
//
//   - normal.go: the three phases (§4.2)
//   - checkpoint.go: stable checkpoints, watermarks, state transfer (§4.3, §4.4)
//   - waiting.go: requests, and when to suspect the primary (§4.1, §4.4)
//   - viewchange.go: from one view to the next (§4.4, §4.5.2)
//   - newview.go: which requests the next view begins with (thesis, §3.2.4)
//   - messages.go: who has said what, to whose satisfaction (§5.2)
//   - record.go: what survives a crash
//   - retry.go: a layer below all that, which replaces lost messages (thesis, §5.2)
//   - core.go: the replica as a step function; replica.go puts it on the network
//
// # Signatures and MACs
//
// Only what must convince third parties is signed: checkpoints, view changes, new views, and the
// requests of clients. All else carries MACs, which are much cheaper (§5.2). But then a
// replica can't prove that a request has prepared, as it does in §4.4. So a new view believes what
// f+1 replicas confirm, as in the thesis.
//
// # What is left out
//
// Tentative execution, batches of requests, answers as digests, proactive recovery, and state
// transfer in pieces.
//
// The paper's faster reads (§5.1) are there, but not in use. They make clients wait for 2f+1 equal
// answers, also to writes. And then a primary that lies can block a client for ever (Berger,
// Reiser, Bessani, "Making Reads in BFT State Machine Replication Fast, Linearizable, and Live",
// SRDS 2021): it keeps its orders from f correct replicas, and the liars keep their answers to
// themselves. TestFastReadsBlocked shows that.
package pbft
