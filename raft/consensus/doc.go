// Package consensus, a part of raft, implements Raft as a pure step function: events go in, and
// writes, messages and committed entries come out. It is meant to be read alongside Figure 2 of
// "In Search of an Understandable Consensus Algorithm (Extended Version)" by Ongaro and
// Ousterhout; section numbers refer to that paper, and "dissertation" to Ongaro's "Consensus:
// Bridging Theory and Practice". This package is not a stable API.
//
// A [Node] has no goroutines, clock, disk or network. Its driver, package raft, passes each event
// and the current time to [Node.Step], and then calls [Node.Take] for the resulting work: first
// the writes and, once they are durable, everything else. A leader does both at once.
//
// Figure 2 is implemented in:
//
//	State, all servers   node.go      currentTerm, votedFor, log, commitIndex, lastApplied
//	State, leaders       leader.go    nextIndex, matchIndex
//	RequestVote RPC      election.go  handleRequestVote
//	AppendEntries RPC    follower.go  handleAppendEntries
//	Rules, all servers   node.go      commitTo, observeTerm
//	Rules, followers     node.go      receive, tick
//	Rules, candidates    election.go  campaign, handleVoteReply, tallyVotes
//	Rules, leaders       leader.go    propose, replicate, handleAppendReply, advanceCommit
//
// Figure 13 is in snapshot.go, and write.go says what must be on the disk when. election.go and
// leader.go each begin with the steps of an election and of a commit. [Entries] is only a compact
// []Entry, so entries.go can be skipped.
//
// So can the files extra_*.go, which go beyond the two figures: they wrap the rules
// (extra_step.go), and keep their state in Node.ext and progress.link. Package raft's documentation
// says which sections of the papers they cover.
//
// Messages may be lost, delayed, duplicated and reordered, so each one is self-describing. A
// message that no correct Raft would send is ignored; it never causes a panic.
package consensus
