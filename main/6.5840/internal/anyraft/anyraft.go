// Package anyraft has a Raft that is not the reference's, for tests of services that run on
// any: tinyraft with the methods of raftapi.
package anyraft

import (
	"time"

	"6.5840/raftapi"
	tester "6.5840/tester1"
	"6.824/raft/rafttest/tinyraft"
	"6.824/raft/rsm/rsmtest"
)

// Raft is a peer. Its type gives its RPCs their name.
type Raft struct {
	*tinyraft.Raft
	persister *tester.Persister
}

// Make starts a peer in a simulated world. It closes applyCh when the peer has died.
func Make(p rsmtest.Peer, applyCh chan raftapi.ApplyMsg) *Raft {
	ch := make(chan raftapi.ApplyMsg)
	go relay(ch, applyCh, p.Process.Done())
	return &Raft{tinyraft.MakeSimulated(p.Ends, p.Me, p.Persister, ch, p.Rand()), p.Persister}
}

// PersistBytes returns the size of the persisted log and state.
func (rf *Raft) PersistBytes() int { return rf.persister.RaftStateSize() }

// relay passes messages on until done is closed. Then it reads on for a while, since the Raft may
// be about to send one.
func relay(from, to chan raftapi.ApplyMsg, done <-chan struct{}) {
	defer func() {
		close(to)
		for gone := time.After(10 * time.Second); ; {
			select {
			case <-from:
			case <-gone:
				return
			}
		}
	}()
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
