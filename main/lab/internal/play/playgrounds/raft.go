//go:build !part || part_raft

package playgrounds

import (
	"6.824/labrpc/labtest"
	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/raftplay"
	"6.824/raft"
	"6.824/raft/rafttest"
)

func init() { All["raft"] = startRaft }

// startRaft starts a cluster of the reference Raft, under the checks of its test suite.
func startRaft(world *play.Playground) play.Lab {
	reference := rafttest.Implementation[*raft.Raft]{
		Make: func(peer rafttest.Peer) *raft.Raft {
			return raft.Make(peer.Ends, peer.Me, peer.Persister, peer.ApplyCh, peer.Simulated)
		},
	}
	// Declare the optional features of the reference implementation to the suite.
	features := labtest.Can(labtest.Machines, rafttest.PreVotes)
	return raftplay.Start(world, rafttest.Suite(reference, features, labtest.Strict()))
}
