package tinyraft_test

import (
	"testing"

	"6.824/labrpc/labtest"
	"6.824/raft/rafttest"
	"6.824/raft/rafttest/tinyraft"
)

// run runs the suite with a few seeds. With its whole log in every write and the race detector,
// tinyraft takes seconds for a seed of Figure 8.
func run(t *testing.T, pace []tinyraft.Pace, opts ...labtest.Option) {
	rafttest.Run(t, rafttest.Implementation[*tinyraft.Raft]{
		Make: func(p rafttest.Peer) *tinyraft.Raft {
			return tinyraft.Make(p.Ends, p.Me, p.Persister, p.ApplyCh, p.Rand(), pace...)
		},
	}, opts...)
}

func TestTinyRaft(t *testing.T) { run(t, nil, labtest.FewSeeds(2), labtest.Tiered()) }
