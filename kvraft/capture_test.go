package kvraft_test

import (
	"testing"

	"6.824/kvraft"
	"6.824/kvraft/kvtest"
	"6.824/kvraft/store"
	"6.824/labrpc/labtest"
	"6.824/raft/rsm"
	"6.824/raft/rsm/service"
)

func init() { suite.Add(kvraft.CaptureScenario) }

func TestCapture(t *testing.T) { suite.Test(t) }

// StartKVServer streams its snapshots. Other services on a store.Map use its Capture.
func TestMapWithoutStreaming(t *testing.T) {
	testSnapshots(t, func(p kvtest.Peer, c rsm.Config) *kvraft.KVServer {
		return &kvraft.KVServer{
			Server: service.Start(&store.Map{}, c, p.Simulated)}
	})
}

// A lockedMap makes Apply wait from Capture until the state is encoded.
type lockedMap struct {
	store.Map
	lock chan struct{}
}

func (m *lockedMap) Apply(op store.Op) store.Result {
	m.lock <- struct{}{}
	defer func() { <-m.lock }()
	return m.Map.Apply(op)
}

func (m *lockedMap) Capture() func() ([]byte, error) {
	m.lock <- struct{}{}
	return func() ([]byte, error) {
		defer func() { <-m.lock }()
		return m.Map.Capture()()
	}
}

func TestApplyMayWaitForTheEncoder(t *testing.T) {
	testSnapshots(t, func(p kvtest.Peer, c rsm.Config) *kvraft.KVServer {
		m := &lockedMap{lock: make(chan struct{}, 1)}
		return &kvraft.KVServer{Server: service.Start(m, c, p.Simulated)}
	})
}

func testSnapshots(t *testing.T, start func(kvtest.Peer, rsm.Config) *kvraft.KVServer) {
	plain := kvtest.Suite(kvtest.Implementation{
		Server: func(p kvtest.Peer) kvtest.Server {
			config := rsm.Config{Servers: p.Ends, Me: p.Me, Persister: p.Persister,
				MaxRaftState: p.MaxRaftState}
			kv := start(p, config)
			p.Serve(kv, kv.Raft())
			return kv
		},
		Clerk: func(d kvtest.Dialer) kvtest.Clerk { return kvraft.MakeClerk(d.Ends) },
	}, labtest.Strict(), labtest.Tiered(), labtest.Can(labtest.Machines))
	t.Run("TestSnapshotRPC3B", plain.Test)
}
