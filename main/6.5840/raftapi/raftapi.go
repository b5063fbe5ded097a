// Package raftapi is what the course's tests and services see of any Raft.
package raftapi

import "6.824/raft"

// An ApplyMsg tells a service to apply a committed command, or to replace its state with a
// snapshot.
type ApplyMsg = raft.ApplyMsg

// A Raft is one peer of a cluster.
type Raft interface {
	// Start starts agreement on a command. If this peer is the leader, it returns the index that
	// the command will have if it is committed.
	Start(command any) (index, term int, isLeader bool)

	// GetState returns the current term, and whether this peer believes that it is the leader.
	GetState() (term int, isLeader bool)

	// Snapshot replaces the log up to index with the service's state after that command.
	Snapshot(index int, snapshot []byte)

	// PersistBytes returns the size of the persisted log and state. A service takes a snapshot
	// when that is too large.
	PersistBytes() int

	// Kill stops the peer. It must close the channel of [ApplyMsg], so that the service learns
	// of its end.
	Kill()
}
