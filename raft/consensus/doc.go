// Package consensus implements Raft as a pure step function: events go in, and writes, messages
// and committed entries come out. It is meant to be read alongside Figure 2 of "In Search of an
// Understandable Consensus Algorithm (Extended Version)" by Ongaro and Ousterhout; section numbers
// refer to that paper, and "dissertation" to Ongaro's "Consensus: Bridging Theory and Practice".
//
// A [Node] has no goroutines, clock, disk or network. Its driver, package raft, passes each event
// and the current time to [Node.Step], and then calls [Node.Take] for the resulting work: first
// the writes and, once they are durable, everything else. A leader does both at once.
//
// Figure 2 is implemented in:
//
//	State                     node.go, log.go, progress.go (nextIndex, matchIndex)
//	RequestVote RPC           election.go
//	AppendEntries RPC         replication.go
//	InstallSnapshot RPC       snapshot.go (Figure 13)
//	Rules for Servers         node.go (all servers), election.go (followers, candidates),
//	                          replication.go (leaders)
//
// The documentation of package raft goes on, section by section. Neither paper has:
//
//	loss detection            inflight.go, roundtrip.go (RFC 6298, RFC 8985)
//	congestion control        pace.go
//	reordering, large entries reorder.go, reassembly.go
//
// Messages may be lost, delayed, duplicated and reordered, so each one is self-describing. A
// message that no correct Raft would send is ignored; it never causes a panic.
package consensus
