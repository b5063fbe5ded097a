// Package raft is [6.824/raft] with the signatures of the labs of 2025.
package raft

import (
	"6.5840/labrpc"
	"6.5840/raftapi"
	tester "6.5840/tester1"
	"6.824/raft"
)

// A Raft is one peer of a cluster.
type Raft struct {
	*raft.Raft
	persister *tester.Persister
}

var _ raftapi.Raft = (*Raft)(nil)

// Make starts peer number me of a cluster, as [raft.Make] does. In addition it closes applyCh when
// the peer is killed, or has failed.
func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister,
	applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	ch := make(chan raftapi.ApplyMsg)
	rf := Of(raft.Make(peers, me, persister, ch), persister)
	go relay(ch, applyCh, rf.Done())
	return rf
}

// Of returns a peer of [6.824/raft] as a raftapi.Raft.
func Of(rf *raft.Raft, persister *tester.Persister) *Raft { return &Raft{rf, persister} }

// relay passes messages on until done is closed, and then closes to.
func relay(from, to chan raftapi.ApplyMsg, done <-chan struct{}) {
	defer close(to)
	for {
		select {
		case m := <-from:
			select {
			case to <- m:
			case <-done:
				return
			}
		case <-done:
			return
		}
	}
}

// PersistBytes returns the size of the persisted log and state.
func (rf *Raft) PersistBytes() int { return rf.persister.RaftStateSize() }
