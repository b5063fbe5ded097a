package kvraft_test

import (
	"testing"

	"6.824/kvraft"
	"6.824/kvraft/kvtest"
	"6.824/kvraft/store"
	"6.824/labrpc/labtest"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
)

// StartKVServer streams its snapshots. Other services on a store.Map use its Capture.
func TestMapWithoutStreaming(t *testing.T) {
	plain := kvtest.Suite(kvtest.Implementation{
		Server: func(p kvtest.Peer) kvtest.Server {
			config := rsm.Config{Servers: p.Ends, Me: p.Me, Persister: p.Persister,
				MaxRaftState: p.MaxRaftState}
			kv := &kvraft.KVServer{Service: clerk.NewService(&store.Map{}, config, p.Simulated)}
			p.Serve(kv, kv.Raft())
			return kv
		},
		Clerk: func(d kvtest.Dialer) kvtest.Clerk { return kvraft.MakeClerk(d.Ends) },
	}, labtest.Strict(), labtest.Tiered())
	t.Run("TestSnapshotRPC3B", plain.Test)
}
