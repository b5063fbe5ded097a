package peers

import (
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	hashicorp "github.com/hashicorp/raft"
)

// hashicorpCluster is github.com/hashicorp/raft on its in-memory transports and stores.
type hashicorpCluster struct {
	nodes  []*hashicorp.Raft
	leader *hashicorp.Raft
}

// hashicorpWith returns a function that starts a cluster with changes to the default settings.
// cache is the size of a LogCache, or 0 for none.
func hashicorpWith(cache int, changes ...func(*hashicorp.Config)) func(testing.TB) cluster {
	return func(t testing.TB) cluster { return startHashicorp(t, cache, changes) }
}

func batchApplyCh(c *hashicorp.Config) { c.BatchApplyCh = true }
func largeAppends(c *hashicorp.Config) { c.MaxAppendEntries = 1024 }

func startHashicorp(t testing.TB, cache int, changes []func(*hashicorp.Config)) cluster {
	const n = 3
	var servers []hashicorp.Server
	var transports []*hashicorp.InmemTransport
	for i := range n {
		addr, transport := hashicorp.NewInmemTransport("")
		servers = append(servers,
			hashicorp.Server{ID: hashicorp.ServerID(fmt.Sprint(i)), Address: addr})
		transports = append(transports, transport)
	}
	c := &hashicorpCluster{}
	for i, transport := range transports {
		for j, other := range transports {
			if i != j {
				transport.Connect(servers[j].Address, other)
			}
		}
		config := hashicorp.DefaultConfig()
		config.LocalID = servers[i].ID
		config.Logger = hclog.NewNullLogger()
		config.SnapshotThreshold = 1 << 62 // no snapshots
		for _, change := range changes {
			change(config)
		}
		store := hashicorp.NewInmemStore()
		var log hashicorp.LogStore = store
		if cache > 0 {
			log, _ = hashicorp.NewLogCache(cache, store) // which fails only for a size of 0
		}
		node, err := hashicorp.NewRaft(config, applier{}, log, store,
			hashicorp.NewDiscardSnapshotStore(), transport)
		if err != nil {
			t.Fatal(err)
		}
		c.nodes = append(c.nodes, node)
	}
	first := c.nodes[0].BootstrapCluster(hashicorp.Configuration{Servers: servers})
	if err := first.Error(); err != nil {
		t.Fatal(err)
	}
	deadline := time.Now().Add(10 * time.Second)
	for ; c.leader == nil; time.Sleep(10 * time.Millisecond) {
		for _, node := range c.nodes {
			if node.State() == hashicorp.Leader && node.VerifyLeader().Error() == nil {
				c.leader = node
			}
		}
		if time.Now().After(deadline) {
			t.Fatal("hashicorp: no leader in 10 s")
		}
	}
	return c
}

func (c *hashicorpCluster) propose(command []byte) error {
	return c.leader.Apply(command, 0).Error()
}

func (c *hashicorpCluster) close() {
	for _, node := range c.nodes {
		node.Shutdown().Error()
	}
}

// applier is a state machine without state.
type applier struct{}

func (applier) Apply(*hashicorp.Log) any                 { return nil }
func (applier) Snapshot() (hashicorp.FSMSnapshot, error) { return nil, fmt.Errorf("no snapshots") }
func (applier) Restore(snapshot io.ReadCloser) error     { return snapshot.Close() }
