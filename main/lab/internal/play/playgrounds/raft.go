//go:build !part || part_raft

package playgrounds

import (
	"6.824/labrpc/labtest"
	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/raftplay"
	"6.824/raft"
	"6.824/raft/rafttest"
)

func startRaft(g *play.Playground) play.Lab {
	return raftplay.Start(g, rafttest.Suite(rafttest.Implementation[*raft.Raft]{
		Make: func(p rafttest.Peer) *raft.Raft {
			return raft.Make(p.Ends, p.Me, p.Persister, p.ApplyCh, p.Simulated)
		},
	}, labtest.Can(labtest.Machines, rafttest.PreVotes), labtest.Strict()))
}
