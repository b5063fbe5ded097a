package kvraft_test

import (
	"bytes"
	"errors"
	"testing"

	"6.824/kvraft"
	"6.824/kvraft/store"
	"6.824/kvraft/testdata/swarm"
	"6.824/raft/rsm"
	"6.824/raft/rsm/rsmtest"
	"6.824/raft/rsm/service"
)

func init() { suite.Add(swarm.Scenario(60, swarmStore)) }

// The body is in testdata/swarm.
func TestWholeSwarm(t *testing.T) { suite.Test(t) }

func swarmStore(run *swarm.Run) swarm.Store {
	servers := run.AddService("kv", func(p swarm.Peer) swarm.Server {
		if !p.Upgraded {
			return kvraft.StartKVServer(p.Ends, p.Me, p.Persister, p.MaxRaftState, p.Configure)
		}
		config := rsm.Config{Servers: p.Ends, Me: p.Me, Persister: p.Persister, Service: "kvraft"}
		return &kvraft.KVServer{Server: service.Start(&secondVersion{}, config, p.Configure)}
	})
	return swarm.Store{Services: []*swarm.Service{servers},
		NewClient: func(d rsmtest.Dialer) swarm.Client { return kvraft.NewClient(d.Ends) }}
}

// secondVersion is the store after an upgrade that has changed the format of its snapshots.
type secondVersion struct{ store.Map }

var secondFormat = []byte("version 2")

func (m *secondVersion) Formats() (int, map[int]rsm.Format[store.Result]) {
	return 2, map[int]rsm.Format[store.Result]{1: rsm.NewFormat[store.Op, store.Result](
		m.Apply, m.Map.Restore)}
}

func (m *secondVersion) Capture() func() ([]byte, error) {
	encode := m.Map.Capture()
	return func() ([]byte, error) {
		b, err := encode()
		return append(b, secondFormat...), err
	}
}

func (m *secondVersion) Restore(snapshot []byte) error {
	b, ok := bytes.CutSuffix(snapshot, secondFormat)
	if !ok {
		return errors.New("not a snapshot of version 2")
	}
	return m.Map.Restore(b)
}
