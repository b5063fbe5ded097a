// Package paxos, for study, replicates a state machine with multi-Paxos, as §3 of Lamport's "Paxos
// Made Simple" (2001) describes it. Section numbers refer to that paper. Begin with package synod,
// which is §2: Paxos for a single value, in 150 lines. This package is not a stable API.
//
// The idea: requests are put in order by numbering slots, and each slot is a Paxos of its own for
// the request in it. What costs a round trip in each of them, phase 1, needs no value. So a new
// leader executes it once, for all slots at the same time, and from then on a decision takes one
// round trip to a majority. Safety never depends on there being one leader: if two servers both
// believe that they lead, at most one of them gets a majority.
//
// [Server] is a server as a pure step function: events go in; records, messages and reports come
// out. [Replica] runs it on a machine.
//
//	acceptor.go   §2.2 phases 1 (b) and 2 (b); what must be on the disk first (§2.5)
//	proposer.go   §2.2 phases 1 (a) and 2 (a); the rule that keeps chosen values (P2c); no-ops in
//	              gaps and the lead of at most α slots (§3); what to do about lost messages
//	learner.go    §2.3: executing what is chosen, in order; snapshots
//	server.go     the state of all three, and §2.4: who tries to lead, and when
//	messages.go   what servers send and write
//	events.go     what they report, for the checks in package paxostest
//
// # Cost
//
// With a stable leader, a decision takes 2(n-1) messages, and 2 message delays until the leader
// knows it. A client that asks the leader has its answer after 4. Learning is free: the next
// accept request says what is chosen, or the next [Heartbeat] if there is none. Heartbeats and
// their replies are the only periodic messages. A new leader needs 2 message delays for phase 1,
// and 2 for what its predecessor has left open.
//
// # Faults
//
// Of 2f+1 servers, f may crash, lose their memory but not their disk, and come back. Messages may
// be lost, late, duplicated and out of order. With f+1 servers down, nothing is decided until one
// is back. But if one disk too many forgets, two values can be chosen in one slot: a majority that
// has promised something must not turn into one that has not. Servers that lie can do the same.
//
// A connected majority decides whatever the links of the others do: a leader that no majority
// answers resigns, and servers pass requests on to a leader that the client can't reach.
//
// # Left out
//
// Changes of the set of servers (§3 has a way, by α), leaders that stay although somebody can't
// hear them, reads without a slot of their own (a leader would need a lease), several requests in
// one slot, and snapshots in pieces.
package paxos
