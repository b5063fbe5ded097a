package zabtest

import (
	"slices"
	"sync"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/internal/progress"
	"6.824/main/agreement/zab"
)

// deliveries is what a scenario wants to know about its replicas.
type deliveries struct {
	mu        sync.Mutex
	leader    string              // the latest one that was established
	delivered map[string]zab.Zxid // the last transaction, by replica
}

func watchProgress(c *agreetest.Cluster) *deliveries {
	p := &deliveries{delivered: map[string]zab.Zxid{}}
	c.OnEvent(func(e sim.Event) {
		p.mu.Lock()
		defer p.mu.Unlock()
		switch s := e.State.(type) {
		case zab.Established:
			p.leader = e.Node
		case zab.Recovered:
			p.delivered[e.Node] = s.Snapshot.Last
		case zab.Installed:
			p.delivered[e.Node] = s.Snapshot.Last
		case zab.Delivered:
			p.delivered[e.Node] = s.Txn.Zxid
		}
	})
	return p
}

// watchLeader returns a function that names the latest leader, or returns "" before the first.
func watchLeader(c *agreetest.Cluster) func() string {
	p := watchProgress(c)
	return func() string {
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.leader
	}
}

// followers returns the replicas without the leader.
func (p *deliveries) followers(c *agreetest.Cluster) []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(c.Replicas),
		func(r string) bool { return r == p.leader })
}

// even reports whether all replicas have delivered the same.
func (p *deliveries) even(c *agreetest.Cluster) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !slices.ContainsFunc(c.Replicas, func(r string) bool {
		return p.delivered[r] != p.delivered[c.Replicas[0]]
	})
}

// converge checks that nobody is left behind once clients are silent and all faults are over.
func (p *deliveries) converge(c *agreetest.Cluster) {
	if !c.Eventually(5*time.Second, func() bool { return p.even(c) }) {
		c.FailCheck(progress.AllReplicasCatchUp,
			"5 s after the last request they have delivered %v", p.delivered)
	}
}
