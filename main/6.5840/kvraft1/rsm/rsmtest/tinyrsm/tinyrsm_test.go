package tinyrsm_test

import (
	"testing"

	"6.5840/internal/anyraft"
	"6.5840/kvraft1/rsm/rsmtest"
	"6.5840/kvraft1/rsm/rsmtest/tinyrsm"
	"6.5840/raftapi"
	"6.824/labrpc/labtest"
)

// On another Raft than ours, with one history per seed.
func TestTinyRSM(t *testing.T) {
	rsmtest.Run(t, rsmtest.Implementation{
		Make: func(p rsmtest.Peer, sm rsmtest.StateMachine) rsmtest.RSM {
			return tinyrsm.On(func(ch chan raftapi.ApplyMsg) raftapi.Raft {
				return anyraft.Make(p.Peer, ch)
			}, p.Me, p.Persister, p.MaxRaftState, sm, p.Gate)
		},
	}, labtest.Can(rsmtest.Stops))
}

// With the course's signatures, on our Raft.
func TestCourse(t *testing.T) { rsmtest.RunCourse(t, tinyrsm.MakeRSM, labtest.FewSeeds(1)) }
