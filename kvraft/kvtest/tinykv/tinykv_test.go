package tinykv_test

import (
	"testing"

	"6.824/kvraft/kvtest"
	"6.824/kvraft/kvtest/tinykv"
	"6.824/labrpc/labtest"
	"6.824/raft/rafttest/tinyraft"
)

func run(t *testing.T, pace []tinyraft.Pace, opts ...labtest.Option) {
	kvtest.Run(t, kvtest.Implementation{
		Server: func(p kvtest.Peer) kvtest.Server {
			kv := tinykv.StartSimulated(p.Ends, p.Me, p.Persister, p.MaxRaftState, p.Rand(),
				p.Gate, pace...)
			p.Serve(kv, kv.Raft())
			return kv
		},
		Clerk: func(d kvtest.Dialer) kvtest.Clerk {
			return tinykv.MakeSimulatedClerk(d.Ends, d.Rand)
		},
	}, opts...)
}

func TestTinyKV(t *testing.T) { run(t, nil, labtest.FewSeeds(3), labtest.Tiered()) }

// TestCourse runs the suite as a student would.
func TestCourse(t *testing.T) {
	kvtest.RunCourse(t, tinykv.StartKVServer, tinykv.MakeClerk, labtest.FewSeeds(1),
		labtest.OnlyQuick("TestBasic3A"))
}
