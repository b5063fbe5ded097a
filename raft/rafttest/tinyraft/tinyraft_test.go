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
			return tinyraft.MakeSimulated(p.Ends, p.Me, p.Persister, p.ApplyCh, p.Rand(), pace...)
		},
	}, opts...)
}

func TestTinyRaft(t *testing.T) { run(t, nil, labtest.FewSeeds(2), labtest.Tiered()) }

// TestCourse runs the suite as a student would.
func TestCourse(t *testing.T) {
	rafttest.RunCourse(t, tinyraft.Make, labtest.FewSeeds(1),
		labtest.OnlyQuick("TestBasicAgree2B"))
}
