package tinykv_test

import (
	"testing"

	"6.5840/internal/anyraft"
	"6.5840/kvraft1/kvrafttest"
	"6.5840/kvraft1/kvrafttest/tinykv"
	"6.5840/kvraft1/rsm/rsmtest/tinyrsm"
	"6.5840/raftapi"
	tester "6.5840/tester1"
	"6.824/labrpc/labtest"
)

// On a Raft that is not ours, with one history per seed.
func TestTinyKV(t *testing.T) {
	kvrafttest.Run(t, kvrafttest.Implementation{
		Start: func(p kvrafttest.Peer) []tester.IService {
			return tinykv.On(func(kv *tinykv.KVServer) *tinyrsm.RSM {
				return tinyrsm.On(func(ch chan raftapi.ApplyMsg) raftapi.Raft {
					return anyraft.Make(p.Peer, ch)
				}, p.Me, p.Persister, p.MaxRaftState, kv, p.Gate)
			})
		},
		Clerk: tinykv.MakeClerk,
	}, labtest.FewSeeds(2), labtest.Tiered())
}

// With the course's signatures, on our Raft.
func TestCourse(t *testing.T) {
	kvrafttest.RunCourse(t, tinykv.StartKVServer, tinykv.MakeClerk, labtest.FewSeeds(1),
		labtest.OnlyQuick("TestBasic4B", "TestOnePartition4B", "TestSnapshotRecover4C"))
}
